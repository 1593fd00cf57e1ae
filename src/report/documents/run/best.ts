/** Of several runs the best under the same conditions; with goals the cheapest that meets them. */
import type { Summary } from "../../../records/run/record.js";
import { plural } from "../../format.js";
import { goalsOf } from "../../goals.js";
import type { Run } from "./runs.js";
import { isApart, listed, moreTrials, type Answer } from "./certainty.js";
import { clauseOf, unseenNote } from "./clause.js";
import { alternativesOf } from "./conditions.js";
import { answerNames, isCost, saying, textOf, valueOf, valueText } from "./values.js";

interface Placed {
  readonly run: Run;
  readonly value: Summary & { readonly mean: number };
}

/** Runs that can be placed by one measure: all trials have it. Best first. */
function placed(runs: readonly Run[], name: string): Placed[] {
  const sign = textOf(runs[0]!.record, name).better === "higher" ? -1 : 1;
  return runs
    .flatMap((run): Placed[] => {
      const value = valueOf(run, name);
      if (value === undefined || value.mean === null || value.count < run.trials.length) return [];
      return [{ run, value: { ...value, mean: value.mean } }];
    })
    .sort((a, b) => sign * (a.value.mean - b.value.mean));
}

/** What the answers about a group of alternatives share. */
interface Pool {
  /** Those without a fault where some have none, else all. */
  readonly pool: readonly Run[];
  readonly names: readonly string[];
  /** Measures of faults: false alarms, nodes that were missed. */
  readonly faults: readonly string[];
  readonly isClean: boolean;
}

function poolOf(runs: readonly Run[], names: readonly string[]): Pool {
  const faults = names.filter((name) => textOf(runs[0]!.record, name).none !== undefined);
  const clean = runs.filter((run) => faults.every((name) => valueOf(run, name)?.mean === 0));
  const isClean = faults.length > 0 && clean.length > 0;
  return { pool: isClean ? clean : runs, names, faults, isClean };
}

/** The best by the first measure among the runs that can be compared; what befalls the others is another question. */
export function rankedAnswer(all: readonly Run[]): Answer {
  const [runs = [], ...groups] = alternativesOf(all);
  const names = answerNames(runs[0]!);
  if (names.length === 0) {
    return { sentence: `${plural(all.length, "run")}: see their measures below`, notes: [] };
  }
  const { sentence, notes } = runs.length === 1 ? caseAnswer(runs[0]!, names) : bestOf(runs, names);
  const others = groups.flatMap((group) =>
    group.length > 1 && group.length === runs.length ? bestOf(group, names).sentence : [],
  );
  const left = all.length - runs.length;
  return {
    sentence,
    notes: [...notes, ...others.slice(0, GROUPS_MAX)],
    ...(left === 0
      ? {}
      : { left: `${plural(left, "run")} under other conditions: see the results below` }),
  };
}

/** Of runs under other conditions so many groups are told of; the table has all. */
const GROUPS_MAX = 2;

/** Each run is a case of its own: the first is the one that the others are variations of. */
function caseAnswer(run: Run, names: readonly string[]): Answer {
  return { sentence: `${run.label}: ${clauseOf(run, names)}`, notes: unseenNote(run, names) };
}

function bestOf(runs: readonly Run[], names: readonly string[]): Answer {
  const { pool, faults, isClean } = poolOf(runs, names);
  const main = names[0]!;
  const order = placed(pool, main);
  const best = order[0];
  if (best === undefined) {
    const never = textOf(runs[0]!.record, main).never ?? `no run has an answer`;
    return { sentence: `${never} in any of ${plural(pool.length, "run")}`, notes: [] };
  }
  const none = isClean ? ` ${textOf(best.run.record, faults[0]!).none}` : "";
  const shown = isClean ? names.filter((name) => !faults.includes(name)) : names;
  const group =
    pool.length === 1
      ? `the only run${none}`
      : `${firstWord(main, best)} of ${pool.length} runs${none}`;
  const rivals = order.slice(1).filter((other) => !isApart(best.value, other.value));
  return {
    sentence: `${best.run.label} is ${rivals.length > 0 ? "among " : ""}${group}: ${clauseOf(best.run, shown)}`,
    notes: [
      ...rivalNote(best, rivals),
      ...cheaperNote(order, shown),
      ...(isClean ? faultyNote(runs, best, { main, faults }) : []),
      ...unseenNote(best.run, names),
    ],
  };
}

const statesOf = (run: Run): string[] => goalsOf(run.record).map(({ state }) => state);
const meetsAll = (run: Run): boolean => statesOf(run).every((state) => state === "met");

