/** The inputs of a session, which is a whole timing run that compares base with head. */
import type { TimingRow } from "../../../records/timing/record.js";
import type { RowEvidence } from "../../../records/timing/round-evidence.js";
import type { FigureName } from "./figures.js";
import type { Block, VariantSource } from "../../tasks/processes/messages.js";
import type { Pair } from "../../tasks/processes/pair.js";
import type { JudgeRule } from "../../verdicts/judge.js";
import type { SideCalls } from "../../verdicts/block-size.js";
import type { RoundPlan, RoundResult } from "./round.js";
import type { Target } from "./row.js";

/** What to measure. `JudgeRule` adds the seed, and the numbers of rounds after which a row is tested (`looks`). */
export interface SessionPlan extends JudgeRule {
  /** The benchmarks. */
  readonly targets: readonly Target[];
  /** The maximum number of quads in a round. A quad is four blocks: two of each side. */
  readonly quads: number;
  /** The time limit, or null for none. Rows that are undecided when it is reached are inconclusive. */
  readonly budgetMs: number | null;
  readonly signal: AbortSignal;
  /**
   * Gives a canary's floor, which is the smallest change that counts. The default is 0.01, or 1 %. A canary times
   * identical code on both sides, to reveal machine noise.
   */
  readonly canaryFloor?: (id: string) => number;
  /** The quantities to measure besides the time per call. Each has its own rows. */
  readonly figures?: readonly FigureName[];
  /** Gives the floor of such a row. The default is `floorMin`, the lowest floor that its metric allows. */
  readonly figureFloor?: (id: string, metric: string, floorMin: number) => number;
  /** If false, no extra process is started to check V8's compiler tiers. */
  readonly probes?: boolean;
  /**
   * Set if any regression fails the run. After the first, the other rows get only the rounds for an "estimate". With
   * "stop", the run also ends within seconds. By default, every row is decided.
   */
  readonly afterRegression?: "estimate" | "stop" | undefined;
  /**
   * Adds step counts to the targets. If it is set, the trials get their first rounds before it is called: they need no
   * counts, and after a regression in one of them nothing else is counted or timed.
   */
  readonly countLater?: ((targets: readonly Target[]) => Promise<readonly Target[]>) | undefined;
  /** Gives the target back with its flaws. It is called when the target's turn comes, so a skipped row costs nothing. */
  readonly check?: ((target: Target, signal: AbortSignal) => Promise<Target>) | undefined;
  /** Set to time the benchmarks even if their results differ. */
  readonly timesOtherResults?: boolean;
}

export interface SessionHooks {
  /** A round begins. Of the `count` rows that are timed, `index` need no more rounds. */
  onRound(label: string, index: number, count: number): void;
  /** A block has ended. Side A is the base, and B the head. */
  onBlock?(id: string, side: "A" | "B", block: Block): void;
  /** Called when a round has finished or failed, with the row and only this round. An exception ends the run. */
  onRow?(row: TimingRow): void;
  /**
   * Called once for a "clear" regression: one so large that its first rounds prove it. Other rows may need minutes yet.
   * @param delta ln(head's time / base's time)
   */
  onClear?(id: string, delta: number): void;
}

/** The system services that a session uses. Tests replace them. */
export interface SessionWorld {
  readonly now: () => number;
  readonly timeout: (ms: number) => AbortSignal;
  readonly measureRound: (pair: Pair, plan: RoundPlan) => Promise<RoundResult>;
  readonly backendsAgree: (source: VariantSource) => Promise<boolean>;
  /** Runs each side in an extra process, to learn which of V8's compiler tiers it reaches, and how soon. */
  readonly probePair: (pair: Pair, calls: SideCalls) => Promise<RowEvidence["tiers"]>;
}
