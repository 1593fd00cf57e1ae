/**
 * Reports the findings of `hearsay wasm --why`, which looks for changes that make the WASM version of a user's function
 * faster. The output calls a change a "variant". The search has two stages:
 *
 * 1. Screening (`why.tried`) times each change alone.
 * 2. Each step (`why.steps`) times one promising change on top of those already kept, and keeps it if it helps.
 *
 * `--why` also profiles the two sides, WASM and TypeScript, as the user wrote them.
 */
import {
  TIME_PARTS,
  type Ratio,
  type SideProfile,
  type TimePart,
  type TriedChange,
  type WasmFunction,
  type Why,
  type WhyStep,
} from "../../../records/wasm/record.js";
import { isSure, isSureGain } from "../../../shared/statistics/interval.js";
import { listInWords } from "../../../shared/words.js";
import { shareAxis } from "../../chart-axes.js";
import type { BarsModel } from "../../chart.js";
import { charts, table, text, type Block } from "../../content.js";
import type { Fact } from "../../facts.js";
import { formatRange, formatValue, plural } from "../../format.js";
import { ratioCells, ratioFact } from "../../ratio-words.js";
import { namesHint } from "../../stripped-module.js";
import { tableOf, type Table } from "../../table.js";
import { sizeText, winnerText } from "./function-answer.js";

/** A step whose build is recommended to the user. */
interface Advised extends WhyStep {
  /** The speed-up: the TypeScript time divided by the time of this build. */
  readonly tsOverWasm: Ratio;
  /** Its name in a chart. */
  readonly label: string;
  /** Those entries of `why.tried` that this build applies. The inherited `changes` holds only their ids. */
  readonly tried: readonly TriedChange[];
}

const ratioText = (value: number | null | undefined): string => formatValue(value, "ratio");

const titlesOf = ({ tried }: Advised): string => listInWords(tried.map(({ title }) => title));

/**
 * The recommended steps, which are those that were timed against TypeScript. There are at most two: the best build with
 * unchanged calling code, then the best that avoids copying by leaving its data in the module (`isResident`).
 */
export function advisedSteps({ why }: WasmFunction): Advised[] {
  return (why?.steps ?? []).flatMap(({ tsOverWasm, ...step }) => {
    if (tsOverWasm === null) return [];
    const applied = step.changes.flatMap((id) => why!.tried.filter((change) => change.id === id));
    const label = step.isResident ? "without copying" : "best build";
    return [{ ...step, tsOverWasm, tried: applied, label }];
  });
}

/**
 * The headline. Prefers the less invasive recommendation if that is enough for WASM to win.
 * @param asWritten the speed-up at the largest size, without any change
 * @returns null if no change was confirmed, and no line needs an edit first
 */
export function whyAnswer(fn: WasmFunction, asWritten: Ratio): string | null {
  const steps = advisedSteps(fn);
  const step = steps.find(({ tsOverWasm }) => isSureGain(tsOverWasm)) ?? steps.at(-1);
  const conversions = conversionsText(fn);
  if (conversions !== null && !isSureGain(step?.tsOverWasm ?? asWritten))
    return `${conversions} Mend that first: WASM may then win.`;
  if (step === undefined) return null;
  const { tsOverWasm, tried: applied } = step;
  const changes = applied.length > 2 ? plural(applied.length, "change") : titlesOf(step);
  const result = isSure(tsOverWasm) ? winnerText(tsOverWasm) : "neither side is clearly faster";
  const start = isSure(tsOverWasm) && tsOverWasm.ratio < 1 ? "Even with" : "With";
  return `${start} ${changes}, ${result} at ${sizeText(fn.why!.size, fn.unit)}.`;
}

function conversionsText({ why }: WasmFunction): string | null {
  if (why?.conversions === undefined) return null;
  return `Hot code converts integers to f64 and back, at ${listInWords(why.conversions)}.`;
}

const INTEGER_FUNCTIONS =
  "In AssemblyScript, the functions of Math compute in f64. For integers, write min(), max(), abs(), clz() and * instead.";

/** The key figures: the speed-up of each recommended build or, without one, the work that takes WASM the most time. */
export function whyFacts(fn: WasmFunction): Fact[] {
  const { why } = fn;
  if (why === undefined) return [];
  const speedUps = advisedSteps(fn).map((step) =>
    ratioFact(
      step.isResident ? "Speed-up without copying" : "Speed-up of the best build",
      step.tsOverWasm,
      titlesOf(step),
    ),
  );
  // A profile's `parts` gives the share of the time for each kind of work in TIME_PARTS, such as "copying".
  const shares = why.profiles.wasm?.parts;
  if (speedUps.length > 0 || shares === undefined) return speedUps;
  const largestPart = TIME_PARTS.toSorted((a, b) => shares[b] - shares[a])[0]!;
  return [
    {
      name: "Largest share of WASM time",
      unit: "share",
      value: shares[largestPart],
      note: PART_NAMES[largestPart],
    },
  ];
}

