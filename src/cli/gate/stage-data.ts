/** What the stages of a comparison hand to each other. */
import type { ScriptOptions } from "../../harness/project/scripts/applied.js";
import type { AcceptEntry } from "../../records/timing/accept.js";
import type { Floors } from "../../records/timing/floors.js";
import type { TimingHeader, TimingRow } from "../../records/timing/record.js";
import type { Context } from "../frame/context.js";
import type { SessionPlan } from "../../harness/measures/timing/session-plan.js";
import type { Target } from "../../harness/measures/timing/row.js";
import type { RunPlan } from "./plan.js";
import type { Purpose, Stages } from "./stages.js";
import type { BenchTarget, Sides } from "./targets.js";
import type { TimingFlags } from "./timing-flags.js";

export interface Request {
  readonly purpose: Purpose;
  readonly flags: TimingFlags;
  /** The commit to plan for, or a plan that the command has made, such as one for many comparisons. */
  readonly plan: string | RunPlan;
  readonly withSides: WithSides;
  /** Set if only memory use and load time are wanted, so that no row is timed. */
  readonly onlyUsage?: boolean;
  /** The slowdowns that the user has accepted. */
  readonly accept?: readonly AcceptEntry[];
}

/** Prepares both sides for `work`, and removes them afterwards. If `work` finds that they need a build, it runs again. */
export type WithSides = <T>(plan: RunPlan, work: (ready: ReadySides) => Promise<T>) => Promise<T>;

export interface ReadySides {
  readonly sides: Sides;
  /** A build may have changed it. */
  readonly plan: RunPlan;
  /** The files that are guarded in this attempt. */
  readonly guarded?: ScriptOptions["guarded"];
  /** The clock's value at which the budget starts. */
  readonly start: number;
  /** Set if the sides are commits. Folders run as they are. */
  readonly built?: Built;
  /** Why the base does not build. The head then runs on both sides. */
  readonly baseFailure?: string | undefined;
  /** Set if `--base` has commits that HEAD lacks. */
  readonly baseAhead?: TimingHeader["baseAhead"];
  readonly ignoredLocks?: TimingHeader["ignoredLocks"];
  readonly omittedScripts?: TimingHeader["omittedScripts"];
}

export interface Built {
  /** The build that has run. False with --no-build. */
  readonly build: string | false | undefined;
  /** Set if hearsay has chosen it. */
  readonly isChosen?: true;
  /** Whether the project has a build that has not run. A failed load, or an edit that nothing loads, then asks for it. */
  readonly mayBuild?: boolean;
  /** Whether the project's build has more steps than hearsay has run unasked. */
  readonly hasMoreSteps?: boolean;
  /** Aborts on Ctrl-C. */
  readonly signal: AbortSignal;
}

export interface Options extends Omit<TimingFlags, "build"> {
  readonly purpose: Purpose;
  /** The command's stages, as the flags have changed them. */
  readonly stages: Stages;
  /** Whether a row with the same code on both sides is left out of all later stages. */
  readonly skipsSameCode: boolean;
  readonly onlyUsage: boolean;
  /** Set if one confirmed regression is enough. */
  readonly afterRegression: SessionPlan["afterRegression"];
  /** Set if a row may pass as soon as a change of this size is ruled out. */
  readonly tolerance: number | undefined;
}

/** A comparison whose benchmarks are listed. */
export interface Comparison extends ReadySides {
  readonly options: Options;
  readonly context: Context;
  /** How a user's files were built, and how they start. */
  readonly scripts: ScriptOptions;
  readonly titles: TimingHeader["titles"];
  readonly environment: TimingHeader["environment"];
  readonly floors: Floors | null;
  /** The targets of all shards. */
  readonly allTargets: readonly BenchTarget[];
  /** The ids of the scenarios of all shards. */
  readonly scenarios: readonly string[];
  /** The files without rows: those of the plan, and those that loading has shown. */
  readonly leftOut: RunPlan["leftOut"];
  /** Gives the base its own benchmark files back. */
  readonly restore: () => void;
}

/** What is known before the timing. */
export interface Findings {
  /** They carry the counts and flaws. */
  readonly targets: readonly Target[];
  /** File sizes, and the simulated behaviour of protocols and clusters. */
  readonly exact: readonly TimingRow[];
  /** Set if changed files have reached no benchmark of any kind. */
  readonly unmeasured: TimingRow["unmeasured"];
  /** The targets whose memory use and load time may be measured after the timing. */
  readonly usage: readonly Target[];
  /** Whether the protocols are compared after the timing. */
  readonly hasLateProtocols: boolean;
  /** The built-in models whose behaviour cannot have changed. */
  readonly sameModels: readonly string[];
  /** The edited sources with a change that no built-in benchmark runs. */
  readonly editsNotRun: readonly string[];
  /** Whether the timing session counts the targets. */
  readonly countsLater: boolean;
}

/** The rest of --budget, or null if there is no limit. */
export function budgetLeftMs({ start, options: { budget }, context }: Comparison): number | null {
  return budget === undefined ? null : Math.max(0, budget - (context.clock() - start));
}

/** A selection of benchmarks is expected to miss a part of the change. */
export function isSelection({ only, shard }: Options): boolean {
  return only !== undefined || shard !== undefined;
}
