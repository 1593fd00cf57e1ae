/** Browser entry point for `hearsay playground`. Shows the run given in the URL, or else the example cards. */
import {
  addressText,
  lengthError,
  parseAddress,
  type Address,
} from "../../report/playground/address.js";
import { button, byId } from "../dom.js";
import { CARDS, Cards } from "./cards.js";
import { Picker } from "./picker.js";
import { Playground } from "./playground.js";

const COPIED_MS = 2000;

const main = document.querySelector("main")!;
const welcome = byId("welcome");
const cards = new Cards();
const playground = new Playground({ heading: "h1", version: main.dataset["version"], onAddress });
const picker = new Picker((command) => {
  // On the start page, setting the hash opens the run through `route`.
  if (welcome.hidden) playground.change(command);
  else location.hash = addressText(command);
});
const copyButton = button("pg-copy", "Copy link", () => void copyLink());

welcome.querySelector("p")!.after(cards.element);
main.append(playground.element);
document.querySelector("header")!.append(picker.element, copyButton);
addEventListener("hashchange", () => {
  const wasHidden = welcome.hidden;
  route();
  if (welcome.hidden === wasHidden) return;
  scrollTo(0, 0);
  // The view has switched, so the element that had the focus is now hidden.
  main.focus({ preventScroll: true });
});
route();
document.documentElement.classList.add("live", "ready");

/** Shows the view for the "address", the URL fragment that describes a run. An empty one shows the start page. */
function route(): void {
  const text = location.hash.slice(1);
  const error = lengthError(text);
  const address = parseAddress(error === undefined ? text : "");
  const isEmpty = text === "";
  welcome.hidden = !isEmpty;
  playground.element.hidden = copyButton.hidden = isEmpty;
  setTitle(address);
  if (isEmpty) {
    playground.close();
    cards.start();
  } else {
    cards.stop();
    if (error !== undefined) return playground.refuse(error);
    // The example runs are known to be small enough to start without confirmation.
    const isExample = CARDS.some((card) => card.address === text);
    playground.open(address, isExample);
  }
}

function setTitle(address: Address): void {
  document.title = [address.name, "hearsay playground"].filter((part) => part !== "").join(" · ");
}

/** Writes the address to the URL. With `addsHistory`, a changed address gets its own browser history entry. */
function onAddress(address: Address, addsHistory = false): void {
  const hash = `#${addressText(address)}`;
  history[addsHistory && hash !== location.hash ? "pushState" : "replaceState"](null, "", hash);
  setTitle(address);
}

async function copyLink(): Promise<void> {
  onAddress(playground.link);
  try {
    await navigator.clipboard.writeText(location.href);
    copyButton.textContent = "✓ Copied";
  } catch {
    // The clipboard API is not available without HTTPS.
    copyButton.textContent = "See address bar";
  }
  setTimeout(() => (copyButton.textContent = "Copy link"), COPIED_MS);
}
