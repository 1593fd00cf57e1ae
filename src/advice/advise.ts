/** Produces the advice for a configuration: the settings that were read, the simulated results, and a suggested change. */
import { findProtocol } from "../protocols/registry.js";
import type { AdviceRecord } from "../records/advice/record.js";
import type { GoalRecord } from "../records/run/record.js";
import { InputError, Interrupted } from "../shared/errors.js";
import { sum } from "../shared/statistics/sum.js";
import { formatCount } from "../shared/units.js";
import { lacksOnlyTrials, worstState } from "../simulator/metrics/goals.js";
import { PRESETS } from "../simulator/scenario/presets.js";
import { diffOf } from "./diff.js";
import { CRASHES_MAX, type Purpose } from "./effort.js";
import { usualName } from "./file-names.js";
import { growthOf } from "./growth.js";
import { nodesOf as listedNodes } from "./layout.js";
import { TrialPool } from "../simulator/run/side-by-side.js";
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
 * Creates and caches the studies for a question. A study simulates one set of key values at one cluster size. Studies
 * with the same size, values and seed share their trials.
 */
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

/**
 * Simulates the current settings and larger clusters, then searches for a change if the goals are not met.
 * @throws InputError for an unsupported size or goal; Interrupted if aborted before the first results
 */
export async function advise(givenQuestion: Question, options: AdviseOptions): Promise<Findings> {
  const { configuration, seed, stalls } = givenQuestion;
  const { signal, onProgress } = options;
  const nodes = checkedNodeCount(configuration);
  const question = checkQuestion(givenQuestion, nodes);
  const maySearch =
    options.searches && (question.goals.length > 0 || question.pauseMs !== undefined);
  const lastStepWithoutStalls = maySearch ? SEARCH_STEP : GROWTH_STEP;
  const lastStep = stalls === undefined ? lastStepWithoutStalls : TRADE_OFF_STEP;
  let step = 0;
  let trialsDone = 0;
  const pool = new TrialPool();
  pool.onTrial = () => onProgress?.(`${STEPS[step]}: trial ${++trialsDone}`, step, lastStep + 1);
  const studies = new Studies(pool, question, nodes);
  try {
    pool.signal = signal;
    const base = studies.of(valuesOf(configuration), "answer");
    // Evaluating the goals on 0 trials rejects invalid ones before any trial starts.
    await base.goals(0);
    const answers = await base.answers();
    step = GROWTH_STEP;
    const studyAt = (size: number): Study => studies.of(base.values, "row", size);
    const findings: Findings = {
      status: "complete",
      read: readOf(configuration, nodes),
      seed,
      fileNames: configuration.files.map(({ path }) => usualName(path)),
      words: profileOf(configuration).words,
      ...(stalls && { stalls: stallsOf(stalls, base) }),
      notes: notesOf(question, base),
      answers,
      ...(await base.hosts()),
      growth: options.grows === false ? [] : await growthOf(question, base, studyAt),
      outcome: worstState(answers.goals),
      searched: [],
      change: null,
    };
    step = SEARCH_STEP;
    pool.signal = AbortSignal.any([signal, AbortSignal.timeout(options.budgetMs)]);
    const search = new Search(question, base, {
      of: (values) => studies.of(values, "search"),
      fresh: (values) => studies.fresh(values),
    });
    const needsSearch = maySearch && findings.outcome !== "met";
    let latest = findings; // A finished search replaces this object; the catch block tests for that.
    try {
      const [result, advised] = needsSearch
        ? await searchForChange(findings, question, search)
        : [findings];
      latest = result;
      if (stalls === undefined) return latest;
      step = TRADE_OFF_STEP;
      const tradeOff = await tradeOffOf(search, { base, advised }, (values) =>
        studies.of(values, "row"),
      );
      return { ...latest, tradeOff };
    } catch (error) {
      if (!pool.signal.aborted) throw error;
      // The user's interrupt or the time budget stopped the trials. Only an interrupt makes the record partial.
      const status = signal.aborted ? "partial" : "complete";
      const isSearchUnfinished = needsSearch && latest === findings;
      if (!isSearchUnfinished) return { ...latest, status };
      return { ...latest, searched: search.ranges(), ...OUT_OF_BUDGET, status };
    }
  } catch (error) {
    throw signal.aborted ? new Interrupted("interrupted before the results were complete") : error;
  } finally {
    await pool.close();
  }
}

/** Searches for a change. Returns the updated findings, and the study of the recommended values if there are any. */
async function searchForChange(
  findings: Findings,
  question: Question,
  search: Search,
): Promise<[Findings, Study?]> {
  const { answers, outcome, stalls } = findings;
  // No timer setting can make up for a missing replica or majority.
  const hasNoFailover = answers.causes?.some(
    ({ trials, lateMs }) => lateMs === null && trials === answers.trials,
  );
  const neverHappens = ({ value, measure }: GoalRecord): boolean =>
    value === null && measure !== "longestPause";
  if (hasNoFailover === true && answers.goals.some(neverHappens))
    return [{ ...findings, outcome: "impossible" }];
  // Stalls of unknown length may outlast any timeout. If they alone exceed the goal, no setting is sure to meet it.
  const unboundedPerWeek = (stalls?.unbounded ?? 0) * (stalls?.weekly ?? 0);
  if (
    answers.goals.some(({ measure, limit }) => measure === NEEDLESS && unboundedPerWeek > limit)
  ) {
    return [{ ...findings, outcome: "undecided", undecidedBy: "stalls" }];
  }
  // If only the number of trials is too low, other settings would be undecided too.
  if (
    outcome === "undecided" &&
    answers.goals.every((goal) => goal.state === "met" || lacksOnlyTrials(goal))
  )
    return [findings];
  const best = await search.best();
  const searched = { ...findings, searched: search.ranges() };
  if (best === undefined)
    return [{ ...searched, outcome: outcome === "missed" ? "impossible" : outcome }];
  if (best === "unconfirmed") return [{ ...searched, outcome: "undecided", undecidedBy: "seeds" }];
  const change = { ...(await changeOf(question.configuration, best.study)), margin: best.margin };
  // In a very large cluster, the budget may allow too few trials to decide a pause goal.
  const isMet = worstState(change.answers.goals) === "met";
  return [{ ...searched, outcome: isMet ? "changed" : "undecided", change }, best.study];
}

