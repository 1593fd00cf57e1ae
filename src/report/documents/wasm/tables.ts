/**
 * The tables that compare the two backends, WASM and TypeScript. The records call a backend an `arm`.
 *
 * A column is written as [title, cell text of a row, "text" or "figure", title in the terminal]. The terminal leaves
 * out a column that has no title for it, and the `detail` that follows the `text` of some cells. `ratioCells` makes two
 * columns, a ratio and its interval; its last arguments are their titles in the terminal.
 */
import { moversOf } from "../../../records/wasm/movers.js";
import {
  WASM_PHASES,
  type Boundary,
  type MemoryRow,
  type ModuleSize,
  type Ratio,
  type Sampled,
  type ScopeRow,
  type WasmPhase,
  type WasmScope,
  type WasmStart,
  type WasmVariant,
} from "../../../records/wasm/record.js";
import { formatBytes, formatCount, trimmed } from "../../../shared/units.js";
import { formatRange, formatValue } from "../../format.js";
import { tableOf, type ColumnDefinition, type MarkedText, type Table } from "../../table.js";
import { sum } from "../../../shared/statistics/sum.js";
import { table, type Block } from "../../content.js";
import { ratioCells } from "../../ratio-words.js";
import { BACKEND_LOOKS } from "../../speedups.js";

/** The most functions that a table lists. */
const FUNCTIONS_MAX = 20;

/** A scope says what a time includes. The widest is a call of the kernel's class, as a user would make it. */
export const SCOPE_LABELS: Readonly<Record<WasmScope, MarkedText>> = {
  compute: { text: "compute", detail: ": data in memory" },
  call: { text: "call", detail: ": copied in and out" },
  "end-to-end": { text: "end to end", detail: ": the class" },
};

const PHASE_LABELS: Readonly<Record<WasmPhase, string>> = {
  read: "Read bytes",
  compile: "Compile",
  instantiate: "Instantiate",
  "first-call": "First call",
  steady: "Steady",
  "marshal-in": "Marshal in",
  "marshal-out": "Marshal out",
};

/** "812 µs", "3.4 ns". */
export const timeText = (ns: number): string => formatValue(ns, "nanoseconds");

const timeRange = (ends: Sampled["ci95"] | undefined): string => formatRange(ends, "nanoseconds");

const KERNEL_COLUMN: ColumnDefinition<{ readonly kernel: string }> = [
  "Kernel",
  (row) => row.kernel,
  "text",
  "kernel",
];

/** Names a start-up by its backend and its `variant`, which is a set of V8 flags: "WASM, lazy-off", "TypeScript". */
export function startLabel({ arm: backend, variant }: Pick<WasmStart, "arm" | "variant">): string {
  if (backend === "ts") return "TypeScript";
  return variant === "default" ? "WASM" : `WASM, ${variant}`;
}

export function phasesTable(starts: readonly WasmStart[]): Table {
  const caption =
    "Start-up phases: median over processes, 95 % interval (BCa). The same 16 KiB batch is timed cold (First call) and warm (Steady)";
  const phaseColumn = (name: WasmPhase): ColumnDefinition<WasmStart> => {
    const text = ({ phases }: WasmStart): MarkedText => {
      const { median, ci95 } = phases.find(({ phase }) => phase === name)!;
      return { text: timeText(median), detail: ci95.includes(null) ? "" : ` (${timeRange(ci95)})` };
    };
    const isInTerminal = ["compile", "first-call", "steady"].includes(name);
    return [PHASE_LABELS[name], text, "figure", isInTerminal ? name.replace("-", " ") : undefined];
  };
  return tableOf(caption, starts, [
    KERNEL_COLUMN,
    ["Start", startLabel, "text", "start"],
    ...WASM_PHASES.map(phaseColumn),
  ]);
}

/**
 * The time of warm WASM code under each set of V8 flags. A start's `overDefault` is this time divided by the time with
 * default flags. Its `tsOver` is the TypeScript time divided by this time, or null if the flags are not for production.
 */
