/**
 * Browser entry point for `hearsay playground`. The URL fragment, called the "address", describes a run, as in
 * `#push-pull&nodes=500`. The page shows that run, or the start page with its example cards if the address is empty.
 */
import {
  addressText,
  lengthError,
  parseAddress,
  type Address,
} from "../../../report/playground/address.js";
import { button, byId } from "../../../browser/dom.js";
import { CARDS, Cards } from "./cards.js";
import { Picker } from "./picker.js";
import { Playground } from "./playground.js";

/** How long the copy button shows its outcome. */
const COPIED_MS = 2000;

const main = document.querySelector("main")!;
const startPage = byId("welcome");
const cards = new Cards();
const playground = new Playground({
  heading: "h1",
  version: main.dataset["version"],
  onAddress: writeAddress,
});
/** The menu of runs. It reports the chosen run as a command: the name of a model, and flags. */
const picker = new Picker((command) => {
  // On the start page, setting the hash opens the run through `route`.
  if (startPage.hidden) playground.choose(command);
  else location.hash = addressText(command);
});
const copyButton = button("pg-copy", "Copy link", () => void copyLink());

startPage.querySelector("p")!.after(cards.element);
main.append(playground.element);
document.querySelector("header")!.append(picker.element, copyButton);
addEventListener("hashchange", () => {
  const wasHidden = startPage.hidden;
  route();
  if (startPage.hidden === wasHidden) return;
  scrollTo(0, 0);
  // The view has switched, so the element that had the focus is now hidden.
  main.focus({ preventScroll: true });
});
route();
document.documentElement.classList.add("live", "ready");

/** Shows the view for the address in the URL. */
function route(): void {
  const text = location.hash.slice(1);
  const tooLongError = lengthError(text);
  // An address that is too long would be slow to parse, so an empty one takes its place.
  const address = parseAddress(tooLongError === undefined ? text : "");
  const isEmpty = text === "";
  startPage.hidden = !isEmpty;
  playground.element.hidden = copyButton.hidden = isEmpty;
  setTitle(address);
  if (isEmpty) {
    playground.close();
    cards.start();
  } else {
    cards.stop();
    if (tooLongError !== undefined) return playground.refuse(tooLongError);
    // The example runs are known to be small enough to start without confirmation.
    const isExample = CARDS.some((card) => card.address === text);
    playground.open(address, isExample);
  }
}

function setTitle(address: Address): void {
  document.title = [address.name, "hearsay playground"].filter((part) => part !== "").join(" · ");
}

/** Writes the address to the URL. With `addsHistory`, a changed address gets its own browser history entry. */
function writeAddress(address: Address, addsHistory = false): void {
  const hash = `#${addressText(address)}`;
  if (addsHistory && hash !== location.hash) history.pushState(null, "", hash);
  else history.replaceState(null, "", hash);
  setTitle(address);
}

async function copyLink(): Promise<void> {
  // `link` is the current address plus the version and digest with which the recipient can verify the result.
  writeAddress(playground.link);
  try {
    await navigator.clipboard.writeText(location.href);
    copyButton.textContent = "✓ Copied";
  } catch {
    // The clipboard API is not available without HTTPS.
    copyButton.textContent = "See address bar";
  }
  setTimeout(() => (copyButton.textContent = "Copy link"), COPIED_MS);
}
