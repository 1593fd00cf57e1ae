/**
 * Counts what a hunt has tried, and lists its "doubts": the reasons why it may be inconclusive although nothing failed.
 * A "law" is a property under test: `always` (an invariant), `eventually` (liveness), or `sometimes` (it should come
 * true in at least one case).
 */
import type { Case, Doubt, HuntResult, Tried, Untested } from "../records/record.js";
import type { FaultKind } from "../../../shared/fault-kinds.js";
import { mergeNotes, type NodeNotes } from "../../../shared/node-notes.js";
import type { Outcome } from "./examination.js";
import type { Space } from "./space.js";

/** A model refuses a case that exceeds its limits, and a few are normal. A larger share makes the hunt inconclusive. */
const REFUSED_SHARE_MAX = 0.25;

/** The note for each untested feature, and the fault kinds whose lack of effect it explains. */
const UNTESTED: Readonly<Record<Untested, { reason: string; kinds: readonly FaultKind[] }>> = {
  connection: {
    reason: "no connection broke, because the nodes opened none",
    kinds: ["reset", "split"],
  },
  "broken connection": {
    reason: "no connection broke, so reconnection was not tested",
    kinds: ["reset"],
  },
  file: {
    reason: "no file was written, so recovery from files was not tested",
    kinds: ["slowdisk"],
  },
  disk: {
    reason:
      "`disk` writes are instant, so write races and lost or torn writes were not tested; use node:fs to test them",
    kinds: [],
  },
};

/**
 * Why a case with a client workload has no verdict. `isIdle` is set if the only reason is that some type of request
 * never succeeded.
 */
type NoVerdict = NonNullable<NonNullable<Outcome["clients"]>["undecided"]>;

export class Tally {
  readonly #space: Space;
  /** How many faults of each kind were injected. */
  readonly #faults: Map<FaultKind, number>;
  readonly #kindsWithEffect = new Set<FaultKind>();
  /** The kinds that were injected but have had no effect in any case so far, each with the latest reason. */
  readonly #noEffectReasons = new Map<FaultKind, string>();
  readonly #eventually: Set<string>;
  /** For each `sometimes` property, the number of cases in which it came true. */
  readonly #sometimes: Map<string, number>;
  /** The cluster sizes of all cases that ran, kept or random. It is empty if none ran. */
  readonly #sizesOfRunCases = new Set<number>();
  /** The reason for each random case that was refused. */
  readonly #refusedCases: string[] = [];
  /** What no case has exercised so far. Undefined until a case reports it, which only TypeScript nodes do. */
  #untested: Outcome["untested"];
  /** Whether any case wrote to `disk`, the simple store of a node. */
  #usesDisk = false;
  /** The cases with a client workload in which nothing failed. Those with a verdict are only counted. */
  readonly #workloadsWithoutVerdict: NoVerdict[] = [];
  #workloadsWithVerdict = 0;
  #successfulRequests = 0;
  #notes: NodeNotes = {};
  #randomCases = 0;
  #simulatedTime = 0;
  #messages = 0;

  constructor(space: Space) {
    this.#space = space;
    this.#faults = new Map(space.kinds.map((kind) => [kind, 0]));
    this.#eventually = new Set(space.laws.eventually);
    this.#sometimes = new Map(space.laws.sometimes.map((law) => [law, 0]));
  }

  /** @param isKept true for a fixed case, such as a saved failure, and false for a random one */
  add({ nodes, faults }: Case, outcome: Outcome, isKept: boolean): void {
    if (outcome.refused !== undefined) {
      if (!isKept) this.#refusedCases.push(outcome.refused);
      return;
    }
    if (!isKept) this.#randomCases++;
    this.#sizesOfRunCases.add(nodes);
    this.#notes = mergeNotes([this.#notes, outcome]);
    this.#simulatedTime += outcome.simulated;
    this.#messages += outcome.messages;
    this.#addUntested(outcome);
    this.#addWorkload(outcome);
    const begunFaults = faults.filter(({ from }) => from <= outcome.simulated);
    for (const { kind } of begunFaults) this.#addFault(kind, outcome);
    for (const law of outcome.eventually) this.#eventually.add(law);
    for (const { law, at } of outcome.sometimes) {
      const cameTrue = at !== null;
      this.#sometimes.set(law, (this.#sometimes.get(law) ?? 0) + (cameTrue ? 1 : 0));
    }
  }

