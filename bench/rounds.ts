/** The table of `npm run bench` for push-pull on the round clock: each surrounding beside the plain round. */
import type { RunRecord } from "../src/records/run/record.js";
import { median, runHearsay, temporaryFolder, type Library } from "./built.ts";

const THREAD_CLOCK = new URL("thread-clock.ts", import.meta.url).href;
const TURNS = 3;
const NODES = 1e6;
const DEGREE = 8;
const GRAPHS = ["k-out", "scale-free", "small-world"] as const;

/** Name and flags of `hearsay run`. The first row is the plain round. */
const ROWS = [
  ["plain", ""],
  ["with 5 % loss", "--loss 0.05"],
  ["with a crash", "--crash 10%@3"],
  ...GRAPHS.map((graph) => [`on ${graph}`, `--network ${graph} --degree ${DEGREE}`] as const),
  ["on Cyclon", "--network cyclon"],
] as const;

/** The faster of two trials: the first also waits for compilers and fresh memory. */
function roundNs(flags: string, out: string): number {
  const common = "--workers 1 --backend wasm --trials 2 --no-observe --no-report --quiet --json";
  const given = `--nodes ${NODES} ${common} ${flags}`.trim().split(" ");
  const { arms } = JSON.parse(
    runHearsay(["run", "push-pull", ...given, "--out", out], {
      nodeFlags: ["--import", THREAD_CLOCK],
    }).stdout,
  ) as RunRecord;
  return Math.min(...arms[0]!.trials.map(({ nsPerNodeRound }) => nsPerNodeRound));
}

async function buildSeconds(library: Library, topology: (typeof GRAPHS)[number]): Promise<number> {
  const before = process.threadCpuUsage();
  await library.buildNetwork(
    { topology, degree: DEGREE, latency: "round", lossRatio: 0 },
    NODES,
    1,
  );
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1e6;
}

function line(name: string, ...cells: string[]): void {
  console.log(name.padEnd(28) + cells.map((cell) => cell.padStart(10)).join(""));
}

export async function printRounds(library: Library): Promise<void> {
  const out = temporaryFolder("rounds");
  console.log(
    `\npush-pull in rounds, 1e6 nodes, 1 worker: ns of processor time a node and round, median of ${TURNS}`,
  );
  line("", "WASM", "/ plain");
  const turns = Array.from({ length: TURNS }, () => ROWS.map(([, flags]) => roundNs(flags, out)));
  ROWS.forEach(([name], row) => {
    const ns = median(turns.map((turn) => turn[row]!));
    line(name, ns.toFixed(1), median(turns.map((turn) => turn[row]! / turn[0]!)).toFixed(2));
  });
  console.log(`\nbuilding a graph of 1e6 nodes: seconds of processor time, median of ${TURNS}`);
  for (const graph of GRAPHS) {
    const seconds: number[] = [];
    for (let turn = 0; turn < TURNS; turn++) seconds.push(await buildSeconds(library, graph));
    line(`${graph}, degree ${DEGREE}`, median(seconds).toFixed(2));
  }
}
