/** Compares runs in pairs of [baseline, run]: what was changed, and its effect on the main measures. */
import { formatValue } from "../../../format.js";
import { networkSettings, quoted, type Run } from "../runs.js";
import type { Pair } from "../tables/comparison.js";
import { isMeaningless } from "../questions/wording.js";
import { answerNames, lacks, meanOf, valueOf } from "../values.js";
import type { Answer } from "./certainty.js";
import { changeAnswer } from "./change.js";
import { comparedNames, isOtherCondition, isSameMeasure } from "./conditions.js";
import { faultsText } from "./incidents.js";
import { verdictOf } from "./run-facts.js";

/** Each run with the baseline that it names. With only two runs, the first is the baseline. */
export function pairsOf(runs: readonly Run[]): Pair[] {
  const named = runs.flatMap((run): Pair[] => {
    const { against } = run.record.scenario;
    const base = runs.find(({ record }) => record.scenario.name === against);
    return base === undefined || base === run ? [] : [[base, run]];
  });
  if (named.length > 0 || runs.length !== 2) return named;
  const first = runs[0]!;
  const second = runs[1]!;
  const isOneClock = first.record.scenario.clock.kind === second.record.scenario.clock.kind;
  return isOneClock ? [[first, second]] : [];
}

/** At most this many further pairs get a note below the headline. The chart and the table show the rest. */
const NOTES_MAX = 3;

/** The measures that both runs have, with a result in at least one. */
function namesOf(pair: Pair): string[] {
  const isShared = (name: string): boolean =>
    isSameMeasure(...pair, name) &&
    pair.every((run) => valueOf(run, name) !== undefined) &&
    !pair.some((run) => isMeaningless(run, name)) &&
    pair.some((run) => meanOf(run, name) !== null || lacks(run, name));
  const [baselineMain = ""] = answerNames(pair[0]);
  const names = answerNames(pair[1]);
  // If the second run's main measure is not shared, fall back to the baseline's.
  const needsFallback = !isShared(names[0] ?? "") && !names.includes(baselineMain);
  const fallback = needsFallback ? [baselineMain] : [];
  return comparedNames(pair, [...fallback, ...names]).filter(isShared);
}

/** The factor by which a pair differs in its main measure, or 0 if the difference is not significant. */
function effectFactor(pair: Pair): number {
  const name = namesOf(pair)[0]!;
  if (!["better", "worse", "changed"].includes(verdictOf(...pair, name) ?? "")) return 0;
  const [a, b] = pair.map((run) => meanOf(run, name) ?? 0) as [number, number];
  return Math.max(a / b, b / a);
}

/** Among pairs with the same baseline, picks the largest improvement, or else the largest effect. */
function headlinePair(pairs: readonly Pair[]): Pair {
  // Prefer changes that users control (settings) over changed conditions such as faults.
  const settingChanges = pairs.filter((pair) => !isOtherCondition(pair));
  const candidates = settingChanges.length > 0 ? settingChanges : pairs;
  const improves = (pair: Pair): boolean => verdictOf(...pair, namesOf(pair)[0]!) === "better";
  const beats = (pair: Pair, other: Pair): boolean => {
    if (improves(pair) !== improves(other)) return improves(pair);
    return effectFactor(pair) > effectFactor(other);
  };
  return candidates.reduce((best, pair) => (beats(pair, best) ? pair : best));
}

export function pairsAnswer(runs: readonly Run[]): Answer<Run> | undefined {
  const pairs = pairsOf(runs).filter((pair) => namesOf(pair).length > 0);
  // Pairs with the same baseline and the same main measure compete for one sentence.
  const alike = Map.groupBy(pairs, (pair) => `${pair[0].index} ${namesOf(pair)[0]}`);
  const [first, ...others] = [...alike.values()]
    .map(headlinePair)
    // Changes with an effect come first, because they are more informative.
    .sort((a, b) => Number(effectFactor(b) > 0) - Number(effectFactor(a) > 0))
    .map((pair) => pairAnswer(pair, runs.length === 2));
  const notes = others.slice(0, NOTES_MAX).map(({ sentence }) => sentence);
  return first && { ...first, notes: [...first.notes, ...notes] };
}

/**
 * The answer for one pair. Its headline names the cause of the change in one of three ways:
 * 1. by `valueLabels`, if there are any: "going from 0 % loss to 20 % loss"
 * 2. by the second run's label alone, if that run declares its baseline with `against`
 * 3. by both runs' labels: "going from push to pull"
 * @param isAlone whether these are the only two runs in the report
 */
