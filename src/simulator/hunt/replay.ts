/**
 * Runs one given case, and judges it as a hunt does. One trial gives the verdict, the log and the recording. Under a
 * debugger it runs in this thread. Further trials, which compare backends or tell slow from stuck, have no breakpoints.
 */
import type { Protocol } from "../../protocols/protocol.js";
import type { Case, HuntResult } from "../../records/hunt/record.js";
import { RECORDED_NODES_MAX, type Recording } from "../../records/microscope/record.js";
import { isDebugged } from "../../shared/debugged.js";
import { InputError } from "../../shared/errors.js";
import { withoutBreakpoints } from "../nodes/breakpoints.js";
import type { SentJob, TrialOutcome } from "../workers/jobs.js";
import { WorkerPool } from "../workers/pool.js";
import { examine } from "./examine.js";
import { huntIn } from "./hunt.js";
import type { Examiner } from "./lanes.js";
import type { HuntOptions } from "./options.js";

export interface ReplayOptions extends Pick<HuntOptions, "settings" | "signal"> {
  /** Whether to also run the case on the other backend and with two workers, and require the same final state. */
  readonly compares: boolean;
  /** Whether to include a recording in the result. Ignored if the cluster is too large to record. */
  readonly records: boolean;
}

export interface Replay {
  readonly result: HuntResult;
  /** The last lines that the nodes printed. */
  readonly log: readonly string[];
  readonly recording: Recording | undefined;
}

/**
 * A case with its own `stop` lasts exactly that long, and its liveness deadlines are not checked.
 * @throws InputError
 */
export async function replay(
  subject: string,
  protocol: Protocol,
  testCase: Case,
  { compares, records, ...options }: ReplayOptions,
): Promise<Replay> {
  const threads = compares ? 2 : 1;
  const pool = new ReplayPool(threads, records && testCase.nodes <= RECORDED_NODES_MAX);
  const station = { pool };
  const examiner: Examiner = {
    width: 1,
    examine: ({ depth, ...others }) => {
      const hasOwnLength = "stop" in testCase.settings;
      // "given" keeps that length, and checks only invariants.
      const laws = hasOwnLength ? "given" : depth.laws;
      return examine({ ...others, depth: { ...depth, laws, compares } }, station);
    },
    close: () => pool.close(),
  };
  // A hunt with this one fixed case, and no random ones.
  const singleCase = {
    seed: testCase.seed,
    nodes: [testCase.nodes],
    first: [testCase],
    cases: 0,
    faults: [],
  };
  const result = await huntIn(subject, protocol, { ...options, ...singleCase, examiner });
  const [kept] = result.kept;
  if (kept?.outcome === "refused") throw new InputError(kept.reason);
  return { result, log: pool.seen?.log ?? [], recording: pool.seen?.recording };
}

/** A worker pool that captures the log and recording of the case, and runs it in this thread under a debugger. */
class ReplayPool extends WorkerPool {
  /** The log and recording of the first trial, which is the case itself. */
  seen: Omit<Replay, "result"> | undefined;
  readonly #records: boolean;

  constructor(threads: number, records: boolean) {
    super(threads, true);
    this.#records = records;
  }

  protected override async send(job: SentJob): Promise<TrialOutcome> {
    // Only the first WASM trial is recorded and debugged. The TypeScript run just checks array bounds.
    const isMainTrial = this.seen === undefined && job.backend !== "ts";
    if (!isMainTrial) {
      const { setup } = job;
      if (setup?.program === undefined) return super.send(job);
      return super.send({
        ...job,
        setup: { ...setup, program: withoutBreakpoints(setup.program) },
      });
    }
    const recordedJob = { ...job, records: this.#records };
    const outcome = isDebugged()
      ? await (await import("../workers/worker.js")).work(recordedJob)
      : await super.send(recordedJob);
    if ("result" in outcome)
      this.seen = { log: outcome.result?.output?.log ?? [], recording: outcome.recording };
    // A trial whose mailboxes are full runs again with larger ones.
    else if ("failure" in outcome && outcome.failure.name !== "MailboxesFull")
      this.seen = { log: outcome.failure.log ?? [], recording: outcome.recording };
    return outcome;
  }
}
