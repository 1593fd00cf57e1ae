/**
 * Renders a traced trial as a picture with one pixel per node, whose value tells when the node was informed.
 *
 * The trial stores times as "stamps": the round (on an event clock, the tick) plus 1, so that 0 means never. A pixel
 * has only one byte, so the picture groups the stamps into equal "steps". With three stamps per step:
 *
 *     stamp   0       1            2 3 4   5 6 7
 *     step    0       1            2       3
 *             never   the origin
 */
import type { Picture } from "../../records/run/record.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";

/** The number of steps that a picture can show, besides "never" and "origin". */
const PICTURE_STEPS_MAX = 253;

export interface Raster {
  readonly shape: Omit<Picture, "data" | "places">;
  /** u8[nodes]: the step that informed the node; 0 = never, 1 = the origin. */
  readonly pixels: Uint8Array;
  readonly time: PictureTime;
}

/** Maps stamps to the picture's steps. */
export interface PictureTime {
  readonly isEvent: boolean;
  readonly steps: number;
  readonly stepOf: (stamp: number) => number;
}

/**
 * Makes a nearly square picture.
 * @param informedAt u32[nodes]: the stamp at which each node was informed
 * @param endStamp the picture lasts at least until this stamp, even if the last node was informed earlier
 */
export function rasterize(
  { nodes, clock, network }: Pick<Scenario, "nodes" | "clock" | "network">,
  informedAt: Uint32Array,
  endStamp = 1,
): Raster {
  const lastStamp = informedAt.reduce((max, stamp) => Math.max(max, stamp), endStamp);
  const stampsPerStep = Math.max(1, Math.ceil((lastStamp - 1) / PICTURE_STEPS_MAX));
  const stepOf = (stamp: number): number =>
    stamp === 0 ? 0 : 1 + Math.ceil((stamp - 1) / stampsPerStep);
  const isEvent = clock.kind === "event";
  const width = Math.ceil(Math.sqrt(nodes));
  const steps = Math.max(1, stepOf(lastStamp));
  const shape = {
    width,
    height: Math.ceil(nodes / width),
    order: network.order, // How node ids map to pixels: row by row, or along a Hilbert curve.
    nodes,
    steps,
    stepUnit: stepLabel(clock, stampsPerStep),
  };
  return { shape, pixels: Uint8Array.from(informedAt, stepOf), time: { isEvent, steps, stepOf } };
}

/** The length of one step as text, such as "40 ms" or "3 rounds". */
function stepLabel(clock: Scenario["clock"], stampsPerStep: number): string {
  if (clock.kind === "event") return `${stampsPerStep * clock.tickMs} ms`;
  return stampsPerStep === 1 ? "round" : `${stampsPerStep} rounds`;
}
