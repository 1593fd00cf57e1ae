/**
 * Shows WASM speed-ups over TypeScript as a "race": for each kernel (a timed part of a gossip round), one bar for WASM
 * and one for TypeScript. Reports draw the same bars.
 */
import { raceMarkup } from "../../report/race.js";
import type { NamedRatio } from "../../report/ratio-words.js";
import { KERNEL_NAMES, speedupsChart } from "../../report/speedups.js";
import { capitalised } from "../../shared/capital.js";
import { listInWords } from "../../shared/words.js";
import { make } from "../dom.js";

/** @param ratios the speed-up of each kernel, by name. A kernel that was too quick to time has no entry */
export function raceOf(ratios: readonly NamedRatio[]): HTMLElement {
  const element = make("div.pg-race");
  const noMethodText = "";
  const chartData = speedupsChart(ratios, noMethodText).model;
  element.innerHTML = raceMarkup(chartData);
  const untimed = Object.values(KERNEL_NAMES).filter((name) =>
    ratios.every((ratio) => ratio.name !== name),
  );
  if (untimed.length > 0) {
    const why = "less time than this browser's clock can measure. Try more nodes.";
    element.append(make("p", {}, `${capitalised(listInWords(untimed))} took ${why}`));
  }
  return element;
}

/** Placeholder bars for kernels that have not been timed yet. */
export function placeholderRace(): HTMLElement {
  const rows = Object.values(KERNEL_NAMES).map((name) => {
    const bars = make(
      "div",
      {},
      make("i.race-own", {}, "WASM"),
      make("i.race-other", {}, "TypeScript"),
    );
    return make("li", {}, make("span", {}, capitalised(name)), bars, make("b", {}, "?×"));
  });
  return make("div.pg-race", {}, make("ul.race", {}, ...rows));
}
