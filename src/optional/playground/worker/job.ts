/** Runs a playground job in a worker: parses the command, runs its trials and streams the results to the page. */
import type { Job, Reply } from "../browser/jobs.js";
import { RECORDED_NODES_MAX } from "../../microscope/records/record.js";
import { BYTES_MAX, valuesOf } from "../../../report/playground/address.js";
import { warmUpTrials } from "../../../shared/statistics/steady.js";
import { formatBytes, formatCount } from "../../../shared/units.js";
import { checkRecordSize } from "../../../runs/record-size.js";
import { Session } from "../../../runs/run-scenario.js";
import { isTimed } from "../../../runs/timing.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import { describe } from "./describe.js";
import { bytesOf, guessBytes } from "./memory-guess.js";
import { readCommand } from "./read.js";
import { messagesOf, Trials, type OnProgress } from "./trials.js";
import { CAN_WATCH } from "./stand-ins/ts.js";
import { trialsInAll, withSharedSpareTime } from "../../../runs/more-trials.js";

/** Up to this many nodes, the network is built without estimating its memory first. */
const NODES_WITHOUT_ESTIMATE_MAX = 20_000;
/** The least time between two progress reports. */
const PROGRESS_MS = 100;

/** Thrown when a large run needs the user's confirmation. The message states its size. */
export class Waiting extends Error {}

type Send = (reply: Reply) => void;

interface Run {
  readonly scenario: Scenario;
  /** Runs the scenario's trials. */
  readonly trials: Trials;
  /** Collects the trials' results into a record. */
  readonly session: Session;
}

/**
 * First traces one trial for the animation, unless the job `wants` only the "record" (the trials' results). Then runs
 * the remaining trials, unless it wants only the "picture".
 * @throws InputError for a wrong command, Waiting for a large run that the user has not confirmed
 */
export async function runJob(job: Job, send: Send): Promise<void> {
  const { scenario, description } = await prepareScenario(job, send);
  const trials = new Trials(scenario);
  const session = new Session(scenario, {});
  const { backends } = scenario;
  let trialsDone = 0;
  if (job.wants !== "record") {
    const { result, film } = await trials.trace(watchProgress(send));
    // Playing the animation would disturb the timings.
    const comparesKernelTimes = backends.length >= 2 && result.kernelMs !== undefined;
    if (!comparesKernelTimes) send({ kind: "film", film });
    // The traced trial counts as the first one, unless that must be timed or run on TypeScript.
    if (!isTimed(scenario) && !backends.includes("ts")) {
      session.add("wasm", result);
      send({ kind: "record", record: session.record(trials) });
      trialsDone = 1;
    }
    if (canRecordMessages(scenario)) {
      send({ kind: "messages", messages: await messagesOf(scenario, film.until) });
    }
    if (job.wants === "picture") return;
  }
  if (isTimed(scenario)) await warmUp(scenario, trials);
  await runRemainingTrials({ scenario, trials, session }, trialsDone, send);
  // As on the command line, cheap trials are followed by more.
  const count = trialsInAll(scenario, session.record(trials).arms[0]!.trials);
  if (count === scenario.trials) return;
  send({ kind: "described", description: { ...description, trials: count } });
  const longer = { ...scenario, trials: count };
  await runRemainingTrials({ scenario: longer, trials, session }, scenario.trials, send);
}

async function warmUp({ backends, seed }: Scenario, trials: Trials): Promise<void> {
  for (const backend of backends) {
    const runTrial = () => trials.run(backend, seed);
    await warmUpTrials(runTrial, backend, () => performance.now());
  }
}

/** Builds the job's scenario, sends its description to the page, and checks that it is small enough to run. */
async function prepareScenario(job: Job, send: Send) {
  const { command, wants, isAllowed: isConfirmed } = job;
  const parsed = await readCommand(command);
  const { nodes } = parsed.resolved;
  if (!isConfirmed && nodes > NODES_WITHOUT_ESTIMATE_MAX)
    requireConfirmationIfLarge(await guessBytes(command, nodes), nodes);
  const requested = withSharedSpareTime(
    await parsed.resolved.build(),
    parsed.suite.scenarios.length,
  );
  const hasBackendFlag = valuesOf(command, "backend").length > 0;
  const backends = hasBackendFlag ? requested.backends : (["wasm"] as const);
  const scenario: Scenario = { ...requested, backends, workers: 1, observe: wants !== "record" };
  const description = describe(parsed, scenario);
  send({ kind: "described", description });
  const bytes = bytesOf(scenario);
  checkRecordSize(scenario);
  if (!isConfirmed) requireConfirmationIfLarge(bytes, nodes);
  return { scenario, description };
}

/** Recording needs a small network, a built-in protocol, and a page that includes the recording bundle (CAN_WATCH). */
function canRecordMessages({ nodes, protocol }: Scenario): boolean {
  const isUserProtocol = protocol.built !== undefined;
  return CAN_WATCH && nodes <= RECORDED_NODES_MAX && !isUserProtocol;
}

/** Runs the trials from index `firstTrial` on. Now and then, sends the record so far or a progress report. */
async function runRemainingTrials(
  { scenario, trials, session }: Run,
  firstTrial: number,
  send: Send,
): Promise<void> {
  const { backends } = scenario;
  let spentMs = 0;
  let recordSentAt = 0;
  let progressSentAt = 0;
  for (let trial = firstTrial; trial < scenario.trials; trial++) {
    const start = performance.now();
    // The order alternates, as on the command line.
    for (const backend of trial % 2 === 0 ? backends : backends.toReversed()) {
      session.add(backend, await trials.run(backend, scenario.seed + trial));
    }
    const end = performance.now();
    spentMs += end - start;
    const isLast = trial === scenario.trials - 1;
    // The record grows with every trial, so send it less often as the run progresses.
    if (isLast || end - recordSentAt > Math.max(3 * PROGRESS_MS, spentMs / 4)) {
      send({ kind: "record", record: session.record(trials) });
      recordSentAt = end;
    } else if (end - progressSentAt > PROGRESS_MS) {
      send({ kind: "progress", trials: trial + 1 });
      progressSentAt = end;
    }
  }
}

/** @throws Waiting if the run is large, or its size is not known */
function requireConfirmationIfLarge(bytes: number | undefined, nodes: number): void {
  if (bytes === undefined) {
    throw new Waiting(`This run has ${formatCount(nodes)} nodes and may need a lot of memory.`);
  }
  if (bytes > BYTES_MAX) throw new Waiting(`This run needs about ${formatBytes(bytes)} of memory.`);
}

/** Reports the progress of the traced trial, which runs first, as a fraction of one completed trial. */
function watchProgress(send: Send): OnProgress {
  let sentAt = performance.now();
  return (share) => {
    if (performance.now() - sentAt < PROGRESS_MS) return;
    sentAt = performance.now();
    // The fraction is an estimate, so never report the trial as complete.
    send({ kind: "progress", trials: Math.min(0.99, share) });
  };
}
