/**
 * The messages between hearsay and its timing processes (child.ts). Each request gets one reply.
 */
import type { Phase } from "../../../shared/lockstep.js";
import type { WarmUpPlan } from "../../../shared/statistics/steady.js";
import type { WarmUp } from "../../../records/timing/record.js";
import type { VariantTiers, Collections } from "../../../records/timing/round-evidence.js";
import type { RareCalls, TaskFacts } from "../../../records/timing/task-facts.js";
import type { BlockLength } from "../../verdicts/block-size.js";
import type { SideGuard } from "../../sides/copies/origins.js";
import type { FigureReply, FigureRequest } from "../timer/figure-messages.js";
import type { ShownResult } from "../suites/difference.js";
import type { Inspected } from "../suites/timed.js";
import type { SurveyReply, SurveyRequest } from "../wasm/messages.js";
import type { Preload, Launch } from "../../project/scripts/launch.js";
import type { TrialUsageName } from "../../../records/timing/usage.js";

/** Tells a child where to find a variant. */
export interface VariantSource {
  /** The folder of the built checkout that has the benchmark. Null for a canary (hearsay's noise check). */
  readonly root: string | null;
  /**
   * The user's file below `root` that declares the benchmark: a suite or a node program. Absent and null differ:
   * - absent: the benchmark needs no such file, because it is one of hearsay's own, in dist/bench/kernels.js
   * - null: this side lacks the benchmark
   */
  readonly suite?: string | null;
  readonly bench: string;
  readonly variant: string;
  /** Whether to run the benchmark at its smallest size instead of the size at which it is normally timed. */
  readonly smallest: boolean;
  /** The size at which to time one of hearsay's own benchmarks, instead of its usual one. `smallest` overrides it. */
  readonly size?: number;
  /**
   * Whether one call is a whole simulation trial on worker threads. Such a variant is timed with a `TrialRequest`, and
   * its executed steps are never counted.
   */
  readonly isTrial?: boolean;
  /** The settings of that trial. */
  readonly scenario?: { readonly nodes: number; readonly protocol?: string };
  /** The arguments of `hearsay run` for that trial, if `scenario` only describes it. */
  readonly args?: readonly string[];
  /** The user's flags for each Node that loads the suite. */
  readonly nodeFlags?: readonly string[] | undefined;
  /** Whether a task first makes the calls that its `warmupIterations` asks for. */
  readonly warmsUp?: boolean;
  /** Whether a failure names the ignored data that the task has missed. That slows its reads. */
  readonly watchesData?: boolean;
}

/** Whether the file is a node program: a WASM module that is instantiated once per simulated node. */
export function isProgram(file: string): boolean {
  return file.endsWith(".wasm");
}

/** How a child loads the suite of a request. */
export interface SuiteLoader extends Pick<Launch, "folder" | "args"> {
  /** The socket of the vite server that provides the modules, or null if Node loads them. */
  readonly vite?: string | null;
  /** The file's `Listing.neverEnds`. If it is set, the child does not wait for Node to become idle after loading. */
  readonly neverEnds?: boolean;
  /** The user's folders and their working copies. The suite runs in a copy, and must not change the original. */
  readonly guard?: SideGuard | undefined;
  readonly preloads?: readonly Preload[];
  /** What @chainsafe/benchmark would load first. */
  readonly setupFiles?: readonly string[];
  /** Whether NODE_ENV comes from an env file, and so must not be reported. */
  readonly hidesNodeEnv?: boolean;
  /** Whether it is stopped when it lacks a setting (guard.ts). */
  readonly isGuarded?: boolean;
  /** Whether it may run without Vitest's `globalSetup`. */
  readonly omitsGlobalSetup?: boolean;
}

/** What a suite file declares. */
export interface Listing {
  readonly benches: readonly {
    readonly id: string;
    /** The names of the enclosing groups, outermost first. */
    readonly path: readonly string[];
    /** The names of the tasks, by batch. The file runs the tasks of one batch together. */
    readonly batches: readonly (readonly string[])[];
  }[];
  /** The files that it has loaded, relative to its root. Only a file that may be a runner has them. */
  readonly loaded?: readonly string[];
  /** See `missedData`. */
  readonly missed?: readonly string[];
  /** Lines for the user, such as ignored options. */
  readonly notes: readonly string[];
  /** Whether the file keeps Node running after its last line, as an open server does, but declares no more tasks. */
  readonly neverEnds: boolean;
  /** Set if the file is for another tool, and so is not run. This explanation is printed after the file's name. */
  readonly refusal?: string;
}

/** A timed trial can pause after every few simulated rounds, so that the base and the head can take turns. */
export type TrialRequest =
  /** Prepares the trial of a source, and warms it up. */
  | { readonly ask: "open-trial"; readonly source: VariantSource }
  /** Starts or continues a trial, up to its next pause. Without `roundsPerTurn` it has no pauses. */
  | { readonly ask: "step-trial"; readonly roundsPerTurn: number | undefined };

