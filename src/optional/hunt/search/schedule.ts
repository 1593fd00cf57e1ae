/**
 * Builds the fault schedule of one random case of a hunt. A fault hits the nodes `first` to `first + count - 1`, from
 * the time `from` to the time `until`.
 *
 * Some faults are aimed at a state change that an earlier trial recorded. Such a change names a node, a time (`at`) and
 * a "part": the piece of the node's state that changed, such as its leader.
 *
 * `stream.below(n)` is a random integer below n. `stream.pick(list)` is a random item, so one that is listed twice is
 * twice as likely. The order of all draws matters, because a seed must keep its cases.
 */
import type { Case, Fault } from "../records/record.js";
import type { FaultKind } from "../../../shared/fault-kinds.js";
import type { SeededStream } from "../../../shared/seeded.js";
import type { Change } from "../../../simulator/watch/changes.js";
import { endOf, hasEnd, hitsAllLinks, inOrder, rowOf } from "./faults.js";
import { isAllowed, type Space } from "./space.js";

type NodeRange = Pick<Fault, "first" | "count">;

interface TimeRange {
  readonly min: number;
  readonly max: number;
}

/**
 * The ranges from which times are drawn. The examples are for a deadline of one minute.
 * @param deadline the time in which the nodes must recover from the faults
 */
function timeRanges(deadline: number) {
  return {
    /** The typical length of a fault in one case: 100 ms to 15 s. */
    typicalLength: { min: deadline / 600, max: deadline / 4 },
    /** The length of a fault in a case without a typical length: 6 ms to 60 s. */
    anyLength: { min: 1e-4 * deadline, max: deadline },
    /** So short that a state change is still under way: up to 200 ms. */
    moment: { min: 1, max: (1 / 300) * deadline },
    /** The delay of slow links and slow disks in a poor network: 100 ms to 1.5 s. */
    poorDelay: { min: deadline / 600, max: deadline / 40 },
    /** In a pursuit, from the state change to the fault: 20 ms to 2 s. */
    pursuitDelay: { min: deadline / 3000, max: deadline / 30 },
    /** The length of a pursuit's fault: 20 ms to 1 s, or 6 s to 12 s. */
    shortPursuit: { min: deadline / 3000, max: deadline / 60 },
    longPursuit: { min: deadline / 10, max: deadline / 5 },
  };
}

/** The lengths of a case's faults lie within this factor of its typical length. */
const SPREAD = 6;
/** A fault's `amount` is a percentage of the packets, a delay, or the offset of a clock. */
const PERCENTS = { loss: [20, 50, 80, 95], duplicates: [10, 30, 60] } as const;
const DELAY_MS = { min: 20, max: 10_000 } as const;
const SKEW_MS = { min: 50, max: 600_000 } as const;
/** In a "poor network", nodes still work together, but their messages cross and repeat. These faults make one. */
const POOR_KINDS: readonly FaultKind[] = ["slow", "loss", "duplicates", "split", "slowdisk"];
const POOR_PERCENTS = { loss: [20, 35, 50], duplicates: [30, 60, 90] } as const;
/** Faults that take a node out of service. */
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

/** Whether the fault restarts a node. A "wipe" also empties its disk, and a "kill" leaves its host up. */
const restarts = (kind: FaultKind): boolean =>
  kind === "crash" || kind === "wipe" || kind === "kill";
/** Whether the fault acts inside a node, not on its links. A "split" cuts the node's stream reads into pieces. */
const actsInsideNode = (kind: FaultKind): boolean => kind === "split" || kind === "slowdisk";

export class Schedule {
  /** The case with the faults added so far. */
  case: Case;
  /** What the hunt allows. `opening` is the time by which a case's first fault begins. */
  readonly #space: Space;
  readonly #stream: SeededStream;
  readonly #ranges: ReturnType<typeof timeRanges>;
  /** The one to three kinds of this case's random faults. Faults of all kinds at once would hide each other. */
  readonly #kinds: readonly FaultKind[];
  /**
   * The length around which this case's faults vary. It is random, because the timeouts of the code under test are
   * unknown. One case in three has none.
   */
  readonly #typicalLength: number | undefined;

  constructor(space: Space, stream: SeededStream, start: Case) {
    this.case = start;
    this.#space = space;
    this.#stream = stream;
    this.#ranges = timeRanges(space.within);
    this.#kinds = Array.from({ length: 1 + stream.below(3) }, () => stream.pick(space.kinds));
    this.#typicalLength = this.#chance(1, 3)
      ? undefined
      : this.#logUniform(this.#ranges.typicalLength);
  }

