/** Marks faults on the time sliders below pictures, using DOM elements. */
import type { Shade } from "../report/chart.js";
import { make } from "./dom.js";

/** Maximum number of visible labels. Further faults are named only in a tooltip. */
const ROWS = 3;

/** @param placeOf the position of a time on the axis, from 0 to 1 */
export function faultBands(
  faults: readonly Shade[],
  placeOf: (time: number) => number,
): HTMLElement[] {
  const within = faults.filter(({ from, to }) => placeOf(from) <= 1 && placeOf(to ?? Infinity) > 0);
  let row = 0;
  return within.flatMap(({ from, to, name = "" }) => {
    const left = Math.max(0, placeOf(from));
    const band = make("i", { title: name });
    band.style.left = `${100 * left}%`;
    band.style.width = `${to === null ? 0 : 100 * (Math.min(1, placeOf(to)) - left)}%`;
    if (name === "" || row === ROWS) return [band];
    const label = make("span", {}, name);
    label.style.top = `${1.2 * row++}em`;
    // Put the label on the side with more room.
    if (left < 0.5) label.style.left = band.style.left;
    else label.style.right = `${100 * (1 - left)}%`;
    return [band, label];
  });
}
