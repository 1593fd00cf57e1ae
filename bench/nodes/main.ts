/**
 * `node dist/bench/nodes.js [CASE ...]`: what TypeScript nodes cost, as processor time and memory of the whole process.
 * Each case is one trial in a process of its own. Exit code 1: an aim was missed.
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/shared/artifacts.js";
import { bundleNode } from "../../src/optional/own-code/compile/node-bundle.js";
import { runNodes } from "./trial.js";

const UNITS = {
  packetUs: "µs per packet",
  nodeMs: "ms per node",
  cpuS: "s",
  heapMb: "MB of heap per node",
  peakMb: "MB peak",
};
type Figures = Record<keyof typeof UNITS, number>;

interface Case {
  readonly nodes: number;
  readonly seconds: number;
  /** A node in docs/nodes, which needs the packages of that folder. */
  readonly file?: string;
  readonly set?: Readonly<Record<string, number>>;
  readonly aims: Partial<Figures>;
}

const CASES: Readonly<Record<string, Case>> = {
  empty: { nodes: 1000, seconds: 100, aims: { packetUs: 10, peakMb: 200 } },
  ws: { nodes: 1000, seconds: 11, file: "frames.node.ts", aims: { nodeMs: 3 } },
  websocket: {
    nodes: 1000,
    seconds: 11,
    file: "frames.node.ts",
    set: { builtIn: 1 },
    aims: { nodeMs: 3 },
  },
  "libp2p-100": { nodes: 100, seconds: 35, file: "load.node.ts", aims: { cpuS: 25, heapMb: 2 } },
  "libp2p-1000": {
    nodes: 1000,
    seconds: 35,
    file: "load.node.ts",
    aims: { cpuS: 100, peakMb: 3000 },
  },
};
const EXAMPLES = join(packageRoot, "docs", "nodes");
const MEASURE = "--measure";

/** Sends a datagram each 100 ms. Its view is true once it has received one. */
const EMPTY = `({ nodes, addressOf }, need) => {
  let hasHeard = false;
  const socket = need("node:dgram").createSocket("udp4", () => (hasHeard = true)).bind(7000);
  const data = Buffer.alloc(8);
  setInterval(() => socket.send(data, 7000, addressOf(Math.floor(Math.random() * nodes))), 100);
  return () => hasHeard;
}`;

function heldBytes(): number {
  gc!();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

/** @throws Error when a node has not received what it should */
async function measure({
  nodes,
  seconds,
  file,
  set = {},
}: Case): Promise<Figures & { digest: string }> {
  const start = file === undefined ? EMPTY : await bundleNode(join(EXAMPLES, file));
  const bytes = heldBytes();
  const cpu = process.cpuUsage();
  let figures: Figures | undefined;
  const { result } = await runNodes(start, {
    nodes,
    seconds,
    set,
    network: { latencyMs: 50 },
    watch: (scripts, ms) => {
      if (ms !== 1000 * seconds - 1) return;
      const { user, system } = process.cpuUsage(cpu);
      const missing = scripts.inspector.views().filter((view) => view !== true).length;
      if (missing > 0) throw new Error(`${missing} nodes lack messages`);
      const peakMb = (1024 * process.resourceUsage().maxRSS) / 1e6;
      figures = {
        cpuS: (user + system) / 1e6,
        nodeMs: (user + system) / 1e3 / nodes,
        packetUs: 0,
        heapMb: (heldBytes() - bytes) / nodes / 1e6,
        peakMb,
      };
    },
  });
  const packets = result.series.sent.reduce((sum, count) => sum + count, 0);
  return { ...figures!, packetUs: (1e6 * figures!.cpuS) / packets, digest: result.digest };
}

function print(name: string): void {
  const { aims, file } = CASES[name]!;
  if (file !== undefined && !existsSync(join(EXAMPLES, "node_modules"))) {
    console.log(`${name}: skipped; first run npm ci --ignore-scripts --prefix docs/nodes`);
    return;
  }
  const command = ["--expose-gc", process.argv[1]!, MEASURE, name];
  const { stdout, stderr, status } = spawnSync(process.execPath, command, { encoding: "utf8" });
  if (status !== 0) throw new Error(`${name} failed: ${stderr}`);
  const figures = JSON.parse(stdout) as Figures & { digest: string };
  console.log(`${name}, digest ${figures.digest}`);
  for (const [key, unit] of Object.entries(UNITS) as [keyof Figures, string][]) {
    const value = figures[key];
    const aim = aims[key];
    const verdict = aim === undefined ? "" : `, ${value <= aim ? "within" : "MISSED"} ${aim}`;
    if (value > (aim ?? Infinity)) process.exitCode = 1;
    console.log(`  ${Number(value.toPrecision(3))} ${unit}${verdict}`);
  }
}

const given = process.argv.slice(2);
const unknown = given.find((name) => name !== MEASURE && !(name in CASES));
if (unknown !== undefined)
  throw new Error(`no case ${unknown}; there are ${Object.keys(CASES).join(", ")}`);
if (given[0] === MEASURE) console.log(JSON.stringify(await measure(CASES[given[1]!]!)));
else for (const name of given.length > 0 ? given : Object.keys(CASES)) print(name);
