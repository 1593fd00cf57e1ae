/** Reads the data.js of github-action-benchmark: an assignment of JSON, which is parsed and never run. */
import * as z from "zod";
import { quantityIn, shortUnitMs } from "../../shared/units.js";
import { checked, parseToolJson } from "../json-text.js";

const START = /^\s*window\.BENCHMARK_DATA\s*=\s*/;

const runSchema = z.object({
  commit: z.object({
    id: z.string().min(1),
    message: z.string().nullish(),
    timestamp: z.string().nullish(),
  }),
  /** When it ran, in ms since 1970. */
  date: z.number().min(0).max(1e14),
  tool: z.string().nullish(),
  benches: z.array(z.object({ name: z.string(), unit: z.string().nullish(), value: z.unknown() })),
});
const historySchema = z.object({
  repoUrl: z.string().nullish(),
  /** The runs of each suite. */
  entries: z.record(z.string(), z.array(runSchema)),
});

type Run = z.infer<typeof runSchema>;
export type ActionHistory = z.infer<typeof historySchema>;

export function isActionHistory(start: string): boolean {
  return START.test(start);
}

/** @throws InputError if anything but JSON follows the assignment */
export function readActionHistory(name: string, text: string): ActionHistory {
  const json = text.replace(START, "").trimEnd().replace(/;$/, "");
  return checked(`${name} (github-action-benchmark)`, historySchema, parseToolJson(name, json));
}

const BYTES: Readonly<Record<string, number>> = {
  b: 1,
  bytes: 1,
  kb: 1e3,
  kib: 2 ** 10,
  mb: 1e6,
  mib: 2 ** 20,
};

function nsIn(unit: string): number | undefined {
  const short = unit.replace(/^(?:([mnu])(?:illi|ano)?)?sec(?:ond)?s?$/, "$1s");
  return shortUnitMs(short) === undefined ? undefined : quantityIn("ns", `1 ${short}`);
}

interface Cost {
  readonly cost: number;
  readonly format: "nanoseconds" | "bytes" | "number";
  /** Tells the result from others of its benchmark. */
  readonly suffix: string;
}

/**
 * With the tools customSmallerIsBetter and customBiggerIsBetter, the user chooses the direction (the action's
 * src/write.ts). If the unit suggests the other one, the cost is the plain value, or its reciprocal.
 */
function directedCostOf(value: number, unit: string, tool: Run["tool"]): Cost | undefined {
  const byUnit = costOf(value, unit);
  if (byUnit === undefined) return undefined;
  const isRate = costOf(2, unit)!.cost < costOf(1, unit)!.cost;
  if (isRate && tool === "customSmallerIsBetter")
    return { cost: value, format: "number", suffix: ` (${unit})` };
  if (!isRate && tool === "customBiggerIsBetter")
    return { cost: 1 / value, format: "number", suffix: ` (1/${unit})` };
  return { ...byUnit, suffix: byUnit.format === "bytes" ? " (size)" : "" };
}

/**
 * A value as a cost, of which less is better: a rate such as ops/sec becomes the time of one operation.
 * @returns undefined unless the unit is a time, a rate or a size
 */
function costOf(
  value: number,
  unit: string,
): { cost: number; format: "nanoseconds" | "bytes" } | undefined {
  // Go's unit may have further results after a tab.
  const [words = "", per = ""] = unit
    .split("\t", 1)[0]!
    .toLowerCase()
    .replace(/^(?:hz|[fqrt]ps)$/, "ops/s")
    .split(/\/| per /)
    .map((word) => word.trim());
  // A word beside the unit may name a statistic, as in "median ms" and "ms (p95)".
  const isUnit = (word: string): boolean => nsIn(word) !== undefined || Object.hasOwn(BYTES, word);
  const amount = words.split(/[\s(),]+/).find(isUnit) ?? "";
  const ns = nsIn(amount);
  const perNs = nsIn(per);
  if (perNs !== undefined)
    return ns === undefined ? { cost: perNs / value, format: "nanoseconds" } : undefined;
  if (ns !== undefined) return { cost: value * ns, format: "nanoseconds" };
  return Object.hasOwn(BYTES, amount)
    ? { cost: value * BYTES[amount]!, format: "bytes" }
    : undefined;
}

/**
 * The times, rates and sizes of a run, each with a name of its own. Namesakes can only be told apart by their position,
 * which means nothing once their number changes. So that number is part of the name.
 */
export function resultsOf({ benches, tool }: Run) {
  // For Go, the action stores a line with several results whole, and then each again as "NAME - UNIT" (src/extract.ts).
  const repeated = new Set(
    benches.flatMap(({ name, unit }) =>
      unit?.includes("\t") ? `${name} - ${unit.split("\t", 1)[0]!.trim()}` : [],
    ),
  );
  const known = benches.flatMap(({ name, value, unit }) => {
    const result = directedCostOf(Number(value), unit ?? "", tool);
    if (result === undefined || repeated.has(name)) return [];
    return [{ ...result, name: `${name || "unnamed"}${result.suffix}` }];
  });
  return [...Map.groupBy(known, ({ name }) => name)]
    .flatMap(([name, all]) =>
      all.length === 1
        ? all
        : all.map((one, at) => ({ ...one, name: `${name} (${at + 1} of ${all.length})` })),
    )
    .filter(({ cost }) => cost > 0 && cost < Infinity);
}

/** When the run's commit was made, in ms since 1970. An old commit may be measured late. */
export function commitTimeOf({ commit, date }: Run): number {
  return Date.parse(commit.timestamp ?? "") || date;
}

/** The units that `resultsOf` leaves out. */
export function otherUnitsOf(runs: readonly Run[]): string[] {
  const units = new Set(
    runs.flatMap(({ benches }) => benches.map(({ unit }) => unit || "no unit")),
  );
  return [...units].filter((unit) => costOf(1, unit) === undefined);
}
