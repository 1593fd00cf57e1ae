/**
 * The failure view next to the main network picture. It has two modes: "fates" colours each node by its state at one
 * time step (informed, cut off, down and so on), and "lost" by the number of messages lost there in the whole trial.
 */
import type { Losses } from "../records/run/record.js";
import { formatCount } from "../shared/units.js";
import { byId } from "./dom.js";
import { saveCanvas } from "./download.js";
import { FATES, loadFates, lostColour, paintFates, paintLost, type Fates } from "./fates.js";
import { legendEntry } from "./picture-key.js";
import { cssColour, type CellLayout, type Raster, type Rgb } from "./raster.js";

/** Each node's count of lost messages is stored in a byte, so the colour scale ends here. */
const STORED_COUNT_MAX = 255;

export interface SecondPicture {
  /** Loads a run. `raster` has the step at which each node was informed, `losses` its faults and lost messages. */
  load(raster: Raster, losses: Losses | undefined): Promise<void>;
  /** Paints a time step. `layout` maps nodes to pixels. */
  show(layout: CellLayout, step: number): void;
}

/** @param name file name for saving, without the extension */
export function mountSecondPicture(name: () => string): SecondPicture {
  const canvas = byId<HTMLCanvasElement>("losses-canvas");
  const legend = byId("losses-legend");
  const mode = byId<HTMLSelectElement>("losses-mode");
  /** The recorded node states and losses of the selected run. */
  let run: Fates | undefined;
  /** The arguments of the last `show`, for repainting when the mode changes. */
  let shown: { readonly layout: CellLayout; readonly step: number } | undefined;
  const paint = (): void => {
    if (run === undefined || shown === undefined) return;
    const { layout, step } = shown;
    canvas.classList.toggle("smooth", layout.background !== undefined);
    if (mode.value === "lost" && run.lost.length > 0) {
      paintLost(canvas, run, layout);
      legend.replaceChildren(...lostLegend(run));
    } else {
      const counts = paintFates(canvas, run, layout, step);
      legend.replaceChildren(...fateLegend(counts));
    }
  };
  mode.addEventListener("change", paint);
  byId("losses-save").addEventListener("click", () => saveCanvas(canvas, `${name()}-lost`));
  return {
    async load(raster, losses) {
      run = await loadFates(raster, losses);
      shown = undefined;
      const option = mode.querySelector<HTMLOptionElement>('option[value="lost"]')!;
      option.disabled = run.lost.length === 0;
      if (option.disabled) mode.value = "fates";
    },
    show(layout, step) {
      shown = { layout, step };
      paint();
    },
  };
}

/** Lists each state with its number of nodes. FATES ends with the worst state, and the legend begins with it. */
function fateLegend(counts: readonly number[]): Node[] {
  return FATES.map(({ text, colour }, index) =>
    entry(colour, `${text}: ${formatCount(counts[index]!)}`),
  ).toReversed();
}

/** Shows the colours for no loss, and for the start, middle and end of the scale. */
function lostLegend(run: Fates): Node[] {
  const most = run.losses?.lostMax ?? 0;
  if (most === 0) return [entry(lostColour(run, 0), "no message was lost at any node")];
  // The colour scale is logarithmic, so the square root is its middle.
  const legendCounts = [1, Math.round(Math.sqrt(most)), most];
  const marks = [...new Set(legendCounts)].map((count) => {
    const unit = count === 1 ? "message" : "messages";
    return entry(
      lostColour(run, Math.min(STORED_COUNT_MAX, count)),
      `${formatCount(count)} ${unit} lost`,
    );
  });
  return [entry(lostColour(run, 0), "none lost"), ...marks];
}

function entry(colour: Rgb, text: string): HTMLElement {
  return legendEntry(cssColour(colour), text, "li");
}