  /** Adds random faults, most of them soon after the start or end of another fault. */
  addRandomFaults(count: number): void {
    for (let left = count; left > 0; left--) {
      const { faults } = this.case;
      if (faults.length === 0 || this.#chance(1, 4)) {
        this.#addRandomAt(this.#pickStart());
      } else {
        const anyFault = this.#stream.pick(faults);
        this.#addRandomAfter(this.#stream.pick([anyFault, faults.at(-1)!]));
      }
    }
  }

  /** Adds a fault around one state change, and up to three more after it. */
  addNearChange(changes: readonly Change[]): void {
    const change = this.#pickChange(changes);
    const moment = this.#logUniform(this.#ranges.moment);
    const offset = this.#stream.pick([1, 1, moment, -moment, this.#pickLength()]);
    const from = Math.max(1, Math.ceil(change.at) + offset);

    // Keep the faults that led to the change, so that it happens again.
    let faults = this.case.faults.filter((fault) => fault.from <= change.at);
    // Sometimes end them at the new fault, so that, for example, a node returns in the middle of an election.
    if (this.#chance(1, 3) && from > change.at)
      faults = faults.map((fault) => endedBy(fault, from));
    this.case = { ...this.case, faults };

    // Three times in four, aim at the node that changed.
    const hitsChangedNode = !this.#chance(1, 4);
    const length = this.#stream.pick([
      this.#logUniform(this.#ranges.moment),
      this.#pickLength(),
      this.#pickLength(),
    ]);
    let previous = this.#addRandomAt(from, hitsChangedNode ? change.node : undefined, length);
    for (let left = this.#stream.below(4); left > 0; left--) {
      // `previous` is undefined if that fault was not allowed.
      if (previous === undefined) previous = this.#addRandomAt(from + this.#pickLength());
      else previous = this.#addRandomAfter(previous);
    }
  }

  /** Picks a change that happened at most `opening` after the last fault, or else the first change. */
  #pickChange(changes: readonly Change[]): Change {
    const faultsEnd = Math.max(0, ...this.case.faults.map(({ from, until }) => until ?? from));
    const early = changes.filter(({ at }) => at <= this.#space.opening + faultsEnd);
    const candidates = early.length > 0 ? early : changes.slice(0, 1);
    // Pick a part of the state first, so that a rare change such as a new leader is not drowned out by frequent ones.
    const changesOfPart = this.#stream.pick([
      ...Map.groupBy(candidates, ({ part }) => part).values(),
    ]);
    return this.#stream.pick(changesOfPart);
  }

  /** Repeats one kind of fault on a poor network, spaced roughly as far apart as nodes may need to recover. */
  addStorm(): void {
    const { kinds, opening } = this.#space;
    const stormEnd = 2 * opening;
    for (const kind of POOR_KINDS) {
      if (kinds.includes(kind) && this.#chance(1, 2)) this.#addPoorNetwork(kind, stormEnd);
    }
    const { kind, isShort } = pickRepeatedFault(this.#space, this.#stream);
    const interval = this.#logUniform({ min: opening / 20, max: opening / 2 });
    const hitsSingleNodes = this.#chance(1, 2);
    let from = 1 + this.#stream.below(interval);
    while (from <= stormEnd) {
      // The time until the next fault. A long fault fills all of it, and a short one has a length of its own.
      const spacing = this.#logUniform({ min: interval / 2, max: 2 * interval });
      const length = isShort
        ? this.#logUniform({ min: interval / 100, max: interval / 3 })
        : spacing;
      const targets = hitsSingleNodes
        ? { first: this.#stream.below(this.case.nodes), count: 1 }
        : this.#pickNodes(kind);
      this.#addIfAllowed(kind, targets, from, length);
      from += spacing + 1;
    }
  }

  /**
   * A "pursuit" runs over several cases, and hits each node that makes a certain state change: for example, it cuts off
   * each new leader in turn. This adds its first fault, which provokes changes: a poor network, or one random fault.
   */
  beginPursuit(): void {
    const { kinds, opening } = this.#space;
    const poorKinds = POOR_KINDS.filter((kind) => kinds.includes(kind));
    if (poorKinds.length === 0 || this.#chance(2, 5)) this.addRandomFaults(1);
    else this.#addPoorNetwork(this.#stream.pick(poorKinds), Math.round(1.5 * opening));
  }

  /**
   * Continues a pursuit: ends its previous fault, and hits the next node that changes state.
   * @param chainStream gives the same numbers in all cases of the pursuit, so that they choose the same kind of fault,
   * and mostly the same part of the state
   * @returns false, with the case unchanged, if no state change is left or the fault is not allowed
   */
  pursue(changes: readonly Change[], chainStream: SeededStream): boolean {
    const repeated = pickRepeatedFault(this.#space, chainStream);
    const { kind, isShort } = repeated;
    const change = this.#nextChangeToPursue(rarePartsFirst(changes, chainStream), repeated);
    if (change === undefined) return false;
    // A reset loses only the bytes in flight, such as the answer to the change, so it must follow at once.
    const delay = this.#logUniform(
      kind === "reset" ? this.#ranges.moment : this.#ranges.pursuitDelay,
    );
    const from = Math.ceil(change.at) + delay;

    // Drop later faults, and end those of the same kind just before the new one.
    const unchangedCase = this.case;
    const faults = unchangedCase.faults
      .filter((fault) => fault.from < from - 1)
      .map((fault) => {
        const overlapsNewFault = fault.kind === kind && (fault.until ?? 0) >= from;
        return overlapsNewFault ? { ...fault, until: from - 1 } : fault;
      });
    this.case = { ...unchangedCase, faults };
    const length = this.#logUniform(isShort ? this.#ranges.shortPursuit : this.#ranges.longPursuit);
    if (this.#addIfAllowed(kind, { first: change.node, count: 1 }, from, length)) return true;
    this.case = unchangedCase;
    return false;
  }

  /** The first of `changes` that came after the start of the last fault, and was not merely that fault's own effect. */
  #nextChangeToPursue(
    changes: readonly Change[],
    { kind, isShort }: RepeatedFault,
  ): Change | undefined {
    const { faults } = this.case;
    const lastFault = faults.at(-1);
    // If there is only one fault, search the whole trial half of the time.
    const isFromStart = lastFault === undefined || (faults.length === 1 && this.#chance(1, 2));
    const since = isFromStart ? 0 : lastFault.from;
    const isEffectOfLastFault = ({ at, node }: Change): boolean => {
      if (lastFault?.kind !== kind) return false;
      const wasHit = lastFault.first <= node && node < lastFault.first + lastFault.count;
      // During a short fault, the changes of all nodes count as its effect.
      return at <= endOf(lastFault) && (wasHit || isShort);
    };
    return changes.find((change) => change.at > since && !isEffectOfLastFault(change));
  }

  /** Adds a mild fault that affects the whole cluster from the start. */
  #addPoorNetwork(kind: FaultKind, length: number): void {
    const amount =
      kind === "loss" || kind === "duplicates"
        ? this.#stream.pick(POOR_PERCENTS[kind])
        : this.#logUniform(this.#ranges.poorDelay);
    // A fault on the links of all nodes but one already covers every link.
    const count = Math.max(1, this.case.nodes - (actsInsideNode(kind) ? 0 : 1));
    this.#addIfAllowed(kind, { first: 0, count }, 1, length, kind === "split" ? {} : { amount });
  }

  /** Adds a random fault after the start or end of the given one, sometimes on the same node. */
  #addRandomAfter({ from, until = from, first }: Fault): Fault | undefined {
    const gap = this.#stream.pick([
      0,
      this.#pickLength(),
      this.#pickLength(),
      Math.round(this.#pickLength() / SPREAD),
    ]);
    const node = this.#chance(1, 4) ? first : undefined;
    return this.#addRandomAt(this.#stream.pick([from, until, until]) + gap, node);
  }

  /** Adds a fault of one of the case's kinds. It hits `node`, if that is given, and perhaps the nodes around it. */
  #addRandomAt(from: number, node?: number, length = this.#pickLength()): Fault | undefined {
    const kind = this.#stream.pick(this.#kinds);
    const targets = hitsAllLinks({ kind }) ? ALL_LINKS : this.#pickNodes(kind, node);
    return this.#addIfAllowed(kind, targets, from, length);
  }

  /** Adds a fault to the case. Returns undefined if it conflicts with the others. */
  #addIfAllowed(
    kind: FaultKind,
    targets: NodeRange,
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
      ...this.#pickSecondGroup(kind, targets),
    };
    const next = { ...this.case, faults: inOrder([...this.case.faults, fault]) };
    if (!isAllowed(this.#space, next)) return undefined;
    this.case = next;
    return fault;
  }

  /** Picks a range of consecutive nodes that includes `node`. Usually that is the node alone. */
  #pickNodes(kind: FaultKind, node = this.#stream.below(this.case.nodes)): NodeRange {
    const { nodes } = this.case;
    // A partial partition cuts the links between two groups. It needs a second group, and a node that reaches both.
    const sparedNodes = kind === "partial" ? 2 : 1;
    const mayHitAll = restarts(kind) || actsInsideNode(kind);
    const maxCount = mayHitAll ? nodes : Math.max(1, nodes - sparedNodes);
    const count = this.#chance(3, 5) ? 1 : 1 + this.#stream.below(maxCount);
    // Put `node` at a random position in the range, and then move the range into the cluster.
    const position = this.#stream.below(count);
    return { first: Math.max(0, Math.min(node - position, nodes - count)), count };
  }

  /** For a fault between two groups, picks the second one: consecutive nodes before or after the first group. */
  #pickSecondGroup(kind: FaultKind, { first, count }: NodeRange): Pick<Fault, "others"> {
    const { others: secondGroupRule } = rowOf({ kind });
    const nodesOutside = this.case.nodes - count;
    if (secondGroupRule === undefined || nodesOutside < 2) return {};
    const isOptional = secondGroupRule === "possible";
    if (isOptional && this.#chance(1, 2)) return {};
    // The group starts at a random node outside the first group. It ends at the first group or the end of the cluster
    // at the latest, and leaves at least one node in neither group.
    const outsideIndex = this.#stream.below(nodesOutside);
    const isBeforeFirstGroup = outsideIndex < first;
    const start = isBeforeFirstGroup ? outsideIndex : outsideIndex + count;
    const end = isBeforeFirstGroup ? first : this.case.nodes;
    const maxCount = Math.min(end - start, nodesOutside - 1);
    return {
      others: { first: start, count: this.#chance(1, 2) ? 1 : 1 + this.#stream.below(maxCount) },
    };
  }

  /** Picks the settings that only some kinds have. A "cut" is a one-way partition, and a "skew" offsets a clock. */
  #pickDetails(kind: FaultKind): Pick<Fault, "amount" | "direction"> {
    if (kind === "cut") return { direction: this.#stream.pick(["in", "out"] as const) };
    if (kind === "loss" || kind === "duplicates")
      return { amount: this.#stream.pick(PERCENTS[kind]) };
    if (rowOf({ kind }).amount === "delay") return { amount: this.#logUniform(DELAY_MS) };
    if (kind === "skew") return { amount: this.#stream.pick([1, -1]) * this.#logUniform(SKEW_MS) };
    return {};
  }

  /** A random start time, biased so that some faults occur during start-up. */
  #pickStart(): number {
    const { opening } = this.#space;
    return 1 + this.#stream.below(this.#stream.pick([Math.ceil(opening / 5), opening, opening]));
  }

  #pickLength(): number {
    const typical = this.#typicalLength;
    if (typical === undefined) return this.#logUniform(this.#ranges.anyLength);
    return this.#logUniform({ min: typical / SPREAD, max: typical * SPREAD });
  }

  /** A log-uniform random integer, at least 1. */
  #logUniform({ min, max }: TimeRange): number {
    const least = Math.max(1, min);
    return Math.round(least * (Math.max(least, max) / least) ** this.#stream.unit());
  }

  /** True with the probability `times / outOf`. */
  #chance(times: number, outOf: number): boolean {
    return this.#stream.below(outOf) < times;
  }
}

