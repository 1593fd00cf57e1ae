/** A loaded round of `replica-sync` under other loads than that of `npm start`: the shares of its parts, and WASM's speed-up. */
import { roundMs, sharesOf, speedupOf, timesOf } from "../../tools/speedup-ranges.ts";
import { steadyRunOf } from "./sides.ts";
import { count, figure, loadRatioWithInterval, type Sizes, type Table } from "./table.ts";

/** The flags of each row. */
const LOADS = {
  "one update a round, as in `npm start`": "--loss 0.1",
  "four updates a round": "--loss 0.1 --set updatesPerRound=4",
  "partial views: Cyclon": "--loss 0.1 --network cyclon",
  "large trees: 2,048 leaves": "--loss 0.1 --set keys=4096 --set leaves=2048",
  "deep trees: 512 leaves, binary":
    "--loss 0.1 --set keys=4096 --set leaves=512 --set treeFanout=2",
  "10 % of the nodes crash": "--loss 0.1 --crash 10%@5",
  "a real network: `multi-dc`": "--preset multi-dc",
};

/** @throws Error when the digests of the backends differ */
export async function loads({ nodes = 1e5, pairs }: Sizes): Promise<Table> {
  const withInterval = await loadRatioWithInterval();
  const runs = Object.entries(LOADS).map(([name, flags]) => {
    const record = steadyRunOf(`replica-sync --nodes ${nodes} --trials ${pairs} ${flags}`);
    if (!record.agreement.digestsEqual) throw new Error(`${name}: the digests differ`);
    return { name, record };
  });
  const ratios = runs.map(({ record }) => speedupOf(record));
  const range = [Math.min(...ratios), Math.max(...ratios)].map((ratio) => ratio.toFixed(1));
  return {
    caption:
      `A loaded round of replica-sync with ${count(nodes)} nodes and one worker.\n` +
      `Shares of WASM's time in %, and the speed-up over ${pairs} pairs of trials with its 95 % interval.`,
    head: [
      "load",
      "WASM, ms per round",
      "sampling",
      "dedup",
      "diffing",
      "updating",
      "messages",
      "speed-up",
    ],
    rows: runs.map(({ name, record }) => [
      name,
      figure([roundMs(record, "wasm")]),
      ...sharesOf(record).map(count),
      withInterval(timesOf(record, "ts"), timesOf(record, "wasm")),
    ]),
    summary: `Across [${runs.length} loads of ${count(nodes)} nodes](docs/speed-results.md#other-loads), the speed-up ranges from **${range.join(" to ")}**.`,
  };
}
