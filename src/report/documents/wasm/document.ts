/**
 * The `hearsay wasm` report, which compares WASM with TypeScript. Its data comes in parts, any of which may be empty:
 * - `scopes`: each kernel's time by what is included, from computing alone to a user's whole call ("end-to-end");
 * - `boundary`: each kernel's time by the number of bytes that pass between JavaScript and WASM;
 * - `starts`: start-up times, under each set of V8 flags in `variants`;
 * - `memory`: the memory that each kernel uses;
 * - `size`: the size of the WASM module, and `against`, that of another module to compare it with.
 */
import {
  charts,
  ofRecords,
  section,
  table,
  tablesOf,
  text,
  type Block,
  type ReportContent,
  type Section,
} from "../../content.js";
import type { JunitCase } from "../../formats/junit.js";
import { oldestFirst, quickNotes } from "../../heading.js";
import { formatValue, plural, pluralRange } from "../../format.js";
import type { ScopeRow, WasmRecord } from "../../../records/wasm/record.js";
import {
  boundaryCharts,
  boundaryFinding,
  firstResultText,
  kernelsChart,
  scopesChart,
  startCharts,
} from "./charts.js";
import { enginesContent } from "./engines.js";
import { csvOf, engineCases, familiesOf } from "./figures.js";
import { functionsContent } from "./function.js";
import { kernelsAnswer, speedupsOf } from "./kernels-answer.js";
import { headlineScopes, NO_WORK, partsOf, type WasmParts } from "./parts.js";
import {
  boundaryTable,
  functionsTable,
  memoryTable,
  moduleBlocks,
  moversTable,
  phasesTable,
  scopesTable,
  sizeTable,
  tiersTable,
} from "./tables.js";
import { busyNotes } from "../../busy.js";
import { sum } from "../../../shared/statistics/sum.js";

/** @param records one or more records. Each part is taken from the latest record that has it. */
export function wasmContent(
  records: readonly WasmRecord[],
  { title }: { readonly title?: string } = {},
): ReportContent {
  // A record covers hearsay's kernels, a user's function, or a comparison of engines. The headline comes from the
  // engines if there are any, then from the functions.
  let content = kernelsContent(records, title);
  const byAge = oldestFirst(records);
  const functions = byAge.filter((record) => record.function !== undefined);
  const engines = byAge.filter((record) => record.engines !== undefined);
  if (functions.length > 0) content = withFirst(functionsContent(functions, title), content);
  if (engines.length > 0) content = withFirst(enginesContent(engines, title), content);
  return { ...content, notes: [...busyNotes(records, "run"), ...content.notes] };
}

/** Merges two reports. The fields of `first`, such as its answer, replace those of `rest`. The sections are joined. */
function withFirst(first: Pick<ReportContent, "sections">, rest: ReportContent): ReportContent {
  const sections = [...first.sections, ...rest.sections];
  return { ...rest, ...first, sections, tables: tablesOf(sections) };
}

function kernelsContent(records: readonly WasmRecord[], title: string | undefined): ReportContent {
  const parts = partsOf(records.filter((record) => record.function === undefined));
  const isPartial = records.some(({ status }) => status === "partial");
  const timedCount = parts.scopes.length + parts.starts.length + parts.boundary.length;
  const checkNote =
    timedCount === 0 ? "No timings were recorded." : "All results matched before timing.";
  const sections = sectionsOf(parts);
  return {
    ...ofRecords(records, sections),
    kind: "wasm",
    question: title ?? "What does WASM gain over TypeScript, and what does it cost?",
    ...answerOf(parts),
    notes: quickNotes(records),
    state: isPartial ? "partial" : "fine",
    status: [
      `${plural(records.length, "record")}${isPartial ? ", interrupted: some rows or rounds are missing" : ""}.`,
      checkNote,
    ],
    chart:
      scopesChart(parts.scopes) ??
      kernelsChart(parts.boundary) ??
      startCharts(parts.starts)[0] ??
      boundaryCharts(parts.boundary)[0],
    terminal: () => terminalBlocks(parts),
    csv: () => csvOf(records),
    cases: () => [
      ...records.flatMap(({ scopes }) => scopes.map(scopeCase)),
      ...records.flatMap(engineCases),
    ],
    families: () => familiesOf(records),
  };
}