  #addUntested({ untested }: Outcome): void {
    if (untested === undefined) return;
    // A feature stays untested only if every case has left it untested.
    this.#untested = (this.#untested ?? untested).filter((what) => untested.includes(what));
    // "disk" is the exception: a case lists it if it did use `disk`, whose instant writes leave write faults untested.
    if (untested.includes("disk")) this.#usesDisk = true;
  }

  #addWorkload({ clients, findings }: Outcome): void {
    if (!clients) return;
    this.#successfulRequests += clients.successes;
    if (findings.length > 0) return;
    if (clients.undecided === undefined) this.#workloadsWithVerdict++;
    else this.#workloadsWithoutVerdict.push(clients.undecided);
  }

  #addFault(kind: FaultKind, { idle: kindsWithoutEffect }: Outcome): void {
    this.#faults.set(kind, (this.#faults.get(kind) ?? 0) + 1);
    const noEffectReason = kindsWithoutEffect?.find((each) => each.kind === kind)?.note;
    if (noEffectReason === undefined) {
      this.#kindsWithEffect.add(kind);
      this.#noEffectReasons.delete(kind);
    } else if (!this.#kindsWithEffect.has(kind)) {
      this.#noEffectReasons.set(kind, noEffectReason);
    }
  }

  #untestedFeatures(): Untested[] {
    const features = new Set<Untested>(this.#untested);
    if (this.#usesDisk) features.add("disk");
    // If no connection was opened, there is no need to add that none broke.
    if (features.has("connection")) features.delete("broken connection");
    return [...features];
  }

  get tried(): Tried {
    const sizes = this.#sizesOfRunCases.size === 0 ? [0] : [...this.#sizesOfRunCases];
    const untested = this.#untestedFeatures();
    const kindsWithoutEffect = [...this.#noEffectReasons].map(([kind, reason]) => {
      const cause = untested.find((what) => UNTESTED[what].kinds.includes(kind));
      return { kind, reason: cause === undefined ? reason : UNTESTED[cause].reason };
    });
    return {
      cases: this.#randomCases,
      refused: this.#refusedCases.length,
      nodes: { min: Math.min(...sizes), max: Math.max(...sizes) },
      messages: this.#messages,
      simulated: this.#simulatedTime,
      unit: this.#space.unit,
      faults: Object.fromEntries(this.#faults),
      idle: kindsWithoutEffect,
      ...this.#notes,
      ...(this.#untested && {
        untested: untested.map((what) => ({ what, reason: UNTESTED[what].reason })),
      }),
    };
  }

  get laws(): HuntResult["laws"] {
    return {
      always: this.#space.laws.always,
      eventually: [...this.#eventually],
      sometimes: [...this.#sometimes].map(([law, cases]) => ({ law, cases })),
    };
  }

  /**
   * The reasons why a hunt without failures is inconclusive.
   * @param isSearch false if only fixed cases ran, which need not cover anything
   */
  doubts(isSearch: boolean): Doubt[] {
    const hasRunCase = isSearch ? this.#randomCases > 0 : this.#sizesOfRunCases.size > 0;
    if (!hasRunCase) return [{ kind: "no case" }, ...this.#refusalDoubts()];
    const doubts = [...this.#refusalDoubts(), ...this.#workloadDoubts(isSearch)];
    return isSearch ? [...doubts, ...this.#coverageDoubts()] : doubts;
  }

  #refusalDoubts(): Doubt[] {
    const refused = this.#refusedCases.length;
    if (refused <= REFUSED_SHARE_MAX * (refused + this.#randomCases)) return [];
    return [{ kind: "refused", cases: refused, reason: this.#refusedCases[0]! }];
  }

  #workloadDoubts(isSearch: boolean): Doubt[] {
    // A search needs a case with a verdict, in which every type of request succeeded. A fixed case may have been shrunk
    // to very few requests, so any success is enough there.
    const hasEnoughSuccesses = isSearch
      ? this.#workloadsWithVerdict > 0
      : this.#successfulRequests > 0;
    const isExcused = ({ isIdle }: NoVerdict): boolean => hasEnoughSuccesses && isIdle === true;
    const unjudged = this.#workloadsWithoutVerdict.filter((each) => !isExcused(each));
    if (unjudged.length === 0) return [];
    return [{ kind: "unjudged", cases: unjudged.length, reason: unjudged[0]!.reason }];
  }

  /** Reports what a search should have exercised, but did not. */
  #coverageDoubts(): Doubt[] {
    const { always, eventually, sometimes } = this.laws;
    const doubts: Doubt[] = [];
    if (always.length + eventually.length + sometimes.length === 0) doubts.push({ kind: "no law" });
    if (this.#kindsWithEffect.size === 0) {
      const hasInjectedFault = this.#noEffectReasons.size > 0;
      doubts.push({ kind: hasInjectedFault ? "no effect" : "no fault" });
    }
    const hasRunWorkload = this.#workloadsWithVerdict + this.#workloadsWithoutVerdict.length > 0;
    if (this.#messages === 0 && !hasRunWorkload) doubts.push({ kind: "no message" });
    for (const { law, cases: count } of sometimes)
      if (count === 0) doubts.push({ kind: "never happened", law });
    return doubts;
  }
}
