/** Push-pull on the event clock in the surroundings that people ask for, beside one general loop in C and one in plain JavaScript. */
import { root } from "../built.ts";
import { nativeLoop, nodeRoundNs, numberIn, plainLoop, scenarioFile, type Loop } from "./sides.ts";
import { count, figure, inTurn, ratio, runsText, type Sizes, type Table } from "./table.ts";

const UNIFORM = "--latency uniform:10:100";
const GRAPH = "--network k-out --degree 8";
const CRASH = "--crash 10%@500ms";
const RATES = { environment: { uplinkKbps: 10_000, downlinkKbps: 10_000 } };
const POISSON = { clock: { timer: "poisson" } };

/** Name, flags of `hearsay run`, and the arguments of the loops. The loops have none of the settings without a flag. */
type Row = readonly [name: string, flags: string, loop: string | undefined, settings?: object];

const PLAIN: Row = ["latencies of 10 to 100 ms", UNIFORM, ""];
const CRASHED: Row = ["with a crash", `${UNIFORM} ${CRASH}`, "crash"];
const LOSS: Row = ["with 5 % loss", `${UNIFORM} --loss 0.05`, "loss"];
/** The loop in plain JavaScript has these surroundings. */
const IN_JAVASCRIPT: readonly Row[] = [
  PLAIN,
  CRASHED,
  ["on a graph", `${UNIFORM} ${GRAPH}`, "graph"],
  LOSS,
];
/** The rows that `--against` compares. */
export const COMPARED: readonly Row[] = [LOSS, CRASHED];
const ROWS: readonly Row[] = [
  ...IN_JAVASCRIPT,
  ["with 10 Mbit/s links", UNIFORM, undefined, RATES],
  ["with Poisson timers", UNIFORM, undefined, POISSON],
  ["with fan-out 3", `${UNIFORM} --set fanout=3`, "fanout"],
  ["between cities", "--latency cities", "cities"],
  [
    "cities, loss, graph and crash",
    `--latency cities --loss 0.05 ${GRAPH} ${CRASH}`,
    "cities loss graph crash",
  ],
];

export function hearsayNs(
  [, flags, , settings]: Row,
  nodes: number,
  backend: string,
  copy = root,
): number {
  const file = scenarioFile({ name: "bench", protocol: "push-pull", ...settings });
  return nodeRoundNs(file, `--nodes ${nodes} --period 200ms ${flags}`, backend, copy);
}

/** A loop has the faster of two runs, as WASM has. */
function fasterNs(run: () => string): number {
  return Math.min(...[run(), run()].map((text) => numberIn(text, /([\d.]+) ns a node and period/)));
}

export function nativeNs(native: Loop, [, , loop]: Row, nodes: number): number {
  return loop === undefined ? NaN : fasterNs(() => native(nodes, ...loop.split(" ")));
}

function caption(nodes: number, pairs: number): string {
  return `Push-pull with ${count(nodes)} nodes and one worker. Nanoseconds per node per period (${runsText(pairs)}).`;
}

export function eventClock({ nodes = 1e6, pairs }: Sizes): Table {
  const native = nativeLoop("push-pull-anywhere");
  const turns = Array.from({ length: pairs }, (_, turn) =>
    ROWS.map((row) =>
      inTurn(turn, {
        c: () => nativeNs(native, row, nodes),
        wasm: () => hearsayNs(row, nodes, "wasm"),
      }),
    ),
  );
  const of = (side: "c" | "wasm", row: Row) => turns.map((turn) => turn[ROWS.indexOf(row)]![side]);
  return {
    caption: caption(nodes, pairs),
    head: ["", "WASM", "C", "WASM / C", "relative to 5 % loss"],
    rows: ROWS.map((row) => [
      row[0],
      figure(of("wasm", row)),
      figure(of("c", row)),
      ratio(of("wasm", row), of("c", row)),
      row[2] === undefined ? ratio(of("wasm", row), of("wasm", LOSS)) : "",
    ]),
  };
}

export function eventsInJavaScript({ nodes = 1e6, pairs }: Sizes): Table {
  const plain = plainLoop("push-pull-anywhere");
  const rows = IN_JAVASCRIPT.map((row) => {
    const turns = Array.from({ length: pairs }, (_, turn) =>
      inTurn(turn, {
        wasm: () => hearsayNs(row, nodes, "wasm"),
        js: () => fasterNs(() => plain(nodes, row[2]!)),
        ts: () => hearsayNs(row, nodes, "ts"),
      }),
    );
    const of = (side: "wasm" | "js" | "ts") => turns.map((turn) => turn[side]);
    const wasm = of("wasm");
    const js = of("js");
    const ts = of("ts");
    return [row[0], figure(js), figure(ts), ratio(js, wasm), ratio(ts, js)];
  });
  return {
    caption: caption(nodes, pairs),
    head: ["", "plain JavaScript", "TypeScript backend", "plain / WASM", "backend / plain"],
    rows,
  };
}
