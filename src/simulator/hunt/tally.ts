/** Counts what a hunt has tried, and lists the reasons why it may be inconclusive. */
import type { Case, Doubt, HuntResult, Tried, Untested } from "../../records/hunt/record.js";
import type { FaultKind } from "../../shared/fault-kinds.js";
import { mergeNotes, type NodeNotes } from "../../shared/node-notes.js";
import type { Outcome } from "./examine.js";
import type { Space } from "./space.js";

/** Models have limits, so a few rejected cases are normal. A larger share makes the hunt inconclusive. */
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

export class Tally {
  readonly #space: Space;
  readonly #faults: Map<FaultKind, number>;
  /** For each injected fault kind: why it had no effect, or null once it has had one. */
  readonly #noEffectReasons = new Map<FaultKind, string | null>();
  readonly #eventually: Set<string>;
  /** For each `sometimes` property, the number of cases in which it came true. */
  readonly #sometimes: Map<string, number>;
  readonly #sizes = new Set<number>();
  /** The reason for each random case that the subject rejected. */
  readonly #refusedCases: string[] = [];
  /** What no case has exercised so far. */
  #untested: Outcome["untested"];
  /** For each case with a workload: why it has no verdict, or undefined if it has one. */
  readonly #workloadDoubts: NonNullable<Outcome["clients"]>["undecided"][] = [];
  /** Whether any case wrote to `disk`. Unlike the other untested features, one such case is enough for its note. */
  #usesDisk = false;
  #notes: NodeNotes = {};
  #successes = 0;
  #cases = 0;
  #simulated = 0;
  #messages = 0;

  constructor(space: Space) {
    this.#space = space;
    this.#faults = new Map(space.kinds.map((kind) => [kind, 0]));
    this.#eventually = new Set(space.laws.eventually);
    this.#sometimes = new Map(space.laws.sometimes.map((law) => [law, 0]));
  }

  /** @param isKept true for a given case, such as a saved failure, which does not count among the random cases */
  add({ nodes, faults }: Case, outcome: Outcome, isKept: boolean): void {
    if (outcome.refused !== undefined) {
      if (!isKept) this.#refusedCases.push(outcome.refused);
      return;
    }
    if (!isKept) this.#cases++;
    this.#sizes.add(nodes);
    this.#notes = mergeNotes([this.#notes, outcome]);
    this.#simulated += outcome.simulated;
    this.#messages += outcome.messages;
    const { untested } = outcome;
    if (untested !== undefined)
      this.#untested = (this.#untested ?? untested).filter((what) => untested.includes(what));
    this.#usesDisk ||= untested?.includes("disk") === true;
    this.#successes += outcome.clients?.successes ?? 0;
    if (outcome.clients && outcome.findings.length === 0)
      this.#workloadDoubts.push(outcome.clients.undecided);
    for (const { kind } of faults.filter(({ from }) => from <= outcome.simulated)) {
      this.#faults.set(kind, (this.#faults.get(kind) ?? 0) + 1);
      const note = outcome.idle?.find((each) => each.kind === kind)?.note ?? null;
      const hasHadEffect = this.#noEffectReasons.get(kind) === null;
      if (!hasHadEffect) this.#noEffectReasons.set(kind, note);
    }
    for (const law of outcome.eventually) this.#eventually.add(law);
    for (const { law, at } of outcome.sometimes) {
      const cameTrue = at !== null;
      this.#sometimes.set(law, (this.#sometimes.get(law) ?? 0) + (cameTrue ? 1 : 0));
    }
  }

  get tried(): Tried {
    const sizes = this.#sizes.size === 0 ? [0] : [...this.#sizes];
    const all = [
      ...new Set([...(this.#untested ?? []), ...(this.#usesDisk ? ["disk" as const] : [])]),
    ];
    // If no connection was opened, there is no need to add that none broke.
    const untested = all.filter(
      (what) => what !== "broken connection" || !all.includes("connection"),
    );
    const causeOf = (kind: FaultKind) =>
      untested.find((what) => UNTESTED[what].kinds.includes(kind));
    return {
      cases: this.#cases,
      refused: this.#refusedCases.length,
      nodes: { min: Math.min(...sizes), max: Math.max(...sizes) },
      messages: this.#messages,
      simulated: this.#simulated,
      unit: this.#space.unit,
      faults: Object.fromEntries(this.#faults),
      idle: [...this.#noEffectReasons].flatMap(([kind, reason]) => {
        const cause = causeOf(kind);
        return reason === null
          ? []
          : [{ kind, reason: cause === undefined ? reason : UNTESTED[cause].reason }];
      }),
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
   * @param isSearch false if only given cases ran, which need not cover anything
   */
  doubts(isSearch: boolean): Doubt[] {
    const { always, eventually, sometimes } = this.laws;
    const [reason] = this.#refusedCases;
    const cases = this.#refusedCases.length;
    const doubts: Doubt[] = [];
    if (reason !== undefined && cases > REFUSED_SHARE_MAX * (cases + this.#cases))
      doubts.push({ kind: "refused", cases, reason });
    if (this.#sizes.size === 0 || (isSearch && this.#cases === 0))
      return [{ kind: "no case" }, ...doubts];
    // In a search, at least one case must have had successes of every request type. A saved case may have been shrunk
    // to very few requests, so any success is enough there.
    const hasCaseWithVerdict = this.#workloadDoubts.includes(undefined);
    const lacksSuccesses = isSearch ? !hasCaseWithVerdict : this.#successes === 0;
    // A case that only lacked successes (`isIdle`) is excused if the hunt as a whole had them.
    const withoutVerdict = this.#workloadDoubts.filter(
      (each) => each !== undefined && (lacksSuccesses || !each.isIdle),
    );
    if (withoutVerdict.length > 0)
      doubts.push({
        kind: "unjudged",
        cases: withoutVerdict.length,
        reason: withoutVerdict[0]!.reason,
      });
    if (!isSearch) return doubts;
    if (always.length + eventually.length + sometimes.length === 0) doubts.push({ kind: "no law" });
    const hasInjectedFault = this.#noEffectReasons.size > 0;
    const hasAnyFaultHadEffect = [...this.#noEffectReasons.values()].includes(null);
    if (!hasInjectedFault) doubts.push({ kind: "no fault" });
    else if (!hasAnyFaultHadEffect) doubts.push({ kind: "no effect" });
    const hasRunWorkload = this.#workloadDoubts.length > 0;
    if (this.#messages === 0 && !hasRunWorkload) doubts.push({ kind: "no message" });
    for (const { law, cases: count } of sometimes)
      if (count === 0) doubts.push({ kind: "never happened", law });
    return doubts;
  }
}
