/**
 * The animated network picture and its controls: run selector, time slider, playback and export. The picture colours
 * each node by the step that informed it. A step is a time slot of the trial, numbered from 1.
 */
import type { RunRecord } from "../records/run/record.js";
import { formatCount } from "../shared/units.js";
import { formatValue } from "../report/format.js";
import { faultsOf } from "../report/documents/run/lines/events.js";
import { stepLength, stepText } from "../report/documents/run/picture/picture-steps.js";
import { byId, make, prefersReducedMotion } from "./dom.js";
import { saveCanvas } from "./download.js";
import { faultBands } from "./fault-bands.js";
import { loadMap } from "./map.js";
import { arrivalLegend, drawKey, momentLabels } from "./picture-key.js";
import { loadRaster, paint, plainLayout, type CellLayout, type Raster } from "./raster.js";
import { mountSecondPicture } from "./second-picture.js";
import { sum } from "../shared/statistics/sum.js";
import { capitalised } from "../shared/capital.js";

/** The duration of a playback. */
const PLAY_MS = 7000;
/** The longest time per step, which shortens a playback of few steps. */
const STEP_MS_MAX = 450;

/** The picture that is visible. */
interface Shown {
  readonly record: RunRecord;
  /** The unpacked picture. Its `counts` has the newly informed nodes per step, and at index 0 those never informed. */
  readonly raster: Raster;
  /** Where the nodes are drawn: in a plain grid, or on a world map. */
  layout: CellLayout;
}

/** Wires up the controls rendered by `pictureMarkup`. Does nothing on a page without pictures. */
export async function mountPicture(records: readonly RunRecord[]): Promise<void> {
  const panel = document.getElementById("picture-panel");
  if (panel === null) return;
  const runSelect = byId<HTMLSelectElement>("picture-run");
  const layoutSelect = byId<HTMLSelectElement>("picture-layout");
  const slider = byId<HTMLInputElement>("picture-step");
  // A second picture beside the main one shows the run's `losses`: downtimes, partitions and lost messages.
  const secondPicture = mountSecondPicture(() => nameOf(records[Number(runSelect.value)]));
  let shown: Shown | undefined;

  const show = (step: number): void => {
    if (shown === undefined) return;
    showStep(shown, step);
    secondPicture.show(shown.layout, step);
  };
  const range = () => (shown === undefined ? { from: 1, to: 1 } : playbackRange(shown.raster));
  const stopPlayback = mountPlayer(slider, range, show);

  /** Switches to the selected layout, and keeps the current step. */
  const applyLayout = async (): Promise<void> => {
    const index = Number(runSelect.value);
    const wanted = layoutSelect.value;
    if (shown === undefined) return;
    const places = wanted === "map" ? shown.raster.places : undefined;
    const isMap = places !== undefined;
    const layout = isMap ? await loadMap(places, shown.raster) : plainLayout(shown.raster);
    // Another run or layout was chosen while the map was made.
    if (Number(runSelect.value) !== index || layoutSelect.value !== wanted) return;
    shown.layout = layout;
    panel.classList.toggle("as-map", isMap);
    byId("picture-canvas").classList.toggle("smooth", isMap);
    byId("picture-legend").replaceChildren(...arrivalLegend(shown.raster, layout.waiting));
    show(Number(slider.value));
  };

  /** Shows the final state of the selected run. */
  const showSelectedRun = async (): Promise<void> => {
    const index = Number(runSelect.value);
    const record = records[index];
    if (record?.observed?.picture === undefined) return;
    const { picture, losses } = record.observed;
    stopPlayback();
    const raster = await loadRaster(picture);
    await secondPicture.load(raster, losses);
    if (Number(runSelect.value) !== index) return; // another run was chosen meanwhile
    stopPlayback(); // playback may have been started during loading
    shown = { record, raster, layout: plainLayout(raster) };
    const neverInformed = raster.counts[0];
    // This class hides the second picture.
    panel.classList.toggle("nothing-lost", losses === undefined && neverInformed === 0);
    layoutSelect.parentElement!.hidden = picture.places === undefined;
    showFixedParts(shown, index);
    show(picture.steps);
    await applyLayout();
  };

  runSelect.addEventListener("change", () => void showSelectedRun());
  layoutSelect.addEventListener("change", () => void applyLayout());
  byId("picture-save").addEventListener("click", () =>
    saveCanvas(byId("picture-canvas"), nameOf(shown?.record)),
  );
  await showSelectedRun();
  // Autoplay. If the URL specifies a step, choices.ts stops the playback again.
  if (panel.hasAttribute("data-plays") && !prefersReducedMotion()) byId("picture-play").click();
}

/** File name for saving, without the extension. */
function nameOf(record: RunRecord | undefined): string {
  return record?.scenario.name ?? "picture";
}

