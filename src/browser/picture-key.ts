/**
 * Explains the colours of the network picture, which colours each node by the step that informed it. A step is a time
 * slot of the trial, numbered from 1. The "key" is a histogram of the steps, and the "legend" is a list of swatches.
 */
import { formatValue } from "../report/format.js";
import { stepText } from "../report/documents/run/picture/picture-steps.js";
import { make, svg } from "./dom.js";
import {
  BACKGROUND,
  cssColour,
  stepColour,
  type PictureShape,
  type Raster,
  type Rgb,
} from "./raster.js";

/** Height of the histogram in SVG units. */
const KEY_HEIGHT = 40;
const TIME_LABELS_MAX = 5;
/** The highest possible step, because steps are stored as bytes. Its colour is at the late end of the scale. */
const STEP_MAX = 255;
/** Arrival time quantiles that the legend shows, in addition to the first and last arrival. */
const LEGEND_SHARES = [0.1, 0.5, 0.9] as const;

/** Evenly spaced time labels for the histogram. Only the first and last include the unit. */
export function momentLabels({ steps, stepUnit }: PictureShape): HTMLElement[] {
  const count = Math.min(TIME_LABELS_MAX, steps);
  return Array.from({ length: count }, (_, index) => {
    const step = count === 1 ? 1 : 1 + Math.round((index * (steps - 1)) / (count - 1));
    const text = stepText(step, stepUnit);
    const isEnd = index === 0 || index === count - 1;
    return make("span", {}, isEnd ? text : text.replace(/[^\d.,]/g, ""));
  });
}

/** Colours encode arrival order, so each entry gives the time by which a percentage of the nodes was informed. */
export function arrivalLegend(raster: Raster, waiting: Rgb = BACKGROUND): HTMLElement[] {
  const { counts, picture } = raster;
  // `counts` has the newly informed nodes per step. Index 0 counts the nodes that were never informed.
  const informedTotal = counts.subarray(1).reduce((sum, count) => sum + count, 0);
  // If one step reaches several shares, the text of the highest overwrites the others.
  const textByStep = new Map<number, string>();
  for (const share of LEGEND_SHARES) {
    const step = firstStepReaching(raster, share * informedTotal);
    if (step === undefined) continue;
    textByStep.set(step, `${formatValue(share, "percent")} by ${stepText(step, picture.stepUnit)}`);
  }
  return [
    legendEntry(stepColour(raster, 1), "first informed"),
    ...[...textByStep].map(([step, text]) => legendEntry(stepColour(raster, step), text)),
    legendEntry(stepColour(raster, STEP_MAX), "last informed"),
    legendEntry(
      cssColour(waiting),
      counts[0]! > 0 ? "never or not yet informed" : "not yet informed",
    ),
  ];
}

/** The first step by which at least `nodes` nodes are informed, if there is one. */
function firstStepReaching({ counts, picture }: Raster, nodes: number): number | undefined {
  let informed = 0;
  for (let step = 1; step <= picture.steps; step++) {
    informed += counts[step]!;
    if (informed >= nodes) return step;
  }
  return undefined;
}

export function legendEntry(
  colour: string,
  text: string,
  tag: "span" | "li" = "span",
): HTMLElement {
  const swatch = make("span.swatch");
  swatch.style.backgroundColor = colour;
  return make(tag, {}, swatch, ` ${text}`);
}

/** Draws the histogram of newly informed nodes per step. Its bars double as the picture's colour key. */
export function drawKey(key: SVGElement, raster: Raster): void {
  const { counts } = raster;
  const { steps } = raster.picture;
  const most = counts.subarray(1).reduce((max, count) => Math.max(max, count), 1);
  key.setAttribute("viewBox", `0 0 ${steps} ${KEY_HEIGHT}`);
  const bars = Array.from({ length: steps }, (_, index) => {
    const step = index + 1;
    const height = Math.max(1.5, (counts[step]! / most) * KEY_HEIGHT);
    const fill = stepColour(raster, step);
    return svg("rect", { x: index, width: 1, y: KEY_HEIGHT - height, height, fill });
  });
  key.replaceChildren(...bars);
}
