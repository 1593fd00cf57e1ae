/** The table of `npm run bench` for push-pull on the round clock: each surrounding beside the plain round. */
import { median, printRow, pushPullNs, temporaryFolder, type Library } from "./built.ts";

const TURNS = 3;
const NODES = 1e6;
const DEGREE = 8;
const GRAPHS = ["k-out", "scale-free", "small-world"] as const;

/** Name and flags of `hearsay run`. The first row is the plain round. */
const ROWS = [
  ["plain", ""],
  ["with 5 % loss", "--loss 0.05"],
  ["with a crash", "--crash 10%@3"],
  ["with a crash and a restart", "--crash 10%@3..6"],
  ["with a partition", "--partition 30%@2..8"],
  ["in three data centres", "--dcs 3"],
  ...GRAPHS.map((graph) => [`on ${graph}`, `--network ${graph} --degree ${DEGREE}`] as const),
  ["on Cyclon", "--network cyclon"],
] as const;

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

export async function printRounds(library: Library): Promise<void> {
  const out = temporaryFolder("rounds");
  console.log(
    `\npush-pull in rounds, 1e6 nodes, 1 worker: ns of processor time a node and round, median of ${TURNS}`,
  );
  printRow("", "WASM", "/ plain");
  const turns = Array.from({ length: TURNS }, () =>
    ROWS.map(([, flags]) => pushPullNs(flags, out)),
  );
  ROWS.forEach(([name], row) => {
    const ns = median(turns.map((turn) => turn[row]!));
    printRow(name, ns.toFixed(1), median(turns.map((turn) => turn[row]! / turn[0]!)).toFixed(2));
  });
  console.log(`\nbuilding a graph of 1e6 nodes: seconds of processor time, median of ${TURNS}`);
  for (const graph of GRAPHS) {
    const seconds: number[] = [];
    for (let turn = 0; turn < TURNS; turn++) seconds.push(await buildSeconds(library, graph));
    printRow(`${graph}, degree ${DEGREE}`, median(seconds).toFixed(2));
  }
}
