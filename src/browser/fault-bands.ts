/** Marks faults on the time sliders below pictures, using DOM elements. */
import type { Shade } from "../report/chart.js";
import { make } from "./dom.js";

/** Maximum number of visible labels, each on its own line. Further faults are named only in a tooltip. */
const LABELS_MAX = 3;
const LINE_HEIGHT_EM = 1.2;

/**
 * Returns the elements to lay over a slider: a band (<i>) for each fault within the slider's range, and a label
 * (<span>) for the first few that have a name. A fault whose `to` is null never ends, and only its start is marked.
 * @param placeOf the position of a time on the slider: 0 at its left end, and 1 at its right end
 */
export function faultBands(
  faults: readonly Shade[],
  placeOf: (time: number) => number,
): HTMLElement[] {
  const within = faults.filter(({ from, to }) => placeOf(from) <= 1 && placeOf(to ?? Infinity) > 0);
  const elements: HTMLElement[] = [];
  let labelCount = 0;
  for (const { from, to, name = "" } of within) {
    const left = Math.max(0, placeOf(from));
    const width = to === null ? 0 : Math.min(1, placeOf(to)) - left;
    const band = make("i", { title: name });
    band.style.left = `${100 * left}%`;
    band.style.width = `${100 * width}%`;
    elements.push(band);
    if (name === "" || labelCount === LABELS_MAX) continue;
    const label = make("span", {}, name);
    label.style.top = `${LINE_HEIGHT_EM * labelCount}em`;
    // Put the label on the side with more room.
    if (left < 0.5) label.style.left = band.style.left;
    else label.style.right = `${100 * (1 - left)}%`;
    elements.push(label);
    labelCount++;
  }
  return elements;
}