/** A JUnit test case. It always passes, because a kernel is recorded only if WASM and TypeScript gave equal results. */
function scopeCase({ kernel, scope, arms: backendTimes }: ScopeRow): JunitCase {
  const seconds = sum(backendTimes, ({ median }) => median) / 1e9;
  return { suite: kernel, name: scope, seconds, outcome: "passed", message: "" };
}

/** How many size rows (raw, gzip, brotli) and functions the terminal shows. */
const TERMINAL_SIZES = 3;
const TERMINAL_FUNCTIONS = 8;

const PAIRED_NOTE = "Ratios compare paired times, so they can differ from those of the medians.";

function terminalBlocks(parts: WasmParts): Block[] {
  const { starts, variants, scopes, boundary, memory, size, against } = parts;
  const headlineFirst = [
    ...headlineScopes(scopes),
    ...scopes.filter(({ scope }) => scope !== "end-to-end"),
  ];
  const measured = [
    ...table(scopesTable(headlineFirst)),
    ...(scopes.length > 0 ? [text(PAIRED_NOTE)] : []),
    ...table(boundaryTable(boundary)),
    ...table(phasesTable(starts)),
    ...table(tiersTable(starts, variants)),
    ...table(memoryTable(memory)),
  ];
  if (size === null) return measured;
  const sizes = sizeTable(size, against);
  // Without a module to compare with, list the largest functions. With one, list those whose size changed.
  const functions = against === null ? functionsTable(size) : moversTable(against, size);
  return [
    ...measured,
    text(`${sizes.caption}:`, "lead"),
    ...table({ ...sizes, rows: sizes.rows.slice(0, TERMINAL_SIZES) }),
    ...table({ ...functions, rows: functions.rows.slice(0, TERMINAL_FUNCTIONS) }),
    ...(against !== null && functions.rows.length === 0
      ? [text("No function changed in size.")]
      : []),
  ];
}

/** The headline and facts. They come from the most telling part that was measured, so the parts are tried in turn. */
function answerOf(parts: WasmParts): Pick<ReportContent, "answer" | "facts"> {
  const { scopes, size, starts, boundary } = parts;
  const endToEnd = headlineScopes(scopes);
  if (endToEnd.length > 0) return kernelsAnswer(speedupsOf(endToEnd), "end to end");
  // NO_WORK is a kernel that does nothing, and so measures only the overhead of a call.
  const largestBatches = boundary
    .filter(({ kernel, points }) => kernel !== NO_WORK && points.length > 0)
    .map(({ kernel, points }) => ({ kernel, ...points.at(-1)! }));
  if (largestBatches.length > 0) {
    const batchSize = formatValue(largestBatches[0]!.bytes, "bytes");
    return kernelsAnswer(speedupsOf(largestBatches), `for ${batchSize}`);
  }
  if (size !== null) {
    const raw = formatValue(size.rawBytes, "bytes");
    const brotli = formatValue(size.brotliBytes, "bytes");
    return { answer: `The module is ${raw} (${brotli} with brotli).` };
  }
  if (starts.length > 0) {
    const kernelStarts = starts.filter(({ kernel }) => kernel === starts[0]!.kernel);
    return { answer: `${firstResultText(kernelStarts)}.` };
  }
  // At most the NO_WORK kernel was timed.
  if (boundary.length > 0) return { answer: `${boundaryFinding(boundary[0]!)}.` };
  return { answer: "Nothing was timed." };
}

function sectionsOf(parts: WasmParts): Section[] {
  return [
    ...batchSections(parts),
    ...startSections(parts),
    ...memoryAndSizeSections(parts),
    ...section("method", "Data and method", methodOf(parts)),
  ];
}

