/**
 * Generates the random cases of a hunt, in chains. A chain starts with a fresh case. Each later case may keep the
 * beginning of the previous one and add faults at the moments when its nodes changed state. A case depends only on the
 * seed, its own chain and the hunt's first case, never on the order in which workers finish.
 *
 * A state change names a node, a time and a "part": the piece of the node's state that changed. Durations are chosen
 * relative to `within`, the liveness deadline, and to `opening`, the time by which the first fault begins.
 * `stream.below(n)` is a random integer below n, so `below(4) === 0` is a chance of one in four.
 */
import type { Case, Fault, Untested } from "../../records/hunt/record.js";
import type { FaultKind } from "../../shared/fault-kinds.js";
import { seededStream, type SeededStream } from "../../shared/seeded.js";
import type { Change } from "../watch/changes.js";
import { endOf, hasEnd, hitsAllLinks, inOrder, rowOf } from "./faults.js";
import { isAllowed, type Space } from "./space.js";

export const CHAIN_LENGTH = 6;

/**
 * Chains rotate through three styles, because each finds bugs that the others miss (docs/hunt.md). "mixed" injects a
 * few faults of any kind. "pursuit" aims the same fault at each node that makes a certain state change. "storm" repeats
 * one kind of fault many times on a degraded network.
 */
const STYLES = ["mixed", "pursuit", "storm"] as const;

export const styleOf = (index: number): (typeof STYLES)[number] =>
  STYLES[Math.floor(index / CHAIN_LENGTH) % STYLES.length]!;

/** Whether the next case builds on the state changes of this one. */
export const isContinued = (index: number): boolean =>
  (index + 1) % CHAIN_LENGTH !== 0 && styleOf(index) !== "storm";

/**
 * Every fourth cycle of styles weights all fault kinds equally, because nodes may first use a socket or file after a
 * fault.
 */
const EVEN_EVERY = 4;
/** Resets are favoured because only they lose a connection's bytes. Partitions, loss and slow links just delay them. */
const RESET_WEIGHT = 3;

/** Whether this case picks its fault kinds by `withWeightedKinds`: in all cycles but one in EVEN_EVERY. */
export const isWeighted = (index: number): boolean =>
  Math.floor(index / (CHAIN_LENGTH * STYLES.length)) % EVEN_EVERY !== 0;

/**
 * Favours the fault kinds that affect what the nodes actually use.
 * @param untested what the fault-free case did not exercise
 */
export function withWeightedKinds(space: Space, untested: readonly Untested[] | undefined): Space {
  if (untested === undefined) return space;
  const connectionWeight = untested.includes("connection") ? 0 : 1;
  const weights: Partial<Record<FaultKind, number>> = {
    reset: RESET_WEIGHT * connectionWeight,
    split: connectionWeight,
    slowdisk: untested.includes("file") ? 0 : 1,
  };
  const kinds = space.kinds.flatMap((kind) => Array<FaultKind>(weights[kind] ?? 1).fill(kind));
  return kinds.length === 0 ? space : { ...space, kinds };
}

/** The exclusive upper bound of a case's seed. Short seeds are easier to read and to type. */
const SEEDS = 100_000;
/** The shortest fault, as a fraction of the liveness deadline (6 ms for a deadline of one minute). */
const SHORTEST = 1e-4;
/** The durations in a case lie within this factor of its time scale. */
const SPREAD = 6;
const PERCENTS = { loss: [20, 50, 80, 95], duplicates: [10, 30, 60] } as const;
const DELAY_MS = { min: 20, max: 10_000 } as const;
const SKEW_MS = { min: 50, max: 600_000 } as const;
/** How close a fault must be to count as near a state change, as a fraction of the deadline (200 ms for one minute). */
const NEAR = 1 / 300;
/** The faults of a poor network: nodes still work together, but their messages cross and repeat. */
const POOR_PERCENTS = { loss: [20, 35, 50], duplicates: [30, 60, 90] } as const;
const POOR_KINDS: readonly FaultKind[] = ["slow", "loss", "duplicates", "split", "slowdisk"];
/** Faults that take a node out of service. Kinds listed twice are twice as likely. */
const OUTAGES = [
  "crash",
  "crash",
  "partition",
  "partition",
  "wipe",
  "cut",
  "pause",
  "partial",
  "kill",
  "reset",
] as const;
/** The placeholder node range of a fault that hits all links. */
const ALL_LINKS = { first: 0, count: 1 } as const;
/** The offset of the chains' random streams, which keeps them apart from those of single cases. */
const CHAIN_STREAMS = 2 ** 30;

