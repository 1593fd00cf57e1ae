/** The table of `npm run bench` for push-pull in the surroundings that people ask for, beside one general loop in C. */
import { execFileSync } from "node:child_process";
import { median, printRow, pushPullNs, temporaryFolder } from "./built.ts";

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

/** The faster of two runs, as for WASM. */
function nativeNs(binary: string, surroundings: string): number {
  const once = (): number => {
    const line = execFileSync(binary, ["1e6", ...surroundings.split(" ")], { encoding: "utf8" });
    return Number(/([\d.]+) ns a node and period/.exec(line)![1]);
  };
  return Math.min(once(), once());
}

/** @param binary the C loop; undefined where there is no compiler */
export function printSurroundings(binary: string | undefined): void {
  const out = temporaryFolder("surroundings");
  console.log(
    `\npush-pull on events, 1e6 nodes, 1 worker: ns of processor time a node and period, median of ${TURNS}`,
  );
  printRow("", "WASM", "C", "WASM / C");
  for (const [name, flags, surroundings] of ROWS) {
    const pairs = Array.from({ length: TURNS }, () => ({
      own: pushPullNs(`--period 200ms ${flags}`, out),
      native: binary === undefined ? NaN : nativeNs(binary, surroundings),
    }));
    const shown = (digits: number, of: (pair: (typeof pairs)[number]) => number): string => {
      const value = median(pairs.map(of));
      return Number.isNaN(value) ? "-" : value.toFixed(digits);
    };
    printRow(
      name,
      shown(0, ({ own }) => own),
      shown(0, ({ native }) => native),
      shown(2, ({ own, native }) => own / native),
    );
  }
}
