/**
 * The WASM report for a user's function: headline, time by size, start-up, memory and module size.
 * The two sides are WASM and TypeScript. The speed-up, `tsOverWasm`, is the TypeScript time divided by the WASM time.
 *
 * Two results of a function are optional. `why` holds the results of `--why`, which tries other builds of the module.
 * `plain` is the speed-up of a second WASM version, which ports the TypeScript line by line.
 */
import type { Boundary, WasmFunction, WasmRecord } from "../../../records/wasm/record.js";
import { isSureGain } from "../../../shared/statistics/interval.js";
import { formatBytes, formatCount } from "../../../shared/units.js";
import { logAxis, spanAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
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
import { commandText } from "../../command-text.js";
import { FACTS_MAX, type Fact } from "../../facts.js";
import { formatValue, pluralRange } from "../../format.js";
import { ratioCells, ratioFact } from "../../ratio-words.js";
import { BACKEND_LOOKS } from "../../speedups.js";
import { tableOf, type Table } from "../../table.js";
import { conditionTexts } from "../tasks/conditions.js";
import { rateCells } from "../tasks/rates.js";
import { timeText } from "../tasks/times.js";
import { causesOf, importCallLines, startText } from "./causes.js";
import { ratioChart } from "./charts.js";
import {
  boundFacts,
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

/** The timings at one input size. The size is named `bytes`, but is counted in the function's own unit. */
type Point = Boundary["points"][number];

/** The position of each side's timing in a point's `arms`. */
const ARM = { wasm: 0, ts: 1 } as const;

/** @param records must all have `function`. Each gets its own sections, and the last supplies the headline. */
export function functionsContent(
  records: readonly WasmRecord[],
  title: string | undefined,
): FunctionContent {
  const record = records.at(-1)!;
  const fn = record.function!;
  const { name, unit, notes } = fn;
  const points = pointsOf(record);
  const isTimed = points.length > 0;
  const facts = isTimed ? factsOf(fn, points) : [];
  return {
    question: title ?? `Is ${name} faster in WASM or in TypeScript?`,
    answer: isTimed
      ? (whyAnswer(fn, points.at(-1)!.tsOverWasm) ?? functionAnswer(points, unit))
      : `${name} was not timed by size.`,
    facts,
    notes: [...causesOf(fn, points), ...notes].map((line) => `Warning: ${line}`),
    status: statusLines(record, facts),
    chart: speedUpChart(fn, points),
    sections: records.flatMap((each, index) =>
      sectionsOf(each, records.length === 1 ? null : index + 1),
    ),
    terminal: () => [
      ...table(sizesTable(record)),
      ...table(ratesTable(record)),
      ...table(startsTable(record)),
      ...table(spaceTable(record)),
      ...profileBlocks(fn, null), // null selects the terminal form
      ...adviceBlocks(fn),
    ],
  };
}

/** One point per entry of the function's `sizes`, if it was timed. A record stores them as its only `boundary`. */
function pointsOf({ boundary }: WasmRecord): Point[] {
  return boundary[0]?.points ?? [];
}

/** @param facts the key figures below the headline, which the status does not repeat */
function statusLines(record: WasmRecord, facts: readonly Fact[]): string[] {
  const fn = record.function!;
  const points = pointsOf(record);
  const lines: string[] = [];
  if (record.status === "partial") lines.push("Interrupted: parts are missing.");
  if (fn.sizes.length === 0) {
    lines.push("No results were compared.");
  } else {
    const inputs = Math.min(...fn.sizes.map((size) => size.inputs));
    lines.push(`Results were equal for ${inputs} inputs at each size.`);
  }
  if (points.length > 0) {
    // `ns` holds one time per round.
    const rounds = points.map(({ arms }) => arms[ARM.wasm].ns.length);
    lines.push(
      `${pluralRange(rounds, "round")} in fresh processes, loaded by ${fn.loader}.`,
      ...conditionTexts([fn.nodeEnv], fn.isPinned),
    );
  }
  const hasPortFact = facts.some(({ name }) => name === PORT_FACT_NAME);
  if (fn.plain && !hasPortFact) {
    lines.push(
      `The line-by-line port runs at ${ratioText(fn.plain.ratio)} the speed of TypeScript.`,
    );
  }
  if (fn.isResident) lines.push("The data stayed in the module, so copying was not timed.");
  lines.push(...splitLines(fn));
  const largest = points.at(-1);
  if (largest && fn.why === undefined && !isSureGain(largest.tsOverWasm)) lines.push(whyHint(fn));
  return lines;
}

/** How a call at the largest size divides its time between the module and JavaScript. */
function splitLines(fn: WasmFunction): string[] {
  const lines = importCallLines(fn);
  const largest = fn.sizes.at(-1);
  if (largest?.shares) {
    lines.push(
      `At ${sizeText(largest.size, fn.unit)}, WASM spends about ${percent(largest.shares.computing)} of its time computing, ${percent(largest.shares.copying)} copying and ${percent(largest.shares.calling)} calling.`,
    );
  }
  if (fn.isSplitContradicted)
    lines.push(
      "The time is not split into computing and copying, because a profile contradicts that split.",
    );
  return lines;
}

/** The speed-up by size. Each build that --why recommends adds a point, at the one size at which it was timed. */
function speedUpChart(fn: WasmFunction, points: readonly Point[]): ChartWithTable | undefined {
  const builds = advisedSteps(fn).map(({ label, tsOverWasm }) => {
    return { label, points: [{ bytes: fn.why!.size, tsOverWasm }] };
  });
  const series = [{ label: fn.name, points }, ...builds];
  return ratioChart("ratio-by-size", series, fn.unit, breakEvenOf(points));
}

/** Suggests the --why command, written with no-break spaces so that it stays on one line. */
function whyHint({ path, folder }: WasmFunction): string {
  const command = commandText(["wasm", path ?? `./${folder}`, "--why"]);
  return `To find the cause: ${command.replaceAll(" ", "\u00a0")}`;
}

const PORT_FACT_NAME = "Speed-up of line-by-line port";

/** The key figures below the headline. The first is the speed-up at the largest size. */
function factsOf(fn: WasmFunction, points: readonly Point[]): Fact[] {
  const { bytes, tsOverWasm } = points.at(-1)!;
  const name = fn.why ? "WASM speed-up as written" : "WASM speed-up";
  const whyFindings = whyFacts(fn);
  const facts = [ratioFact(name, tsOverWasm, `at ${sizeText(bytes, fn.unit)}`), ...whyFindings];
  // At most one fact, on why WASM cannot win. It is shown last, and has priority over the port's fact.
  const cannotWinFacts = boundFacts(points, fn);
  const hasRoomForPort = facts.length + cannotWinFacts.length < FACTS_MAX;
  if (fn.plain && hasRoomForPort) facts.push(ratioFact(PORT_FACT_NAME, fn.plain));
  // Without findings from --why, say from which size the faster side wins.
  if (whyFindings.length === 0) facts.push(...rangeFacts(points, fn.unit));
  return [...facts, ...cannotWinFacts];
}

/** @param recordNumber goes into the sections' ids and titles. It is null if the page has only one record. */
function sectionsOf(record: WasmRecord, recordNumber: number | null): Section[] {
  const fn = record.function!;
  const { size: moduleSizes } = record;
  const isOnlyRecord = recordNumber === null;
  const idSuffix = isOnlyRecord ? "" : `-${recordNumber}`;
  const numberedSection = (id: string, name: string, blocks: readonly Block[]): Section[] => {
    const title = isOnlyRecord ? name : `${recordNumber}. ${fn.folder}: ${name}`;
    return section(`function-${id}${idSuffix}`, title, blocks);
  };
  const points = pointsOf(record);
  return [
    ...numberedSection("advice", "What to try", adviceBlocks(fn)),
    ...numberedSection("profile", "Where the time goes", profileBlocks(fn, idSuffix)),
    ...numberedSection("sizes", "Time by size", [
      ...(isOnlyRecord || points.length === 0
        ? []
        : [text(functionAnswer(points, fn.unit), "lead")]),
      ...charts("", [timesChart(points, fn.unit, idSuffix)]),
      ...table(sizesTable(record)),
      ...table(ratesTable(record)),
      ...splitLines(fn).map((line) => text(line)),
    ]),
    ...numberedSection("start", "Start-up", [...table(startsTable(record)), text(START_NOTE)]),
    ...numberedSection("space", "Memory and module", [
      ...table(spaceTable(record)),
      // `against` is another module to compare with, if the user named one.
      ...(moduleSizes === null ? [] : moduleBlocks(moduleSizes.module, moduleSizes.against)),
    ]),
  ];
}

const START_NOTE =
  "Each sample is a new process, and your program's times can differ by a factor of 2. Load time covers importing a side's code and reading, compiling and instantiating its module. A TypeScript file is compiled beforehand, and Node's own modules may be loaded already. A side has no load time if wasm-inputs.ts imports any of its files.";

const ratioText = (value: number | null): string => formatValue(value, "ratio");

// In the tables below, a column is [title, cell text of a row, "text" or "figure", title in the terminal].

function sizesTable(record: WasmRecord): Table {
  return tableOf(`Time per call by size in ${record.function!.unit}`, pointsOf(record), [
    ["Size", ({ bytes }) => formatCount(bytes), "text", "size"],
    ["TypeScript", ({ arms }) => timeText(arms[ARM.ts].median), "figure", "ts"],
    ["WASM", ({ arms }) => timeText(arms[ARM.wasm].median), "figure", "wasm"],
    ...ratioCells<Point>("Speed-up", (point) => point.tsOverWasm, "ts/wasm", "95 % interval"),
  ]);
}

/** Items or bytes per second. Only a function that declares how many a call processes has this table. */
function ratesTable(record: WasmRecord): Table | undefined {
  const { sizes, unit } = record.function!;
  const points = pointsOf(record);
  const rows = sizes
    .slice(0, points.length)
    .map((size, index) => ({ ...size, arms: points[index]!.arms }));
  const tsColumns = rateCells(rows, ({ arms }) => arms[ARM.ts].median, ["TypeScript", "ts"]);
  const wasmColumns = rateCells(rows, ({ arms }) => arms[ARM.wasm].median, ["WASM", "wasm"]);
  if (tsColumns.length === 0) return undefined;
  return tableOf(`Throughput by size in ${unit}`, rows, [
    ["Size", ({ size }) => formatCount(size), "text", "size"],
    ...tsColumns,
    ...wasmColumns,
  ]);
}

function startsTable({ function: fn }: WasmRecord): Table {
  const atSizeText = `at ${sizeText(fn!.firstCallSize ?? fn!.sizes[0]?.size ?? 0, fn!.unit)}`;
  return tableOf(
    "Start-up time: median over fresh processes, to one digit",
    fn!.starts.toReversed(),
    [
      ["Side", ({ arm: backend }) => BACKEND_LOOKS[backend].label, "text", "start"],
      ["Load", ({ load }) => (load ? startText(load) : "already loaded"), "figure", "load"],
      [
        `First call ${atSizeText}`,
        ({ firstCall }) => startText(firstCall),
        "figure",
        `first call ${atSizeText}`,
      ],
    ],
  );
}

function spaceTable({ function: fn, size: moduleSizes }: WasmRecord): Table {
  const { memory, sizes } = fn!;
  const largest = sizes.at(-1);
  const atSizeText = `at size ${formatCount(largest?.size ?? 0)}`;
  const rows = [
    ["module", moduleSizes?.module.rawBytes],
    ["module with brotli", moduleSizes?.module.brotliBytes],
    [`module ${moduleSizes?.against?.file}`, moduleSizes?.against?.rawBytes],
    ["linear memory at the start", memory?.startBytes],
    ["linear memory at the end", memory?.endBytes],
    [`JavaScript heap per TypeScript call ${atSizeText}`, largest?.allocated?.ts],
    [`JavaScript heap per WASM call ${atSizeText}`, largest?.allocated?.wasm],
  ] as const;
  const known = rows.filter(([, bytes]) => bytes !== undefined);
  return tableOf("Module size and memory use", known, [
    ["Part", ([name]) => name, "text", "space"],
    ["Size", ([, bytes]) => formatBytes(Math.round(bytes!)), "figure", ""],
  ]);
}

function timesChart(
  all: readonly Point[],
  unit: string,
  idSuffix: string,
): ChartWithTable | undefined {
  // A log axis cannot show size 0.
  const points = all.filter(({ bytes }) => bytes > 0);
  if (points.length < 2) return undefined;
  const times = points.flatMap(({ arms }) => arms.map(({ median }) => median));
  return withTable({
    id: `times-by-size${idSuffix}`,
    kind: "lines",
    title: "Time per call, by size",
    summary: "The lower line is faster. WASM times include the glue code.",
    x: spanAxis(`size in ${unit}`, "count", [points[0]!.bytes, points.at(-1)!.bytes]),
    y: logAxis("time per call", "nanoseconds", times),
    series: (["wasm", "ts"] as const).map((side) => ({
      ...BACKEND_LOOKS[side],
      points: points.map(({ bytes, arms }) => [bytes, arms[ARM[side]].median] as const),
    })),
  });
}
