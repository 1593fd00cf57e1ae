/** Builds the animation of a spreading rumor from the arrival times in a finished trial's memory. */
import { RAMP_FIRST, RAMP_STEPS, STATE, type Film } from "../browser/jobs.js";
import { nextChange, outagesAt } from "../../../simulator/engine/environment/environment.js";
import type { Prepared } from "../../../simulator/engine/plan/prepare.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import { dotsOf } from "./dots.js";

/** With more dots, each would be smaller than a pixel. */
const DOTS_MAX = 62_500;
const FRAMES_MAX = 160;
/** This many starts and ends of outages get a frame of their own. Only outages that repeat can have more. */
const OUTAGE_FRAMES_MAX = 128;
/** The arrival time of a node that the rumor never reached. */
const NEVER = 0;

/**
 * Draws each node, or a sample of them, as a "dot". A "moment" is a round, or a tick if the trial has an event clock.
 * @param end the last moment of the trial
 */
export function rumorFilm(scenario: Scenario, { plan, memory }: Prepared, end: number): Film {
  const dots = dotsOf(scenario, DOTS_MAX);
  // A per-node field's value for each dot, or zeros if the trial has no such field.
  const readField = (name: string): Uint32Array => {
    const field = plan.fields[name];
    if (field === undefined || field.count < plan.nodes) return new Uint32Array(dots.ids.length);
    const all = new Uint32Array(memory.buffer, field.at, field.count);
    return dots.ids.map((id) => all[id]!);
  };
  // The engine stores the moment at which a node was informed plus 1, so that 0 can mean NEVER.
  const informedAtPlusOne = readField("since");
  const isInformed = (dot: number, moment: number): boolean =>
    informedAtPlusOne[dot] !== NEVER && informedAtPlusOne[dot]! - 1 <= moment;
  // For each dot, a bitmask of the outages that affect it. `outagesAt` gives the mask of those in progress.
  const outageMasks = readField("outageHits");
  const colours = coloursByRank(informedAtPlusOne);
  const isEventClock = plan.clock.kind === "event";
  const intervals = Math.min(FRAMES_MAX, Math.max(1, end));
  const ticksPerMoment = isEventClock ? 1 : plan.roundTicks;
  // The frames are evenly spaced from 0 to `end`, and each start or end of an outage has one too.
  const moments = [
    ...new Set([
      ...Array.from({ length: intervals + 1 }, (_, at) => Math.round((at * end) / intervals)),
      ...outageTicks(plan).map((tick) => Math.min(end, Math.ceil(tick / ticksPerMoment))),
    ]),
  ].sort((a, b) => a - b);
  const states = moments.map((moment) => {
    const tick = moment * ticksPerMoment;
    const activeCrashes = outagesAt(plan.environment, "crash", tick);
    const activePauses = outagesAt(plan.environment, "pause", tick);
    return colours.map((colour, dot) => {
      if (outageMasks[dot]! & activeCrashes) return STATE.down;
      if (outageMasks[dot]! & activePauses) return STATE.paused;
      return isInformed(dot, moment) ? colour : STATE.waiting;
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

/** The ticks at which an outage begins or ends, in ascending order. */
export function outageTicks({ environment }: Prepared["plan"]): number[] {
  const ticks: number[] = [];
  let tick = nextChange(environment, 0);
  for (; tick < Infinity && ticks.length < OUTAGE_FRAMES_MAX; tick = nextChange(environment, tick))
    ticks.push(tick);
  return ticks;
}

/**
 * Gives each arrival time a colour code from a ramp of RAMP_STEPS codes, or STATE.waiting for NEVER. The colour goes by
 * rank rather than value, because most nodes are informed within a few rounds and would otherwise look alike.
 */
export function coloursByRank(values: Uint32Array): Uint8Array {
  const sorted = values.filter((value) => value !== NEVER).sort();
  const colours = new Map<number, number>();
  for (let first = 0, end = 0; first < sorted.length; first = end) {
    while (sorted[end] === sorted[first]) end++;
    // Equal values share the colour of their middle rank.
    const share = (first + end) / 2 / sorted.length;
    colours.set(sorted[first]!, RAMP_FIRST + Math.floor(share * RAMP_STEPS));
  }
  return Uint8Array.from(values, (value) => colours.get(value) ?? STATE.waiting);
}