function pairAnswer(pair: Pair, isAlone: boolean): Answer<Run> {
  const valueLabels = valueLabelsOf(pair);
  const runs = pair.map((run, at) => ({ ...run, label: valueLabels?.[at] ?? run.label }));
  const declaresBaseline =
    valueLabels === undefined && pair[1].record.scenario.against !== undefined;
  // In case 3, the labels may hide that conditions differ too. A note lists those, and the size also joins the labels.
  const hiddenConditions =
    valueLabels === undefined && !declaresBaseline ? unnamedConditions(pair) : [];
  const sizeSuffix = (at: number): string =>
    hiddenConditions.includes("nodes") ? ` with ${settingText(pair[at]!, "nodes")}` : "";
  const [from, to] =
    valueLabels ?? pair.map(({ label }, at) => `${quoted(label)}${sizeSuffix(at)}`);
  const cause = declaresBaseline ? to! : `going from ${from} to ${to}`;
  const nameOf = (some: readonly Run[]): string => {
    if (some.length > 1) return isAlone ? "" : `${from} and ${to}`;
    return some[0] === runs[0] ? from! : to!;
  };
  const answer = changeAnswer({ runs, cause, nameOf }, namesOf(pair));
  const changes = hiddenConditions.map((name) =>
    pair.map((run) => settingText(run, name)).join(" → "),
  );
  const note = `The runs have different conditions: ${[...new Set(changes)].join("; ")}`;
  return changes.length === 0 ? answer : { ...answer, notes: [note, ...answer.notes] };
}

type Settings = Readonly<Record<string, string | number | boolean | undefined>>;

const FAULTS = ["outages", "partitions"];
const CONDITIONS = ["nodes", "lossRatio", "topology", "latency", ...FAULTS];

function settingsOf({ record: { scenario } }: Run): Settings {
  const { protocol, nodes, parameters } = scenario;
  const network = Object.fromEntries(networkSettings(scenario));
  return { ...parameters, lossRatio: 0, ...network, protocol, nodes };
}

/** The conditions that differ between two runs whose labels name only a protocol or a preset. */
function unnamedConditions(pair: Pair): string[] {
  const scenarios = pair.map(({ record }) => record.scenario);
  const hasDefaultNames = scenarios.every(({ name, protocol, title }) =>
    [protocol, title].includes(name),
  );
  if (!hasDefaultNames || scenarios[0]!.title === scenarios[1]!.title) return [];
  return CONDITIONS.filter((name) => settingText(pair[0], name) !== settingText(pair[1], name));
}

/**
 * If two runs differ in just one setting, labels each by its value: "0 % loss" and "20 % loss". Runs with equal
 * settings and titles are labelled by position. Undefined where the runs' own labels are to be used.
 */
function valueLabelsOf(pair: Pair): string[] | undefined {
  const [a, b] = pair.map(settingsOf) as [Settings, Settings];
  const changed = Object.keys({ ...a, ...b }).filter((name) => a[name] !== b[name]);
  // When the protocols differ, ignore the parameters that only one of them has.
  const relevant = changed.filter(
    (name) =>
      a["protocol"] === b["protocol"] || CONDITIONS.includes(name) || (name in a && name in b),
  );
  const [name, ...otherChanges] = relevant;
  if (name === undefined)
    return pair[0].record.scenario.title === pair[1].record.scenario.title
      ? ["the first run", "the second"]
      : undefined;
  const declaresBaseline = pair[1].record.scenario.against !== undefined;
  if (otherChanges.length > 0 || declaresBaseline) return undefined;
  return pair.map((run) => settingText(run, name));
}

/** A run's value of one setting, in words: "20 % loss", "fanout 3". */
function settingText(run: Run, name: string): string {
  const value = settingsOf(run)[name];
  // A preset has its name as its title.
  const { title, name: preset } = run.record.scenario;
  if (name === "protocol") return title === preset ? title : String(value);
  if (name === "nodes") return `${formatValue(Number(value), "count")} nodes`;
  if (name === "lossRatio") return `${formatValue(Number(value), "percent")} loss`;
  if (FAULTS.includes(name)) return faultsText(run) || "no fault";
  return value === undefined ? `no ${name}` : `${name} ${String(value)}`;
}
