/** What `hearsay wasm` prints at its end: per part a table of at most 80 columns. */
import { moversOf } from "../../records/wasm/movers.js";
import type { WasmRecord } from "../../records/wasm/record.js";
import { formatBytes, formatCount, trimmed } from "../../shared/units.js";
import { breakEvenText, startLabel, timeText } from "../../report/documents/wasm/tables.js";
import { renderTable } from "../terminal/table.js";
import type { Column } from "../../report/table.js";

const left = (title: string): Column => ({ title, align: "left" });
const right = (title: string): Column => ({ title, align: "right" });
/** Functions and movers that are told here; the page has more. */
const TOP = 8;

export function renderWasmSummary(record: WasmRecord): string {
  return [startsText, scopesText, boundaryText, memoryText, sizeText]
    .map((text) => text(record))
    .filter((text) => text !== "")
    .join("\n\n");
}

function times(ratio: { readonly ratio: number } | null): string {
  return ratio === null ? "-" : `${trimmed(ratio.ratio)}x`;
}

function startsText({ starts }: WasmRecord): string {
  if (starts.length === 0) return "";
  const rows = starts.map((start) => {
    const of = (name: string): string =>
      timeText(start.phases.find(({ phase }) => phase === name)!.median);
    return [
      start.kernel,
      startLabel(start),
      of("compile"),
      of("first-call"),
      of("steady"),
      start.variant === "default" ? "" : times(start.overDefault),
      start.tier ?? "",
    ];
  });
  const columns = [
    left("kernel"),
    left("start"),
    right("compile"),
    right("first"),
    right("steady"),
  ];
  return [
    renderTable([...columns, right("ratio"), left("tier")], rows),
    "cold: compile, first call; warm: steady; ratio: steady over that of plain WASM",
  ].join("\n");
}

function scopesText({ scopes }: WasmRecord): string {
  if (scopes.length === 0) return "";
  const rows = scopes.map(({ kernel, scope, arms, tsOverWasm }) => {
    const [low, high] = tsOverWasm.ci95;
    const interval = low === null || high === null ? "-" : `${trimmed(low)} to ${trimmed(high)}`;
    return [
      kernel,
      scope,
      ...arms.map(({ median }) => timeText(median)),
      times(tsOverWasm),
      interval,
    ];
  });
  const columns = [left("kernel"), left("scope"), right("wasm"), right("ts"), right("ts/wasm")];
  return renderTable([...columns, right("95 % interval")], rows);
}

function boundaryText({ boundary }: WasmRecord): string {
  if (boundary.length === 0) return "";
  const rows = boundary.map((each) => [
    each.kernel,
    ...[each.wasm, each.ts].flatMap((line) =>
      line === null ? ["-", "-"] : [trimmed(line.c0), trimmed(line.c1)],
    ),
    breakEvenText(each),
    each.surelyFasterFrom === null ? "nowhere" : formatBytes(each.surelyFasterFrom),
  ]);
  const columns = [left("kernel"), ...["wasm c0", "c1", "ts c0", "c1"].map(right)];
  return [
    renderTable([...columns, left("wasm is faster"), right("surely from")], rows),
    "c0: ns a call, c1: ns a byte, of t = c0 + c1 x bytes",
  ].join("\n");
}

function memoryText({ memory }: WasmRecord): string {
  if (memory.length === 0) return "";
  const rows = memory.map((row) => [
    row.kernel,
    row.backend,
    formatCount(row.pagesBefore),
    formatCount(row.pagesAfter),
    formatCount(row.grows),
    timeText(row.grow.median),
    ...[row.liveBytes, row.externalAfter].map(formatBytes),
  ]);
  const columns = [left("kernel"), left("backend"), ...["pages", "after", "grows"].map(right)];
  return renderTable([...columns, ...["time", "live", "external"].map(right)], rows);
}

function sizeText({ size }: WasmRecord): string {
  if (size === null) return "";
  const { module, against } = size;
  const { rawBytes, gzipBytes, brotliBytes, functions } = module;
  const lines = [
    `${module.file}: ${formatCount(rawBytes)} bytes, ${formatCount(gzipBytes)} with gzip, ${formatCount(brotliBytes)} with brotli`,
  ];
  if (against === null) {
    const rows = functions
      .slice(0, TOP)
      .map(({ name, bytes }) => [name ?? "(without a name)", formatCount(bytes)]);
    lines.push(renderTable([left("largest functions"), right("bytes")], rows));
  } else {
    const movers = moversOf(against, module);
    const change = rawBytes - against.rawBytes;
    lines.push(`against ${against.file}: ${change >= 0 ? "+" : ""}${change} bytes`);
    const rows = movers
      .slice(0, TOP)
      .map(({ name, before, after }) => [name, ...[before, after].map(formatCount)]);
    if (rows.length === 0) lines.push("no function changed its size");
    else lines.push(renderTable([left("function"), right("before"), right("after")], rows));
  }
  return lines.join("\n");
}
