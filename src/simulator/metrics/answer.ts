/**
 * Chooses the headline measures of a run (its "answer"), and the measures that do not apply to it.
 * Both depend on the model and its faults.
 */
import type { Protocol } from "../../protocols/protocol.js";
import type { Answers } from "../../protocols/measure-text.js";
import { DETECTOR_ANSWERS, RUMOR_ANSWERS } from "../../protocols/shared/answers.js";
import { checkChoice, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { EFFECTS } from "../settings/faults.js";
import { spreadMeasures, type Measure, type MeasuredRun } from "./common.js";
import { COMMON_MEASURES, modelMeasures, whyAbsent } from "./measures.js";

/** The kinds of fault in a run, which may have several or none. */
interface Faults {
  readonly crash: boolean;
  readonly restart: boolean;
  readonly churn: boolean;
  /** Any other fault, such as a pause, a slow node or a partition. */
  readonly pause: boolean;
}

/** The settings that decide the answer. A Scenario fits this type. */
export interface AnsweredRun extends MeasuredRun {
  readonly protocol: MeasuredRun["protocol"] & Pick<Protocol, "answer" | "dies">;
  readonly parameters: Readonly<Record<string, number>>;
  readonly stop?: { readonly coverage: number };
  /** The measures that the user asks for. */
  readonly answer?: readonly string[] | undefined;
  readonly goals?: readonly { readonly measure: string }[] | undefined;
}

function faultsOf({ network }: Pick<AnsweredRun, "network">): Faults {
  const { outages = [], partitions = [], churn } = network.environment ?? {};
  const effects = outages.map(({ effect, until }) => ({
    ...EFFECTS[effect],
    isPermanent: until === null,
  }));
  const leavesNodesRunning = effects.some(({ stopsNodes }) => !stopsNodes);
  const endsWithoutRestart = effects.some(
    ({ endsProcess, isPermanent }) => !endsProcess && !isPermanent,
  );
  return {
    // Other nodes cannot distinguish a pause without an end from a crash.
    crash: effects.some(({ stopsNodes, isPermanent }) => stopsNodes && isPermanent),
    restart: effects.some(({ endsProcess, isPermanent }) => endsProcess && !isPermanent),
    churn: churn !== undefined,
    pause: partitions.length > 0 || leavesNodesRunning || endsWithoutRestart,
  };
}

/** The headline measures for these faults. With several kinds of fault, the most severe one decides. */
function answerFor(answers: Answers, faults: Faults): readonly string[] {
  // `calm` is the answer without faults. A missing answer falls back to that of a milder fault.
  const { calm, crash = calm, pause = calm, restart = pause, churn = pause } = answers;
  if (faults.churn) return churn;
  if (faults.crash) return crash;
  if (faults.restart) return restart;
  return faults.pause ? pause : calm;
}

/** Whether the run has the kind of fault that a measure needs, such as a crash for a detection time. */
function isPossible({ needs }: Pick<Measure, "needs">, faults: Faults): boolean {
  if (needs === undefined || faults.churn) return true;
  return needs === "crash" ? faults.crash : faults.restart;
}

/** The headline shows at most this many of a protocol's own measures. */
const HEADLINE_MEASURES_MAX = 2;

/**
 * Default headline measures for a protocol that declares none, and for old records of such protocols. A protocol
 * without its own measures counts as a rumor protocol, and one with a detector's measures as a detector. Otherwise the
 * answer is its first measures, then its traffic.
 */
export function undeclaredAnswers(ownMeasures: readonly Measure[], isEndless: boolean): Answers {
  const names = ownMeasures.map(({ name }) => name);
  if (names.includes("falseAlarmsPerNodeHour") && names.includes("allKnow"))
    return DETECTOR_ANSWERS;
  if (ownMeasures.length === 0) return RUMOR_ANSWERS;
  const headlineFor = (faults: Partial<Faults>): string[] => [
    ...ownMeasures
      .filter((measure) => isPossible(measure, { ...CALM, ...faults }))
      .slice(0, HEADLINE_MEASURES_MAX)
      .map(({ name }) => name),
    isEndless ? "bytesPerNodeSecond" : "bytesPerNode",
  ];
  return {
    calm: headlineFor({}),
    crash: headlineFor({ crash: true }),
    restart: headlineFor({ restart: true }),
    spreads: !isEndless,
  };
}

const CALM: Faults = { crash: false, restart: false, churn: false, pause: false };

function answersOf({ protocol, parameters, clock }: AnsweredRun): Answers {
  const { answer, measures, endless = false } = protocol;
  if (typeof answer === "function") return answer(parameters, clock.kind);
  const ownMeasures = modelMeasures(measures === undefined ? {} : { measures });
  return answer ?? undeclaredAnswers(ownMeasures, endless);
}

/** The main measures of the run, the most important first: the user's, or else the model's. */
export function answerOfRun(run: AnsweredRun): string[] {
  // The answer of a suite may name measures that only some of its runs have.
  const requested = (run.answer ?? []).filter((name) => whyAbsent(name, run) === undefined);
  if (requested.length > 0) return requested;
  const runsToFullCoverage = (run.stop?.coverage ?? 1) === 1;
  const declared = answerFor(answersOf(run), faultsOf(run))
    // A round clock has no seconds.
    .map((name) =>
      name === "bytesPerNodeSecond" && run.clock.kind === "round" ? "bytesPerNode" : name,
    )
    // `residue` (the share not reached) is meaningless if the trial is set to stop before full coverage.
    .filter((name) => runsToFullCoverage || name !== "residue");
  // Programs also report dead nodes, except under a workload, where a node's death fails the run anyway.
  const { program } = run.protocol;
  const deathMeasures = program === undefined || program.declared?.workload ? [] : ["diedNodes"];
  return [...declared, ...deathMeasures].filter((name) => whyAbsent(name, run) === undefined);
}

/** Counts that apply only to rumor models, which separate rumor messages from control messages. */
const RUMOR_ONLY_MEASURES = ["messagesPerNode", "redundancy", "messages", "requests", "lost"];

/**
 * The measures that are stored in a run's record but hidden in its tables and pages. A measure that the user asks for
 * is shown, unless it needs a kind of fault that the run lacks.
 */
export function hiddenMeasures(run: AnsweredRun): string[] {
  const answers = answersOf(run);
  const { protocol } = run;
  const ownMeasures = modelMeasures(protocol);
  const requested = [...answerOfRun(run), ...(run.goals ?? []).map(({ measure }) => measure)];
  // Whether the model spreads news at all, and whether that news is a single rumor.
  const spreads = answers.spreads ?? answers.calm.some((name) => name.startsWith("timeTo"));
  const hasRumor =
    spreads && protocol.program === undefined && protocol.measures?.reached === undefined;
  const canDieOut =
    typeof protocol.dies === "function" ? protocol.dies(run.parameters) : protocol.dies;
  const isOwnMeasure = (name: string): boolean => ownMeasures.some((each) => each.name === name);
  const unrelated: string[] = [];
  const hasNeedlessDiedOut = canDieOut !== true && whyAbsent("diedOut", run) === undefined;
  if (hasNeedlessDiedOut) unrelated.push("diedOut");
  if (!spreads) unrelated.push(...spreadMeasures().map(({ name }) => name));
  if (!hasRumor) unrelated.push(...RUMOR_ONLY_MEASURES.filter((name) => !isOwnMeasure(name)));
  const faults = faultsOf(run);
  const impossible = ownMeasures
    .filter((measure) => !isPossible(measure, faults))
    .map(({ name }) => name);
  return [...unrelated.filter((name) => !requested.includes(name)), ...impossible];
}

/**
 * Values of the parameters that describe the workload. `bytes` is the size of the spread item, under one name for all
 * models.
 */
export function workloadOf({
  protocol,
  parameters,
}: {
  readonly protocol: Pick<Protocol, "workload" | "parameters">;
  readonly parameters: Readonly<Record<string, number>>;
}): Record<string, number> {
  const names = protocol.workload ?? ("payloadBytes" in parameters ? ["payloadBytes"] : []);
  const sizeParameter = names.find((name) => protocol.parameters[name]?.unit === "bytes");
  return Object.fromEntries([
    ...names.map((name) => [name, parameters[name]!] as const),
    ...(sizeParameter === undefined ? [] : [["bytes", parameters[sizeParameter]!] as const]),
  ]);
}

const ANSWER_FIELDS = [
  "calm",
  "crash",
  "pause",
  "restart",
  "churn",
  "spreads",
] as const satisfies (keyof Answers)[];

/**
 * Checks a user's declared answer, with the default parameters. A misspelt name would leave the run without an answer.
 * @throws InputError
 */
export function checkAnswer(protocol: Protocol, file: string): void {
  const { answer, workload = [], parameters, clocks } = protocol;
  const checkNameList = (field: string, list: unknown, known: readonly string[]): void => {
    if (!Array.isArray(list))
      throw new InputError(`${file}: ${field} must be a list of names, got ${shown(list)}`);
    for (const name of list) checkChoice(`${file}: ${field}`, String(name), known);
  };
  checkNameList("workload", workload, Object.keys(parameters));
  if (answer === undefined) return;
  const defaults = Object.fromEntries(
    Object.entries(parameters).map(([name, spec]) => [name, spec.default]),
  );
  const answers = typeof answer === "function" ? answer(defaults, clocks[0]!) : answer;
  const names = [...modelMeasures(protocol), ...COMMON_MEASURES].map(({ name }) => name);
  checkNameList("answer.calm", answers.calm, names);
  for (const [entry, list] of Object.entries(answers)) {
    if (checkChoice(`${file}: answer`, entry, ANSWER_FIELDS) !== "spreads")
      checkNameList(`answer.${entry}`, list, names);
  }
}
