/** Samples the nodes' state while a trial runs, and turns the samples into the playground's animation (a `Film`). */
import { RAMP_FIRST, RAMP_STEPS, STATE, type Film } from "../browser/jobs.js";
import type { Known } from "../../microscope/records/record.js";
import type { Kernels } from "../../../kernels/functions.js";
import { trimmed } from "../../../shared/units.js";
import { outagesAt } from "../../../simulator/engine/environment/environment.js";
import type { Prepared } from "../../../simulator/engine/plan/prepare.js";
import { Knowledge } from "../../../simulator/engine/memory/knowledge.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import { dotsOf, type Dots } from "./dots.js";
import { coloursByRank, outageTicks } from "./rumor-film.js";

/** Maximum number of "dots", the nodes that are drawn. Larger networks are sampled. */
const DOTS_MAX = 2000;
/** Reading a node takes up to 10 µs, so this many reads, over all frames, take about half a second. */
const READS = 60_000;
/** Bounds on the frame limit, which is otherwise READS divided by the number of dots. */
const FRAMES = { min: 48, max: 300 } as const;
/** The animation continues past the last change by this fraction of its length. */
const TAIL_SHARE = 0.15;
/**
 * A failure detector's beliefs stay stable for long periods and then change quickly. To catch those changes, the
 * camera polls up to 16 dots, 8 times per stride (the time between regular frames), and adds a frame if one differs.
 */
const PROBES = { dots: 16, perStride: 8 } as const;

/** Only a network of up to 9 dots has room for details next to each: its timer, and up to 2 more values ("notes"). */
const DETAILS = { dots: 9, values: 2 } as const;

/** The deadline of a timer that is not running. */
const NO_DEADLINE = 0xffffffff;
/** In `Frame.faults`, a node that is neither down nor paused. */
const NO_FAULT = 0;

/** One value of a node's state. `Known` is the whole state, by name: `{ role: "leader", term: 2 }`. */
type Value = Known[string] | undefined;

/** The part of a node's state that determines its colour. */
interface Focus {
  readonly caption: string;
  readonly read: (known: Known) => Value;
  /** Set if the value is a failure detector's opinion of a peer. */
  readonly isBelief?: true;
  /** The names of further values, which are written beside a node. */
  readonly noted?: readonly string[];
}