export function tiersTable(starts: readonly WasmStart[], variants: readonly WasmVariant[]): Table {
  const caption =
    "V8 tiers: steady-state time relative to the default, paired by round. Only production flags are compared with TypeScript";
  const wasmStarts = starts.filter(({ arm: backend }) => backend === "wasm");
  const flags = ({ variant }: WasmStart): string =>
    variants.find(({ name }) => name === variant)?.flags.join(" ") || "none";
  const overDefault = (start: WasmStart): Ratio | null =>
    start.variant === "default" ? { ratio: 1, ci95: [null, null] } : start.overDefault;
  return tableOf(caption, wasmStarts, [
    KERNEL_COLUMN,
    ["Start", ({ variant }) => variant, "text", "start"],
    ["Flags", flags, "text"],
    ["Tier when warm", ({ tier }) => tier ?? "–", "text", "tier when warm"],
    ["Steady", ({ phases }) => timeText(phases.find(({ phase }) => phase === "steady")!.median)],
    ...ratioCells("Relative to default", overDefault, "steady/default"),
    [
      "Speed-up",
      ({ tsOver }) => (tsOver ? formatValue(tsOver.ratio, "ratio") : "not comparable"),
      "deciding",
    ],
    ["Speed-up, 95 % interval", ({ tsOver }) => formatRange(tsOver?.ci95, "ratio")],
  ]);
}

export function scopesTable(scopes: readonly ScopeRow[]): Table {
  const caption =
    "Median time per batch in three scopes. Speed-ups are paired block by block, and the headline uses the end-to-end scope";
  const rows = scopes.map((row) => ({ ...row, wasm: row.arms[0], ts: row.arms[1] }));
  return tableOf(caption, rows, [
    KERNEL_COLUMN,
    ["Scope", ({ scope }) => SCOPE_LABELS[scope], "text", "scope"],
    ["Batch", ({ bytes }) => formatBytes(bytes)],
    ["WASM", ({ wasm }) => timeText(wasm.median), "figure", "wasm"],
    ["WASM, 95 % interval", ({ wasm }) => timeRange(wasm.ci95)],
    ["TypeScript", ({ ts }) => timeText(ts.median), "figure", "ts"],
    ["TypeScript, 95 % interval", ({ ts }) => timeRange(ts.ci95)],
    ...ratioCells<ScopeRow>("Speed-up", (row) => row.tsOverWasm, "ts/wasm", "95 % interval"),
  ]);
}

/** The batch sizes at which WASM is faster: "always", "never", "above 312 B" or "below 4 KiB". */
export function breakEvenText({ breakEven }: Pick<Boundary, "breakEven">): string {
  if (breakEven === null) return "no fit";
  const { wasmFaster, bytes } = breakEven;
  if (bytes === null) return wasmFaster;
  return `${wasmFaster} ${formatBytes(Math.ceil(bytes))}`;
}

/**
 * One row per kernel and backend, with the line that was fitted to the time of a call by batch size. A kernel's
 * `Boundary` holds these lines as `wasm` and `ts`. It is named after the boundary between JavaScript and WASM.
 */
export function boundaryTable(boundary: readonly Boundary[]): Table {
  const caption =
    "Time per call, fitted as t = c0 + c1 × bytes. The exponent is b in t ~ bytes^b, for 1 KiB and above";
  const rows = boundary.flatMap((each) =>
    (["wasm", "ts"] as const).map((backend) => ({ ...each, backend, line: each[backend] })),
  );
  type Row = (typeof rows)[number];
  // A fitted c0 can be negative, which makes no sense as a cost.
  const atLeastZero = (ns: number | null): number | null => (ns !== null && ns < 0 ? 0 : ns);
  const exponent = ({ exponents, backend }: Row): string => {
    const found = exponents?.[backend];
    return found ? `${trimmed(found.b)} (${formatRange(found.ci95, "number")})` : "–";
  };
  // These two columns compare the backends, so only the WASM row fills them. The first follows from the fitted lines,
  // and the second from the confidence intervals at the measured sizes.
  const fasterText = (row: Row): string => (row.backend === "ts" ? "" : breakEvenText(row));
  const clearlyFasterText = ({ backend, surelyFasterFrom }: Row): string => {
    if (backend === "ts") return "";
    return surelyFasterFrom === null ? "nowhere" : formatBytes(surelyFasterFrom);
  };
  return tableOf(caption, rows, [
    KERNEL_COLUMN,
    ["Backend", ({ backend }) => BACKEND_LOOKS[backend].label, "text", "backend"],
    [
      "c0, per call",
      ({ line }) => (line ? timeText(atLeastZero(line.c0)!) : "–"),
      "figure",
      "per call",
    ],
    ["c0, 95 % interval", ({ line }) => formatRange(line?.c0Ci95.map(atLeastZero), "nanoseconds")],
    ["c1, per byte", ({ line }) => formatValue(line?.c1, "nanoseconds"), "figure", "per byte"],
    ["c1, 95 % interval", ({ line }) => timeRange(line?.c1Ci95)],
    ["Misfit", ({ line }) => formatValue(line?.chiSquare, "number")],
    ["Exponent, with its 95 % interval", exponent],
    ["WASM is faster", fasterText, "figure", "wasm is faster"],
    ["Clearly faster from", clearlyFasterText, "figure", "clear from"],
  ]);
}

