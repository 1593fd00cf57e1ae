/**
 * Produces the advice for a configuration: the settings that were read, the simulated results, and a suggested change.
 *
 * A study is the set of trials for one choice of setting values at one cluster size. An alarm is the system's reaction
 * to a node that seems dead, such as an election. A pause is a simulated freeze of a node, which can cause a needless
 * alarm. A stall is a real freeze, from the measurements that the user gives with --stalls.
 */
import { findProtocol } from "../../../protocols/registry.js";
import type { AdviceRecord } from "../records/record.js";
import type { GoalRecord } from "../../../records/run/record.js";
import { oneOfEachKind } from "../../../records/run/warnings.js";
import { capitalised } from "../../../shared/capital.js";
import { InputError, Interrupted } from "../../../shared/errors.js";
import { sum } from "../../../shared/statistics/sum.js";
import { formatCount } from "../../../shared/units.js";
import { lacksOnlyTrials, worstState } from "../../../simulator/metrics/goals.js";
import { PRESETS } from "../../../simulator/scenario/presets.js";
import { diffOf } from "./diff.js";
import { CRASHES_MAX, type Purpose } from "./effort.js";
import { usualName } from "./file-names.js";
import { growthOf } from "./growth.js";
import { nodesOf as listedNodes } from "./layout.js";
import { TrialPool } from "../../../runs/side-by-side.js";
import { profileOf } from "./profiles.js";
import { defaultsOf, parametersOf, valuesOf } from "./read/configuration.js";
import type { Configuration, Setting } from "./read/configuration.js";
import type { Values } from "./read/rules.js";
import { placeOf, Text } from "./read/text.js";
import { valueText } from "./read/values.js";
import { Search } from "./search.js";
import { isNeedlessGoal, NEEDLESS, needlessLimit, USUAL_GOAL, weekly } from "./stalls/needless.js";
import type { Stalls } from "./stalls/stalls.js";
import { Study, type Question } from "./study.js";
import { tradeOffOf } from "./trade-off.js";
import { clusterOf, Trials } from "./trials.js";

export type Findings = Omit<
  AdviceRecord,
  "schema" | "kind" | "id" | "createdAt" | "command" | "environment"
>;

export interface AdviseOptions {
  /** If false, only check the goals and do not search for a change. */
  readonly searches: boolean;
  /** If false, skip the results for larger clusters. */
  readonly grows?: boolean;
  readonly budgetMs: number;
  readonly signal: AbortSignal;
  /** @param step the current step, from 0 to `steps` */
  readonly onProgress?: (text: string, step: number, steps: number) => void;
}

/** The seed offset between the search and each confirmation. It exceeds any study's trial count, so seeds never overlap. */
const SEED_STRIDE = 100_000;
/** Confirmation seeds wrap around at this value, which leaves room for their trials below 2^32. */
const SEED_MODULUS = 2 ** 32 - SEED_STRIDE;
const STEPS = ["crashes, pauses and loss", "larger clusters", "search for a change", "trade-off"];
/** Indexes into STEPS. */
const GROWTH_STEP = 1;
const SEARCH_STEP = 2;
const TRADE_OFF_STEP = 3;
const OUT_OF_BUDGET = { outcome: "undecided", undecidedBy: "budget" } as const;

/**
 * Simulates the current settings and larger clusters, then searches for a change if the goals are not met.
 * @throws InputError for an unsupported size or goal; Interrupted if aborted before the first results
 */
export async function advise(givenQuestion: Question, options: AdviseOptions): Promise<Findings> {
  const nodes = checkedNodeCount(givenQuestion.configuration);
  const question = checkQuestion(givenQuestion, nodes);
  return await new Adviser(question, nodes, options).run();
}

/** Works through STEPS for one question, and reports the progress. */
class Adviser {
  readonly #question: Question;
  readonly #nodes: number;
  readonly #options: AdviseOptions;
  readonly #pool = new TrialPool();
  readonly #studies: Studies;
  readonly #maySearch: boolean;
  /** The studies whose results are shown, each with the words that introduce its warnings. */
  readonly #shown: [study: Study, where: string][] = [];
  #step = 0;

  constructor(question: Question, nodes: number, options: AdviseOptions) {
    this.#question = question;
    this.#nodes = nodes;
    this.#options = options;
    this.#studies = new Studies(this.#pool, question, nodes);
    const hasGoal = question.goals.length > 0 || question.pauseMs !== undefined;
    this.#maySearch = options.searches && hasGoal;
  }