function batchSections({ scopes, boundary }: WasmParts): Section[] {
  return [
    ...section("scopes", "Scopes", [
      text(
        "The same batch is timed in three ways: with its data already in linear memory; with its data copied in and out; and through the class that a user calls, including its checks. The headline figure uses the third timing.",
        "lead",
      ),
      ...charts("wide", [scopesChart(scopes)]),
      ...table(scopesTable(scopes)),
    ]),
    ...section("boundary", "The boundary", [
      text(
        "The fixed cost of a call, the cost per byte, and the batch size at which WASM becomes faster.",
        "lead",
      ),
      ...charts("", boundaryCharts(boundary)),
      ...table(boundaryTable(boundary)),
      ...boundary.map(({ kernel, title }) => text(`${kernel}: ${title}.`)),
    ]),
  ];
}

/** The samples of each start-up. An interrupted run has fewer than it planned. */
function startCounts({ starts }: WasmParts): number[] {
  return starts.map(({ phases }) => phases[0]!.ns.length);
}

function startSections(parts: WasmParts): Section[] {
  const { starts, variants } = parts;
  if (starts.length === 0) return [];
  return [
    ...section("phases", "Start-up phases", [
      text(
        `${pluralRange(startCounts(parts), "fresh process", "fresh processes")} per configuration. Cold and warm times are shown side by side and are never averaged.`,
        "lead",
      ),
      ...charts("", startCharts(starts)),
      ...table(phasesTable(starts)),
      text(
        "Bytes are compiled synchronously by new WebAssembly.Module. For TypeScript, the compile phase loads and runs the bundle (reading the file again), and the instantiate phase binds a memory. By default V8 compiles a WASM function on first use, so the first call includes the compile time; with lazy-off, all functions are compiled up front.",
      ),
    ]),
    ...section("tiers", "Tiers", [
      ...table(tiersTable(starts, variants)),
      ...variants.map(({ name, note }) => text(`${name}: ${note}.`)),
      text(
        "WASM tiering flags do not affect JavaScript and are not used in production, so runs with these flags are not compared with TypeScript. The tier was read in a separate process, with V8's natives syntax enabled.",
      ),
    ]),
  ];
}

function memoryAndSizeSections({ memory, size, against }: WasmParts): Section[] {
  return [
    ...section("memory", "Memory", [
      ...table(memoryTable(memory)),
      text(
        "Both backends work on a shared WebAssembly memory, which grows in place without detaching typed arrays; V8 does not count it as external memory. It grows by at least 50 % at a time and never shrinks. After dispose(), the allocator keeps the buffers that all objects share.",
      ),
    ]),
    ...section("size", "Module size", size === null ? [] : moduleBlocks(size, against)),
  ];
}

/**
 * Describes the method of each part that was timed. In the text, A and B are the two sides, WASM and TypeScript, and a
 * "quad" is four timed blocks of calls, in the order ABBA or BAAB.
 */
function methodOf(parts: WasmParts): Block[] {
  const { scopes, boundary } = parts;
  const startRounds = startCounts(parts);
  const batchRounds = [...scopes, ...boundary.flatMap(({ points }) => points)].map(
    ({ arms: [wasm] }) => wasm.ns.length,
  );
  const blocks: Block[] = [{ kind: "downloads" }];
  if (startRounds.length > 0) {
    blocks.push(
      text(
        `Start-up was timed in ${pluralRange(startRounds, "round")}. Every round started each configuration once in a fresh process, in random order. Medians have 95 % BCa bootstrap intervals, and ratios are paired by round.`,
      ),
    );
  }
  if (batchRounds.length > 0) {
    blocks.push(
      text(
        `Scopes and sizes were timed in ${pluralRange(batchRounds, "round")}. In every round, each side ran in a fresh process, with blocks interleaved ABBA or BAAB at random. Each group of four blocks gives a log ratio, and each round gives the median of these. The reported ratio comes from the mean of the medians, with a Student's t confidence interval. Lines are least-squares fits weighted by 1 / variance; their intervals widen where points do not lie on a line.`,
      ),
    );
  }
  return blocks;
}
