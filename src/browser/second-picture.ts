/** The failure view next to the main network picture: either node states ("fates") or lost messages per node. */
import type { Losses } from "../records/run/record.js";
import { formatCount } from "../shared/units.js";
import { byId } from "./dom.js";
import { saveCanvas } from "./download.js";
import { FATES, loadFates, lostColour, paintFates, paintLost, type Fates } from "./fates.js";
import { legendEntry } from "./picture-key.js";
import { cssColour, type CellLayout, type Raster, type Rgb } from "./raster.js";

export interface SecondPicture {
  load(raster: Raster, losses: Losses | undefined): Promise<void>;
  /** Paints a step. The arguments are saved for repainting when the mode changes. */
  show(layout: CellLayout, step: number): void;
}

/** @param name file name for saving, without the extension */
export function mountSecondPicture(name: () => string): SecondPicture {
  const canvas = byId<HTMLCanvasElement>("losses-canvas");
  const legend = byId("losses-legend");
  const mode = byId<HTMLSelectElement>("losses-mode");
  /** The recorded node states and losses of the selected run. */
  let fates: Fates | undefined;
  let shown: readonly [layout: CellLayout, step: number] | undefined;
  const paint = (): void => {
    if (fates === undefined || shown === undefined) return;
    const [layout, step] = shown;
    canvas.classList.toggle("smooth", layout.background !== undefined);
    if (mode.value === "lost" && fates.lost.length > 0) {
      paintLost(canvas, fates, layout);
      legend.replaceChildren(...lostLegend(fates));
    } else {
      const counts = paintFates(canvas, fates, layout, step);
      legend.replaceChildren(...fateLegend(counts));
    }
  };
  mode.addEventListener("change", paint);
  byId("losses-save").addEventListener("click", () => saveCanvas(canvas, `${name()}-lost`));
  return {
    async load(raster, losses) {
      fates = await loadFates(raster, losses);
      shown = undefined;
      const option = mode.querySelector<HTMLOptionElement>('option[value="lost"]')!;
      option.disabled = fates.lost.length === 0;
      if (option.disabled) mode.value = "fates";
    },
    show(layout, step) {
      shown = [layout, step];
      paint();
    },
  };
}

/** The legend: each state with its count, highest priority first. */
function fateLegend(counts: readonly number[]): Node[] {
  return FATES.map(({ text, colour }, index) =>
    entry(colour, `${text}: ${formatCount(counts[index]!)}`),
  ).toReversed();
}

function lostLegend(fates: Fates): Node[] {
  const most = fates.losses?.lostMax ?? 0;
  if (most === 0) return [entry(lostColour(fates, 0), "no message was lost at any node")];
  // The colour scale is logarithmic, so the square root is its middle. Counts are stored as bytes, up to 255.
  const legendCounts = [1, Math.round(Math.sqrt(most)), most];
  const marks = [...new Set(legendCounts)].map((count) => {
    const unit = count === 1 ? "message" : "messages";
    return entry(lostColour(fates, Math.min(255, count)), `${formatCount(count)} ${unit} lost`);
  });
  return [entry(lostColour(fates, 0), "none lost"), ...marks];
}

function entry(colour: Rgb, text: string): HTMLElement {
  return legendEntry(cssColour(colour), text, "li");
}
