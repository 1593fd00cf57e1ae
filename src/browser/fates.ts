/**
 * Paints the failure view of a trial, in which nodes are cells of a canvas. The colour shows either each node's state
 * (one of FATES) at a given step, or its number of lost messages. A "step" is a time slot of the trial, from 1 to 255.
 */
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

/** Steps count from 1, so 0 is free to mark a node that was never informed, and the end of a list of steps. */
const NO_STEP = 0;

/** The unpacked data from which the view is painted. `raster` has the step at which each node was informed. */
export interface Fates {
  readonly raster: Raster;
  /** The trial's recorded failures: partitions, and the compressed form of `changes` and `lost`. */
  readonly losses: Losses | undefined;
  /**
   * One zero-terminated list per node, concatenated in node order: the steps at which the node went down and came up,
   * alternately. Empty if no node could fail. For example, [3, 7, 0, 0, 5, 0] says that node 0 was down from step 3
   * until step 7, that node 1 stayed up, and that node 2 went down for good at step 5.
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
  const states = new Uint8Array(steps.length);
  for (let node = 0; node < states.length; node++) {
    const informedAt = steps[node]!;
    if (informedAt === NO_STEP) states[node] = NEVER;
    else states[node] = informedAt > step ? WAITING : INFORMED;
  }
  // Each partition cuts off the nodes `first` to `end - 1` during a range of steps.
  for (const { first, end, from, until } of losses?.cuts ?? []) {
    if (step >= from && step < until) states.fill(CUT, first, end);
  }
  markDownNodes(states, changes, step);
  return states;
}

/** Sets the state of every node that is down at `step`. See `Fates.changes` for the format. */
function markDownNodes(states: Uint8Array, changes: Uint8Array, step: number): void {
  let offset = 0;
  for (let node = 0; offset < changes.length; node++) {
    let isDown = false;
    for (; changes[offset] !== NO_STEP; offset++) {
      if (changes[offset]! <= step) isDown = !isDown;
    }
    offset++; // Skip the end marker of this node's list.
    if (isDown) states[node] = DOWN;
  }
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