/** The table of all changes, why some failed, and how to apply the recommended builds. */
export function adviceBlocks(fn: WasmFunction): Block[] {
  const { why, unit, kind } = fn;
  if (why === undefined) return [];
  const steps = advisedSteps(fn);
  const failures = why.tried.flatMap((change) => {
    const failure = change.failure ?? stepOf(why, change)?.failure;
    // A change's `price` is its trade-off, which often explains why it failed.
    const price = change.price === null ? "" : `. Trade-off: ${change.price}`;
    return failure ? [text(`${change.title}: ${failure}${price}`, "note")] : [];
  });
  const conversions = conversionsText(fn);
  const noAdviceText =
    why.tried.length > 0 ? "No variant was confirmed as faster." : "No variant was tried.";
  const reason =
    kind === "AssemblyScript" ? "" : " hearsay can only recompile AssemblyScript modules.";
  return [
    ...table(variantsTable(why, unit)),
    ...(why.tried.length === 0 ? [] : [text(METHOD, "note")]),
    ...failures,
    ...(steps.length === 0 ? [text(noAdviceText + reason, "lead")] : []),
    ...steps.flatMap((step, at) => stepBlocks(step, steps[at - 1])),
    ...(conversions === null ? [] : [text(conversions, "lead"), text(INTEGER_FUNCTIONS)]),
  ];
}

const METHOD =
  "A gain of 2× halves the time. Each change is first screened on its own, and that result may be noise. New rounds then test the changes one by one, on top of those already kept.";

/** @param before the previous recommendation, whose trade-offs are not repeated */
function stepBlocks(step: Advised, before: Advised | undefined): Block[] {
  const { tsOverWasm, edits, tried: applied } = step;
  const interval = formatRange(tsOverWasm.ci95, "ratio");
  const prices = applied
    .filter(({ id }) => !before?.changes.includes(id))
    .flatMap(({ price }) => price ?? []);
  return [
    text(
      `${before ? "Or instead, for" : "For"} ${ratioText(tsOverWasm.ratio)} the speed of TypeScript (${interval}): ${titlesOf(step)}.`,
      "lead",
    ),
    ...[...Map.groupBy(edits, ({ file }) => file)].flatMap(([file, lines]) => [
      text(`Add to ${file}:`),
      ...lines.map(({ line }) => text(line, "command")),
    ]),
    ...prices.map((price) => text(`Trade-off: ${price}`)),
  ];
}

/** The last step that tested this change, if any. */
function stepOf({ steps }: Why, { id }: TriedChange): WhyStep | undefined {
  return steps.findLast((step) => step.id === id);
}

function outcomeOf(why: Why, change: TriedChange): string {
  const step = stepOf(why, change);
  if (change.status === "same-code") return "same code";
  if (change.status === "failed" || step?.failure) return "fails";
  if (step === undefined) return "not used";
  return step.isKept ? "kept" : "not confirmed";
}

function variantsTable(why: Why, unit: string): Table {
  // The changes are listed in the order of their steps. Those that reached no step come last.
  const order = (change: TriedChange): number => {
    const step = stepOf(why, change);
    return step === undefined ? why.steps.length : why.steps.indexOf(step);
  };
  const tried = why.tried.toSorted((a, b) => order(a) - order(b));
  const gain = (change: TriedChange) => stepOf(why, change)?.gain;
  // A column is [title, cell text of a row, "text" or "figure", title in the terminal].
  return tableOf(`Gain of each variant at ${sizeText(why.size, unit)}`, tried, [
    ["Variant", ({ title }) => title, "text", "variant"],
    ["Screening", ({ firstGain }) => ratioText(firstGain), "figure", "screening"],
    ...ratioCells("Gain in new rounds", gain, "gain", "95 % interval"),
    ["Outcome", (change) => outcomeOf(why, change), "text", ""],
  ]);
}

