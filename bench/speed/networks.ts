/** The main round with faults, zones, a graph, latency or a preset: what each costs on WASM, and what a second worker gains. */
import { MAIN_ROUND } from "../../src/shared/main-round.ts";
import { recordOf } from "./sides.ts";
import { count, figure, inTurn, ratio, runsText, type Sizes, type Table } from "./table.ts";

const BURST = "--set updates=4";
const NETWORKS = [
  "",
  "--crash 10%@5",
  "--partition 30%@5..12",
  "--dcs 5 --selection zones",
  "--network k-out --degree 16",
  "--latency 50ms",
  "--preset lan-dc",
  "--preset multi-dc",
  "--preset public-p2p",
];

/**
 * The first trial of a process is a warm-up: meanwhile V8 compiles, on the core that a second worker needs.
 * @throws Error when their digests differ
 */
function secondsOf(flags: string, turn: number): { one: number; two: number } {
  const load = flags.includes("--preset")
    ? BURST
    : `${BURST} --loss ${MAIN_ROUND.network.lossRatio}`;
  const trialWith = (workers: number) => () => {
    const how = `--trials 2 --seed ${turn + 1} --workers ${workers}`;
    return recordOf(MAIN_ROUND.protocol, `${load} ${flags} ${how}`).arms[0]!.trials[1]!;
  };
  const { one, two } = inTurn(turn, { one: trialWith(1), two: trialWith(2) });
  if (one.digest !== two.digest) throw new Error(`${flags}: the digests differ`);
  return { one: one.elapsedMs / 1000, two: two.elapsedMs / 1000 };
}

export function realNetworks({ nodes = MAIN_ROUND.nodes, pairs }: Sizes): Table {
  const common = `--nodes ${nodes} --backend wasm`;
  // Each turn visits all rows, so that a drift of the machine affects them alike.
  const turns = Array.from({ length: pairs }, (_, turn) =>
    NETWORKS.map((flags) => secondsOf(`${common} ${flags}`, turn)),
  );
  const of = (row: number, side: "one" | "two"): number[] => turns.map((turn) => turn[row]![side]);
  return {
    caption:
      `A whole trial of replica-sync with ${count(nodes)} nodes, a burst of 4 updates and 10 % loss, on WASM. A preset has its own loss.\n` +
      `Seconds for the second trial of a process, without set-up (${runsText(pairs)}).`,
    head: ["flags", "one worker", "two workers", "one worker / two", "one worker / the first row"],
    rows: NETWORKS.map((flags, row) => [
      flags === "" ? "none" : `\`${flags}\``,
      figure(of(row, "one")),
      figure(of(row, "two")),
      ratio(of(row, "one"), of(row, "two")),
      row === 0 ? "1" : ratio(of(row, "one"), of(0, "one")),
    ]),
  };
}