/**
 * Validates the question, and adds the default goal for --stalls.
 * @throws InputError
 */
function checkQuestion(question: Question, nodes: number): Question {
  const { goals, stalls, pauseMs, machines, configuration } = question;
  for (const goal of goals.filter(isNeedlessGoal)) {
    needlessLimit(goal);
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
  const hasNoGoal = stalls !== undefined && goals.length === 0 && pauseMs === undefined;
  return hasNoGoal ? { ...question, goals: [USUAL_GOAL] } : question;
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

function settingText({ spec, sources }: Setting, value: number): string {
  return valueText(spec.form ?? "whole", value, sources.at(-1)?.text);
}

/** The parameters in the form of a scenario file. */
function namedParameters(
  configuration: Configuration,
  values: Values,
  nodes: number,
): Findings["read"]["parameters"] {
  const { preset, protocol } = configuration;
  const specs = findProtocol(protocol)!.parameters;
  const configured: Values = {
    ...parametersOf(configuration, values),
    ...("voters" in specs && { voters: nodes }),
  };
  const all = { ...defaultsOf(configuration), ...configured };
  const names = Object.keys({ ...PRESETS[preset]!.parameters, ...configured });
  return Object.fromEntries(
    names.map((name) => [name, specs[name]!.choices?.[all[name]!] ?? all[name]!]),
  );
}

/** The record's `read` section: each setting with its value and origin, and the keys that are not modelled. */
export function readOf(configuration: Configuration, nodes: number): Findings["read"] {
  const { system, protocol, preset, settings, facts, size, unmodelled } = configuration;
  // `parameter` is the model parameter that the key sets. The value comes from hearsay's option `flag` if there is one,
  // or else from the position `at` in a file, or else it is the default.
  const row = (key: string, value: string, parameter: string, at?: Text, flag?: string) => {
    return {
      key,
      value,
      parameter,
      from: flag ?? (at === undefined ? "default" : "file"),
      ...placeOf(at),
    };
  };
  return {
    system: system.name,
    protocol,
    preset,
    nodes,
    parameters: namedParameters(configuration, valuesOf(configuration), nodes),
    keys: [
      ...settings.map((each) => {
        // The last source is the one in effect. `by` says what filled in its placeholder, if it has one.
        const { at, by } = each.sources.at(-1) ?? {};
        const envFlag = by === "--env" ? by : undefined;
        return row(
          each.key,
          settingText(each, each.value),
          each.spec.sets,
          at,
          each.isStated ? "--set" : envFlag,
        );
      }),
      ...facts.map(({ key, shown: value, sets, at, flag }) => row(key, value, sets, at, flag)),
      row(
        "nodes",
        String(nodes),
        "nodes",
        size?.at,
        size?.at === undefined ? "--nodes" : undefined,
      ),
    ],
    unmodelled: unmodelled.map(({ key, at }) => ({ key, ...placeOf(at) })),
  };
}

function notesOf(
  { configuration, machines, trials, stalls }: Question,
  { cluster, effort }: Study,
): Findings["notes"] {
  const { notes, system } = configuration;
  const caveats = [
    trials === undefined &&
      effort.crashes < CRASHES_MAX &&
      `Only ${effort.crashes} crash trials and ${effort.start} pause trials fit in the time budget, so the intervals are wide. Use --trials to run more.`,
    machines?.layout === undefined &&
      listedNodes(configuration).length > 0 &&
      "Ignoring the hosts in CLUSTER NODES: the output must show all slots and each node's real address.",
    machines !== undefined &&
      effort.losses === 0 &&
      "The loss of a zone is not simulated, because it would take too long.",
    stalls !== undefined &&
      configuration.family === "etcd" &&
      "etcd keeps its random timeouts until the next election, but the estimate picks new ones for each stall. A real cluster may therefore have fewer elections than even the lower bound.",
    ...profileOf(configuration).notes(cluster, system.name),
  ].filter((text) => text !== false);
  // Nodes that CLUSTER NODES lists as down matter only if that output is used as the layout.
  const down = listedNodes(configuration).filter(({ isDown }) => isDown && machines?.layout);
  const others = down.length > 1 ? `, along with ${down.length - 1} more` : "";
  const downText = `This node is failed or disconnected, so it counts as down${others}.`;
  return [
    ...down.slice(0, 1).map(({ at }) => ({ text: downText, ...at })),
    ...notes.map(({ text, at }) => ({ text, ...placeOf(at) })),
    ...caveats.map((text) => ({ text, ...placeOf(undefined) })),
  ];
}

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