const restarts = (kind: FaultKind): boolean =>
  kind === "crash" || kind === "wipe" || kind === "kill";
/** Whether a fault acts inside a node, so that it must target every node to affect every link. */
const actsInsideNode = (kind: FaultKind): boolean => kind === "split" || kind === "slowdisk";

/** The previous case of the chain, and the state changes in its trial. */
export interface Earlier {
  readonly case: Case;
  readonly changes: readonly Change[];
}

/** @param index from 0. The first case has no fault. */
export function randomCase(space: Space, seed: number, index: number, earlier?: Earlier): Case {
  const stream = seededStream(seed, index);
  const { unit, settings, sizes, kinds } = space;
  const fresh = {
    nodes: stream.pick(sizes),
    seed: stream.below(SEEDS),
    unit,
    settings,
    faults: [],
  };
  if (index === 0 || kinds.length === 0) return fresh;
  const style = styleOf(index);
  const startsFresh = style === "storm" || earlier === undefined || earlier.changes.length === 0;
  const schedule = new Schedule(space, stream, startsFresh ? fresh : earlier.case);
  if (style === "storm") schedule.addStorm();
  else if (startsFresh && style === "pursuit") schedule.beginPursuit();
  else if (startsFresh) schedule.addSome(1 + stream.below(stream.pick([3, 6, 10])));
  else {
    const chainStream = seededStream(seed, CHAIN_STREAMS + Math.floor(index / CHAIN_LENGTH));
    const hasPursued = style === "pursuit" && schedule.pursue(earlier.changes, chainStream);
    if (!hasPursued) schedule.addNear(earlier.changes);
  }
  return schedule.case;
}

/** Picks the fault that a storm or pursuit repeats. Restarts are often short, to test peers that have not noticed them. */
function repeatedFault({ kinds }: Space, stream: SeededStream) {
  const outages = OUTAGES.flatMap((outage) => kinds.filter((kind) => kind === outage));
  const kind = stream.pick(outages.length > 0 ? outages : kinds);
  const shortOutOfSix = restarts(kind) ? 4 : 1;
  return { kind, isShort: stream.below(6) < shortOutOfSix };
}

/** Groups state changes by the part of the state that changed, in a random order that favours rarely changing parts. */
function byRarity(changes: readonly Change[], stream: SeededStream): Change[][] {
  // The initial value of a part does not count as a change.
  const seen = new Set<string>();
  const later = changes.filter(({ node, part }) => {
    const key = `${node} ${part}`;
    const isLater = seen.has(key);
    seen.add(key);
    return isLater;
  });
  // Sorting by exponential draws is a weighted shuffle. A part's weight is 1 / sqrt(its number of changes).
  return [...Map.groupBy(later, ({ part }) => part)]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([, all]) => ({ all, rank: -Math.log(1 - stream.unit()) * Math.sqrt(all.length) }))
    .sort((one, other) => one.rank - other.rank)
    .map(({ all }) => all);
}

/** Builds the faults of one case. It uses only some kinds, because faults of all kinds at once hide each other. */
class Schedule {
  case: Case;
  readonly #space: Space;
  readonly #stream: SeededStream;
  readonly #kinds: readonly FaultKind[];
  /** The case's time scale, if it has one. It is random because the timeouts of the code under test are unknown. */
  readonly #scale: number | undefined;

