/**
 * Runs `hearsay check` on a protocol, in three steps:
 * 1. Random cases with mild faults. Each must keep the invariants, and give one result on all backends and workers.
 * 2. Tests that network settings and faults (the protocol's "surroundings") have the effect that they should.
 * 3. Advice, which includes metamorphic tests: they compare runs whose settings differ in ways that should not matter.
 */
import type { Protocol } from "../../../protocols/protocol.js";
import type { Case, Finding } from "../records/record.js";
import { BrokenLaw, InputError, TrialFailure } from "../../../shared/errors.js";
import type { NodeNotes } from "../../../shared/node-notes.js";
import { seededStream } from "../../../shared/seeded.js";
import { watchDeliveries } from "../../microscope/recorder/deliveries.js";
import { runWithWatchdog } from "../../../runs/endless.js";
import { fasterBuiltIn } from "../metamorphic/fast-path.js";
import { FailedRun, type RunAll } from "../metamorphic/subject.js";
import { brokenSurrounding } from "../metamorphic/surroundings.js";
import { metamorphicWarnings, type MetamorphicWarning } from "../metamorphic/warnings.js";
import { subjectOf } from "../../../runs/own-protocol.js";
import { failedTrialOf, tagFailedTrial, TrialExecutor } from "../../../runs/trials.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import type { ScenarioSettings } from "../../../simulator/scenario/schema.js";
import type { FinishedTrial } from "../../../workers/jobs.js";
import { WorkerPool } from "../../../workers/pool.js";
import { settingsOf } from "./faults.js";
import { checkWithinLimits } from "./examine.js";
import type { Outcome } from "./examination.js";
import { Lanes } from "./lanes.js";
import { fewerSettings, randomSettings } from "./mild-cases.js";
import { needsComparison, replayArguments, trialArguments } from "../../../runs/replay-command.js";
import { search } from "./search.js";
import { keyOf, shrink, type Broken } from "./shrink.js";

/** The maximum number of candidates that shrinking tries. Each runs up to four trials. */
const TRIES_MAX = 60;
/** Threads that share one trial. */
const WORKERS = 2;
/**
 * How thoroughly a case is checked. `compares` runs it on both backends. `laws: "given"` runs it as given: it lasts as
 * long as its settings say, and of the protocol's properties ("laws") only invariants are checked, not liveness.
 */
const DEPTH = { compares: true, laws: "given" } as const;

type Settings = Partial<ScenarioSettings>;

interface CheckOptions {
  readonly seed: number;
  readonly cases: number;
  /** Receives the notes for the user about the nodes of a case. It is called whether the case passes or fails. */
  readonly onNotes?: (notes: NodeNotes) => void;
}

export interface ChecksDone {
  readonly cases: number;
  /** The number of cases with losses, outages, churn or duplicates. */
  readonly faulty: number;
  /** A built-in rumor model that behaves like this protocol, which could therefore use that model's fast path. */
  readonly faster?: Protocol;
  /** Measures that were affected by changes that should not matter, if any. */
  readonly warnings?: readonly MetamorphicWarning[];
}

/** @throws FailedCase for the first case that violates an invariant */
export async function checkProtocol(
  protocol: Protocol,
  options: CheckOptions,
): Promise<ChecksDone> {
  const { seed, cases } = options;
  // Step 1: the random cases.
  const faulty = await checkCases(protocol, options);
  await using pool = new WorkerPool(1);
  const runAllTrials: RunAll = (scenario) => runTrials(scenario, pool);
  const runFirstTrial = async (scenario: Scenario): Promise<FinishedTrial> =>
    (await runAllTrials({ ...scenario, trials: 1, observe: false }))[0]!;
  try {
    // Step 2: network settings and faults.
    await checkSurroundings(protocol, seed, runFirstTrial);
    // Step 3: advice.
    const faster = await fasterBuiltIn(protocol, runFirstTrial);
    const warnings = await metamorphicWarnings(protocol, seed, runAllTrials);
    return { cases, faulty, ...(faster && { faster }), ...(warnings.length > 0 && { warnings }) };
  } catch (error) {
    throw failedCaseOfError(error, seed) ?? error;
  }
}

async function runTrials(scenario: Scenario, pool: WorkerPool): Promise<FinishedTrial[]> {
  const { observe, seed: firstSeed, trials } = scenario;
  const executor = new TrialExecutor(scenario, pool, { observe });
  const results: FinishedTrial[] = [];
  for (let trial = 0; trial < trials; trial++)
    results.push(await runWithWatchdog(executor, "wasm", firstSeed + trial));
  return results;
}

/** @throws FailedCase if the protocol ignores a network setting or fault, such as a bandwidth limit or a partition */
async function checkSurroundings(
  protocol: Protocol,
  seed: number,
  runTrial: (scenario: Scenario) => Promise<FinishedTrial>,
): Promise<void> {
  // One test watches that no message arrives sooner than the bandwidth allows. If that trial throws, the error is
  // tagged with its scenario and seed, so that it can be replayed.
  const broken = await brokenSurrounding(protocol, seed, runTrial, (scenario, neededMs) =>
    watchDeliveries(scenario, neededMs).catch((error: unknown) => {
      throw tagFailedTrial(error, scenario, scenario.seed);
    }),
  );
  if (broken !== undefined) throw new FailedCase(broken.difference, seed, broken.settings);
}

