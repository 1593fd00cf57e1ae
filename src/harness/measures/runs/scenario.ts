/** A scenario as a benchmark. Its rows are the time of a round and of its parts, and the outcomes. */
import type { TimingRow } from "../../../records/timing/record.js";
import type { Sides } from "../../project/names.js";
import { CONFIRM_ROUNDS, type JudgeRule } from "../../verdicts/judge.js";
import { judgeRows, withVerdicts } from "../../verdicts/verdicts.js";
import {
  checkTrials,
  noteRow,
  trialPairs,
  type Comparison,
  type NextRound,
  type Round,
} from "./compare.js";
import type { RunSource, Trial } from "./messages.js";
import { outcomeRow } from "./outcome-row.js";
import { runPair, type RunPair } from "./processes.js";
import { timeRows, type TimePlan } from "./time-rows.js";
import { changesOnlySampler, excuseFilter } from "./sampler-change.js";

/** The round, the whole trial and the four kernels. */
export const TIMED_ROWS_MAX = 6;
/** The false alarm rate of a run's outcomes, which all scenarios, measures and rounds share (Bonferroni). */
const OUTCOME_RATE = 0.05;
/** A process times up to this many trials, until they have this many nodes together. */
const PROCESS = { trialsMax: 4, nodes: 200_000 };
/** Even a run with few --rounds has this many seeds. */
const SEEDS_MIN = 8;

export interface ScenarioPlan extends TimePlan {
  /** Without the seed and the number of trials. */
  readonly sources: Sides<RunSource>;
  readonly rule: JudgeRule;
  /** The scenarios of the whole run. */
  readonly scenarioCount: number;
  /** Whether one regression is enough. */
  readonly confirmsOne: boolean;
}

/** @param countsLoad set it if the sides run different scenarios, of which only one may ask for its load */
export function scenarioComparison(
  plan: ScenarioPlan,
  nodes: number,
  countsLoad = false,
): Comparison {
  const { roots, rule, signal } = plan;
  const trials = Math.max(
    Math.min(PROCESS.trialsMax, Math.ceil(PROCESS.nodes / nodes)),
    Math.ceil(SEEDS_MIN / rule.looks.at(-1)!),
  );
  let isSamplerChange: boolean | undefined;
  return {
    run: async (index, order) => {
      const seed = (plan.seed + index * trials) >>> 0;
      const seeded = (source: RunSource): RunSource => {
        const args = [...source.args, "--seed", String(seed), "--trials", String(trials)];
        return { ...source, args, isTimed: true, countsLoad };
      };
      const sources = { base: seeded(plan.sources.base), head: seeded(plan.sources.head) };
      const check = (head: readonly Trial[]) => checkTrials(head, sources.head.args);
      const pair = await runPair(sources, order, check, signal);
      isSamplerChange ??= await changesOnlySampler(pair.opened, roots);
      return pair;
    },
    rowsOf: (rounds) => {
      const all = [...timeRows(rounds, plan), ...outcomeRows(rounds, plan)];
      const chosen = all.filter(({ metric }) => plan.metrics?.includes(metric));
      const rows = (chosen.length > 0 ? chosen : all).map((row) => ({ ...row, size: nodes }));
      return withVerdicts(isSamplerChange ? rows.map(excuseFilter) : rows, rule);
    },
    next: (rows, roundCount) => nextRound(rows, roundCount, plan),
  };
}

function outcomeRows(rounds: readonly Round<RunPair>[], plan: ScenarioPlan): TimingRow[] {
  const { base, head } = rounds[0]!.opened;
  // The base's declaration wins, so that a head cannot pass by reversing the direction of a measure.
  const outcomes = new Map([...head.outcomes, ...base.outcomes].map((one) => [one.name, one]));
  if (base.scenario.recovery === undefined || head.scenario.recovery === undefined)
    for (const { name, needsFault } of outcomes.values()) if (needsFault) outcomes.delete(name);
  const level = OUTCOME_RATE / (plan.scenarioCount * outcomes.size * plan.rule.looks.at(-1)!);
  const trials = trialPairs(rounds);
  const empty = {
    ...noteRow(plan),
    size: head.scenario.nodes,
    ...(plan.load && { load: plan.load }),
  };
  return [...outcomes.values()].map((one) => outcomeRow(empty, one, trials, level));
}

function nextRound(
  rows: readonly TimingRow[],
  roundCount: number,
  { rule, confirmsOne }: ScenarioPlan,
): NextRound {
  if (confirmsOne && rows.some(({ verdict }) => verdict.state === "regressed")) return "stop";
  const roundsMax = rule.looks.at(-1)!;
  if (roundCount >= roundsMax + CONFIRM_ROUNDS) return "stop";
  const times = judgeRows(rows, rule).map(({ judgement }) => judgement);
  if (times.some(({ awaitsConfirmation }) => awaitsConfirmation)) return "confirm";
  const hasOpenOutcome = rows.some(
    ({ kind, verdict }) => kind === "cluster" && verdict.state === "inconclusive",
  );
  const needsSeeds = roundCount < (hasOpenOutcome ? roundsMax : rule.looks[0]!);
  return needsSeeds || times.some(({ isOpen }) => isOpen) ? "measure" : "stop";
}
