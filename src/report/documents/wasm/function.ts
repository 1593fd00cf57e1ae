/** The record of a user's function as a document: the answer, then times by size, shares, start, memory and size. */
import type { Boundary, Shares, WasmFunction, WasmRecord } from "../../../records/wasm/record.js";
import { formatBytes, formatCount } from "../../../shared/units.js";
import type { ChartWithTable } from "../../chart.js";
import {
  charts,
  section,
  table,
  text,
  type Block,
  type ReportContent,
  type Section,
} from "../../content.js";
import { formatValue } from "../../format.js";
import { logBounds } from "../../log-bounds.js";
import { tableOf, withShort, type Table } from "../../table.js";
import { timeText } from "../tasks/times.js";
import { ratioChart } from "./charts.js";
import { functionAnswer } from "./function-answer.js";
import { functionsTable, intervalText, moversTable, sizeTable } from "./tables.js";

type Own = Pick<
  ReportContent,
  "question" | "answer" | "status" | "chart" | "sections" | "terminal" | "notes"
>;

/** @param records all with a function. The last one gives the answer; each has its sections. */
export function functionsContent(records: readonly WasmRecord[], title: string | undefined): Own {
  const record = records.at(-1)!;
  const { name, unit, notes, sizes, loader } = record.function!;
  const points = record.boundary[0]?.points ?? [];
  const inputs = Math.min(...sizes.map((size) => size.inputs));
  const compared =
    sizes.length === 0
      ? "No results were compared"
      : `Results were equal for ${inputs} inputs at each size`;
  const rounds = Math.min(...points.map(({ arms: variants }) => variants[0].ns.length));
  const status = [
    record.status === "partial" && "Interrupted: parts are missing",
    compared,
    points.length > 0 &&
      `${rounds} ${rounds === 1 ? "round" : "rounds"} of new processes, loaded by ${loader}`,
  ];
  return {
    question: title ?? `Is ${name} faster in WASM or in TypeScript?`,
    answer: points.length === 0 ? `${name} was not timed by size.` : functionAnswer(points, unit),
    notes: notes.map((line) => `Warning: ${line}`),
    status: `${status.filter(Boolean).join(". ")}.`,
    chart: ratioChart("ratio-by-size", [{ label: name, points }], unit),
    sections: records.flatMap((each, at) => sectionsOf(each, records.length === 1 ? 0 : at + 1)),
    terminal: () => [sizesTable(record), startsTable(record), spaceTable(record)].flatMap(table),
  };
}

/** @param number the record's number if a page has several, else 0 */
function sectionsOf(record: WasmRecord, number: number): Section[] {
  const own = record.function!;
  const { size } = record;
  const suffix = number === 0 ? "" : `-${number}`;
  const part = (id: string, name: string, blocks: readonly Block[]): Section[] => {
    const title = number === 0 ? name : `${number}. ${own.folder}: ${name}`;
    return section(`function-${id}${suffix}`, [title, title], blocks);
  };
  const points = record.boundary[0]?.points ?? [];
  return [
    ...part("sizes", "Time by size", [
      ...(number === 0 || points.length === 0
        ? []
        : [text(functionAnswer(points, own.unit), "lead")]),
      ...charts("", [timesChart(points, own.unit, suffix), sharesChart(own, suffix)]),
      ...table(sizesTable(record)),
      text(SHARES),
    ]),
    ...part("start", "Start", [...table(startsTable(record)), text(START)]),
    ...part("space", "Memory and module", [
      ...table(spaceTable(record)),
      ...(size === null ? [] : table(sizeTable(size.module, size.against))),
      ...(size?.against ? table(moversTable(size.against, size.module)) : []),
      ...(size === null ? [] : table(functionsTable(size.module))),
    ]),
  ];
}

const SHARES =
  "Computing is the time within the module. Calling is the cost of entering it. Copying is all that the glue does: it converts and copies arguments and results, and allocates memory for them. The shares are measured in a separate process, and are estimates below 100 ns.";
const START =
  "Each sample is a new process. Loading imports the side, and reads, compiles and instantiates its module. For a TypeScript file it includes removing the types.";
const PARTS = ["computing", "copying", "calling"] as const;

const percent = (share: number | undefined): string =>
  share === undefined ? "–" : `${Math.round(100 * share)} %`;
const ratioText = (value: number): string => formatValue(value, "ratio");