  constructor(space: Space, stream: SeededStream, start: Case) {
    this.case = start;
    this.#space = space;
    this.#stream = stream;
    this.#kinds = Array.from({ length: 1 + stream.below(3) }, () => stream.pick(space.kinds));
    const { within } = space;
    this.#scale = stream.below(3) === 0 ? undefined : this.#logUniform(within / 600, within / 4);
  }

  /** Adds random faults, most of them near the start or end of another fault. */
  addSome(count: number): void {
    for (let left = count; left > 0; left--) {
      const { faults } = this.case;
      if (faults.length === 0 || this.#stream.below(4) === 0) this.#add(this.#anyTime());
      else this.#addAfter(this.#stream.pick([this.#stream.pick(faults), faults.at(-1)!]));
    }
  }

  /** Adds faults around one state change. Earlier faults are kept, so that the change happens again. */
  addNear(changes: readonly Change[]): void {
    const { opening, within } = this.#space;
    const { faults } = this.case;
    const latestChangeTime =
      opening + Math.max(0, ...faults.map(({ from, until }) => until ?? from));
    const early = changes.filter(({ at }) => at <= latestChangeTime);
    const candidates = early.length > 0 ? early : changes.slice(0, 1);
    // Pick a part of the state first, so that a rare change such as a new leader is not drowned out by frequent ones.
    const { at, node } = this.#stream.pick(
      this.#stream.pick([...Map.groupBy(candidates, ({ part }) => part).values()]),
    );
    const near = this.#logUniform(1, NEAR * within);
    const offset = this.#stream.pick([1, 1, near, -near, this.#pickLength()]);
    const from = Math.max(1, Math.ceil(at) + offset);
    // Sometimes end the active faults here, so that, for example, a node returns in the middle of an election.
    const heals = this.#stream.below(3) === 0;
    const endsActiveFaults = heals && from > at;
    const earlierFaults = faults
      .filter((fault) => fault.from <= at)
      .map((fault) => {
        const isStillActive = (fault.until ?? 0) > from;
        return endsActiveFaults && isStillActive ? { ...fault, until: from } : fault;
      });
    this.case = { ...this.case, faults: earlierFaults };
    const isAimed = this.#stream.below(4) > 0;
    // A short fault ends while the change is still under way.
    const length = this.#stream.pick([
      this.#logUniform(1, NEAR * within),
      this.#pickLength(),
      this.#pickLength(),
    ]);
    let last = this.#add(from, isAimed ? node : undefined, length);
    for (let left = this.#stream.below(4); left > 0; left--)
      last = last === undefined ? this.#add(from + this.#pickLength()) : this.#addAfter(last);
  }

  /** Adds a series of faults, spaced roughly as far apart as nodes may need to recover. */
  addStorm(): void {
    const { kinds, opening } = this.#space;
    const end = 2 * opening;
    for (const kind of POOR_KINDS)
      if (kinds.includes(kind) && this.#stream.below(2) === 0) this.#addPoorNetwork(kind, end);
    const { kind, isShort } = repeatedFault(this.#space, this.#stream);
    const gap = this.#logUniform(opening / 20, opening / 2);
    const hitsSingleNodes = this.#stream.below(2) === 0;
    for (let from = 1 + this.#stream.below(gap); from <= end;) {
      const next = from + 1 + this.#logUniform(gap / 2, 2 * gap);
      const length = isShort ? this.#logUniform(gap / 100, gap / 3) : next - 1 - from;
      const targets = hitsSingleNodes
        ? { first: this.#stream.below(this.case.nodes), count: 1 }
        : undefined;
      this.#addIfAllowed(kind, targets ?? this.#pickNodes(kind), from, length);
      from = next;
    }
  }

  /** Adds the first fault of a pursuit, to provoke state changes: a poor network, or one random fault. */
  beginPursuit(): void {
    const { kinds, opening } = this.#space;
    const poor = POOR_KINDS.filter((kind) => kinds.includes(kind));
    if (poor.length === 0 || this.#stream.below(5) < 2) this.addSome(1);
    else this.#addPoorNetwork(this.#stream.pick(poor), Math.round(1.5 * opening));
  }

  /**
   * Ends the previous fault and hits the next node that changes state, for example to cut off each new leader in turn.
   * @param chainStream the same in all cases of a chain, so that they choose the same fault, and mostly target the same
   * part of the state
   * @returns false when no change is left, or the fault does not fit
   */
  pursue(changes: readonly Change[], chainStream: SeededStream): boolean {
    const { within } = this.#space;
    const { kind, isShort } = repeatedFault(this.#space, chainStream);
    const before = this.case;
    const last = before.faults.at(-1);
    // Look for a change after the last fault began. If that is the only fault, search the whole trial half of the time.
    const isFromStart =
      last === undefined || (before.faults.length === 1 && this.#stream.pick([true, false]));
    const since = isFromStart ? 0 : last.from;
    // Ignore changes that the last fault caused directly in the nodes that it hit.
    const isCausedByLast = ({ at, node }: Change): boolean => {
      if (last?.kind !== kind) return false;
      const wasHit = last.first <= node && node < last.first + last.count;
      // During a short fault, the changes of all nodes are ignored.
      return at <= endOf(last) && (wasHit || isShort);
    };
    const change = byRarity(changes, chainStream)
      .flat()
      .find((each) => each.at > since && !isCausedByLast(each));
    if (change === undefined) return false;
    // A reset loses only the bytes in flight, such as the answer to the change.
    const delay =
      kind === "reset"
        ? this.#logUniform(1, NEAR * within)
        : this.#logUniform(within / 3000, within / 30);
    const from = Math.ceil(change.at) + delay;
    // Drop later faults, and end those of the same kind just before the new one.
    const faults = before.faults
      .filter((fault) => fault.from < from - 1)
      .map((fault) =>
        fault.kind === kind && (fault.until ?? 0) >= from ? { ...fault, until: from - 1 } : fault,
      );
    this.case = { ...before, faults };
    const length = isShort
      ? this.#logUniform(within / 3000, within / 60)
      : this.#logUniform(within / 10, within / 5);
    if (this.#addIfAllowed(kind, { first: change.node, count: 1 }, from, length)) return true;
    this.case = before;
    return false;
  }

  #addPoorNetwork(kind: FaultKind, length: number): void {
    const { within } = this.#space;
    const amount =
      kind === "loss" || kind === "duplicates"
        ? this.#stream.pick(POOR_PERCENTS[kind])
        : this.#logUniform(within / 600, within / 40);
    // All nodes but one are enough to cover every link.
    const count = Math.max(1, this.case.nodes - (actsInsideNode(kind) ? 0 : 1));
    this.#addIfAllowed(kind, { first: 0, count }, 1, length, kind === "split" ? {} : { amount });
  }

  /** Adds a fault after the start or end of the given one, sometimes on the same node. */
  #addAfter({ from, until = from, first }: Fault): Fault | undefined {
    const gap = this.#stream.pick([
      0,
      this.#pickLength(),
      this.#pickLength(),
      Math.round(this.#pickLength() / SPREAD),
    ]);
    const node = this.#stream.below(4) === 0 ? first : undefined;
    return this.#add(this.#stream.pick([from, until, until]) + gap, node);
  }

  #add(from: number, node?: number, length = this.#pickLength()): Fault | undefined {
    const kind = this.#stream.pick(this.#kinds);
    return this.#addIfAllowed(
      kind,
      hitsAllLinks({ kind }) ? ALL_LINKS : this.#pickNodes(kind, node),
      from,
      length,
    );
  }

  /** Adds a fault to the case. Returns undefined if it conflicts with the others. */
  #addIfAllowed(
    kind: FaultKind,
    targets: Pick<Fault, "first" | "count">,
    from: number,
    length: number,
    details = this.#pickDetails(kind),
  ): Fault | undefined {
    const fault: Fault = {
      kind,
      ...(hitsAllLinks({ kind }) ? ALL_LINKS : targets),
      from,
      ...(hasEnd({ kind }) && { until: from + length }),
      ...details,
      ...this.#pickOthers(kind, targets),
    };
    const next = { ...this.case, faults: inOrder([...this.case.faults, fault]) };
    if (!isAllowed(this.#space, next)) return undefined;
    this.case = next;
    return fault;
  }

  /** Picks a range of consecutive nodes that includes `node`. */
  #pickNodes(
    kind: FaultKind,
    node = this.#stream.below(this.case.nodes),
  ): Pick<Fault, "first" | "count"> {
    const { nodes } = this.case;
    // A partial partition needs a second group, and a node that reaches both.
    const sparedNodes = kind === "partial" ? 2 : 1;
    const mayHitAll = restarts(kind) || actsInsideNode(kind);
    const maxCount = mayHitAll ? nodes : Math.max(1, nodes - sparedNodes);
    const count = this.#stream.below(5) < 3 ? 1 : 1 + this.#stream.below(maxCount);
    return { first: Math.max(0, Math.min(node - this.#stream.below(count), nodes - count)), count };
  }

  /** Picks the second group of a two-group fault: consecutive nodes before or after the first group. */
  #pickOthers(
    kind: FaultKind,
    { first, count }: Pick<Fault, "first" | "count">,
  ): Pick<Fault, "others"> {
    const { others } = rowOf({ kind });
    const outside = this.case.nodes - count;
    const canHaveSecondGroup = others !== undefined && outside >= 2;
    if (!canHaveSecondGroup) return {};
    const isOptional = others === "possible";
    if (isOptional && this.#stream.below(2) === 0) return {};
    // An index among the nodes outside the first group.
    const outsideIndex = this.#stream.below(outside);
    const isBefore = outsideIndex < first;
    const start = isBefore ? outsideIndex : outsideIndex + count;
    const end = isBefore ? first : this.case.nodes;
    const maxCount = Math.min(end - start, outside - 1);
    return {
      others: {
        first: start,
        count: this.#stream.below(2) === 0 ? 1 : 1 + this.#stream.below(maxCount),
      },
    };
  }

  #pickDetails(kind: FaultKind): Pick<Fault, "amount" | "direction"> {
    if (kind === "cut") return { direction: this.#stream.pick(["in", "out"] as const) };
    if (kind === "loss" || kind === "duplicates")
      return { amount: this.#stream.pick(PERCENTS[kind]) };
    if (rowOf({ kind }).amount === "delay")
      return { amount: this.#logUniform(DELAY_MS.min, DELAY_MS.max) };
    if (kind !== "skew") return {};
    return { amount: this.#stream.pick([1, -1]) * this.#logUniform(SKEW_MS.min, SKEW_MS.max) };
  }

  /** A random start time, biased so that some faults occur during start-up. */
  #anyTime(): number {
    const { opening } = this.#space;
    return 1 + this.#stream.below(this.#stream.pick([Math.ceil(opening / 5), opening, opening]));
  }

  #pickLength(): number {
    const { within } = this.#space;
    const scale = this.#scale;
    if (scale === undefined) return this.#logUniform(SHORTEST * within, within);
    return this.#logUniform(scale / SPREAD, scale * SPREAD);
  }

  /** A log-uniform random integer, at least 1. */
  #logUniform(min: number, max: number): number {
    const least = Math.max(1, min);
    return Math.round(least * (Math.max(least, max) / least) ** this.#stream.unit());
  }
}
