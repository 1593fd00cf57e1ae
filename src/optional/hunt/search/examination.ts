/**
 * The input and output of examining one case of a hunt: a cluster size, a seed and a fault schedule. Both are plain
 * data, so that a remote queue runner can do the work.
 *
 * The "subject" is the code under test, and a "law" is one of its properties. An invariant must always hold. A liveness
 * property must hold by a deadline after the last fault. All times are in the case's unit: ms or rounds.
 */
import type { Case, Finding, TimeUnit } from "../records/record.js";
import type { NodeNotes } from "../../../shared/node-notes.js";
import type { ClientsOutput } from "../../own-code/programs/clients/clients-output.js";
import type { idleSpans, untestedIn } from "../../../runs/idle-settings.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";
import type { Change } from "../../../simulator/watch/changes.js";

/** How thoroughly a case is checked. */
export interface Depth {
  /**
   * Which properties are checked.
   * - "given": only invariants, in a trial whose length the case's own settings give.
   * - "all": liveness properties too. One that misses its deadline is reported as stuck.
   * - "waiting": like "all", but a longer trial then shows whether that property is really stuck, or only slow.
   */
  readonly laws: "given" | "all" | "waiting";
  /** The trial ends by this time. Liveness deadlines are not checked. */
  readonly until?: number;
  /** The trial lasts exactly this long. Liveness deadlines are not checked. */
  readonly length?: number;
  /** End the trial early if all properties hold soon after the last fault. */
  readonly isBrief?: boolean;
  /** Run the case twice (a model once per backend), and require the same final state. */
  readonly compares?: boolean;
  /** Record the nodes' state changes in the outcome. */
  readonly watchesStates?: boolean;
  /** Give up sooner on endless loops and on liveness properties, because the failure is already known. */
  readonly isHurried?: boolean;
}

export interface Examination {
  /** The id of the subject. */
  readonly protocol: string;
  readonly case: Case;
  readonly depth: Depth;
}

export interface Outcome extends NodeNotes {
  /** What went wrong; empty if nothing did. */
  readonly findings: readonly Finding[];
  /** Why the subject cannot run this case. */
  readonly refused?: string;
  /** Set if one of hearsay's own limits ended the case, which then neither passed nor failed. */
  readonly limit?: string;
  /** The length of the trial that produced the findings, unless the case sets its own. */
  readonly stop?: PlainSettings["stop"];
  /** The nodes' state changes, with `watchesStates`. */
  readonly changes: readonly Change[];
  /** The liveness properties that the trial checked. WebAssembly programs only report theirs at run time. */
  readonly eventually: readonly string[];
  /** The properties that should hold at least once, and when each did; null for never. */
  readonly sometimes: readonly { readonly law: string; readonly at: number | null }[];
  /** The simulated time. */
  readonly simulated: number;
  readonly messages: number;
  /** When the last fault ended or, if later, when the TCP data that it delayed arrived. */
  readonly settled?: number;
  /** The last few times at which each liveness property became false. */
  readonly losses?: readonly { readonly law: string; readonly times: readonly number[] }[];
  /** What the TypeScript nodes did not exercise in this case. */
  readonly untested?: ReturnType<typeof untestedIn>;
  /** The kinds of faults that did nothing to the nodes. */
  readonly idle?: ReturnType<typeof idleSpans>;
  /** The results of the simulated clients, if the subject runs under a workload. */
  readonly clients?: Pick<ClientsOutput, "undecided" | "successes" | "warning">;
}

export const unitOf = ({ clock }: Scenario): TimeUnit => (clock.kind === "round" ? "rounds" : "ms");
