/** The round of `replica-sync` under other loads than that of `npm start`: the shares of its parts, and WASM's speed-up. */
import { MAIN_ROUND } from "../../src/shared/main-round.ts";
import { roundMs, sharesOf } from "../../tools/speedup-ranges.ts";
import { recordOf } from "./sides.ts";
import { count, figure, withInterval, type Sizes, type Table } from "./table.ts";

export const UPDATES = `--set updates=${MAIN_ROUND.parameters.updates}`;
export const BURST = `${UPDATES} --loss ${MAIN_ROUND.network.lossRatio}`;
/** The flags of each row. The README compares the first two. */
const LOADS = {
  "a burst of 4 updates, as in `npm start`": BURST,
  "steady: 48 updates, one per round": "--set updates=48 --set filterBits=1024 --loss 0.1",
  "partial views: Cyclon": `${BURST} --network cyclon`,
  "large trees: 2,048 leaves": `${BURST} --set keys=4096 --set leaves=2048`,
  "deep trees: 512 leaves, binary": `${BURST} --set keys=4096 --set leaves=512 --set treeFanout=2`,
  "10 % of the nodes crash": `${BURST} --crash 10%@5`,
  "a real network: `multi-dc`": `${UPDATES} --preset multi-dc`,
};

/** @throws Error when the digests of the backends differ */
export function loads({ nodes = 1e5, pairs }: Sizes): Table {
  const how = `--nodes ${nodes} --trials ${pairs} --workers 1 --backend both`;
  const runs = Object.entries(LOADS).map(([name, flags]) => {
    const record = recordOf("replica-sync", `${flags} ${how}`);
    if (!record.agreement.digestsEqual) throw new Error(`${name}: the digests differ`);
    return { name, record, ms: roundMs(record, "wasm"), speedup: record.comparison.speedup! };
  });
  const ratios = runs.map(({ speedup }) => speedup.ratio);
  const range = [Math.min(...ratios), Math.max(...ratios)].map((ratio) => ratio.toFixed(1));
  // Two rows are not paired, so their ratio has only one digit.
  const steadyFactor = Math.round(runs[1]!.ms / runs[0]!.ms);
  return {
    caption:
      `replica-sync with ${count(nodes)} nodes and one worker.\n` +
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
    rows: runs.map(({ name, record, ms, speedup }) => [
      name,
      figure([ms]),
      ...sharesOf(record).map(count),
      withInterval(speedup),
    ]),
    summary:
      `The demo sends only 4 updates, so many of its rounds are idle. Under steady load a round costs about ${steadyFactor} times as much.\n` +
      `Across [${runs.length} loads of ${count(nodes)} nodes](docs/speed-results.md#other-loads), the speed-up ranges from **${range.join(" to ")}**.`,
  };
}
