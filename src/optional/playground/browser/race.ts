/** Shows the time of each part of a gossip round as a "race" of WASM and TypeScript. Reports draw the same bars. */
import {
  accountChart,
  accountOf,
  type TimedRound,
} from "../../../report/documents/round/account.js";
import { raceMarkup } from "../../../report/race.js";
import { BACKEND_LOOKS, KERNEL_NAMES } from "../../../report/speedups.js";
import { capitalised } from "../../../shared/capital.js";
import { listInWords } from "../../../shared/words.js";
import { make } from "../../../browser/dom.js";

export function raceOf(round: TimedRound): HTMLElement {
  const element = make("div.pg-race");
  element.innerHTML = raceMarkup(accountChart(round, false).model);
  const untimed = accountOf(round).flatMap(({ name, speedup }) => (speedup ? [] : name));
  if (untimed.length > 0) {
    const why = "less time than this browser's clock can measure. Try more nodes.";
    element.append(make("p", {}, `${capitalised(listInWords(untimed))} took ${why}`));
  }
  return element;
}

/** Placeholder bars for kernels that have not been timed yet. */
export function placeholderRace(): HTMLElement {
  const rows = Object.values(KERNEL_NAMES).map((name) => {
    const looks = Object.values(BACKEND_LOOKS);
    const bars = make(
      "div",
      {},
      ...looks.map(({ label, style }) => make(`i.race-${style}`, {}, label)),
    );
    return make("li", {}, make("span", {}, capitalised(name)), bars, make("b", {}, "?×"));
  });
  return make("div.pg-race", {}, make("ul.race", {}, ...rows));
}