/** One frame of the animation. Its arrays have one entry per dot. */
interface Frame {
  readonly tick: number;
  readonly values: readonly Value[];
  readonly notes: readonly string[];
  /** The tick at which the timer of each dot ends, or Infinity if it is not running. */
  readonly deadlines: readonly number[];
  /** STATE.down, STATE.paused or NO_FAULT. */
  readonly faults: Uint8Array;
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
  #nextProbeTick = 0;
  /** The starts and ends of outages that are still to come. */
  #outageTicks: number[];
  /** The frames that show such a start or end. They are never dropped, and do not count towards the limit. */
  readonly #outageFrames = new Set<Frame>();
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
    const skippedTicks = skippableTicks(scenario);
    this.#nextFrameTick = skippedTicks < this.#lastTick ? Math.max(0, skippedTicks) : 0;
    this.#outageTicks = outageTicks(trial.plan);
    this.#startMs = this.#nextFrameTick * clock.tickMs;
    // The stride spreads all frames over this many ticks. An endless protocol's trial has a known length; taking twice
    // that leaves half of the frames for sudden changes. Other protocols start with one period, and `capture` adapts.
    const ticksForAllFrames =
      protocol.endless === true ? 2 * shownRounds(stop) * clock.periodTicks : clock.periodTicks;
    this.#stride = Math.ceil(ticksForAllFrames / (this.#framesMax - 1));
  }

  /**
   * Called after each tick, and records a frame if one is due. The trial's length is unknown, so whenever the frame
   * limit is reached, every other regular frame is dropped and the stride doubles.
   * @param context the address of the engine's context block in WASM memory, which kernels need
   */
  capture(context: number, tick: number, isLast = false): void {
    if (tick > this.#lastTick && this.#frames.length > 0) return;
    const isOutageChange = tick >= (this.#outageTicks[0] ?? Infinity);
    const isDue =
      isLast || isOutageChange || tick >= this.#nextFrameTick || this.#hasProbeChanged(tick);
    if (!isDue) return;
    if (this.#frames.length - this.#outageFrames.size >= this.#framesMax && !isLast) {
      let regular = 0;
      this.#frames = this.#frames.filter(
        (frame) => this.#outageFrames.has(frame) || regular++ % 2 === 0,
      );
      this.#stride *= 2;
    }
    this.#nextFrameTick = tick + this.#stride;
    const frame = this.#readFrame(context, tick);
    this.#frames.push(frame);
    if (isOutageChange) this.#outageFrames.add(frame);
    this.#outageTicks = this.#outageTicks.filter((each) => each > tick);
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
    for (const [at, { faults }] of frames.entries()) {
      states[at] = states[at]!.map((state, dot) =>
        faults[dot] === NO_FAULT ? state : faults[dot]!,
      );
    }
    const { from, until } = playbackRange(states, times, this.#startMs);
    const hasNotes = frames[0]!.notes.length > 0;
    const hasTimers = frames.some(({ deadlines }) => deadlines.some(Number.isFinite));
    return {
      caption: this.#focus!.caption,
      ...this.#dots,
      ...colourKey,
      unit: isEventClock ? "ms" : "rounds",
      times,
      from,
      until,
      states,
      ...(hasNotes ? { notes: frames.map(({ notes }) => notes) } : {}),
      ...(hasTimers ? { timers: frames.map(({ deadlines }) => deadlines.map(timeOf)) } : {}),
    };
  }

  #readFrame(context: number, tick: number): Frame {
    const { ids } = this.#dots;
    this.#focus ??= this.#chooseFocus();
    const { read, noted = [] } = this.#focus;
    const activePauses = outagesAt(this.#trial.plan.environment, "pause", tick);
    const outagesOfNode = this.#outageMasks();
    // If no node's state has changed, share the previous frame's array instead of reading every node again.
    const previousValues = this.#frames.at(-1)?.values;
    const isUnchanged = !this.#knowledge.hasChanged() && previousValues !== undefined;
    return {
      tick,
      values: isUnchanged ? previousValues : Array.from(ids, (id) => read(this.#knowledge.of(id))),
      notes:
        noted.length === 0 ? [] : Array.from(ids, (id) => noteOf(this.#knowledge.of(id), noted)),
      deadlines: this.#deadlines(),
      faults: Uint8Array.from(ids, (id) => {
        if (this.#kernels.isUpAnywhere(context, id) === 0) return STATE.down;
        // Both are bitmasks of outages, so a common bit is an active pause that affects this node.
        return (outagesOfNode[id] ?? 0) & activePauses ? STATE.paused : NO_FAULT;
      }),
    };
  }

  /** Polls a few dots (see PROBES) if that is due, and returns whether any differs from the last frame. */
  #hasProbeChanged(tick: number): boolean {
    const { read, isBelief } = this.#focus ?? {};
    if (isBelief !== true || tick < this.#nextProbeTick) return false;
    this.#nextProbeTick = tick + this.#stride / PROBES.perStride;
    const { ids } = this.#dots;
    const { values } = this.#frames.at(-1)!;
    for (let dot = 0; dot < ids.length; dot += Math.ceil(ids.length / PROBES.dots)) {
      if (read!(this.#knowledge.of(ids[dot]!)) !== values[dot]) return true;
    }
    return false;
  }

  /** Each node's timer deadline, such as Raft's election timeout. See src/protocols/shared/steps/alarms.ts. */
  #deadlines(): number[] {
    const { plan, memory } = this.#trial;
    const field = plan.fields["alarms"];
    if (field === undefined || this.#dots.ids.length > DETAILS.dots) return [];
    // Skip the first word, which holds the earliest deadline of any node.
    const ticks = new Uint32Array(memory.buffer, field.at, field.count).subarray(1);
    return Array.from(this.#dots.ids, (id) =>
      (ticks[id] ?? NO_DEADLINE) === NO_DEADLINE ? Infinity : ticks[id]!,
    );
  }

  /** For each node, a bitmask of the outages that affect it. Bit i stands for the scenario's outage i. */
  #outageMasks(): Uint32Array {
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
      const noted = this.#dots.ids.length <= DETAILS.dots ? more.slice(0, DETAILS.values) : [];
      return { caption: `“${name}” of each node`, read: (known) => known[name], noted };
    }
    const masks = this.#outageMasks();
    // Focus on the node affected by the last-listed outage: that outage has the highest bit in the masks.
    const [affectedNode] = peerIds
      .filter((node) => masks[node])
      .sort((a, b) => masks[b]! - masks[a]!);
    if (affectedNode !== undefined) {
      return {
        caption: `What each node believes about node ${affectedNode}`,
        read: (known) => known[affectedNode],
        isBelief: true,
      };
    }
    // The display states are ordered: good < doubt < bad.
    const worst = (known: Known): Value =>
      Object.values(known).reduce(
        (a, b) => (displayStateOf(b) > displayStateOf(a) ? b : a),
        undefined as Value,
      );
    return {
      caption: "The most severe state that each node assigns to any peer",
      read: worst,
      isBelief: true,
    };
  }
}

/**
 * The ticks to leave out at the start. A protocol may warm up for `leadMs` before it publishes anything. Unless there
 * are outages to show, the animation begins a quarter of a period before the warm-up ends.
 */
function skippableTicks({ protocol, parameters, clock, network }: Scenario): number {
  const leadMs = protocol.leadMs?.(parameters, clock.tickMs * clock.periodTicks) ?? 0;
  const hasOutages = (network.environment?.outages ?? []).length > 0;
  if (clock.kind !== "event" || hasOutages) return 0;
  return leadMs / clock.tickMs - clock.periodTicks / 4;
}

/** Plays until shortly after the last change, and for at least 1 % of the trial. If nothing changes, plays it all. */
function playbackRange(
  states: readonly Uint8Array[],
  times: readonly number[],
  startMs: number,
): Pick<Film, "from" | "until"> {
  const lastChangedFrame = states.findLastIndex(
    (now, at) => at > 0 && now.some((state, dot) => state !== states[at - 1]![dot]),
  );
  const end = times.at(-1)!;
  const from = startMs < end ? startMs : 0;
  if (lastChangedFrame < 0) return { from, until: end };
  const span = Math.max((times[lastChangedFrame]! - from) * (1 + TAIL_SHARE), end / 100);
  return { from, until: Math.min(end, from + span) };
}

/** The text beside a node, with one line per numeric value. Lists and strings would not fit. */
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

/** A display state is the code that selects a dot's colour: one of STATE, or a step of the ramp from RAMP_FIRST up. */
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
  /** Replaces the caption of the Focus. */
  readonly caption?: string;
};

/** The value of each dot in each frame: `frames[frame][dot]`. */
type FrameValues = readonly (readonly Value[])[];

/** Maps values to display states: one colour per word, or a colour ramp for numbers and lists of numbers. */
function assignColours(frames: FrameValues): Coloured {
  const distinctValues = distinctValuesOf(frames);
  if (distinctValues.some((value) => typeof value === "string" && /[a-z]/i.test(value))) {
    return colourByWord(frames, distinctValues);
  }
  const magnitudes = new Map(distinctValues.map((value) => [value, magnitudeOf(value)]));
  const sortedMagnitudes = [...new Set(magnitudes.values())].sort((a, b) => a - b);
  if (sortedMagnitudes.length < 2) {
    return { states: paint(frames, () => STATE.waiting), legend: [[STATE.waiting, "no change"]] };
  }
  const isFlag = sortedMagnitudes.length === 2 && sortedMagnitudes[0] === 0;
  if (isFlag) return colourByTimeSet(frames, (value) => (magnitudes.get(value) ?? 0) > 0);

  // Any other numbers are coloured by rank, from 0 for the least to 1 for the greatest.
  const ranks = new Map(
    sortedMagnitudes.map((size, rank) => [size, rank / (sortedMagnitudes.length - 1)]),
  );
  const states = paint(frames, (value) => {
    const rank = ranks.get(magnitudes.get(value)!);
    return rank === undefined ? STATE.waiting : RAMP_FIRST + Math.round(rank * (RAMP_STEPS - 1));
  });
  const isList = typeof distinctValues[0] === "string";
  const least = sortedMagnitudes[0] ?? 0;
  const most = sortedMagnitudes.at(-1) ?? least;
  return { states, legend: [], ramp: isList ? ["less", "more"] : [trimmed(least), trimmed(most)] };
}

function distinctValuesOf(frames: FrameValues): Value[] {
  const distinct = new Set<Value>();
  // Unchanged frames share one array, which the Set visits only once.
  for (const values of new Set(frames)) for (const value of values) distinct.add(value);
  distinct.delete(undefined);
  return [...distinct];
}

/** Gives each word, such as "leader" or "suspected", one colour. */
function colourByWord(frames: FrameValues, words: readonly Value[]): Coloured {
  // Words that are not in STATE_OF_WORD cycle through the spare states, STATE.other .. STATE.paused - 1.
  let spareCount = 0;
  const nextSpareState = (): number => STATE.other + (spareCount++ % (STATE.paused - STATE.other));
  const stateOfValue = new Map(
    words.map((word) => [word, STATE_OF_WORD[String(word)] ?? nextSpareState()]),
  );
  const legend = [...stateOfValue].map(([word, state]) => {
    return [state, word === "down" ? "believed down" : String(word)] as const;
  });
  legend.sort(([one], [two]) => one - two);
  return { states: paint(frames, (value) => stateOfValue.get(value) ?? STATE.waiting), legend };
}

/** For a flag, which goes from 0 to one other value: colours each dot by how early its flag was set. */
function colourByTimeSet(frames: FrameValues, isSet: (value: Value) => boolean): Coloured {
  // For each dot, the first frame in which its flag is set, counted from 1. `coloursByRank` takes 0 as never.
  const firstSetFrames = Uint32Array.from(frames[0]!, (_, dot) => {
    return frames.findIndex((values) => isSet(values[dot])) + 1;
  });
  const colours = coloursByRank(firstSetFrames);
  const states = paint(frames, (value, dot) => (isSet(value) ? colours[dot]! : STATE.waiting));
  const caption = "When the news reaches each node";
  return { states, caption, legend: [[STATE.waiting, "not yet"]], ramp: ["early", "late"] };
}

function paint(frames: FrameValues, stateOf: (value: Value, dot: number) => number): Uint8Array[] {
  return frames.map((values) => Uint8Array.from(values, stateOf));
}

/** A value's magnitude for the colour ramp. For a list such as "0 3 4", this is its sum plus its length. */
function magnitudeOf(value: Value): number {
  if (typeof value !== "string") return Number(value) || 0;
  return (value.match(/\d+/g) ?? []).reduce((total, entry) => total + Number(entry) + 1, 0);
}
