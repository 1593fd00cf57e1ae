/**
 * The WASM report for a user's function: headline, time by size, time breakdown, start-up, memory and module size.
 * Besides its own WASM version, a function may have a line-by-line port of the TypeScript, whose speed-up is `plain`.
 * `why` holds the results of `--why`, which tries other builds of the module.
 */
import type { Boundary, Ratio, WasmFunction, WasmRecord } from "../../../records/wasm/record.js";
import { formatBytes, formatCount } from "../../../shared/units.js";
import { logAxis, shareAxis, spanAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import type { BarsModel, ChartWithTable } from "../../chart.js";
import {
  charts,
  section,
  table,
  text,
  type Block,
  type ReportContent,
  type Section,
} from "../../content.js";
import { commandText } from "../../command-text.js";
import { FACTS_MAX, type Fact } from "../../facts.js";
import { formatValue } from "../../format.js";
import { ratioCells, ratioFact } from "../../ratio-words.js";
import { BACKEND_LOOKS } from "../../speedups.js";
import { tableOf, type Table } from "../../table.js";
import { conditionTexts } from "../tasks/conditions.js";
import { rateCells } from "../tasks/rates.js";
import { timeText } from "../tasks/times.js";
import { ratioChart } from "./charts.js";
import {
  boundFacts,
  boundOf,
  breakEvenOf,
  functionAnswer,
  rangeFacts,
  sizeText,
} from "./function-answer.js";
import { moduleBlocks } from "./tables.js";
import { adviceBlocks, advisedSteps, percent, profileBlocks, whyAnswer, whyFacts } from "./why.js";

type FunctionContent = Pick<
  ReportContent,
  "question" | "answer" | "facts" | "status" | "chart" | "sections" | "terminal" | "notes"
>;

/** @param records must all have `function`. Each gets its own sections, and the last supplies the headline. */
export function functionsContent(
  records: readonly WasmRecord[],
  title: string | undefined,
): FunctionContent {
  const record = records.at(-1)!;
  const fn = record.function!;
  const { name, unit, notes, sizes, loader, why } = fn;
  // The timings of a user's function, one point per size, are stored as the record's first `boundary` entry.
  const points = record.boundary[0]?.points ?? [];

  // The key figures (tiles) and the status lines. A status entry that is not a string does not apply, and is dropped.
  const inputs = Math.min(...sizes.map((size) => size.inputs));
  const compared =
    sizes.length === 0
      ? "No results were compared."
      : `Results were equal for ${inputs} inputs at each size.`;
  const rounds = Math.min(...points.map(({ arms }) => arms[0].ns.length));
  const facts = points.length === 0 ? [] : factsOf(fn, points);
  const status = [
    record.status === "partial" && "Interrupted: parts are missing.",
    compared,
    ...(points.length === 0
      ? []
      : [
          `${rounds} ${rounds === 1 ? "round" : "rounds"} in fresh processes, loaded by ${loader}.`,
          ...conditionTexts([fn.nodeEnv], fn.isPinned),
        ]),
    // The port's speed-up goes here if there was no room for its tile, whose name is PLAIN_FACT.
    fn.plain &&
      facts.every(({ name: fact }) => fact !== PLAIN_FACT) &&
      `The line-by-line port runs at ${ratioText(fn.plain.ratio)} the speed of TypeScript.`,
    fn.isResident && "The data stayed in the module, so copying was not timed.",
  ];
  // One more status line suggests --why, if it has not run and WASM does not clearly win at the largest size.
  const last = points.at(-1);
  const hint = last && why === undefined && !wasmWins(last.tsOverWasm) && whyHint(fn);
  // Each build that --why recommends is one more point in the chart.
  const advisedPoints = advisedSteps(fn).map(({ label, tsOverWasm }) => {
    return { label, points: [{ bytes: why!.size, tsOverWasm }] };
  });
  return {
    question: title ?? `Is ${name} faster in WASM or in TypeScript?`,
    answer: last
      ? (whyAnswer(fn) ?? functionAnswer(points, unit))
      : `${name} was not timed by size.`,
    facts,
    notes: notes.map((line) => `Warning: ${line}`),
    status: [...status, hint].filter((line) => typeof line === "string"),
    chart: ratioChart(
      "ratio-by-size",
      [{ label: name, points }, ...advisedPoints],
      unit,
      breakEvenOf(points),
    ),
    sections: records.flatMap((each, at) => sectionsOf(each, records.length === 1 ? 0 : at + 1)),
    terminal: () => [
      ...[sizesTable, ratesTable, startsTable, spaceTable].flatMap((of) => table(of(record))),
      ...profileBlocks(fn, null), // null selects the terminal form
      ...adviceBlocks(fn),
    ],
  };
}

function wasmWins({ ratio, ci95 }: Ratio): boolean {
  return (ci95[0] ?? ratio) > 1;
}

/** Suggests the --why command, written with no-break spaces so that it stays on one line. */
function whyHint({ path, folder }: WasmFunction): string {
  const command = commandText(["wasm", path ?? `./${folder}`, "--why"]);
  return `To find the cause: ${command.replaceAll(" ", "\u00a0")}`;
}

/** The name of the tile for `fn.plain`. */
const PLAIN_FACT = "Speed-up of line-by-line port";

function factsOf(fn: WasmFunction, points: Boundary["points"]): Fact[] {
  const { bytes, tsOverWasm } = points.at(-1)!;
  const at = `at ${sizeText(bytes, fn.unit)}`;
  const whyTiles = whyFacts(fn);
  const plain = fn.plain;
  const boundTiles = boundFacts(points, fn);
  // One tile is always taken by the main speed-up.
  const hasRoom = whyTiles.length + boundTiles.length < FACTS_MAX - 1;
  return [
    ratioFact(fn.why ? "WASM speed-up as written" : "WASM speed-up", tsOverWasm, at),
    ...whyTiles,
    ...(plain && hasRoom ? [ratioFact(PLAIN_FACT, plain)] : []),
    ...(whyTiles.length === 0 ? rangeFacts(points, fn.unit) : []),
    ...boundTiles,
  ];
}

/** @param number numbers the sections' ids and titles by record, from 1. It is 0 for a page's only record. */
function sectionsOf(record: WasmRecord, number: number): Section[] {
  const fn = record.function!;
  const { size } = record;
  const suffix = number === 0 ? "" : `-${number}`;
  const part = (id: string, name: string, blocks: readonly Block[]): Section[] => {
    const title = number === 0 ? name : `${number}. ${fn.folder}: ${name}`;
    return section(`function-${id}${suffix}`, title, blocks);
  };
  const points = record.boundary[0]?.points ?? [];
  return [
    ...part("advice", "What to try", adviceBlocks(fn)),
    ...part("profile", "Where the time goes", profileBlocks(fn, suffix)),
    ...part("sizes", "Time by size", [
      ...(number === 0 || points.length === 0
        ? []
        : [text(functionAnswer(points, fn.unit), "lead")]),
      ...charts("", [timesChart(points, fn.unit, suffix), sharesChart(fn, suffix)]),
      ...table(sizesTable(record)),
      ...table(ratesTable(record)),
      text(SHARES_NOTE),
    ]),
    ...part("start", "Start-up", [...table(startsTable(record)), text(START_NOTE)]),
    ...part("space", "Memory and module", [
      ...table(spaceTable(record)),
      ...(size === null ? [] : moduleBlocks(size.module, size.against)),
    ]),
  ];
}

const SHARES_NOTE =
  "Computing is the time within the module. Calling is the cost of entering it. Copying is everything the glue code does: it converts and copies arguments and results, and allocates memory for them. The shares are measured in a separate process, and are estimates below 100 ns. The best possible ratio assumes that computing takes no time.";
const START_NOTE =
  "Each sample is a new process. Loading imports the side, and reads, compiles and instantiates its module. For a TypeScript file it includes type stripping.";
const PARTS = ["computing", "copying", "calling"] as const;

const ratioText = (value: number | null): string => formatValue(value, "ratio");

/** Positions in a point's `arms`. */
const ARM = { wasm: 0, ts: 1 } as const;

function sizesTable({ boundary, function: fn }: WasmRecord): Table {
  const { sizes, unit } = fn!;
  const all = sizes.map((size, at) => ({ ...size, point: boundary[0]?.points[at] }));
  // The table stays empty unless some size has a timing (`point`) or a breakdown of the WASM time (`shares`).
  const rows = all.some(({ point, shares }) => point ?? shares) ? all : [];
  type Row = (typeof rows)[number];
  return tableOf(`Time per call by size in ${unit}, with a breakdown of the WASM time`, rows, [
    ["Size", ({ size }) => formatCount(size), "text", "size"],
    ["TypeScript", ({ point }) => timeText(point?.arms[ARM.ts].median), "figure", "ts"],
    ["WASM", ({ point }) => timeText(point?.arms[ARM.wasm].median), "figure", "wasm"],
    ...ratioCells<Row>("Speed-up", (row) => row.point?.tsOverWasm, "ts/wasm", "95 % interval"),
    ["Computing", ({ shares }) => percent(shares?.computing), "figure", "compute"],
    ["Copying", ({ shares }) => percent(shares?.copying), "figure", "copy"],
    ["Calling", ({ shares }) => percent(shares?.calling), "figure", "call"],
    ["Best possible ratio", (row) => ratioText(boundOf(row.point?.tsOverWasm.ratio, row))],
  ]);
}

/** Only a function that declares items or bytes has this table. */
function ratesTable({ boundary, function: fn }: WasmRecord): Table | undefined {
  const points = boundary[0]?.points ?? [];
  const rows = fn!.sizes
    .slice(0, points.length)
    .map((size, at) => ({ ...size, arms: points[at]!.arms }));
  const sides = [
    rateCells(rows, ({ arms }) => arms[ARM.ts].median, ["TypeScript", "ts"]),
    rateCells(rows, ({ arms }) => arms[ARM.wasm].median, ["WASM", "wasm"]),
  ];
  if (sides[0]!.length === 0) return undefined;
  return tableOf(`Throughput by size in ${fn!.unit}`, rows, [
    ["Size", ({ size }) => formatCount(size), "text", "size"],
    ...sides.flat(),
  ]);
}

function startsTable({ function: fn }: WasmRecord): Table {
  const at = `at ${sizeText(fn!.firstCallSize ?? fn!.sizes[0]?.size ?? 0, fn!.unit)}`;
  return tableOf("Start-up time: median over fresh processes", fn!.starts.toReversed(), [
    ["Side", ({ arm: backend }) => BACKEND_LOOKS[backend].label, "text", "start"],
    ["Load", ({ load }) => timeText(load?.median), "figure", "load"],
    [
      `First call ${at}`,
      ({ firstCall }) => timeText(firstCall.median),
      "figure",
      `first call ${at}`,
    ],
  ]);
}

function spaceTable({ function: fn, size }: WasmRecord): Table {
  const { memory, sizes } = fn!;
  const largest = sizes.at(-1);
  const at = `at size ${formatCount(largest?.size ?? 0)}`;
  const rows = [
    ["module", size?.module.rawBytes],
    ["module with brotli", size?.module.brotliBytes],
    [`module ${size?.against?.file}`, size?.against?.rawBytes],
    ["linear memory at the start", memory?.startBytes],
    ["linear memory after all sizes", memory?.endBytes],
    [`JavaScript heap per TypeScript call ${at}`, largest?.allocated?.ts],
    [`JavaScript heap per WASM call ${at}`, largest?.allocated?.wasm],
  ] as const;
  const known = rows.filter(([, bytes]) => bytes !== undefined);
  return tableOf("Module size and memory use", known, [
    ["Part", ([name]) => name, "text", "space"],
    ["Size", ([, bytes]) => formatBytes(Math.round(bytes!)), "figure", ""],
  ]);
}

function timesChart(
  all: Boundary["points"],
  unit: string,
  suffix: string,
): ChartWithTable | undefined {
  const points = all.filter(({ bytes }) => bytes > 0);
  if (points.length < 2) return undefined;
  const times = points.flatMap(({ arms }) => arms.map(({ median }) => median));
  return withTable({
    id: `times-by-size${suffix}`,
    kind: "lines",
    title: "Time per call, by size",
    summary: "The lower line is faster. WASM times include the glue code.",
    x: spanAxis(`size in ${unit}`, "count", [points[0]!.bytes, points.at(-1)!.bytes]),
    y: logAxis("time per call", "nanoseconds", times),
    series: Object.values(BACKEND_LOOKS).map((look, at) => ({
      ...look,
      points: points.map((point) => [point.bytes, point.arms[at]!.median] as const),
    })),
  });
}

function sharesChart({ sizes, unit }: WasmFunction, suffix: string): ChartWithTable | undefined {
  const known = sizes.flatMap(({ size, shares }) =>
    shares ? { ...shares, label: sizeText(size, unit) } : [],
  );
  const last = known.at(-1);
  if (last === undefined) return undefined;
  const model: BarsModel = {
    id: `shares${suffix}`,
    kind: "bars",
    title: "Where WASM spends its time",
    summary: `At ${last.label}, WASM spends ${percent(last.computing)} of its time computing.`,
    x: shareAxis("share of a call"),
    rows: known.map(({ label }) => label),
    parts: PARTS.map((label) => ({ label, values: known.map((shares) => shares[label]) })),
  };
  return withTable(model, "Size");
}
