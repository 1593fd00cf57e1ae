/** What the gate exchanges with the process that simulates one side (src/cli/gate/run-side.ts). */
import type { RunRecord, TrialRecord } from "../../../records/run/record.js";
import type { WarningFields } from "../../../records/run/warnings.js";
import type { Phase } from "../../../shared/lockstep.js";
import type { SideGuard } from "../../sides/copies/origins.js";

/** A measure that does not depend on the machine. */
export interface Outcome {
  readonly name: string;
  readonly label?: string;
  readonly unit: string;
  readonly better?: "lower" | "higher" | undefined;
  /** Set for the time until an event that may be unnecessary. It was needed only if this measure has reached 1. */
  readonly neededIf?: string | undefined;
  /** Whether it is a load of peer selection. */
  readonly isLoad?: boolean;
  /** Whether it exists only under a fault. */
  readonly needsFault?: boolean;
}

/** What is known of a run before its first trial. */
export interface Opened extends Pick<RunRecord, "scenario" | "measures"> {
  /** The measures by which a scenario file is judged. */
  readonly outcomes: readonly Outcome[];
  /** Whether the trials pause every few rounds. Programs cannot. */
  readonly isPaced: boolean;
  readonly workers: number;
  readonly backends: readonly string[];
  /** Up to 2.0, none understands `isTimed`. */
  readonly supportsTiming?: true;
  /** The flags of a load that hearsay has chosen, because the arguments leave it open. */
  readonly loadFlags?: readonly string[];
}

export interface Trial
  extends
    Pick<
      TrialRecord,
      "digest" | "rounds" | "metrics" | "lowerBounds" | "verdict" | "loaded" | "partMsByRound"
    >,
    WarningFields {
  readonly elapsedMs?: number;
  readonly clock?: "running" | undefined;
  readonly kernelMs?: Readonly<Record<string, number>> | undefined;
}

export interface RunSource {
  readonly root: string;
  /** The built checkout of hearsay that simulates. Default: this one. */
  readonly hearsay?: string | undefined;
  /** The arguments of `hearsay run`. */
  readonly args: readonly string[];
  /** What a refusal calls it. Default: the first argument. */
  readonly name?: string;
  /** Whether to warm up and time the trials as `hearsay run` does. */
  readonly isTimed?: boolean;
  /** Whether to measure the load of peer selection, even if the scenario does not ask for it. */
  readonly countsLoad?: boolean;
}

interface OpenRequest extends RunSource {
  readonly ask: "open";
  readonly guard: SideGuard | undefined;
}

/** After "open", the gate sends "step" until the run is done. */
export type RunRequest = OpenRequest | { readonly ask: "step" };

export interface RunReply {
  readonly failure?: string;
  readonly opened?: Opened;
  readonly next?: Phase | "done";
  readonly trials?: readonly Trial[];
}
