/** Builds the animation of a spreading rumor from the arrival times in a finished trial's memory. */
import { RAMP_FIRST, RAMP_STEPS, STATE, type Film } from "../browser/playground/jobs.js";
import { outagesAt } from "../simulator/engine/environment/environment.js";
import type { Prepared } from "../simulator/engine/plan/prepare.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { dotsOf } from "./dots.js";

/** With more dots, each would be smaller than a pixel. */
const DOTS_MAX = 62_500;
const FRAMES_MAX = 160;

/** @param end last round, or last tick of an event clock */
export function rumorFilm(scenario: Scenario, { plan, memory }: Prepared, end: number): Film {
  const dots = dotsOf(scenario, DOTS_MAX);
  // A per-node field's value for each dot, or zeros if the trial has no such field.
  const read = (name: string): Uint32Array => {
    const field = plan.fields[name];
    if (field === undefined || field.count < plan.nodes) return new Uint32Array(dots.ids.length);
    const all = new Uint32Array(memory.buffer, field.at, field.count);
    return dots.ids.map((id) => all[id]!);
  };
  // The round or tick at which a node was informed, plus one; 0 = never.
  const since = read("since");
  // A bitmask of the outages that affect a node. `outagesAt` gives the mask of those in progress.
  const hits = read("outageHits");
  const colours = coloursByRank(since);
  const isEventClock = plan.clock.kind === "event";
  const count = Math.min(FRAMES_MAX, Math.max(1, end));
  // The round or tick of each frame, evenly spaced from 0 to `end`.
  const moments = Array.from({ length: count + 1 }, (_, at) => Math.round((at * end) / count));
  const states = moments.map((moment) => {
    const tick = isEventClock ? moment : moment * plan.roundTicks;
    const down = outagesAt(plan.environment, "crash", tick);
    const paused = outagesAt(plan.environment, "pause", tick);
    return colours.map((colour, dot) => {
      if (hits[dot]! & down) return STATE.down;
      if (hits[dot]! & paused) return STATE.paused;
      return since[dot] !== 0 && since[dot]! <= moment + 1 ? colour : STATE.waiting;
    });
  });
  const times = moments.map((moment) => (isEventClock ? moment * plan.clock.tickMs : moment));
  const hasChurn = scenario.network.environment?.churn !== undefined;
  return {
    ...dots,
    unit: isEventClock ? "ms" : "rounds",
    times,
    from: 0,
    until: times.at(-1)!,
    states,
    caption: `When the rumor reaches each node${hasChurn ? "; churn is not shown" : ""}`,
    legend: [[STATE.waiting, "not informed"]],
    ramp: ["early", "late"],
  };
}

/**
 * Assigns ramp colours by rank rather than value, because most nodes are informed within a few rounds and would
 * otherwise look alike.
 */
export function coloursByRank(values: Uint32Array): Uint8Array {
  const sorted = values.filter((value) => value !== 0).sort();
  const colours = new Map<number, number>();
  for (let first = 0, end = 0; first < sorted.length; first = end) {
    while (sorted[end] === sorted[first]) end++;
    // Equal values share the colour of their middle rank.
    const share = (first + end) / 2 / sorted.length;
    colours.set(sorted[first]!, RAMP_FIRST + Math.floor(share * RAMP_STEPS));
  }
  return Uint8Array.from(values, (value) => colours.get(value) ?? STATE.waiting);
}
