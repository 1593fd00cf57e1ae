/** Renders a traced trial as a picture with one pixel per node, whose value tells when the node was informed. */
import type { Picture } from "../../../records/run/record.js";
import type { Scenario } from "../../scenario/scenario.js";

/** The number of steps that a picture can show, besides "never" and "origin". */
const PICTURE_STEPS_MAX = 253;

export interface Raster {
  readonly shape: Omit<Picture, "data" | "places">;
  /** u8[nodes]: the step that informed the node; 0 = never, 1 = the origin. */
  readonly pixels: Uint8Array;
  readonly time: PictureTime;
}

/** Maps timestamps to the picture's steps. A timestamp ("stamp") is the round or tick plus one, and 0 means never. */
export interface PictureTime {
  readonly isEvent: boolean;
  readonly steps: number;
  readonly stepOf: (stamp: number) => number;
}

/**
 * Makes a nearly square picture. On an event clock, time is divided into equal steps.
 * @param since u32[nodes]: rounds or ticks at which the node was informed plus one; 0 = never
 * @param end the last stamp to show, if the picture continues after the last node was informed
 */
export function rasterize(
  { nodes, clock, network }: Pick<Scenario, "nodes" | "clock" | "network">,
  since: Uint32Array,
  end = 1,
): Raster {
  const lastStamp = since.reduce((max, value) => Math.max(max, value), end);
  // Stamp 1 (the origin) is step 1. Each later step covers `stepSize` stamps, so that a step fits in a byte.
  const stepSize = Math.max(1, Math.ceil((lastStamp - 1) / PICTURE_STEPS_MAX));
  const stepOf = (stamp: number): number =>
    stamp === 0 ? 0 : 1 + Math.ceil((stamp - 1) / stepSize);
  const isEvent = clock.kind === "event";
  const width = Math.ceil(Math.sqrt(nodes));
  const unit = isEvent ? `${stepSize * clock.tickMs} ms` : "round";
  const steps = Math.max(1, 1 + Math.ceil((lastStamp - 1) / stepSize));
  const shape = {
    width,
    height: Math.ceil(nodes / width),
    order: network.order,
    nodes,
    steps,
    stepUnit: stepSize === 1 || isEvent ? unit : `${stepSize} rounds`,
  };
  return { shape, pixels: Uint8Array.from(since, stepOf), time: { isEvent, steps, stepOf } };
}