/** Where goals are given: the cheapest run that meets them all, or how many do where each is a case of its own. */
export function judgedAnswer(runs: readonly Run[]): Answer {
  const [group = [], ...others] = alternativesOf(runs);
  const names = answerNames(group[0]!);
  if (others.length === 0 && names.length > 0) return cheapestOf(group, names);
  const missing = (state: string): string[] => {
    const own = runs.filter((run) => statesOf(run).includes(state));
    return own.length === 0 ? [] : [`${state} in ${listed(own.map(({ label }) => label))}`];
  };
  const count = runs.filter(meetsAll).length;
  return {
    sentence: `${count === runs.length ? `all ${count}` : `${count} of ${runs.length}`} runs meet the goals`,
    notes: [...missing("missed"), ...missing("undecided")],
  };
}

function cheapestOf(runs: readonly Run[], names: readonly string[]): Answer {
  const { pool, faults, isClean } = poolOf(runs, names);
  const { record } = pool[0]!;
  const fault = isClean ? faults[0]! : undefined;
  const cost = names.find((name) => isCost(name, textOf(record, name))) ?? names[0]!;
  const order = placed(pool, cost);
  const met = order.filter(({ run }) => meetsAll(run));
  const best = met[0];
  const cheaper = best === undefined ? order : order.slice(0, order.indexOf(best));
  const open = cheaper.find(({ run }) => {
    return statesOf(run).includes("undecided") && !statesOf(run).includes("missed");
  });
  const notes =
    open === undefined
      ? []
      : [
          `${open.run.label} may meet them for ${valueText(open.run, cost)}: more trials (--trials) would decide`,
        ];
  const none = fault === undefined ? "" : ` ${textOf(record, fault).none}`;
  if (best === undefined) {
    const judged = open?.run ?? order[0]?.run;
    const sentence = `no run${none} ${open === undefined ? "meets" : "is known to meet"} the goals`;
    return { sentence, notes, ...(judged === undefined ? {} : { judged }) };
  }
  const shown = names.filter((name) => name !== fault);
  const place =
    met.length === 1
      ? `the only run${none} that meets`
      : `the cheapest of ${met.length} runs${none} that meet`;
  return {
    sentence: `${best.run.label} is ${place} the goals: ${clauseOf(best.run, shown)}`,
    notes: [...notes, ...unseenNote(best.run, names)],
    judged: best.run,
  };
}

function firstWord(name: string, { run }: Placed): string {
  const { unit } = textOf(run.record, name);
  if (unit === "time" || unit === "ms" || unit === "rounds") return "the fastest";
  return isCost(name, { unit }) ? "the cheapest" : "the best";
}

function rivalNote(best: Placed, rivals: readonly Placed[]): string[] {
  if (rivals.length === 0) return [];
  const names = listed(rivals.map(({ run }) => run.label));
  const open = rivals.filter(({ value }) => value.mean !== best.value.mean);
  if (open.length === 0) return [`${names} ${rivals.length === 1 ? "is" : "are"} as good in this`];
  const more = moreTrials(best.value, open[0]!.value);
  return [`Its difference from ${names} may be chance: ${more}`];
}

/** The cheapest of the others, where it costs half or less. */
function cheaperNote(order: readonly Placed[], names: readonly string[]): string[] {
  const best = order[0]!;
  const cost = names.find((name) => isCost(name, textOf(best.run.record, name)));
  if (cost === undefined || cost === names[0]) return [];
  const price = ({ run }: Placed): number => valueOf(run, cost)?.mean ?? Infinity;
  const cheapest = order.toSorted((a, b) => price(a) - price(b))[0]!;
  if (!(price(cheapest) * 2 <= price(best))) return [];
  // A run without this cost may be cheaper still.
  const word = order.every((each) => price(each) < Infinity) ? "the cheapest" : "cheaper";
  return [`${cheapest.run.label} is ${word}: ${clauseOf(cheapest.run, names)}`];
}

/** The run with the fewest faults among those that are better by the first measure. */
function faultyNote(
  runs: readonly Run[],
  best: Placed,
  { main, faults }: { readonly main: string; readonly faults: readonly string[] },
): string[] {
  const order = placed(runs, main);
  const better = order.slice(
    0,
    order.findIndex(({ run }) => run === best.run),
  );
  const fault = faults[0]!;
  const count = ({ run }: Placed): number => valueOf(run, fault)?.mean ?? 0;
  const next = better.filter((each) => count(each) > 0).sort((a, b) => count(a) - count(b))[0];
  if (next === undefined) return [];
  return [
    `${next.run.label} is ${firstWord(main, next) === "the fastest" ? "faster" : "better"} (${valueText(next.run, main)}): ${saying(next.run, fault)}`,
  ];
}
