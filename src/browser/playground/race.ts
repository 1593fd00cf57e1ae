/** WASM beside TypeScript: two bars of speed for each kernel. */
import { isSure, type NamedRatio } from "../../report/ratio-words.js";
import { intervalText, KERNEL_NAMES, speedupText } from "../../report/speedups.js";
import { capitalised } from "../../shared/capital.js";
import { make } from "./dom.js";

export function raceOf(ratios: readonly NamedRatio[]): HTMLElement {
  const most = Math.max(1, ...ratios.map(({ ratio }) => ratio));
  const bar = (look: string, name: string, speed: number): HTMLElement => {
    const element = make<"i">(`i.${look}`, {}, name);
    element.style.width = `${(100 * speed) / most}%`;
    return element;
  };
  const rows = ratios.map((each) =>
    make(
      "li",
      {},
      make("span", {}, capitalised(each.name)),
      make(
        "div",
        { "aria-hidden": "true" },
        bar("pg-wasm", "WASM", each.ratio),
        bar("pg-ts", "TS", 1),
      ),
      make(
        "b",
        {},
        speedupText(each),
        make("small", {}, isSure(each) ? intervalText(each) : "may be chance"),
      ),
    ),
  );
  return make("ul.pg-race", {}, ...rows);
}

/** The list of kernels, before they have times. */
export function openRace(): HTMLElement {
  const rows = Object.values(KERNEL_NAMES).map((name) => {
    const bars = make("div", {}, make("i.pg-wasm", {}, "WASM"), make("i.pg-ts", {}, "TypeScript"));
    return make("li", {}, make("span", {}, capitalised(name)), bars, make("b", {}, "?×"));
  });
  return make("ul.pg-race", {}, ...rows);
}
