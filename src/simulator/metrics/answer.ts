/**
 * Chooses the headline measures of a run (its "answer"), and the measures that do not apply to it.
 * Both depend on the model and its faults. A model declares `Answers`: the names of its headline measures for each kind
 * of fault. For example, { calm: ["bytesPerNodeSecond"], crash: ["allKnow"] }, where `calm` applies without faults.
 */
import type { Protocol } from "../../protocols/protocol.js";
import type { Answers } from "../../protocols/measure-text.js";
import { DETECTOR_ANSWERS, RUMOR_ANSWERS } from "../../protocols/shared/answers.js";
import { checkChoice, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { EFFECTS } from "../settings/faults.js";
import { blindToChurn } from "./churn-blind.js";
import { spreadMeasures, type Measure, type MeasuredRun } from "./common.js";
import { hasEndingPartition, heals } from "./healing.js";
import { COMMON_MEASURES, modelMeasures, whyAbsent } from "./measures.js";
import { recoveryTexts } from "./recovery.js";
import { ALARM_TOTALS, hasOneTimeFault, rateOrTotal } from "./totals.js";

/** The kinds of fault in a run, which may have several or none. */
interface Faults {
  /** Nodes stop for good. Other nodes cannot distinguish a pause without an end from a crash, so that counts too. */
  readonly crash: boolean;
  /** The processes of nodes end, and start again later. */
  readonly restart: boolean;
  readonly churn: boolean;
  /** Any other fault, such as a pause, a slow node or a partition. */
  readonly other: boolean;
}

const NO_FAULTS: Faults = { crash: false, restart: false, churn: false, other: false };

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
  // An outage is a fault of nodes. A pause `stopsNodes`, a crash also `endsProcess`, and slowness does neither.
  const effects = outages.map(({ effect, until }) => ({
    ...EFFECTS[effect],
    isPermanent: until === null,
  }));
  const leavesNodesRunning = effects.some(({ stopsNodes }) => !stopsNodes);
  const hasTemporaryPauseOrSlowness = effects.some(
    ({ endsProcess, isPermanent }) => !endsProcess && !isPermanent,
  );
  return {
    crash: effects.some(({ stopsNodes, isPermanent }) => stopsNodes && isPermanent),
    restart: effects.some(({ endsProcess, isPermanent }) => endsProcess && !isPermanent),
    churn: churn !== undefined,
    other: partitions.length > 0 || leavesNodesRunning || hasTemporaryPauseOrSlowness,
  };
}

/** The headline measures for these faults. With several kinds of fault, the most severe one decides. */
function answerFor(answers: Answers, faults: Faults): readonly string[] {
  // A missing answer falls back to that of a milder fault. The answer for `pause` serves all other faults.
  const { calm, crash = calm, pause = calm, restart = pause, churn = pause } = answers;
  if (faults.churn) return churn;
  if (faults.crash) return crash;
  if (faults.restart) return restart;
  return faults.other ? pause : calm;
}

/** Whether the run has the fault that a measure needs: a crash or a restart. Churn provides both. */
function isPossible({ needs }: Pick<Measure, "needs">, faults: Faults): boolean {
  if (needs === undefined || faults.churn) return true;
  return needs === "crash" ? faults.crash : faults.restart;
}

/** The headline shows at most this many of a protocol's own measures. */
const HEADLINE_MEASURES_MAX = 2;

/**
 * Default headline measures for a protocol that declares none. A protocol
 * without its own measures counts as a rumor protocol, and one with a failure detector's measures as a detector.
 * Otherwise the answer is its first measures, then its traffic.
 * @param isEndless true if the protocol keeps running, as membership does, instead of spreading something and ending
 */
