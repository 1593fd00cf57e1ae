/** Paints the failure view: each node's state ("fate") at a given step, or its number of lost messages. */
import type { Losses } from "../records/run/record.js";
import { inflate } from "./inflate.js";
import { paintCells, pixel, RAMP, type CellLayout, type Raster, type Rgb } from "./raster.js";

/** In order of priority: where nodes share a cell, the highest is shown. */
export const FATES = [
  { text: "up, informed", colour: [84, 98, 124] },
  { text: "up, not yet informed", colour: [36, 44, 58] },
  { text: "never informed", colour: [240, 228, 66] },
  { text: "cut off", colour: [86, 180, 233] },
  { text: "down", colour: [213, 94, 0] },
] as const satisfies readonly { text: string; colour: Rgb }[];

/** Indexes into FATES. */
const INFORMED = 0;
const WAITING = 1;
const NEVER = 2;
const CUT = 3;
const DOWN = 4;

/** The unpacked data from which the view is painted. `raster` has the step at which each node was informed. */
export interface Fates {
  readonly raster: Raster;
  readonly losses: Losses | undefined;
  /**
   * One zero-terminated list per node, concatenated in node order: the steps at which the node went down and came up,
   * alternately. Empty if no node could fail.
   */
  readonly changes: Uint8Array;
  /** u8[nodes]: messages lost at the node; empty if they were not recorded. */
  readonly lost: Uint8Array;
}

export async function loadFates(raster: Raster, losses: Losses | undefined): Promise<Fates> {
  const changes = losses?.changes === undefined ? new Uint8Array() : await inflate(losses.changes);
  const lost = losses === undefined ? new Uint8Array() : await inflate(losses.lost);
  return { raster, losses, changes, lost };
}

/** Each node's state at a step, as an index into FATES. */
export function fatesAt({ raster, losses, changes }: Fates, step: number): Uint8Array {
  const { steps } = raster;
  const fates = new Uint8Array(steps.length);
  for (let node = 0; node < fates.length; node++) {
    // Step 0 means that the node was never informed.
    const informedAt = steps[node]!;
    fates[node] = informedAt === 0 ? NEVER : informedAt > step ? WAITING : INFORMED;
  }
  // Each partition cuts off the nodes `first` to `end - 1` during a range of steps.
  for (const { first, end, from, until } of losses?.cuts ?? []) {
    if (step >= from && step < until) fates.fill(CUT, first, end);
  }
  let offset = 0;
  for (let node = 0; offset < changes.length; node++) {
    let isDown = false;
    for (let change = changes[offset++]!; change !== 0; change = changes[offset++]!) {
      if (change <= step) isDown = !isDown;
    }
    if (isDown) fates[node] = DOWN;
  }
  return fates;
}

/** Paints the node states at a step, and returns the number of nodes in each state. */
export function paintFates(
  canvas: HTMLCanvasElement,
  fates: Fates,
  layout: CellLayout,
  step: number,
): number[] {
  const states = fatesAt(fates, step);
  const palette = Uint32Array.from(FATES, ({ colour }) => pixel(colour));
  paintCells(canvas, layout, states, palette, "highest");
  const counts = new Array<number>(FATES.length).fill(0);
  for (const state of states) counts[state]!++;
  return counts;
}

/** Paints each node's lost-message count for the whole trial, from dark to light on a log scale. */
export function paintLost(canvas: HTMLCanvasElement, fates: Fates, layout: CellLayout): void {
  const palette = new Uint32Array(256);
  for (let count = 0; count < 256; count++) palette[count] = pixel(lostColour(fates, count));
  paintCells(canvas, layout, fates.lost, palette, "highest");
}

/** The colour for `count` lost messages. RAMP runs from light to dark, so it is read backwards. */
export function lostColour({ losses }: Fates, count: number): Rgb {
  if (count === 0) return FATES[WAITING].colour;
  // Counts are stored as bytes. The lower limit of 2 keeps the divisor below from being zero.
  const most = Math.min(255, Math.max(2, losses?.lostMax ?? 2));
  const share = Math.min(1, Math.log(count) / Math.log(most));
  return RAMP[Math.round((1 - share) * (RAMP.length - 1))]!;
}
