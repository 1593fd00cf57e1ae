/**
 * `node bench/hunt/real.ts [SECONDS]`: repeats the restart of a gossipsub node with real processes on loopback. They run
 * docs/nodes/chain.node.ts, as the simulation does. Exit code 1: a pair ended in another way than the docs describe.
 *
 * A kernel closes the sockets of a killed process, but a host without power sends nothing. SIGSTOP is as silent, so it
 * stands for that crash.
 */
import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { root, temporaryFolder } from "../built.ts";
import type { RealNode } from "./real-node.ts";

const EXAMPLES = join(root, "docs", "nodes");
const DOWN_MS = 1000;
const LOOK_MS = 500;
/** A busy machine must not look like a bug. */
const PATIENCE_MS = 120_000;
/** libp2p needs up to half a minute to drop a silent connection. The looks after this time count. */
const SETTLE_S = 60;

interface View {
  readonly links: number;
  readonly deafTo: readonly number[];
}

interface Trial {
  readonly name: string;
  readonly signal?: "SIGKILL" | "SIGSTOP";
  /** true: node 1 stays down until node 0 has dropped the connection. */
  readonly isNoticed?: boolean;
  readonly expected: Outcome;
}
type Outcome = "hear each other" | "connected, but deaf" | "unclear";

const TRIALS: readonly Trial[] = [
  { name: "no fault", expected: "hear each other" },
  { name: "killed, back after 1 s", signal: "SIGKILL", expected: "hear each other" },
  {
    name: "silent, back when its peer has noticed",
    signal: "SIGSTOP",
    isNoticed: true,
    expected: "hear each other",
  },
  { name: "silent, back after 1 s", signal: "SIGSTOP", expected: "connected, but deaf" },
];

const children: ChildProcess[] = [];

/** A process, and its newest view. */
class Peer {
  readonly child: ChildProcess;
  view: View | undefined;

  constructor(node: RealNode) {
    mkdirSync(node.folder, { recursive: true });
    this.child = fork(join(import.meta.dirname, "real-node.ts"), [JSON.stringify(node)]);
    this.child.on("message", (view: View) => (this.view = view));
    this.child.on("exit", () => (this.view = undefined));
    children.push(this.child);
  }
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

async function until(what: string, holds: () => boolean): Promise<void> {
  for (let waitedMs = 0; !holds(); waitedMs += LOOK_MS) {
    if (waitedMs > PATIENCE_MS) throw new Error(`timed out waiting until ${what}`);
    await pause(LOOK_MS);
  }
}

function outcomeOf(pair: readonly Peer[]): Outcome {
  const isEach = (deaf: number): boolean =>
    pair.every(({ view }) => view?.links === 1 && view.deafTo.length === deaf);
  return isEach(0) ? "hear each other" : isEach(1) ? "connected, but deaf" : "unclear";
}

/** @returns the outcome of all looks after the pair has settled, or "unclear" if they differ */
async function run({ signal, isNoticed }: Trial, seconds: number): Promise<Outcome> {
  const folder = temporaryFolder("real");
  const port = await freePort();
  const file = join(EXAMPLES, "chain.node.ts");
  const start = (id: number): Peer =>
    new Peer({ file, id, nodes: 2, folder: join(folder, String(id)), settings: { port } });
  const first = start(0);
  await until("node 0 listens", () => first.view !== undefined);
  let second = start(1);
  await until("both hear each other", () => outcomeOf([first, second]) === "hear each other");
  if (signal !== undefined) {
    second.child.kill(signal);
    await pause(DOWN_MS);
    if (isNoticed) await until("node 0 drops the connection", () => first.view?.links === 0);
    second = start(1);
  }
  await pause(1000 * SETTLE_S);
  const outcomes = new Set<Outcome>();
  for (let ms = 1000 * SETTLE_S; ms <= 1000 * seconds; ms += LOOK_MS) {
    outcomes.add(outcomeOf([first, second]));
    await pause(LOOK_MS);
  }
  return outcomes.size === 1 ? [...outcomes][0]! : "unclear";
}

function versionOf(name: string): string {
  const file = join(EXAMPLES, "node_modules", name, "package.json");
  return `${name} ${(JSON.parse(readFileSync(file, "utf8")) as { version: string }).version}`;
}

function refusalOf(seconds: number): string | undefined {
  if (!(seconds > SETTLE_S)) return `SECONDS must be above ${SETTLE_S}, got ${process.argv[2]}`;
  if (process.platform === "win32") return "this script needs SIGSTOP, which Windows lacks";
  if (existsSync(join(EXAMPLES, "node_modules"))) return undefined;
  return "first run npm ci --ignore-scripts --prefix docs/nodes";
}

const seconds = Number(process.argv[2] ?? 2 * SETTLE_S);
const refusal = refusalOf(seconds);
if (refusal !== undefined) {
  console.error(refusal);
  process.exit(2);
}
// A stopped process would not end with its parent.
process.on("exit", () => children.forEach((child) => child.kill("SIGKILL")));
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(130));

console.log(
  `${["@libp2p/gossipsub", "libp2p"].map(versionOf).join(", ")}, Node ${process.version}`,
);
console.log(`Pairs of processes, from ${SETTLE_S} s to ${seconds} s after the restart of node 1:`);
const outcomes = await Promise.all(TRIALS.map((trial) => run(trial, seconds)));
for (const [at, { name, expected }] of TRIALS.entries()) {
  const surprise = outcomes[at] === expected ? "" : ` (expected: ${expected})`;
  console.log(`  ${name.padEnd(40)}${outcomes[at]}${surprise}`);
}
process.exit(Number(TRIALS.some(({ expected }, at) => outcomes[at] !== expected)));
