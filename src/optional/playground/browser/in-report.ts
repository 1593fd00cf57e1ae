/** Browser entry point for reports that embed the playground ("Try it here"). */
import { parseAddress } from "../../../report/playground/address.js";
import { byId } from "../../../browser/dom.js";
import { mountPage } from "../../../browser/page.js";
import { Picker } from "./picker.js";
import { Playground } from "./playground.js";

mountPage();

// Most readers never start a run, so the playground is set up only after a click.
const start = byId("try-run");
start.addEventListener("click", () => {
  const address = parseAddress(start.dataset["address"]!);
  const picker = new Picker((command) => playground.choose(command));
  const playground = new Playground({
    heading: "h3",
    version: undefined,
    onAddress: () => undefined,
  });
  start.replaceWith(picker.element);
  byId("try-result").append(playground.element);
  picker.opener.focus();
  playground.open(address);
});
