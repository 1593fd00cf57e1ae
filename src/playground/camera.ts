/** Samples the nodes' state while a trial runs, and turns the samples into the playground's animation (a `Film`). */
import { RAMP_FIRST, RAMP_STEPS, STATE, type Film } from "../browser/playground/jobs.js";
import type { Known } from "../records/microscope/record.js";
import type { Kernels } from "../shared/kernels/functions.js";
import { trimmed } from "../shared/units.js";
import { nextChange, outagesAt } from "../simulator/engine/environment/environment.js";
import type { Prepared } from "../simulator/engine/plan/prepare.js";
import { Knowledge } from "../simulator/engine/memory/knowledge.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { dotsOf, type Dots } from "./dots.js";
import { coloursByRank } from "./rumor-film.js";

/** Maximum number of "dots", the nodes that are drawn. Larger networks are sampled. */
const DOTS_MAX = 2000;
/** Reading a node takes up to 10 µs, so this many reads take about half a second. */
const READS = 60_000;
/** Bounds on the frame limit, which is otherwise READS divided by the number of dots. */
const FRAMES = { min: 48, max: 300 } as const;
/** The animation continues past the last change by this fraction of its length. */
const TAIL_SHARE = 0.15;
/**
 * A failure detector's beliefs stay stable for long periods and then change quickly. To catch those changes, `dots`
 * sample nodes are polled `perStride` times between regular frames.
 */
const PROBES = { dots: 16, perStride: 8 } as const;

/** Networks of up to `dots` nodes show up to `values` extra values next to each node. */
const NOTES = { dots: 9, values: 2 } as const;

/** The deadline of a timer that is not running. */
const NO_ALARM = 0xffffffff;

/** One named value of a node's state (`Known`). */
type Value = Known[string] | undefined;

/** The part of a node's state that determines its colour. */
interface Focus {
  readonly caption: string;
  readonly read: (known: Known) => Value;
  /** Set if the value is a failure detector's opinion of a peer. */
  readonly isBelief?: true;
  /** Further values, which are written beside a node. */
  readonly noted?: readonly string[];
}

/** One frame of the animation. Its arrays have one entry per dot. */
interface Frame {
  readonly tick: number;
  readonly values: readonly Value[];
  readonly notes: readonly string[];
  /** The tick at which the timer of each dot ends. */
  readonly alarms: readonly number[];
  /** u8[dots]: STATE.down, STATE.paused or 0. */
  readonly fates: Uint8Array;
}

export class Camera {
  readonly #dots: Dots;
  readonly #trial: Prepared;
  readonly #kernels: Kernels;
  /** Reads a node's state as named values. */
  readonly #knowledge: Knowledge;
  readonly #framesMax: number;
  /** The last tick to record. A failure detector may run for an hour to find false alarms; only its start is shown. */
  readonly #lastTick: number;
  #frames: Frame[] = [];
  /** Ticks between regular frames. */
  #stride: number;
  #nextFrameTick: number;
  #nextProbe = 0;
  /** When the next outage begins or ends. */
  #nextOutageChange: number;
  /** The time at which the animation starts. */
  readonly #startMs: number;
  #focus: Focus | undefined;