export function undeclaredAnswers(ownMeasures: readonly Measure[], isEndless: boolean): Answers {
  const names = ownMeasures.map(({ name }) => name);
  if (names.includes("falseAlarmsPerNodeHour") && names.includes("allKnow"))
    return DETECTOR_ANSWERS;
  if (ownMeasures.length === 0) return RUMOR_ANSWERS;
  const headlineFor = (faults: Partial<Faults>): string[] => [
    ...ownMeasures
      .filter((measure) => isPossible(measure, { ...NO_FAULTS, ...faults }))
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

function answersOf({ protocol, parameters, clock }: AnsweredRun): Answers {
  const { answer, measures, endless = false } = protocol;
  if (typeof answer === "function") return answer(parameters, clock.kind);
  // Passing only `measures` leaves out those that are generated for each kind of message and for programs.
  const namedMeasures = modelMeasures(measures === undefined ? {} : { measures });
  return answer ?? undeclaredAnswers(namedMeasures, endless);
}

/** The main measures of the run, the most important first: the user's, or else the model's. */
export function answerOfRun(run: AnsweredRun): string[] {
  // The user may ask once for several runs, and name measures that only some of them have.
  const present = (names: readonly string[]): string[] =>
    [...new Set(names.map((name) => rateOrTotal(run, name)))].filter((name) =>
      hasMeasure(run, name),
    );
  const requested = present(run.answer ?? []);
  if (requested.length > 0) return requested;
  const runsToFullCoverage = (run.stop?.coverage ?? 1) === 1;
  const declared = answerFor(answersOf(run), faultsOf(run))
    // A round clock has no seconds.
    .map((name) =>
      name === "bytesPerNodeSecond" && run.clock.kind === "round" ? "bytesPerNode" : name,
    )
    // `residue` (the share not reached) is meaningless if the trial is set to stop before full coverage.
    .filter((name) => runsToFullCoverage || name !== "residue")
    .filter((name) => !blindToChurn(run).includes(name));
  // A program is a user's WebAssembly module or TypeScript bundle that runs as a node. Its answer also reports dead
  // nodes, except under a workload, where a node's death fails the run anyway.
  const { program } = run.protocol;
  const deathMeasures = program === undefined || program.declared?.workload ? [] : ["diedNodes"];
  const healing = heals(run) && hasEndingPartition(run) ? ["rejoin"] : [];
  return present([...declared, ...healing, ...deathMeasures]);
}

const hasMeasure = (run: AnsweredRun, name: string): boolean => whyAbsent(name, run) === undefined;

/** Counts that apply only to rumor models, which separate rumor messages from control messages. */
const RUMOR_ONLY_MEASURES = ["messagesPerNode", "redundancy", "messages", "requests", "lost"];

/**
 * The measures that are stored in a run's record but hidden in its tables and pages. A measure that the user asks for
 * is shown, unless it needs a kind of fault that the run lacks.
 */
export function hiddenMeasures(run: AnsweredRun): string[] {
  const answers = answersOf(run);
  const ownMeasures = modelMeasures(run.protocol);
  const requested = [...answerOfRun(run), ...(run.goals ?? []).map(({ measure }) => measure)];
  const unrelated = unrelatedMeasures(run, answers, ownMeasures);
  const faults = faultsOf(run);
  const showsHealing = heals(run) && requested.includes("rejoin");
  const impossible = ownMeasures
    // The crash before a restart is timed too.
    .filter((measure) => !isPossible(measure, { ...faults, crash: faults.crash || faults.restart }))
    .map(({ name }) => name)
    .filter((name) => name !== "rejoin" || !showsHealing);
  return [...unrelated.filter((name) => !requested.includes(name)), ...impossible];
}

/** The measures that all models share, but that say nothing about this one. */
function unrelatedMeasures(
  run: AnsweredRun,
  answers: Answers,
  ownMeasures: readonly Measure[],
): string[] {
  const { program, measures, dies } = run.protocol;
  // Reports show a lasting time in the place of the first, and the time after the fault in a note.
  const unrelated = Object.keys(recoveryTexts(run));

  // Totals of alarms grow with the trial, unless they replace the rates.
  if (!hasOneTimeFault(run))
    unrelated.push(...new Set(Object.values(ALARM_TOTALS).filter((name) => hasMeasure(run, name))));

  // A rumor dies out if the nodes stop passing it on by themselves.
  const canDieOut = typeof dies === "function" ? dies(run.parameters) : dies;
  if (canDieOut !== true && hasMeasure(run, "diedOut")) unrelated.push("diedOut");

  // Unless the model says so, it spreads something if its headline has a time to reach a share of the nodes.
  const spreads = answers.spreads ?? answers.calm.some((name) => name.startsWith("timeTo"));
  if (!spreads) unrelated.push(...spreadMeasures().map(({ name }) => name));

  // A model that spreads more than one rumor has its own words for a node that is reached, such as "have all entries".
  const spreadsOneRumor = spreads && program === undefined && measures?.reached === undefined;
  const isOwnMeasure = (name: string): boolean => ownMeasures.some((each) => each.name === name);
  if (!spreadsOneRumor)
    unrelated.push(...RUMOR_ONLY_MEASURES.filter((name) => !isOwnMeasure(name)));
  return unrelated;
}

/**
 * The values of the parameters that describe the work to be done, such as sizes and rates. The size of the spread item
 * is repeated as `bytes`, so that it has one name for all models.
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
    const field = checkChoice(`${file}: answer`, entry, ANSWER_FIELDS);
    // `spreads` is a boolean. Every other field is a list of measures.
    if (field !== "spreads") checkNameList(`answer.${entry}`, list, names);
  }
}
