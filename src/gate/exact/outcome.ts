/**
 * What changed results of a kernel do to a gossip round: its false positives, rounds and bytes on both sides. Each
 * side's own command line runs the same seeds, under a load that fills the filters.
 */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { OUTCOME_ID, type TimingRow } from "../../records/timing/record.js";
import { mean } from "../../shared/statistics/sum.js";
import { valueRound } from "../figures/figures.js";
import { emptyRow } from "../timing/row.js";
import { plainVerdict } from "../verdicts/verdicts.js";
import { runCommand, type Ask, type RunOutput } from "./behaviour.js";

const NODES = 2048;
/** 64 updates in 512 bits fill a filter. With the default load there would be no false positives to compare. */
const RUN = `run replica-sync --nodes ${NODES} --loss 0.1 --set updates=64 --set updatesPerRound=8 --set filterBits=512 --trials 30 --seed 1 --backend wasm --workers 1 --no-observe --json --quiet --no-report`;

/** The unit of each row, and its measures. It takes the first of them that both sides have. */
const MEASURES = {
  share: ["falsePositiveRate", "falsePositiveShare"],
  rounds: ["rounds"],
  bytes: ["bytesPerNode"],
};

type Trial = Readonly<Record<string, number | null>>;

/**
 * One row for each measure. Its `exact` has the means, and its `rounds` have the values of each seed.
 * @param base the root of a built hearsay checkout
 */
export async function outcomeRows(
  base: string,
  head: string,
  runCli: Ask = runCommand,
): Promise<readonly TimingRow[]> {
  const [before, after] = await Promise.all([trialsOf(base, runCli), trialsOf(head, runCli)]);
  return Object.entries(MEASURES).flatMap(([unit, names]) => {
    const metric = names.find((name) =>
      [...before, ...after].every((one) => typeof one[name] === "number"),
    );
    if (metric === undefined) return [];
    const pairs = before.map((trial, seed) => ({
      base: trial[metric]!,
      head: after[seed]![metric]!,
    }));
    // The change is the mean of the seeds' ratios, so a zero leaves only the means.
    const hasRatios = pairs.every((pair) => pair.base > 0 && pair.head > 0);
    const row: TimingRow = {
      ...emptyRow({ id: OUTCOME_ID, scope: "end-to-end", floor: 0 }),
      kind: "exact",
      metric,
      unit,
      size: NODES,
      exact: { base: mean(pairs, (pair) => pair.base), head: mean(pairs, (pair) => pair.head) },
      rounds: hasRatios
        ? pairs.map((pair, seed) => valueRound({ seed, confirms: false }, pair))
        : [],
    };
    return [{ ...row, verdict: plainVerdict(row) }];
  });
}

async function trialsOf(root: string, runCli: Ask): Promise<readonly Trial[]> {
  const folder = await mkdtemp(join(tmpdir(), "hearsay-behaviour-"));
  try {
    const cliPath = join(root, "dist", "cli", "main.js");
    const output = await runCli(cliPath, [...RUN.split(" "), "--out", folder]);
    const { trials } = (JSON.parse(output) as RunOutput).arms[0]!;
    return trials.map(({ rounds, metrics }) => ({ ...metrics, rounds }));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
