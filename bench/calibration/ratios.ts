/** Reads the time ratios that a command prints, with their intervals, from its output with --json. */
import type { BenchRecord } from "../../src/records/bench/record.js";
import type { RunRecord } from "../../src/records/run/record.js";
import type { TimingRow } from "../../src/records/timing/record.js";
import type { Ratio, WasmRecord } from "../../src/records/wasm/record.js";
import type * as Intervals from "../../src/shared/statistics/interval.js";
import type * as Quads from "../../src/shared/statistics/quads.js";
import { PARTS } from "../../tools/speedup-ranges.ts";
import { loadBuilt } from "../built.ts";

type Named = readonly [name: string, ratio: Ratio | null];
export type Ratios = readonly (readonly [name: string, ratio: Ratio])[];

const { pairedRatio } = await loadBuilt<typeof Intervals>("statistics/interval.js");
const { roundLogRatio } = await loadBuilt<typeof Quads>("statistics/quads.js");

export function ratiosIn(json: string): Ratios {
  // `bench FILE` prints JSON Lines: a header, and then its rows. Other commands print a record or a list of them.
  const values = json.startsWith('{"') ? json.trim().split("\n") : [json];
  return values
    .flatMap((value) => JSON.parse(value) as RunRecord | BenchRecord | WasmRecord | TimingRow)
    .flatMap((value) => {
      if (value.kind === "run") return ofRun(value);
      if (value.kind === "bench") return ofBench(value);
      if (value.kind === "wasm") return ofWasm(value);
      return value.kind === "wall" ? [ofTasks(value)] : [];
    })
    .flatMap(([name, ratio]) => (ratio === null ? [] : [[name, ratio] as const]));
}

function ofRun({ scenario, comparison, arms }: RunRecord): Named[] {
  if (comparison.speedup === null) return [];
  const [wasm, ts] = ["wasm", "ts"].map(
    (name) => arms.find(({ backend }) => backend === name)!.trials,
  );
  const parts = wasm!.every(({ loaded, partMsByRound }) => loaded && partMsByRound)
    ? Object.entries(PARTS)
    : [];
  return [
    [scenario.name, comparison.speedup],
    ...parts.map(([name, timeOf]): Named => [
      `${scenario.name}, ${name}`,
      pairedRatio(ts!.map(timeOf), wasm!.map(timeOf)),
    ]),
  ];
}

function ofBench({ rows }: BenchRecord): Named[] {
  return rows.flatMap(({ id, size, arms }) =>
    arms
      .filter(({ name }) => name !== "wasm")
      .map(({ name, overWasm }): Named => [`${id} ${size} ${name}`, overWasm]),
  );
}

function ofWasm({ scopes, boundary, wholeRound, engines = [] }: WasmRecord): Named[] {
  return [
    ...scopes.map(({ kernel, scope, tsOverWasm }): Named => [`${kernel} ${scope}`, tsOverWasm]),
    ...boundary.flatMap(({ kernel, points }) =>
      points.map(({ bytes, tsOverWasm }): Named => [`${kernel} ${bytes}`, tsOverWasm]),
    ),
    ...[wholeRound ?? [], engines]
      .flat()
      .flatMap(({ name, rows }) =>
        rows.flatMap(({ label, points }) =>
          points.map(({ size, tsOverWasm }): Named => [`${name} ${size} in ${label}`, tsOverWasm]),
        ),
      ),
  ];
}

function ofTasks({ id, rounds }: TimingRow): Named {
  const ratios = rounds.map((round) => Math.exp(roundLogRatio(round)));
  const ones = ratios.map(() => 1);
  return [id, pairedRatio(ratios, ones)];
}
