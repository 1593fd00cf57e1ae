/** Whether all commands that print the time of a round print the same time. */
import type { RoundRecord } from "../../src/records/round/record.js";
import type { RunRecord } from "../../src/records/run/record.js";
import type { TimingRow } from "../../src/records/timing/record.js";
import type { WasmRecord } from "../../src/records/wasm/record.js";
import { median, runHearsay, temporaryFolder } from "../built.ts";
import { count, inTurn, runsText, type Sizes, type Table } from "./table.ts";

type MsPerRound = Record<"wasm" | "ts", number>;

const NODES = [5e3, 2e4, 1e5];
const BACKENDS = { wasm: "WASM", ts: "TypeScript" } as const;
const NS_PER_MS = 1e6;

function msOfRun({ arms }: RunRecord, backend: keyof MsPerRound): number {
  const { trials } = arms.find((arm) => arm.backend === backend)!;
  return median(trials.map(({ loaded }) => loaded!.roundMs!));
}

function commandsFor(load: string, cwd: string): Record<string, () => MsPerRound> {
  const printed = (...args: string[]): string =>
    runHearsay([...args, "--json", "--no-report", "--quiet"], { cwd }).stdout;
  const onBoth = (msOf: (backend: keyof MsPerRound) => number): MsPerRound => ({
    wasm: msOf("wasm"),
    ts: msOf("ts"),
  });
  return {
    run: () =>
      onBoth((backend) => {
        const text = printed("run", ...load.split(" "), "--no-observe", "--backend", backend);
        return msOfRun(JSON.parse(text) as RunRecord, backend);
      }),
    bench: () => {
      const { combinations } = JSON.parse(printed("bench", "--run", load)) as RoundRecord;
      return onBoth((backend) => msOfRun(combinations[0]!.run, backend));
    },
    // `compare` is the gate's comparison, without its commits.
    gate: () => {
      const text = printed("compare", "ts", "wasm", "--run", load);
      const rows = text
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line) as TimingRow);
      const { rounds } = rows.find(({ metric }) => metric === "round")!;
      const sideMs = (letter: string): number =>
        median(rounds.map(({ quads: [quad] }) => quad!.ns[quad!.order.indexOf(letter)]!)) /
        NS_PER_MS;
      return { ts: sideMs("A"), wasm: sideMs("B") };
    },
    wasm: () => {
      const text = printed("wasm", "--engine", "node", "--run", load, "--rounds", "3");
      const [point] = (JSON.parse(text) as WasmRecord).wholeRound!.rows[0]!.points;
      return onBoth((backend) => point![backend].median / NS_PER_MS);
    },
  };
}

export function agreement({ nodes, pairs }: Sizes): Table {
  const cwd = temporaryFolder("agreement");
  const rows = (nodes === undefined ? NODES : [nodes]).flatMap((size) => {
    const load = `replica-sync --nodes ${size} --set updates=32 --loss 0.1 --workers 1`;
    const commands = commandsFor(load, cwd);
    const turns = Array.from({ length: pairs }, (_, turn) => inTurn(turn, commands));
    return (["wasm", "ts"] as const).map((backend) => {
      const times = Object.keys(commands).map((name) =>
        median(turns.map((turn) => turn[name]![backend])),
      );
      const spread = Math.max(...times) / Math.min(...times) - 1;
      const cells = times.map((ms) => ms.toPrecision(3));
      return [count(size), BACKENDS[backend], ...cells, `${(100 * spread).toFixed(0)} %`];
    });
  });
  return {
    caption: `Milliseconds per round on one worker, by command (${runsText(pairs)}). They should differ by at most 10 %.`,
    head: [
      "nodes",
      "backend",
      "`run`",
      "`bench`",
      "`gate`",
      "`wasm --engine node`",
      "largest difference",
    ],
    rows,
  };
}
