/**
 * Runs one given case, and judges it as a hunt does. Judging may take several trials. The main trial is the first one
 * on the WebAssembly backend: it gives the log and the recording, and a debugger stops only in it. The other trials
 * compare backends, or wait longer for a liveness property that missed its deadline.
 */
import type { Protocol } from "../../../protocols/protocol.js";
import type { Case, HuntResult } from "../records/record.js";
import { RECORDED_NODES_MAX, type Recording } from "../../microscope/records/record.js";
import { isDebugged } from "../../../shared/debugged.js";
import { InputError } from "../../../shared/errors.js";
import { withoutBreakpoints } from "../../own-code/nodes/breakpoints.js";
import type { SentJob, TrialOutcome } from "../../../workers/jobs.js";
import { WorkerPool } from "../../../workers/pool.js";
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
  // A station keeps the threads and the memory that consecutive trials reuse.
  const station = { pool };
  // The hunt has its examiner judge each case, `width` cases at a time.
  const examiner: Examiner = {
    width: 1,
    examine: ({ depth, ...others }) => {
      const hasOwnLength = "stop" in testCase.settings;
      // `depth.laws` selects the properties to check. "given" checks only invariants, and keeps the case's length.
      const laws = hasOwnLength ? "given" : depth.laws;
      return examine({ ...others, depth: { ...depth, laws, compares } }, station);
    },
    close: () => pool.close(),
  };
  // A hunt with this one fixed case (`first`), and no random ones (`cases`).
  const singleCase = {
    seed: testCase.seed,
    nodes: [testCase.nodes],
    first: [testCase],
    cases: 0,
    faults: [],
  };
  const result = await huntIn(subject, protocol, { ...options, ...singleCase, examiner });
  // `kept` has an entry for each fixed case. A case is "refused" if the subject cannot run with its settings.
  const [ourCase] = result.kept;
  if (ourCase?.outcome === "refused") throw new InputError(ourCase.reason);
  return { result, log: pool.mainTrial?.log ?? [], recording: pool.mainTrial?.recording };
}

/** A worker pool that captures the log and recording of the main trial. Under a debugger, it runs it in this thread. */
class ReplayPool extends WorkerPool {
  /** Undefined until the main trial has ended. */
  mainTrial: Omit<Replay, "result"> | undefined;
  readonly #records: boolean;

  constructor(threads: number, records: boolean) {
    // A replay is not timed, so it may use threads that have already run a program.
    const mayBeWarm = true;
    super(threads, mayBeWarm);
    this.#records = records;
  }

  protected override async send(job: SentJob): Promise<TrialOutcome> {
    const isMainTrial = this.mainTrial === undefined && job.backend !== "ts";
    if (!isMainTrial) return super.send(jobWithoutBreakpoints(job));
    const recordedJob = { ...job, records: this.#records };
    const outcome = isDebugged()
      ? await (await import("../../../workers/worker.js")).work(recordedJob)
      : await super.send(recordedJob);
    if ("result" in outcome) {
      this.mainTrial = { log: outcome.result?.output?.log ?? [], recording: outcome.recording };
    } else if ("failure" in outcome) {
      // A trial that ran out of room for messages is retried with more, and the retry is then the main trial.
      const willBeRetried = outcome.failure.name === "MailboxesFull";
      if (!willBeRetried)
        this.mainTrial = { log: outcome.failure.log ?? [], recording: outcome.recording };
    }
    return outcome;
  }
}

function jobWithoutBreakpoints(job: SentJob): SentJob {
  const { setup } = job;
  if (setup?.program === undefined) return job;
  return { ...job, setup: { ...setup, program: withoutBreakpoints(setup.program) } };
}