/** The fault, shortened if it would last beyond `time`. A fault without an end stays as it is. */
function endedBy(fault: Fault, time: number): Fault {
  return fault.until !== undefined && fault.until > time ? { ...fault, until: time } : fault;
}

/** The fault that a storm or a pursuit repeats. */
interface RepeatedFault {
  readonly kind: FaultKind;
  readonly isShort: boolean;
}

/** Picks an outage if the hunt allows any. Restarts are often short, to test peers that have not noticed them. */
function pickRepeatedFault({ kinds }: Space, stream: SeededStream): RepeatedFault {
  const outages = OUTAGES.flatMap((outage) => kinds.filter((kind) => kind === outage));
  const kind = stream.pick(outages.length > 0 ? outages : kinds);
  const shortOutOfSix = restarts(kind) ? 4 : 1;
  return { kind, isShort: stream.below(6) < shortOutOfSix };
}

/** Orders state changes by part. The order of the parts is random, but favours those that rarely change. */
function rarePartsFirst(changes: readonly Change[], stream: SeededStream): Change[] {
  const changesByPart = Map.groupBy(withoutInitialValues(changes), ({ part }) => part);
  const sortedByName = [...changesByPart].sort(([one], [other]) => (one < other ? -1 : 1));
  // Sorting by exponential draws is a weighted shuffle. A part's weight is 1 / sqrt(its number of changes).
  return sortedByName
    .map(([, group]) => ({ group, rank: -Math.log(1 - stream.unit()) * Math.sqrt(group.length) }))
    .sort((one, other) => one.rank - other.rank)
    .flatMap(({ group }) => group);
}

/** Drops the first entry for each part of each node, which is that part's initial value. */
function withoutInitialValues(changes: readonly Change[]): Change[] {
  const seen = new Set<string>();
  const later: Change[] = [];
  for (const change of changes) {
    const key = `${change.node} ${change.part}`;
    if (seen.has(key)) later.push(change);
    seen.add(key);
  }
  return later;
}