  constructor(scenario: Scenario, trial: Prepared, kernels: Kernels) {
    const { protocol, parameters, stop, clock } = scenario;
    this.#dots = dotsOf(scenario, DOTS_MAX);
    this.#trial = trial;
    this.#kernels = kernels;
    this.#knowledge = new Knowledge(protocol, trial.plan, parameters, trial.memory);
    const frames = Math.floor(READS / this.#dots.ids.length);
    this.#framesMax = Math.min(FRAMES.max, Math.max(FRAMES.min, frames));
    this.#lastTick = mostShownRounds(stop) * clock.periodTicks;
    const leadMs = protocol.leadMs?.(parameters, clock.tickMs * clock.periodTicks) ?? 0;
    // Without outages, skip the protocol's idle lead-in, except for its last quarter period.
    const hasNoOutages = (scenario.network.environment?.outages ?? []).length === 0;
    const skippedTicks =
      clock.kind === "event" && hasNoOutages ? leadMs / clock.tickMs - clock.periodTicks / 4 : 0;
    this.#nextFrameTick = skippedTicks < this.#lastTick ? Math.max(0, skippedTicks) : 0;
    this.#nextOutageChange = nextChange(trial.plan.environment, 0);
    this.#startMs = this.#nextFrameTick * clock.tickMs;
    // The first stride spreads the frame limit over `coveredTicks`. An endless protocol runs for a known time; covering
    // twice that leaves half of the frames for periods of change. Others start with one period, and `capture` adapts.
    const coveredTicks =
      protocol.endless === true ? 2 * shownRounds(stop) * clock.periodTicks : clock.periodTicks;
    this.#stride = Math.ceil(coveredTicks / (this.#framesMax - 1));
  }

  /**
   * Called after each tick, and records a frame if one is due. The trial's length is unknown, so whenever the frame
   * limit is reached, every other frame is dropped and the interval doubles.
   */
  capture(context: number, tick: number, isLast = false): void {
    if (tick > this.#lastTick && this.#frames.length > 0) return;
    const { environment } = this.#trial.plan;
    const isOutageChange = tick >= this.#nextOutageChange;
    if (!isLast && !isOutageChange && tick < this.#nextFrameTick && !this.#hasProbeChanged(tick))
      return;
    if (isOutageChange) this.#nextOutageChange = nextChange(environment, tick);
    if (this.#frames.length >= this.#framesMax && !isLast) {
      this.#frames = this.#frames.filter((_, index) => index % 2 === 0);
      this.#stride *= 2;
    }
    this.#nextFrameTick = tick + this.#stride;
    const { ids } = this.#dots;
    const { read, noted = [] } = (this.#focus ??= this.#chooseFocus());
    const paused = outagesAt(environment, "pause", tick);
    const hits = this.#outageHits();
    // If no node's state has changed, share the previous frame's array instead of reading every node again.
    const previousValues = this.#frames.at(-1)?.values;
    const isUnchanged = !this.#knowledge.hasChanged() && previousValues !== undefined;
    this.#frames.push({
      tick,
      values: isUnchanged ? previousValues : Array.from(ids, (id) => read(this.#knowledge.of(id))),
      notes:
        noted.length === 0 ? [] : Array.from(ids, (id) => noteOf(this.#knowledge.of(id), noted)),
      alarms: this.#alarms(),
      fates: Uint8Array.from(ids, (id) => {
        if (this.#kernels.isUpAnywhere(context, id) === 0) return STATE.down;
        return (hits[id] ?? 0) & paused ? STATE.paused : 0;
      }),
    });
  }

  film(): Film {
    const { clock, roundTicks } = this.#trial.plan;
    const isEventClock = clock.kind === "event";
    const frames = this.#frames;
    const timeOf = (tick: number): number =>
      isEventClock ? tick * clock.tickMs : tick / roundTicks;
    const times = frames.map(({ tick }) => timeOf(tick));
    const { states, ...colourKey } = assignColours(frames.map(({ values }) => values));
    // A node that is down or paused is drawn as such, whatever its value.
    for (const [at, { fates }] of frames.entries()) {
      states[at] = states[at]!.map((state, dot) => fates[dot]! || state);
    }
    const lastChangedFrame = states.findLastIndex(
      (now, at) => at > 0 && now.some((state, dot) => state !== states[at - 1]![dot]),
    );
    const end = times.at(-1)!;
    const from = this.#startMs < end ? this.#startMs : 0;
    // Play until shortly after the last change, and for at least 1 % of the trial. If nothing changes, play it all.
    const span =
      lastChangedFrame < 0
        ? Infinity
        : Math.max((times[lastChangedFrame]! - from) * (1 + TAIL_SHARE), end / 100);
    return {
      caption: this.#focus!.caption,
      ...this.#dots,
      ...colourKey,
      unit: isEventClock ? "ms" : "rounds",
      times,
      from,
      until: Math.min(end, from + span),
      states,
      ...(frames[0]!.notes.length === 0 ? {} : { notes: frames.map(({ notes }) => notes) }),
      ...(frames.some(({ alarms }) => alarms.some(Number.isFinite))
        ? { timers: frames.map(({ alarms }) => alarms.map(timeOf)) }
        : {}),
    };
  }

  /** Polls the sample of nodes (see PROBES) if that is due, and returns whether any differs from the last frame. */
  #hasProbeChanged(tick: number): boolean {
    const { read, isBelief } = this.#focus ?? {};
    if (isBelief !== true || tick < this.#nextProbe) return false;
    this.#nextProbe = tick + this.#stride / PROBES.perStride;
    const { ids } = this.#dots;
    const { values } = this.#frames.at(-1)!;
    for (let dot = 0; dot < ids.length; dot += Math.ceil(ids.length / PROBES.dots)) {
      if (read!(this.#knowledge.of(ids[dot]!)) !== values[dot]) return true;
    }
    return false;
  }

  /** Each node's timer deadline, such as Raft's election timeout. See src/protocols/shared/steps/alarms.ts. */
  #alarms(): number[] {
    const { plan, memory } = this.#trial;
    const field = plan.fields["alarms"];
    if (field === undefined || this.#dots.ids.length > NOTES.dots) return [];
    // Skip the first word, which holds the earliest deadline of any node.
    const ticks = new Uint32Array(memory.buffer, field.at, field.count).subarray(1);
    return Array.from(this.#dots.ids, (id) =>
      (ticks[id] ?? NO_ALARM) === NO_ALARM ? Infinity : ticks[id]!,
    );
  }

  /** u32[nodes]: a bitmask of the outages that affect each node. */
  #outageHits(): Uint32Array {
    const { plan, memory } = this.#trial;
    const { at = 0, count = 0 } = plan.fields["outageHits"] ?? {};
    return new Uint32Array(memory.buffer, at, count);
  }

  /** Chooses what to display. Integer keys in a node's state are peer ids, which indicate a failure detector. */
  #chooseFocus(): Focus {
    const names = Object.keys({ ...this.#knowledge.of(0), ...this.#knowledge.of(1) });
    const peerIds = names.filter((name) => /^\d+$/.test(name)).map(Number);
    if (peerIds.length === 0) {
      const [name, ...more] = names;
      if (name === undefined) return { caption: "Which nodes are up", read: () => "up" };
      const noted = this.#dots.ids.length <= NOTES.dots ? more.slice(0, NOTES.values) : [];
      return { caption: `“${name}” of each node`, read: (known) => known[name], noted };
    }
    const hits = this.#outageHits();
    // Focus on the node affected by the last-listed outage: that outage has the highest bit in the masks.
    const [affectedNode] = peerIds.filter((node) => hits[node]).sort((a, b) => hits[b]! - hits[a]!);
    if (affectedNode !== undefined) {
      return {
        caption: `What each node believes about node ${affectedNode}`,
        read: (known) => known[affectedNode],
        isBelief: true,
      };
    }
    const worst = (known: Known): Value =>
      Object.values(known).reduce(
        (a, b) => (displayStateOf(b) > displayStateOf(a) ? b : a),
        undefined as Value,
      );
    return { caption: "Each node's worst view of any peer", read: worst, isBelief: true };
  }
}

/** A node's caption, with one line per numeric value. Lists and strings would not fit. */
function noteOf(known: Known, names: readonly string[]): string {
  return names
    .flatMap((name) => (typeof known[name] === "number" ? `${name} ${trimmed(known[name])}` : []))
    .join("\n");
}

/**
 * The most rounds to show. A trial may overrun its planned length while its result is still changing, up to
 * `goesOn.mostRounds`. That overrun is shown too, except in an extended trial, of which only the start is shown.
 */
export function mostShownRounds(stop: Scenario["stop"]): number {
  return (stop.isExtended === true ? undefined : stop.goesOn?.mostRounds) ?? shownRounds(stop);
}

/**
 * The rounds to show without an overrun: all `maxRounds`, unless the trial `isExtended`. Such a trial continues after
 * `neededRounds` only to find rare false alarms, and that part is not shown.
 */
function shownRounds({ isExtended, neededRounds, maxRounds }: Scenario["stop"]): number {
  return isExtended === true ? (neededRounds ?? maxRounds) : maxRounds;
}

const STATE_OF_WORD: Readonly<Record<string, number>> = {
  alive: STATE.good,
  up: STATE.good,
  leader: STATE.good,
  suspected: STATE.doubt,
  candidate: STATE.doubt,
  dead: STATE.bad,
  down: STATE.bad,
};

function displayStateOf(value: Value): number {
  return value === undefined ? STATE.waiting : (STATE_OF_WORD[String(value)] ?? STATE.other);
}

type Coloured = Pick<Film, "legend" | "ramp"> & {
  readonly states: Uint8Array[];
  readonly caption?: string;
};

/** Maps values to display states: one colour per word, or a colour ramp for numbers and lists of numbers. */
function assignColours(frames: readonly (readonly Value[])[]): Coloured {
  const distinct = new Set<Value>();
  // Unchanged frames share one array, which the Set visits only once.
  for (const values of new Set(frames)) for (const value of values) distinct.add(value);
  distinct.delete(undefined);
  const distinctValues = [...distinct];
  const paint = (state: (value: Value, dot: number) => number): Uint8Array[] =>
    frames.map((values) => Uint8Array.from(values, state));
  // Words, such as "leader" or "suspected": one colour each.
  if (distinctValues.some((value) => typeof value === "string" && /[a-z]/i.test(value))) {
    // Words that are not in STATE_OF_WORD cycle through the spare states, STATE.other .. STATE.paused - 1.
    let spareCount = 0;
    const nextSpareState = (): number =>
      STATE.other + (spareCount++ % (STATE.paused - STATE.other));
    const stateOfValue = new Map(
      distinctValues.map((value) => [value, STATE_OF_WORD[String(value)] ?? nextSpareState()]),
    );
    const legend = [...stateOfValue].map(([value, look]) => {
      return [look, value === "down" ? "believed down" : String(value)] as const;
    });
    legend.sort(([one], [two]) => one - two);
    return { states: paint((value) => stateOfValue.get(value) ?? STATE.waiting), legend };
  }
  const magnitudes = new Map(distinctValues.map((value) => [value, magnitudeOf(value)]));
  const sortedMagnitudes = [...new Set(magnitudes.values())].sort((a, b) => a - b);
  if (sortedMagnitudes.length < 2) {
    return { states: paint(() => STATE.waiting), legend: [[STATE.waiting, "no change"]] };
  }
  // A flag that goes from 0 to one other value: colour each node by when it did.
  if (sortedMagnitudes.length === 2 && sortedMagnitudes[0] === 0) {
    const isPositive = (value: Value): boolean => (magnitudes.get(value) ?? 0) > 0;
    // For each dot, the first frame in which its flag is set, counted from 1. `coloursByRank` takes 0 as never.
    const firstSetFrames = Uint32Array.from(frames[0]!, (_, dot) => {
      return frames.findIndex((values) => isPositive(values[dot])) + 1;
    });
    const colours = coloursByRank(firstSetFrames);
    const states = paint((value, dot) => (isPositive(value) ? colours[dot]! : STATE.waiting));
    const caption = "When the news reaches each node";
    return { states, caption, legend: [[STATE.waiting, "not yet"]], ramp: ["early", "late"] };
  }
  // Any other numbers: colour by rank.
  const ranks = new Map(
    sortedMagnitudes.map((size, rank) => [size, rank / (sortedMagnitudes.length - 1)]),
  );
  const states = paint((value) => {
    const rank = ranks.get(magnitudes.get(value)!);
    return rank === undefined ? STATE.waiting : RAMP_FIRST + Math.round(rank * (RAMP_STEPS - 1));
  });
  const isList = typeof distinctValues[0] === "string";
  const least = sortedMagnitudes[0] ?? 0;
  const most = sortedMagnitudes.at(-1) ?? least;
  return { states, legend: [], ramp: isList ? ["less", "more"] : [trimmed(least), trimmed(most)] };
}

/** A value's magnitude for the colour ramp. For a list such as "0 3 4", this is its sum plus its length. */
function magnitudeOf(value: Value): number {
  if (typeof value !== "string") return Number(value) || 0;
  return (value.match(/\d+/g) ?? []).reduce((total, entry) => total + Number(entry) + 1, 0);
}
