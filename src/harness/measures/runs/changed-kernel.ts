/**
 * What changed results of a kernel do to a gossip round: its false positives, rounds and bytes on both sides, and
 * the time of each kernel in it. Each side's own command line runs the same seeds, under a load that fills the filters.
 */
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { OUTCOME_ID, type TimingRow } from "../../../records/timing/record.js";
import { mean } from "../../../shared/statistics/sum.js";
import { valueRound } from "../timing/figures.js";
import { emptyRow } from "../timing/row.js";
import { plainVerdict } from "../../verdicts/verdicts.js";
import { runCommand, type Ask, type RunOutput } from "../exact/behaviour.js";
import type { Sides } from "../../project/names.js";
import { compareRuns, timedRounds, trialPairs, type Round } from "./compare.js";
import type { Trial } from "./messages.js";

const NODES = 2048;
/** 64 updates in 512 bits fill a filter. With the default load there would be no false positives to compare. */
const RUN = `run replica-sync --nodes ${NODES} --loss 0.1 --set updates=64 --set updatesPerRound=8 --set filterBits=512 --backend wasm --workers 1 --no-observe --json --quiet --no-report`;
const ROUNDS = { count: 6, trials: 5, timedTrials: 3 };

/** The unit of each row, and its measures. It takes the first of them that both sides have. */
const MEASURES = {
  share: ["falsePositiveRate", "falsePositiveShare"],
  rounds: ["rounds"],
  bytes: ["bytesPerNode"],
};

/**
 * One row for each measure, and for each kernel's time. Its `exact` has the means, and its `rounds` have the values of
 * each seed, or the times of each round.
 * @param base the root of a built hearsay checkout
 */
export function outcomeRows(
  base: string,
  head: string,
  runCli: Ask = runCommand,
): Promise<readonly TimingRow[]> {
  const roots = { base, head };
  return compareRuns({
    run: async (index, order) => {
      const trials: Record<"base" | "head", readonly Trial[]> = { base: [], head: [] };
      for (const side of order)
        trials[side] = await trialsOf(roots[side], 1 + index * ROUNDS.trials, runCli);
      return { trials };
    },
    rowsOf: (rounds) => [...timeRows(rounds), ...measureRows(rounds)],
    next: (_, roundCount) => (roundCount < ROUNDS.count ? "measure" : "stop"),
  });
}

function measureRows(rounds: readonly Round[]): TimingRow[] {
  const valueOf = (trial: Trial, name: string): number =>
    name === "rounds" ? trial.rounds : (trial.metrics[name] ?? NaN);
  const pairsOf = (name: string): Sides<number>[] =>
    trialPairs(rounds).map(({ base, head }) => ({
      base: valueOf(base, name),
      head: valueOf(head, name),
    }));
  return Object.entries(MEASURES).flatMap(([unit, names]) => {
    const metric = names.find((name) =>
      pairsOf(name).every(({ base, head }) => !isNaN(base + head)),
    );
    return metric === undefined ? [] : rowOf(metric, unit, pairsOf(metric));
  });
}

/** The times are only shown. The benchmarks have the verdicts on speed. */
function timeRows(rounds: readonly Round[]): TimingRow[] {
  return Object.keys(rounds[0]!.trials.base[0]?.kernelMs ?? {}).flatMap((kernel) => {
    const timed = timedRounds(
      rounds,
      ({ kernelMs }, base) => kernelMs && kernelMs[kernel]! / Math.max(1, base.rounds),
      ROUNDS.timedTrials,
    );
    const pairs = timed.map(({ quads }) => ({ base: quads[0]!.ns[0], head: quads[0]!.ns[1] }));
    if (pairs.length === 0) return [];
    const row = rowOf(kernel, "ns", pairs);
    return { ...row, verdict: { ...row.verdict, state: "advisory" } };
  });
}

function rowOf(metric: string, unit: string, pairs: readonly Sides<number>[]): TimingRow {
  // The change is the mean of the pairs' ratios, so a zero leaves only the means.
  const hasRatios = pairs.every((pair) => pair.base > 0 && pair.head > 0);
  const row: TimingRow = {
    ...emptyRow({ id: OUTCOME_ID, scope: "end-to-end", floor: 0 }),
    kind: "exact",
    metric,
    unit,
    size: NODES,
    exact: { base: mean(pairs, (pair) => pair.base), head: mean(pairs, (pair) => pair.head) },
    rounds: hasRatios ? pairs.map((pair, seed) => valueRound({ seed, confirms: false }, pair)) : [],
  };
  return { ...row, verdict: plainVerdict(row) };
}

async function trialsOf(root: string, seed: number, runCli: Ask): Promise<readonly Trial[]> {
  await using folder = await mkdtempDisposable(join(tmpdir(), "hearsay-behaviour-"));
  const cliPath = join(root, "dist", "cli", "main.js");
  const args = `${RUN} --trials ${ROUNDS.trials} --seed ${seed}`.split(" ");
  const output = await runCli(cliPath, [...args, "--out", folder.path]);
  return (JSON.parse(output) as RunOutput).arms[0]!.trials;
}