export function memoryTable(memory: readonly MemoryRow[]): Table {
  const caption =
    "Memory use for one 8 MiB batch, end to end. Pages are 64 KiB. External means buffers outside the JavaScript heap, excluding linear memory";
  return tableOf(caption, memory, [
    KERNEL_COLUMN,
    ["Backend", ({ backend }) => BACKEND_LOOKS[backend].label, "text", "backend"],
    ["Pages before", (row) => formatCount(row.pagesBefore), "figure", "pages"],
    ["Pages after", (row) => formatCount(row.pagesAfter), "figure", "after"],
    ["Grow calls", (row) => formatCount(row.grows), "figure", "grows"],
    ["Total grow time", (row) => timeText(row.grow.median), "figure", "time"],
    ["Allocated in use", (row) => formatBytes(row.liveBytes), "figure", "live"],
    ["After dispose", (row) => formatBytes(row.liveBytesEnd)],
    ["External before", (row) => formatBytes(row.externalBefore)],
    ["External in use", (row) => formatBytes(row.externalAfter), "figure", "external"],
  ]);
}

/** The byte count for each row of the size table, by row name. */
function bytesByPart({
  rawBytes,
  gzipBytes,
  brotliBytes,
  sections,
}: ModuleSize): Map<string, number> {
  const parts = new Map([
    ["whole module", rawBytes],
    ["gzip, level 9", gzipBytes],
    ["brotli, quality 11", brotliBytes],
  ]);
  // A module may have several custom sections of one name.
  for (const [name, all] of Map.groupBy(sections, (each) => each.name))
    parts.set(
      `section ${name}`,
      sum(all, ({ bytes }) => bytes),
    );
  return parts;
}

function signed(bytes: number): string {
  return `${bytes > 0 ? "+" : bytes < 0 ? "−" : ""}${formatCount(Math.abs(bytes))}`;
}

/**
 * A module's raw and compressed size, then that of every section.
 * @param against an earlier module to compare with, if any
 */
export function sizeTable(size: ModuleSize, against: ModuleSize | null): Table {
  const now = bytesByPart(size);
  const before = against && bytesByPart(against);
  const rows = [...new Set([...now.keys(), ...(before?.keys() ?? [])])].map((name) => {
    return { name, is: now.get(name) ?? 0, was: before?.get(name) ?? 0 };
  });
  return tableOf(
    `Size of ${size.file} in bytes${against ? `, compared with ${against.file}` : ""}`,
    rows,
    [
      ["Part", ({ name }) => name, "text", "part"],
      against !== null && ["Before", ({ was }) => formatCount(was), "figure", "before"],
      ["Bytes", ({ is }) => formatCount(is), "figure", "bytes"],
      against !== null && ["Change", ({ is, was }) => signed(is - was), "deciding", "change"],
      ["Share", ({ is }) => formatValue(is / size.rawBytes, "percent")],
    ],
  );
}

export function functionsTable({ functions, file, rawBytes }: ModuleSize): Table {
  const shown = functions.slice(0, FUNCTIONS_MAX);
  return tableOf(
    `Largest ${shown.length} of ${formatCount(functions.length)} functions of ${file}`,
    shown,
    [
      ["Function", ({ name }) => name ?? "(unnamed)", "text", "largest functions"],
      ["Bytes", ({ bytes }) => formatCount(bytes), "figure", "bytes"],
      ["Share", ({ bytes }) => formatValue(bytes / rawBytes, "percent")],
    ],
  );
}

/** The functions whose size changed ("movers"). */
export function moversTable(before: ModuleSize, after: ModuleSize): Table {
  const movers = moversOf(before, after);
  const shown = movers.slice(0, FUNCTIONS_MAX);
  const caption = `Functions that changed size from ${before.file} to ${after.file}: the first ${shown.length} of ${formatCount(movers.length)}`;
  return tableOf(caption, shown, [
    ["Function", ({ name }) => name, "text", "function"],
    ["Before", (row) => formatCount(row.before), "figure", "before"],
    ["After", (row) => formatCount(row.after), "figure", "after"],
    ["Change", (row) => signed(row.after - row.before), "deciding", "change"],
  ]);
}

/** The tables of a module's size, for a page. */
export function moduleBlocks(size: ModuleSize, against: ModuleSize | null): Block[] {
  const movers = against === null ? undefined : moversTable(against, size);
  return [sizeTable(size, against), movers, functionsTable(size)].flatMap(table);
}