/**
 * Sets up the slider and play button. With prefers-reduced-motion, each press advances one step instead of playing.
 * @returns a function that stops the animation
 */
function mountPlayer(
  slider: HTMLInputElement,
  range: () => { readonly from: number; readonly to: number },
  show: (step: number) => void,
): () => void {
  const play = byId("picture-play");
  const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
  /** The pending animation frame. It is undefined while playback is stopped. */
  let frame: number | undefined;
  const stop = (): void => {
    if (frame !== undefined) cancelAnimationFrame(frame);
    frame = undefined;
    play.textContent = reducedMotion.matches ? "Next step" : "Play";
    play.classList.remove("playing");
  };
  /** Derives the step from elapsed time, so slow rendering drops steps instead of prolonging the playback. */
  const start = (first: number, to: number): void => {
    const stepMs = Math.min(STEP_MS_MAX, PLAY_MS / to);
    let startedAt: number | undefined;
    const advance = (now: number): void => {
      startedAt ??= now;
      const due = Math.min(to, first + Math.floor((now - startedAt) / stepMs));
      if (due !== Number(slider.value)) show(due);
      if (due >= to) return stop();
      frame = requestAnimationFrame(advance);
    };
    frame = requestAnimationFrame(advance);
  };
  const toggle = (): void => {
    const { from, to } = range();
    const isAtEnd = Number(slider.value) >= to;
    if (reducedMotion.matches) return show(isAtEnd ? 1 : Number(slider.value) + 1);
    if (frame !== undefined) return stop();
    const first = isAtEnd ? from : Number(slider.value);
    show(first);
    play.textContent = "Pause";
    play.classList.add("playing");
    start(first, to);
  };
  play.addEventListener("click", toggle);
  slider.addEventListener("input", () => {
    stop();
    show(Number(slider.value));
  });
  reducedMotion.addEventListener("change", stop);
  stop();
  return stop;
}

/** Playback starts when this share of the nodes is informed, because fewer are too few to see. */
const SEEN_SHARE = 0.001;

/** Steps that are worth animating. */
function playbackRange({ picture, counts }: Raster): {
  readonly from: number;
  readonly to: number;
} {
  let step = 0;
  let informed = 0;
  while (step < picture.steps - 1 && informed < picture.nodes * SEEN_SHARE) {
    informed += counts[++step]!;
  }
  return { from: Math.max(1, step), to: picture.steps };
}

/** Shows the parts that do not change with the step: the run's table, the slider's scale, the histogram and legend. */
function showFixedParts({ record, raster }: Shown, index: number): void {
  const { picture } = raster;
  const canvas = byId("picture-canvas");
  const table = `picture-table-${index}`;
  for (const details of document.querySelectorAll<HTMLElement>(".picture-table")) {
    details.hidden = details.id !== table;
  }
  // Screen readers get one sentence, and the same figures as a table.
  canvas.setAttribute("aria-label", byId(`picture-summary-${index}`).textContent);
  canvas.setAttribute("aria-details", table);
  document.getElementById("picture-nodes")?.replaceChildren(formatCount(picture.nodes));
  Object.assign(byId("picture-step"), { min: "1", max: String(picture.steps) });
  byId("picture-ends").replaceChildren(...momentLabels(picture));
  drawKey(byId<SVGElement>("picture-key"), raster);
  // The simulated time from the slider's first step to its last.
  const duration = stepLength(picture.stepUnit).length * Math.max(1, picture.steps - 1);
  const shareOfSlider = (time: number): number => time / duration;
  const bands = faultBands(faultsOf(record.scenario), shareOfSlider);
  byId("picture-faults").replaceChildren(...bands);
  byId("picture-legend").replaceChildren(...arrivalLegend(raster));
}

function showStep({ raster, layout }: Shown, step: number): void {
  const slider = byId<HTMLInputElement>("picture-step");
  const { picture, counts } = raster;
  paint(byId("picture-canvas"), raster, step, layout);
  slider.value = String(step);
  const informed = sum(counts.subarray(1, step + 1));
  const moment = stepText(step, picture.stepUnit);
  const share = formatValue(informed / picture.nodes, "percent");
  slider.setAttribute("aria-valuetext", `${moment}: ${share} informed`);
  byId("picture-now").replaceChildren(
    make("strong", {}, capitalised(moment)),
    ` ${share} informed: ${formatCount(informed)} nodes, ${formatCount(counts[step]!)} of them new`,
  );
  // The histogram has one bar per step. Dim the bars of later steps.
  document.querySelectorAll("#picture-key rect").forEach((bar, index) => {
    bar.setAttribute("opacity", index < step ? "1" : "0.25");
  });
}
