/** The table of `npm run bench` for push-pull in the surroundings that people ask for, beside one general loop in C. */
import { execFileSync } from "node:child_process";
import type { RunRecord } from "../src/records/run/record.js";
import { median, runHearsay, temporaryFolder } from "./built.ts";

const THREAD_CLOCK = new URL("thread-clock.ts", import.meta.url).href;
const TURNS = 3;
const UNIFORM = "--latency uniform:10:100";
const GRAPH = "--network k-out --degree 8";
const CRASH = "--crash 10%@500ms";

/** Name, flags of `hearsay run`, and arguments of bench/native/push-pull-anywhere.c. */
const ROWS = [
  ["10 to 100 ms", UNIFORM, ""],
  ["with 5 % loss", `${UNIFORM} --loss 0.05`, "loss"],
  ["with fan-out 3", `${UNIFORM} --set fanout=3`, "fanout"],
  ["on a graph", `${UNIFORM} ${GRAPH}`, "graph"],
  ["with a crash", `${UNIFORM} ${CRASH}`, "crash"],
  ["between cities", "--latency cities", "cities"],
  [
    "cities, loss, graph, crash",
    `--latency cities --loss 0.05 ${GRAPH} ${CRASH}`,
    "cities loss graph crash",
  ],
] as const;

/** The faster of two trials: the first also waits for compilers and fresh memory. */
function ownNs(flags: string, out: string): number {
  const common =
    "--nodes 1e6 --workers 1 --backend wasm --period 200ms --trials 2 --no-observe --no-report --quiet --json";
  const args = ["run", "push-pull", ...`${common} ${flags}`.split(" "), "--out", out];
  const { arms: variants } = JSON.parse(
    runHearsay(args, { nodeFlags: ["--import", THREAD_CLOCK] }).stdout,
  ) as RunRecord;
  return Math.min(...variants[0]!.trials.map(({ nsPerNodeRound }) => nsPerNodeRound));
}

/** The faster of two runs, as for WASM. */
function nativeNs(binary: string, surroundings: string): number {
  const once = (): number => {
    const line = execFileSync(binary, ["1e6", ...surroundings.split(" ")], { encoding: "utf8" });
    return Number(/([\d.]+) ns a node and period/.exec(line)![1]);
  };
  return Math.min(once(), once());
}

function line(name: string, ...cells: string[]): void {
  console.log(name.padEnd(28) + cells.map((cell) => cell.padStart(10)).join(""));
}

/** @param binary the C loop; undefined where there is no compiler */
export function printSurroundings(binary: string | undefined): void {
  const out = temporaryFolder("surroundings");
  console.log(
    `\npush-pull on events, 1e6 nodes, 1 worker: ns of processor time a node and period, median of ${TURNS}`,
  );
  line("", "WASM", "C", "WASM / C");
  for (const [name, flags, surroundings] of ROWS) {
    const pairs = Array.from({ length: TURNS }, () => ({
      own: ownNs(flags, out),
      native: binary === undefined ? NaN : nativeNs(binary, surroundings),
    }));
    const shown = (digits: number, of: (pair: (typeof pairs)[number]) => number): string => {
      const value = median(pairs.map(of));
      return Number.isNaN(value) ? "-" : value.toFixed(digits);
    };
    line(
      name,
      shown(0, ({ own }) => own),
      shown(0, ({ native }) => native),
      shown(2, ({ own, native }) => own / native),
    );
  }
}
