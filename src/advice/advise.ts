/**
 * Answers a question about a configuration: the settings that were read, the results, and a change.
 */
import { findProtocol } from "../protocols/registry.js";
import type { AdviceRecord } from "../records/advice/record.js";
import { InputError, Interrupted } from "../shared/errors.js";
import { formatCount } from "../shared/units.js";
import { worstState } from "../simulator/metrics/goals.js";
import { PRESETS } from "../simulator/scenario/presets.js";
import { diffOf } from "./diff.js";
import { growthOf } from "./growth.js";
import { Lab } from "./lab.js";
import { PROFILES } from "./profiles.js";
import { defaultsOf, parametersOf, valuesOf } from "./read/configuration.js";
import type { Configuration, Setting } from "./read/configuration.js";
import type { Values } from "./read/rules.js";
import type { Text } from "./read/text.js";
import { valueText } from "./read/values.js";
import { Search } from "./search.js";
import { Study, type Question } from "./study.js";

export type Findings = Omit<
  AdviceRecord,
  "schema" | "kind" | "id" | "createdAt" | "command" | "environment"
>;

export interface AdviseOptions {
  /** false: only check the goals, and search for no change. */
  readonly searches: boolean;
  /** false: skip the results for larger clusters. */
  readonly grows?: boolean;
  readonly budgetMs: number;
  readonly signal: AbortSignal;
  /** @param step the current step, from 0 to `steps` */
  readonly onProgress?: (text: string, step: number, steps: number) => void;
}

/** @throws InputError for a size or a goal that does not fit; Interrupted when the signal aborts before the answers */
export async function advise(question: Question, options: AdviseOptions): Promise<Findings> {
  const { configuration, seed } = question;
  const { signal, searches, onProgress } = options;
  const nodes = nodesOf(configuration);
  const steps = ["crashes, pauses and loss", "larger clusters", "search for a change"];
  const count = searches && (question.goals.length > 0 || question.pauseMs !== undefined) ? 3 : 2;
  let step = 0;
  const lab: Lab = new Lab(() => onProgress?.(`${steps[step]}: trial ${lab.done}`, step, count));
  const studies = new Map<string, Study>();
  const studyOf = (values: Values, size = nodes): Study => {
    const key = JSON.stringify([size, values]);
    if (!studies.has(key)) studies.set(key, new Study(lab, question, size, values));
    return studies.get(key)!;
  };
  try {
    lab.signal = signal;
    const base = studyOf(valuesOf(configuration));
    // A wrong goal is refused before the other trials start.
    await base.goals(0);
    const answers = await base.answers();
    step++;
    const growth =
      options.grows === false
        ? []
        : await growthOf(question, base, (size) => studyOf(base.values, size));
    const state = worstState(answers.goals);
    const { words } = PROFILES[configuration.family];
    const findings: Findings = {
      status: "complete",
      read: readOf(configuration, nodes),
      seed,
      words,
      notes: notesOf(configuration, base),
      answers,
      growth,
      outcome: state,
      searched: [],
      change: null,
    };
    if (state === "met" || !searches) return findings;
    step++;
    lab.signal = AbortSignal.any([signal, AbortSignal.timeout(options.budgetMs)]);
    const search = new Search(question, base, studyOf);
    const searched = { ...findings, searched: search.ranges() };
    try {
      const best = await search.best();
      if (best === undefined)
        return { ...searched, outcome: state === "missed" ? "impossible" : state };
      return { ...searched, outcome: "changed", change: await changeOf(configuration, best) };
    } catch (error) {
      if (!lab.signal.aborted) throw error;
      return { ...searched, outcome: "undecided", status: signal.aborted ? "partial" : "complete" };
    }
  } catch (error) {
    throw signal.aborted ? new Interrupted("stopped before the answers were complete") : error;
  } finally {
    await lab.close();
  }
}

function nodesOf({ size, family, system, settings, entries }: Configuration): number {
  if (size === undefined) {
    const first = settings.flatMap(({ sources }) => sources)[0]?.at ?? entries[0]?.key;
    const problem = `this configuration of ${system.name} does not give the size of the cluster; add --nodes`;
    throw first?.wholeFile.failure(problem) ?? new InputError(problem);
  }
  const [min, max] = PROFILES[family].nodes;
  if (size.nodes >= min && size.nodes <= max) return size.nodes;
  const range = `${min} to ${formatCount(max)} nodes of ${system.name}, not ${size.nodes}`;
  throw (
    size.at?.failure(`advise supports ${range}; add --nodes`) ??
    new InputError(`--nodes: advise supports ${range}`)
  );
}

function placeOf(at: Text | undefined): { file: number | null; line: number | null } {
  return { file: at?.file.number ?? null, line: at?.line ?? null };
}

function shown({ spec, sources }: Setting, value: number): string {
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
  const own: Values = {
    ...parametersOf(configuration, values),
    ...("voters" in specs && { voters: nodes }),
  };
  const all = { ...defaultsOf(configuration), ...own };
  const names = Object.keys({ ...PRESETS[preset]!.parameters, ...own });
  return Object.fromEntries(
    names.map((name) => [name, specs[name]!.choices?.[all[name]!] ?? all[name]!]),
  );
}

export function readOf(configuration: Configuration, nodes: number): Findings["read"] {
  const { system, protocol, preset, settings, facts, size, unmodelled } = configuration;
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
        const { at, by } = each.sources.at(-1) ?? {};
        return row(
          each.key,
          shown(each, each.value),
          each.spec.sets,
          at,
          by === "--env" ? by : undefined,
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

function notesOf({ notes, family, system }: Configuration, { cluster }: Study): Findings["notes"] {
  const limits = PROFILES[family].notes(cluster, system.name).filter((text) => text !== false);
  return [
    ...notes.map(({ text, at }) => ({ text, ...placeOf(at) })),
    ...limits.map((text) => ({ text, ...placeOf(undefined) })),
  ];
}

async function changeOf(configuration: Configuration, study: Study): Promise<Findings["change"]> {
  const { values, cluster } = study;
  return {
    keys: configuration.settings
      .filter(({ key, value }) => values[key] !== value)
      .map((each) => ({
        key: each.key,
        from: shown(each, each.value),
        to: shown(each, values[each.key]!),
      })),
    parameters: namedParameters(configuration, values, cluster.nodes),
    diff: diffOf(configuration, values),
    answers: await study.answers(),
  };
}