  async run(): Promise<Findings> {
    const { signal, onProgress } = this.#options;
    const stepCount = this.#lastStep() + 1;
    let trialsDone = 0;
    this.#pool.onTrial = () =>
      onProgress?.(`${STEPS[this.#step]}: trial ${++trialsDone}`, this.#step, stepCount);
    try {
      this.#pool.signal = signal;
      const base = this.#studies.of(valuesOf(this.#question.configuration), "answer");
      this.#show(base, "");
      const findings = await this.#withAlternatives(await this.#examine(base), base);
      return { ...findings, notes: [...findings.notes, ...this.#warningNotes()] };
    } catch (error) {
      throw signal.aborted
        ? new Interrupted("interrupted before the results were complete")
        : error;
    } finally {
      await this.#pool.close();
    }
  }

  #show(study: Study, where: string): Study {
    this.#shown.push([study, where]);
    return study;
  }

  #warningNotes(): Findings["notes"] {
    const all = this.#shown.flatMap(([study, where]) =>
      study.warnings().map(({ kind, text }) => ({ kind, text: capitalised(`${where}${text}.`) })),
    );
    return oneOfEachKind(all).map(({ text }) => ({ text, ...placeOf(undefined) }));
  }

  #lastStep(): number {
    if (this.#question.stalls !== undefined) return TRADE_OFF_STEP;
    return this.#maySearch ? SEARCH_STEP : GROWTH_STEP;
  }

  /** Runs `base`, the study of the user's current values, and then the same values on larger clusters. */
  async #examine(base: Study): Promise<Findings> {
    const question = this.#question;
    const { configuration, seed, stalls } = question;
    // Evaluating the goals on 0 trials rejects invalid ones before any trial starts.
    await base.goals(0);
    const answers = await base.answers();
    this.#step = GROWTH_STEP;
    const studyAt = (size: number): Study =>
      this.#show(this.#studies.of(base.values, "row", size), `with ${formatCount(size)} nodes, `);
    return {
      status: "complete",
      read: readOf(configuration, this.#nodes),
      seed,
      fileNames: configuration.files.map(({ path }) => usualName(path)),
      words: profileOf(configuration).words,
      ...(stalls && { stalls: stallsOf(stalls, base) }),
      notes: notesOf(question, base),
      answers,
      ...(await base.hosts()),
      growth: this.#options.grows === false ? [] : await growthOf(question, base, studyAt),
      outcome: worstState(answers.goals),
      searched: [],
      change: null,
    };
  }