export interface TimedTrial {
  readonly digest: string;
  readonly elapsedMs: number;
  readonly rounds: number;
}

export interface TrialReply {
  /** The phase before which the trial has paused, or "done". */
  readonly next?: Phase | "done";
  /** The CPU time that the process used while this trial was paused, as a share of the pauses' duration. */
  readonly pausedCpuShare?: number;
  /** The share of that trial's thread time that went to waiting for a core. Absent where the system does not count it. */
  readonly waitedShare?: number | undefined;
  /** The trial that has just ended. */
  readonly trial?: TimedTrial;
  /** What that trial has cost besides its rounds. */
  readonly usage?: Readonly<Partial<Record<TrialUsageName, number>>>;
  /** The times of the warm-up of "open-trial". */
  readonly warmUp?: WarmUp;
}

export type Request =
  | TrialRequest
  /** Asks for the benchmarks that a user's suite file declares. */
  | { readonly ask: "benches"; readonly root: string; readonly suite: string }
  /** Loads a variant. With `compares`, a task is called many times, and the reply has each result's digest (hash). */
  | { readonly ask: "prepare"; readonly source: VariantSource; readonly compares?: boolean }
  /** Asks for a digest of the kernel's state; see `Reply.hasState`. */
  | { readonly ask: "state" }
  /** Asks for the result of one of the calls that "prepare" compared, counted from 0. */
  | { readonly ask: "result"; readonly call: number }
  /** Asks about a file of inputs for `hearsay wasm`, or for the start-up time of one of its backends. */
  | SurveyRequest
  /** Lets a suite clean up. */
  | { readonly ask: "close" }
  /** Finds the number of calls that fill a block, which is a series of calls that are timed together. */
  | { readonly ask: "calibrate"; readonly length?: BlockLength; readonly isRecheck?: true }
  /** Runs blocks of `calls` calls to warm the variant up. */
  | ({ readonly ask: "warm-up"; readonly calls: number } & WarmUpPlan)
  /** Checks whether the timing can be trusted, for example that V8 has not optimised the work away. */
  | { readonly ask: "inspect"; readonly calls: number }
  /** Times one block. With `collects`, garbage is collected first. */
  | { readonly ask: "block"; readonly calls: number; readonly collects: boolean }
  /** Asks for the garbage collections in the blocks since the warm-up. */
  | { readonly ask: "collections" }
  /** Measures CPU and heap usage, latency under load, or the growth of the time with the input size. */
  | ({ readonly ask: "figure" } & FigureRequest)
  /** Asks which of V8's compiler tiers run the variant. It goes to a separate process, whose times are not used. */
  | { readonly ask: "tiers"; readonly calls: number };

/** The timing of a block. `ns` is per call; `from` and `to` are monotonic clock readings in nanoseconds, as strings. */
export interface Block {
  readonly ns: number;
  /** The share of the block, from 0 to 1, that was spent waiting for a CPU. Such time is normally left out of `ns`. */
  readonly waited: number;
  readonly from: string;
  readonly to: string;
}

/** The reply to any request. Only the fields that answer that request are set. `Inspected` answers "inspect". */
export interface Reply extends Partial<Inspected>, TrialReply {
  /** The message of the error, if the request failed. */
  readonly failure?: string;

  // The answer to "prepare":
  /** The source has no such variant. */
  readonly missing?: true;
  /** The input size at which the variant runs. */
  readonly size?: number;
  /** The digest of the variant's result, or null if it has none. For "state", the digest of the kernel's state. */
  readonly digest?: string | null;
  /** The variant is a kernel that can answer "state". */
  readonly hasState?: true;
  /** The digests of the first calls, for a task whose results are compared. */
  readonly digests?: readonly string[];
  /** Set only if the variant is a task. */
  readonly task?: TaskFacts;

  /** The answer to "close", if a hook such as `afterAll` has thrown. */
  readonly cleanUpError?: string;
  /** The answer to "benches". */
  readonly listing?: Listing;
  /** The answer to "calibrate": the number of calls per block. */
  readonly calls?: number;
  /** Also answers "calibrate", if a few slow calls of a task, such as a flush or a rehash, take much of the time. */
  readonly rare?: RareCalls;

  /** Also answers "warm-up", if its calls started worker threads. */
  readonly startsWorkers?: true;

  // Each of these answers the request of the same name:
  readonly result?: ShownResult;
  readonly survey?: SurveyReply;
  readonly warmUp?: WarmUp;
  readonly block?: Block;
  readonly collections?: Collections;
  readonly tiers?: VariantTiers;
  readonly figure?: FigureReply;
}