const PART_NAMES: Readonly<Record<TimePart, string>> = {
  computing: "computing",
  copying: "copying, and other glue",
  strings: "converting strings",
  memory: "allocating and collecting",
  calling: "entering and leaving the module",
  other: "not attributed",
};
const SIDES = [
  ["ts", "TypeScript"],
  ["wasm", "WASM"],
] as const;
/** Smaller shares rest on too few samples to show. */
const SHARE_MIN = 0.005;
/** A function is listed from 1 % on, the smallest share that `percent` shows without rounding up. */
const FUNCTION_SHARE_MIN = 2 * SHARE_MIN;
/** How many functions the terminal lists for each side. */
const TERMINAL_FUNCTIONS = 3;

export const percent = (share: number | undefined): string =>
  share === undefined ? "–" : `${Math.round(100 * share)} %`;

/** The profile of one side, with the side's name. */
type LabelledProfile = SideProfile & { readonly label: string };

/**
 * Shows where each side spends its time, by kind of work and by function.
 * A page gets a chart. The terminal gets a table instead, and fewer functions.
 * @param suffix for a page, the text that makes the chart's id unique; null for the terminal
 */
export function profileBlocks(fn: WasmFunction, suffix: string | null): Block[] {
  const { why, unit, build } = fn;
  const isPage = suffix !== null;
  if (why === undefined) return [];
  const { profiles, size } = why;
  const sides = SIDES.flatMap(([side, label]) =>
    profiles[side] ? [{ label, ...profiles[side] }] : [],
  );
  const sizeLabel = sizeText(size, unit);
  const shares = workTable(profiles, sizeLabel);
  // A chart carries its own table, so the page needs no separate one.
  const workBlocks =
    isPage && sides.length > 0
      ? charts("wide", [{ model: workChart(sides, sizeLabel, suffix), table: shares }])
      : table(shares);
  const unprofiled = SIDES.filter(([side]) => !profiles[side]);
  const unplaced = (profiles.wasm?.functions ?? [])
    .filter(
      ({ place, part, share }) =>
        place === "" && part === "computing" && share >= FUNCTION_SHARE_MIN,
    )
    .map(({ name }) => name);
  return [
    ...workBlocks,
    ...table(hottestFunctionsTable(sides, isPage)),
    ...namesHint(unplaced, build?.toolchain).map((hint) => text(hint, "note")),
    ...unprofiled.map(([, label]) => text(`${label} has no profile.`, "note")),
  ];
}

/** Each side's share of time by kind of work. */
function workTable(profiles: Why["profiles"], sizeLabel: string): Table {
  const parts = TIME_PARTS.filter((part) =>
    SIDES.some(([side]) => (profiles[side]?.parts[part] ?? 0) >= SHARE_MIN),
  );
  return tableOf(`Time breakdown for each side as written, at ${sizeLabel}`, parts, [
    ["Work", (part) => PART_NAMES[part], "text", "where the time goes"],
    ["TypeScript", (part) => percent(profiles.ts?.parts[part]), "figure", "ts"],
    ["WASM", (part) => percent(profiles.wasm?.parts[part]), "figure", "wasm"],
  ]);
}

function hottestFunctionsTable(sides: readonly LabelledProfile[], isPage: boolean): Table {
  const hottest = sides.flatMap(({ label, functions }) =>
    functions
      .slice(0, isPage ? undefined : TERMINAL_FUNCTIONS)
      .filter(({ share }) => share >= FUNCTION_SHARE_MIN)
      .map((profiled) => ({ label, ...profiled })),
  );
  const title =
    "The hottest functions. Time in an inlined function may be attributed to its caller";
  return tableOf(title, hottest, [
    ["Side", ({ label }) => label, "text", { title: "", isHeading: true }],
    ["Function", ({ name }) => name, "text", "hottest functions"],
    ["Share", ({ share }) => percent(share), "deciding", "share"],
    ["Work", ({ part }) => PART_NAMES[part], "text"],
    ["Location", ({ place }) => (isPage ? place : place.split("/").at(-1)!), "text", ""],
  ]);
}

/** One stacked bar per side, with a segment for each kind of work. */
function workChart(
  sides: readonly LabelledProfile[],
  sizeLabel: string,
  suffix: string,
): BarsModel {
  return {
    id: `time-parts${suffix}`,
    kind: "bars",
    title: "Where each side spends its time",
    summary: `From stack samples at ${sizeLabel}.`,
    x: shareAxis("share of a call"),
    rows: sides.map(({ label }) => label),
    parts: TIME_PARTS.filter((part) => sides.some((side) => side.parts[part] > 0)).map((part) => ({
      label: PART_NAMES[part],
      values: sides.map((side) => side.parts[part]),
    })),
  };
}