  /**
   * Adds what other values would achieve: a change that meets the goals and, with --stalls, a table of how one setting
   * trades fast crash detection against needless alarms. If it is stopped early, it returns what it has by then.
   */
  async #withAlternatives(findings: Findings, base: Study): Promise<Findings> {
    const { signal, budgetMs } = this.#options;
    const studies = this.#studies;
    this.#step = SEARCH_STEP;
    this.#pool.signal = AbortSignal.any([signal, AbortSignal.timeout(budgetMs)]);
    const search = new Search(this.#question, base, {
      of: (values) => studies.of(values, "search"),
      fresh: (values) => studies.fresh(values),
    });
    const needsSearch = this.#maySearch && findings.outcome !== "met";
    let result: SearchResult | undefined;
    try {
      result = needsSearch ? await searchForChange(findings, this.#question, search) : { findings };
      if (result.advised) this.#show(result.advised, "with the change, ");
      if (this.#question.stalls === undefined) return result.findings;
      this.#step = TRADE_OFF_STEP;
      const rowStudy = (values: Values): Study =>
        this.#show(studies.of(values, "row"), "with other values, ");
      const tradeOff = await tradeOffOf(search, { base, advised: result.advised }, rowStudy);
      return { ...result.findings, tradeOff };
    } catch (error) {
      if (!this.#pool.signal.aborted) throw error;
      // The user's interrupt or the time budget stopped the trials. Only an interrupt makes the record partial.
      const status = signal.aborted ? "partial" : "complete";
      if (result !== undefined) return { ...result.findings, status };
      return { ...findings, searched: search.ranges(), ...OUT_OF_BUDGET, status };
    }
  }
}

/** Creates and caches the studies for a question. Studies with the same size, values and seed share their trials. */
class Studies {
  readonly #pool: TrialPool;
  readonly #question: Question;
  readonly #nodes: number;
  readonly #trials = new Map<string, Trials>();
  readonly #studies = new Map<string, Study>();
  #confirmations = 0;

  constructor(pool: TrialPool, question: Question, nodes: number) {
    this.#pool = pool;
    this.#question = question;
    this.#nodes = nodes;
  }

  /** @param purpose sets the number of trials: most for the main "answer", fewer for the "search" or a table "row" */
  of(values: Values, purpose: Purpose, nodes = this.#nodes, seed = this.#question.seed): Study {
    const { configuration } = this.#question;
    const key = JSON.stringify([nodes, seed, values]);
    const trials =
      this.#trials.get(key) ??
      new Trials(this.#pool, configuration, clusterOf(configuration, nodes, values), seed);
    this.#trials.set(key, trials);
    const study =
      this.#studies.get(purpose + key) ?? new Study(trials, this.#question, values, purpose);
    this.#studies.set(purpose + key, study);
    return study;
  }

  /** A full-size study on unused seeds, to confirm a candidate that the search found. */
  fresh(values: Values): Study {
    const seed = (this.#question.seed + SEED_STRIDE * ++this.#confirmations) % SEED_MODULUS;
    return this.of(values, "answer", this.#nodes, seed);
  }
}

interface SearchResult {
  readonly findings: Findings;
  /** The study of the recommended values, if there are any. */
  readonly advised?: Study;
}

/** Searches for values that meet the goals, unless it is clear beforehand that a search cannot help. */
async function searchForChange(
  findings: Findings,
  question: Question,
  search: Search,
): Promise<SearchResult> {
  const { answers, outcome } = findings;
  if (needsImpossibleFailover(findings))
    return { findings: { ...findings, outcome: "impossible" } };
  if (hasTooManyUnboundedStalls(findings))
    return { findings: { ...findings, outcome: "undecided", undecidedBy: "stalls" } };
  // If only the number of trials is too low, other settings would be undecided too.
  if (
    outcome === "undecided" &&
    answers.goals.every((goal) => goal.state === "met" || lacksOnlyTrials(goal))
  )
    return { findings };

  const best = await search.best();
  const withRanges = { ...findings, searched: search.ranges() };
  if (best === undefined)
    return { findings: { ...withRanges, outcome: outcome === "missed" ? "impossible" : outcome } };
  // The search found values, but they failed when they were run again on fresh seeds.
  if (best === "unconfirmed")
    return { findings: { ...withRanges, outcome: "undecided", undecidedBy: "seeds" } };
  const change = { ...(await changeOf(question.configuration, best.study)), margin: best.margin };
  // In a very large cluster, the budget may allow too few trials to decide a pause goal.
  const isMet = worstState(change.answers.goals) === "met";
  return {
    findings: { ...withRanges, outcome: isMet ? "changed" : "undecided", change },
    advised: best.study,
  };
}

/** Whether a goal waits for a failover that no timer setting can bring about, as when a replica is missing. */
function needsImpossibleFailover({ answers }: Findings): boolean {
  // A cause says why a failover came late (by `lateMs`) or never (null), and in how many trials.
  const neverFailsOver = answers.causes?.some(
    ({ trials, lateMs }) => lateMs === null && trials === answers.trials,
  );
  // A goal has no value if its event never happened. For the longest pause, that only means that there was no alarm.
  const neverHappens = ({ value, measure }: GoalRecord): boolean =>
    value === null && measure !== "longestPause";
  return neverFailsOver === true && answers.goals.some(neverHappens);
}

/** Whether the stalls of unknown length, which may outlast any timeout, alone exceed a goal on needless alarms. */
function hasTooManyUnboundedStalls({ answers, stalls }: Findings): boolean {
  // `weekly` converts a count of stalls in the file to a count per week.
  const unboundedPerWeek = (stalls?.unbounded ?? 0) * (stalls?.weekly ?? 0);
  return answers.goals.some(
    ({ measure, limit }) => measure === NEEDLESS && unboundedPerWeek > limit,
  );
}

/**
 * Validates the question, and adds the default goal for --stalls.
 * @throws InputError
 */
function checkQuestion(question: Question, nodes: number): Question {
  const { goals, stalls, pauseMs, machines, configuration } = question;
  for (const goal of goals.filter(isNeedlessGoal)) {
    needlessLimit(goal); // Throws if the goal on needless alarms is malformed.
    if (stalls === undefined) throw new InputError(`--goal: ${NEEDLESS} requires --stalls FILE`);
  }
  const { zones = 1, hosts, placement } = machines ?? {};
  for (const [flag, count] of [["--zones", zones] as const, ["--hosts", hosts ?? 1] as const]) {
    if (count > nodes)
      throw new InputError(`${flag} must not exceed the number of nodes (${nodes}), got ${count}`);
  }
  if (hosts !== undefined && hosts % zones !== 0) {
    throw new InputError(
      `--hosts must be a multiple of the number of zones (${zones}), got ${hosts}`,
    );
  }
  if (
    hosts !== undefined &&
    zones === 1 &&
    PRESETS[configuration.preset]!.network?.latency === "zones"
  ) {
    throw new InputError(
      `--hosts requires --zones 2 or more, because the ${configuration.system.name} model has several zones`,
    );
  }
  if (placement !== undefined && configuration.family !== "redis") {
    throw new InputError("--placement is only for Redis and Valkey");
  }
  const needsDefaultGoal = stalls !== undefined && goals.length === 0 && pauseMs === undefined;
  return needsDefaultGoal ? { ...question, goals: [USUAL_GOAL] } : question;
}

/**
 * Summarizes the --stalls histogram. `exposed` is the number of nodes whose stall can cause an alarm. A bin without
 * an upper end holds stalls of unknown length ("unbounded").
 */
function stallsOf(stalls: Stalls, { exposed }: Study): NonNullable<Findings["stalls"]> {
  const { form, overMs, nodes, bins } = stalls;
  return {
    form,
    count: sum(bins, ({ count }) => count),
    overMs,
    nodes,
    exposed,
    longestMs: bins.reduce(
      (most, { fromMs, toMs }) => Math.max(most, toMs < Infinity ? toMs : fromMs),
      0,
    ),
    unbounded: sum(bins, ({ toMs, count }) => (toMs < Infinity ? 0 : count)),
    weekly: weekly({ stalls, nodes: exposed }),
  };
}

function checkedNodeCount(configuration: Configuration): number {
  const { size, system, settings, entries } = configuration;
  if (size === undefined) {
    // The error names the file of the first setting, or else of the first key of any kind.
    const first = settings.flatMap(({ sources }) => sources)[0]?.at ?? entries[0]?.key;
    const problem = `cannot determine the cluster size from this ${system.name} configuration; add --nodes`;
    throw first ? Text.of(first.file).failure(problem) : new InputError(problem);
  }
  const [min, max] = profileOf(configuration).nodes;
  if (size.nodes >= min && size.nodes <= max) return size.nodes;
  const range = `${min} to ${formatCount(max)} ${system.name} nodes, got ${size.nodes}`;
  throw (
    size.at?.failure(`advise supports ${range}; add --nodes`) ??
    new InputError(`--nodes: advise supports ${range}`)
  );
}

/** Formats a value of the setting, in the unit that the user's file has for it. */
function settingText({ spec, sources }: Setting, value: number): string {
  return valueText(spec.form ?? "whole", value, sources.at(-1)?.text);
}

/** The model parameters that the preset or the configuration sets, in the form of a scenario file. */
function namedParameters(
  configuration: Configuration,
  values: Values,
  nodes: number,
): Findings["read"]["parameters"] {
  const { preset, protocol } = configuration;
  const specs = findProtocol(protocol)!.parameters;
  const configured: Values = {
    ...parametersOf(configuration, values),
    // In the Raft model, every node votes.
    ...("voters" in specs && { voters: nodes }),
  };
  const all = { ...defaultsOf(configuration), ...configured };
  const names = Object.keys({ ...PRESETS[preset]!.parameters, ...configured });
  return Object.fromEntries(
    names.map((name) => {
      // The value of a parameter with `choices` is an index into them. A scenario file has the choice's name.
      const value = all[name]!;
      return [name, specs[name]!.choices?.[value] ?? value];
    }),
  );
}

/** The record's `read` section: each setting with its value and origin, and the keys that are not modelled. */
export function readOf(configuration: Configuration, nodes: number): Findings["read"] {
  const { system, protocol, preset, settings, facts, size, unmodelled } = configuration;
  const nodesFlag = size?.at === undefined ? "--nodes" : undefined;
  return {
    system: system.name,
    protocol,
    preset,
    nodes,
    parameters: namedParameters(configuration, valuesOf(configuration), nodes),
    keys: [
      ...settings.map(settingRow),
      // Facts are values that the input shows without being settings, such as the number of replicas.
      ...facts.map(({ key, shown, sets, at, flag }) => ({
        key,
        value: shown,
        parameter: sets,
        ...originOf(at, flag),
      })),
      { key: "nodes", value: String(nodes), parameter: "nodes", ...originOf(size?.at, nodesFlag) },
    ],
    unmodelled: unmodelled.map(({ key, at }) => ({ key, ...placeOf(at) })),
  };
}

function settingRow(setting: Setting): Findings["read"]["keys"][number] {
  // The last source is the one in effect. If it has a placeholder, such as ${TIMEOUT}, `by` says what filled that in.
  const { at, by } = setting.sources.at(-1) ?? {};
  const envFlag = by === "--env" ? by : undefined;
  return {
    key: setting.key,
    value: settingText(setting, setting.value),
    parameter: setting.spec.sets,
    ...originOf(at, setting.isStated ? "--set" : envFlag),
  };
}

/** Where a value comes from: hearsay's own option `flag`, or else the position `at` in a file, or else the default. */
function originOf(at: Text | undefined, flag: string | undefined) {
  return { from: flag ?? (at === undefined ? "default" : "file"), ...placeOf(at) };
}

/** The notes to print with the results. Those about a line of the user's files carry its position. */
function notesOf(question: Question, base: Study): Findings["notes"] {
  const { configuration, machines } = question;
  const caveats = caveatsOf(question, base);
  // Nodes that Redis's CLUSTER NODES lists as down matter only if that output is used as the layout of the hosts.
  const down = listedNodes(configuration).filter(({ isDown }) => isDown && machines?.layout);
  const others = down.length > 1 ? `, along with ${down.length - 1} more` : "";
  const downText = `This node is listed as failed or disconnected, so it counts as down${others}.`;
  return [
    ...down.slice(0, 1).map(({ at }) => ({ text: downText, ...at })),
    ...configuration.notes.map(({ text, at }) => ({ text, ...placeOf(at) })),
    ...caveats.map((text) => ({ text, ...placeOf(undefined) })),
  ];
}

/** The limits of the simulation that apply to this question. `effort` holds the study's trial counts. */
function caveatsOf(
  { configuration, machines, trials, stalls }: Question,
  { cluster, effort }: Study,
): string[] {
  const caveats: string[] = [];
  if (trials === undefined && effort.crashes < CRASHES_MAX)
    caveats.push(
      `Only ${effort.crashes} crash trials and ${effort.start} pause trials fit in the time budget, so the intervals are wide. Use --trials to run more.`,
    );
  if (machines?.layout === undefined && listedNodes(configuration).length > 0)
    caveats.push(
      "The hosts in CLUSTER NODES are ignored. To use them, pass a listing that shows all slots and each node's real address.",
    );
  if (machines !== undefined && effort.losses === 0)
    caveats.push("The loss of a zone is not simulated, because it would take too long.");
  if (stalls !== undefined && configuration.family === "etcd")
    caveats.push(
      "etcd keeps its random timeouts until the next election, but the estimate picks new ones for each stall. A real cluster may therefore have even fewer elections than the estimate's lower bound.",
    );
  const systemCaveats = profileOf(configuration).notes(cluster, configuration.system.name);
  return [...caveats, ...systemCaveats.filter((text) => text !== false)];
}

/** The record's `change` section: the keys that `study` changes, the diff that applies them, and their results. */
async function changeOf(
  configuration: Configuration,
  study: Study,
): Promise<NonNullable<Findings["change"]>> {
  const { values, cluster } = study;
  return {
    keys: configuration.settings
      .filter(({ key, value }) => values[key] !== value)
      .map((each) => ({
        key: each.key,
        from: settingText(each, each.value),
        to: settingText(each, values[each.key]!),
      })),
    parameters: namedParameters(configuration, values, cluster.nodes),
    diff: diffOf(configuration, values),
    answers: await study.answers(),
  };
}