function sizesTable({ boundary, function: own }: WasmRecord): Table {
  const { sizes, unit } = own!;
  const rows = sizes.map((size, at) => ({ ...size, point: boundary[0]?.points[at] }));
  const whole = tableOf(
    `Time of a call by size in ${unit}, and the shares of the time of WASM`,
    rows,
    [
      ["Size", ({ size }) => formatCount(size)],
      ["TypeScript", ({ point }) => timeText(point?.arms[1].median)],
      ["WASM", ({ point }) => timeText(point?.arms[0].median)],
      ["TypeScript over WASM", ({ point }) => formatValue(point?.tsOverWasm.ratio, "ratio")],
      [
        "95 % interval",
        ({ point }) => intervalText(point?.tsOverWasm.ci95 ?? [null, null], ratioText),
      ],
      ["Computing", ({ shares }) => percent(shares?.computing)],
      ["Copying", ({ shares }) => percent(shares?.copying)],
      ["Calling", ({ shares }) => percent(shares?.calling)],
    ],
  );
  return withShort(whole, {
    Size: "size",
    TypeScript: "ts",
    WASM: "wasm",
    "TypeScript over WASM": "ts/wasm",
    "95 % interval": "95 % interval",
    Computing: "compute",
    Copying: "copy",
    Calling: "call",
  });
}

function startsTable({ function: own }: WasmRecord): Table {
  const whole = tableOf("Time to start: medians of new processes", own!.starts.toReversed(), [
    ["Side", ({ arm: backend }) => (backend === "ts" ? "TypeScript" : "WASM")],
    ["Load", ({ load }) => timeText(load?.median)],
    ["First call", ({ firstCall }) => timeText(firstCall.median)],
  ]);
  return withShort(whole, { Side: "start", Load: "load", "First call": "first call" });
}

function spaceTable({ function: own, size }: WasmRecord): Table {
  const { memory, sizes } = own!;
  const largest = sizes.at(-1);
  const at = `at size ${formatCount(largest?.size ?? 0)}`;
  const rows = [
    ["module", size?.module.rawBytes],
    ["module with brotli", size?.module.brotliBytes],
    [`module ${size?.against?.file}`, size?.against?.rawBytes],
    ["linear memory at the start", memory?.startBytes],
    ["linear memory after all sizes", memory?.endBytes],
    [`JavaScript heap, a TypeScript call ${at}`, largest?.allocated?.ts],
    [`JavaScript heap, a WASM call ${at}`, largest?.allocated?.wasm],
  ] as const;
  const whole = tableOf(
    "Size of the module, and memory",
    rows.filter(([, bytes]) => bytes !== undefined),
    [
      ["Part", ([name]) => name],
      ["Size", ([, bytes]) => formatBytes(Math.round(bytes!))],
    ],
  );
  return withShort(whole, { Part: "space", Size: "" });
}

function timesChart(
  all: Boundary["points"],
  unit: string,
  suffix: string,
): ChartWithTable | undefined {
  const points = all.filter(({ bytes }) => bytes > 0);
  if (points.length < 2) return undefined;
  const times = points.flatMap(({ arms: variants }) => variants.map(({ median }) => median));
  return {
    model: {
      id: `times-by-size${suffix}`,
      kind: "lines",
      title: "Time of a call, by size",
      summary: "The lower line is faster. The time of WASM includes its glue.",
      x: {
        label: `size in ${unit}, log scale`,
        format: "count",
        scale: "log",
        min: points[0]!.bytes,
        max: points.at(-1)!.bytes,
      },
      y: {
        label: "time of a call, log scale",
        format: "nanoseconds",
        scale: "log",
        ...logBounds(times),
      },
      series: ["WASM", "TypeScript"].map((label, style) => ({
        label,
        style,
        points: points.map(
          ({ bytes, arms: variants }) => [bytes, variants[style]!.median] as const,
        ),
      })),
    },
    table: tableOf("Median time of a call", points, [
      ["Size", ({ bytes }) => formatCount(bytes)],
      ["WASM", ({ arms: variants }) => timeText(variants[0].median)],
      ["TypeScript", ({ arms: variants }) => timeText(variants[1].median)],
    ]),
  };
}

function sharesChart({ sizes, unit }: WasmFunction, suffix: string): ChartWithTable | undefined {
  const known = sizes.filter(
    (size): size is typeof size & { shares: Shares } => size.shares !== null,
  );
  if (known.length === 0) return undefined;
  const label = ({ size }: { size: number }): string => `${formatCount(size)} ${unit}`;
  const last = known.at(-1)!;
  return {
    model: {
      id: `shares${suffix}`,
      kind: "bars",
      title: "Where the time of WASM goes",
      summary: `At ${label(last)}, ${percent(last.shares.computing)} of it is computing.`,
      x: { label: "share of a call", format: "percent", scale: "linear", min: 0 },
      rows: known.map(label),
      parts: PARTS.map((part) => ({
        label: part,
        values: known.map(({ shares }) => shares[part]),
      })),
    },
    table: tableOf("Shares of the time of WASM", known, [
      ["Size", label],
      ...PARTS.map((part) => [part, ({ shares }: typeof last) => percent(shares[part])] as const),
    ]),
  };
}