/** Converts the error of a failed trial or run. Returns undefined for any other error. */
function failedCaseOfError(error: unknown, checkSeed: number): FailedCase | undefined {
  const trial = failedTrialOf(error);
  if (trial !== undefined) {
    const { scenario, at: violationTime } = trial;
    const settings = { ...scenario.settings, seed: trial.seed } as Settings;
    const replay = trialArguments(scenario, trial.seed, violationTime);
    const isError = violationTime === undefined;
    return new FailedCase((error as Error).message, checkSeed, settings, isError, replay);
  }
  if (!(error instanceof FailedRun)) return undefined;
  // A FailedRun has only the settings of a whole run, so it gets no replay. It is an error unless it is a violation.
  const isViolation = error.cause instanceof BrokenLaw;
  return new FailedCase(error.message, checkSeed, error.settings, !isViolation);
}

/**
 * Runs the random cases. Case k is generated from `seed + k`.
 * @returns the number of cases with faults
 */
async function checkCases(
  protocol: Protocol,
  { seed, cases, onNotes }: CheckOptions,
): Promise<number> {
  // A lane is a pool of threads that examines one case at a time: it runs the case and judges it. One lane is enough.
  const lanes = new Lanes(1, WORKERS);
  const examine = (testCase: Case) =>
    lanes.examine({ protocol: protocol.id, case: testCase, depth: DEPTH });
  const caseAt = (index: number): Case => {
    const {
      nodes,
      seed: caseSeed,
      ...settings
    } = randomSettings(protocol, seededStream(seed + index, 0));
    return { nodes: nodes!, seed: caseSeed!, unit: "rounds", faults: [], settings };
  };
  let faulty = 0;
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(() => lanes.close());
  const oneCaseAtATime = { chainLength: 1, ahead: 1 };
  for await (const examined of search({ cases, ...oneCaseAtATime, caseAt, examine })) {
    onNotes?.(examined.outcome);
    const { environment, network } = settingsOf(examined.case);
    if (environment !== undefined || network?.lossRatio !== undefined) faulty++;
    // Stop if hearsay could not finish the case, or the protocol cannot run it (`refused` says why).
    checkWithinLimits(examined.outcome);
    const { findings, refused } = examined.outcome;
    if (refused !== undefined) throw new InputError(refused);
    // A finding is a failure, such as a violated invariant. Shrink and report the first.
    const [finding] = findings;
    if (finding === undefined) continue;
    const simplest = await simplify({ case: examined.case, finding }, examine);
    throw failedCaseOfFinding(protocol, simplest, seed + examined.index);
  }
  return faulty;
}

/** Removes settings and nodes from a failing case for as long as it fails in the same way. */
function simplify(broken: Broken, examine: (testCase: Case) => Promise<Outcome>): Promise<Broken> {
  const isSameFailure = (finding: Finding): boolean => keyOf(finding) === keyOf(broken.finding);
  return shrink(broken, {
    stages: [fewerSettings],
    isAllowed: () => true,
    test: async (testCase) => (await examine(testCase)).findings.find(isSameFailure),
    width: 1,
    triesMax: TRIES_MAX,
    isOver: () => false,
  });
}

function failedCaseOfFinding(
  protocol: Protocol,
  { case: testCase, finding }: Broken,
  seed: number,
): FailedCase {
  const { kind, message } = finding;
  const isError = kind === "error" || kind === "hangs";
  const settings = settingsOf(testCase);
  const replay = replayArguments(
    subjectOf(protocol),
    settings,
    needsComparison(finding, protocol.id),
  );
  return new FailedCase(message, seed, settings as Settings, isError, replay);
}

/** A failed check, and the settings that reproduce it. */
export class FailedCase extends TrialFailure {
  /** What went wrong, in words: the violated invariant, or the message of an error. */
  readonly law: string;
  /** The --seed with which `hearsay check` repeats this failure. The seed of the trial itself is in `settings`. */
  readonly seed: number;
  readonly settings: Settings;
  /** The nodes, parameters, network and environment of `settings` as JSON, for messages. Empty ones are left out. */
  readonly given: string;
  /** Whether an error ended the trial, such as an index out of bounds, rather than an invariant violation. */
  readonly isError: boolean;
  /** The `hearsay` arguments that replay the case; undefined for a check that compares several trials. */
  readonly replay: readonly string[] | undefined;

  constructor(law: string, seed: number, settings: Settings, isError = false, replay?: string[]) {
    const { parameters, nodes, network, environment } = settings;
    const named = Object.entries({ nodes, parameters, network, environment });
    const nonEmpty = named.filter(
      ([, value]) => typeof value !== "object" || Object.keys(value).length > 0,
    );
    const given = JSON.stringify(Object.fromEntries(nonEmpty));
    super(`${law} with ${given}`);
    this.given = given;
    this.isError = isError;
    this.law = law;
    this.replay = replay;
    this.seed = seed;
    this.settings = settings;
  }
}
