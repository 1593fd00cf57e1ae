/**
 * Plain `hearsay check`: a short hunt with mild faults, and with random settings and sizes. Each case compares backends
 * and workers. Metamorphic tests come last: they compare runs whose settings differ in ways that should not matter.
 */
import type { Protocol } from "../../protocols/protocol.js";
import type { Case } from "../../records/hunt/record.js";
import { BrokenLaw, InputError, TrialFailure } from "../../shared/errors.js";
import type { NodeNotes } from "../../shared/node-notes.js";
import { seededStream } from "../../shared/seeded.js";
import { watchDeliveries } from "../microscope/deliveries.js";
import { runWithWatchdog } from "../run/endless.js";
import { fasterBuiltIn } from "../run/metamorphic/fast-path.js";
import { FailedRun, type RunAll } from "../run/metamorphic/subject.js";
import { brokenSurrounding } from "../run/metamorphic/surroundings.js";
import { metamorphicWarnings, type MetamorphicWarning } from "../run/metamorphic/warnings.js";
import { subjectOf } from "../run/own-protocol.js";
import { failedTrialOf, tagFailedTrial, TrialExecutor } from "../run/trials.js";
import type { Scenario } from "../scenario/scenario.js";
import type { ScenarioSettings } from "../scenario/schema.js";
import type { FinishedTrial } from "../workers/jobs.js";
import { WorkerPool } from "../workers/pool.js";
import { settingsOf } from "./faults.js";
import { checkWithinLimits } from "./examine.js";
import { Lanes } from "./lanes.js";
import { fewerSettings, randomSettings } from "./mild-cases.js";
import { needsComparison, replayArguments, trialArguments } from "./repeat.js";
import { search } from "./search.js";
import { keyOf, shrink, type Broken } from "./shrink.js";

/** The maximum number of candidates that shrinking tries. Each runs up to four trials. */
const TRIES_MAX = 60;
/** Threads that share one trial. */
const WORKERS = 2;
const DEPTH = { compares: true, laws: "given" } as const;

type Settings = Partial<ScenarioSettings>;

interface CheckOptions {
  readonly seed: number;
  readonly cases: number;
  /** Called after each case, whether it passes or fails. */
  readonly onNotes?: (notes: NodeNotes) => void;
}

export interface ChecksDone {
  readonly cases: number;
  /** The number of cases with losses, outages, churn or duplicates. */
  readonly faulty: number;
  /** The built-in rumor model whose `bitRounds` fast path this protocol could use, if any. */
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
  // First the random cases. The checks after them run their own trials on one thread, through the two functions below.
  const faulty = await checkCases(protocol, options);
  const pool = new WorkerPool(1);
  try {
    const runAllTrials: RunAll = async (scenario) => {
      const { observe, seed: firstSeed, trials } = scenario;
      const executor = new TrialExecutor(scenario, pool, { observe });
      const results: FinishedTrial[] = [];
      for (let trial = 0; trial < trials; trial++)
        results.push(await runWithWatchdog(executor, "wasm", firstSeed + trial));
      return results;
    };
    const runFirstTrial = async (scenario: Scenario): Promise<FinishedTrial> =>
      (await runAllTrials({ ...scenario, trials: 1, observe: false }))[0]!;
    // Test that the protocol respects its surroundings, such as partitions and bandwidth limits.
    const broken = await brokenSurrounding(protocol, seed, runFirstTrial, (scenario, neededMs) =>
      watchDeliveries(scenario, neededMs).catch((error: unknown) => {
        throw tagFailedTrial(error, scenario, scenario.seed);
      }),
    );
    if (broken !== undefined) throw new FailedCase(broken.difference, seed, broken.settings);
    // The last two checks only give advice: a fast path that the protocol could use, and the metamorphic warnings.
    const faster = await fasterBuiltIn(protocol, runFirstTrial);
    const warnings = await metamorphicWarnings(protocol, seed, runAllTrials);
    return { cases, faulty, ...(faster && { faster }), ...(warnings.length > 0 && { warnings }) };
  } catch (error) {
    // Turn the error into a FailedCase. If it names the trial that failed, add the arguments that replay that trial.
    const trial = failedTrialOf(error);
    if (trial !== undefined) {
      const { scenario, at } = trial;
      const settings = { ...scenario.settings, seed: trial.seed } as Settings;
      const replay = trialArguments(scenario, trial.seed, at);
      // Only an invariant violation has a time.
      const isError = at === undefined;
      throw new FailedCase((error as Error).message, seed, settings, isError, replay);
    }
    // A FailedRun has only the settings of a whole run, so it gets no replay.
    if (!(error instanceof FailedRun)) throw error;
    const isError = !(error.cause instanceof BrokenLaw);
    throw new FailedCase(error.message, seed, error.settings, isError);
  } finally {
    await pool.close();
  }
}

/**
 * Runs the random cases. Case k is generated from `seed + k`.
 * @returns the number of cases with faults
 */
async function checkCases(
  protocol: Protocol,
  { seed, cases, onNotes }: CheckOptions,
): Promise<number> {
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
  try {
    for await (const each of search({ cases, chainLength: 1, ahead: 1, caseAt, examine })) {
      onNotes?.(each.outcome);
      const { environment, network } = settingsOf(each.case);
      if (environment !== undefined || network?.lossRatio !== undefined) faulty++;
      checkWithinLimits(each.outcome);
      const { findings, refused } = each.outcome;
      if (refused !== undefined) throw new InputError(refused);
      const [finding] = findings;
      if (finding === undefined) continue;
      const simplest = await shrink(
        { case: each.case, finding },
        {
          stages: [fewerSettings],
          isAllowed: () => true,
          test: async (testCase) =>
            (await examine(testCase)).findings.find((f) => keyOf(f) === keyOf(finding)),
          width: 1,
          triesMax: TRIES_MAX,
          isOver: () => false,
        },
      );
      throw failedCase(protocol, simplest, seed + each.index);
    }
    return faulty;
  } finally {
    await lanes.close();
  }
}

function failedCase(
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

/** A violated invariant, and the settings that reproduce it. */
export class FailedCase extends TrialFailure {
  readonly law: string;
  readonly seed: number;
  readonly settings: Settings;
  /** The settings that matter, as JSON. */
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
