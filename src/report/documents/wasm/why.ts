/**
 * Reports the findings of `hearsay wasm --why`: recommended builds, all changes tried, and profiles. Each change (a
 * "variant" in the output) is first timed alone (`why.tried`). A "step" (`why.steps`) then tests a change on top of
 * those already kept. A change's `price` is its trade-off. `isResident` means that the data stays in the module.
 */
import {
  TIME_PARTS,
  type Ratio,
  type TimePart,
  type TriedChange,
  type WasmFunction,
  type Why,
  type WhyStep,
} from "../../../records/wasm/record.js";
import { listInWords } from "../../../shared/words.js";
import { shareAxis } from "../../chart-axes.js";
import { charts, table, text, type Block } from "../../content.js";
import type { Fact } from "../../facts.js";
import { formatRange, formatValue, plural } from "../../format.js";
import { isSure, ratioCells, ratioFact } from "../../ratio-words.js";
import { tableOf, type Table } from "../../table.js";
import { sizeText, winnerText } from "./function-answer.js";

/** A recommended build: a set of changes whose speed-up over TypeScript was measured. */
interface Advised extends WhyStep {
  readonly tsOverWasm: Ratio;
  /** Its name in a chart. */
  readonly label: string;
  readonly tried: readonly TriedChange[];
}

const ratioText = (value: number | null | undefined): string => formatValue(value, "ratio");

const titlesOf = ({ tried }: Advised): string => listInWords(tried.map(({ title }) => title));

/** At most two recommendations: the best build with unchanged calling code, and the best that avoids copying. */
export function advisedSteps({ why }: WasmFunction): Advised[] {
  return (why?.steps ?? []).flatMap(({ tsOverWasm, ...step }) => {
    if (tsOverWasm === null) return [];
    const tried = step.changes.flatMap((id) => why!.tried.filter((change) => change.id === id));
    const label = step.isResident ? "without copying" : "best build";
    return [{ ...step, tsOverWasm, tried, label }];
  });
}

/**
 * The headline. Prefers the less invasive recommendation if that is enough for WASM to win.
 * @returns null if no change was confirmed
 */
export function whyAnswer(fn: WasmFunction): string | null {
  const steps = advisedSteps(fn);
  const step = steps.find(({ tsOverWasm }) => (tsOverWasm.ci95[0] ?? 0) > 1) ?? steps.at(-1);
  if (step === undefined) return null;
  const { tsOverWasm, tried } = step;
  const changes = tried.length > 2 ? plural(tried.length, "change") : titlesOf(step);
  const result = isSure(tsOverWasm) ? winnerText(tsOverWasm) : "neither side is clearly faster";
  const start = isSure(tsOverWasm) && tsOverWasm.ratio < 1 ? "Even with" : "With";
  return `${start} ${changes}, ${result} at ${sizeText(fn.why!.size, fn.unit)}.`;
}

export function whyFacts(fn: WasmFunction): Fact[] {
  const { why } = fn;
  if (why === undefined) return [];
  const steps = advisedSteps(fn).map((step) =>
    ratioFact(
      step.isResident ? "Speed-up without copying" : "Speed-up of the best build",
      step.tsOverWasm,
      titlesOf(step),
    ),
  );
  const parts = why.profiles.wasm?.parts;
  if (steps.length > 0 || parts === undefined) return steps;
  const largestPart = TIME_PARTS.toSorted((a, b) => parts[b] - parts[a])[0]!;
  return [
    {
      name: "Largest share of WASM time",
      unit: "share",
      value: parts[largestPart],
      note: PART_NAMES[largestPart],
    },
  ];
}

export function adviceBlocks(fn: WasmFunction): Block[] {
  const { why, unit, kind } = fn;
  if (why === undefined) return [];
  const steps = advisedSteps(fn);
  const failures = why.tried.flatMap((change) => {
    const failure = change.failure ?? stepOf(why, change)?.failure;
    // A variant's trade-off often explains why it failed.
    const price = change.price === null ? "" : `. Trade-off: ${change.price}`;
    return failure ? [text(`${change.title}: ${failure}${price}`, "note")] : [];
  });
  const noAdviceText =
    why.tried.length > 0
      ? "No variant was confirmed as faster, so there is no advice."
      : "No variant was tried.";
  const reason = kind === "AssemblyScript" ? "" : " hearsay does not compile this module.";
  return [
    ...table(variantsTable(why, unit)),
    ...(why.tried.length === 0 ? [] : [text(METHOD, "note")]),
    ...failures,
    ...(steps.length === 0 ? [text(noAdviceText + reason, "lead")] : []),
    ...steps.flatMap((step, at) => stepBlocks(step, steps[at - 1])),
  ];
}

const METHOD =
  "A gain of 2× halves the time. Screening times each change on its own, so its result may be noise. New rounds then test the changes one by one, on top of those already kept.";

/** @param before the previous recommendation, whose trade-offs are not repeated */
function stepBlocks(step: Advised, before: Advised | undefined): Block[] {
  const { tsOverWasm, edits, tried } = step;
  const interval = formatRange(tsOverWasm.ci95, "ratio");
  const prices = tried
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
  const order = (change: TriedChange): number => {
    const step = stepOf(why, change);
    return step === undefined ? why.steps.length : why.steps.indexOf(step);
  };
  const tried = why.tried.toSorted((a, b) => order(a) - order(b));
  const gain = (change: TriedChange) => stepOf(why, change)?.gain;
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
const TERMINAL_FUNCTIONS = 3;

const TERMINAL_NAME_CHARS = 44;

/** Truncates from the start, because the end of a name is its most specific part. */
const truncateStart = (name: string): string =>
  name.length > TERMINAL_NAME_CHARS ? `…${name.slice(1 - TERMINAL_NAME_CHARS)}` : name;
export const percent = (share: number | undefined): string =>
  share === undefined ? "–" : `${Math.round(100 * share)} %`;

/**
 * Shows where each side spends its time, by kind of work and by function.
 * @param suffix makes the id of the page's chart unique. Null selects the terminal form: no chart and fewer functions.
 */
export function profileBlocks({ why, unit }: WasmFunction, suffix: string | null): Block[] {
  const isPage = suffix !== null;
  if (why === undefined) return [];
  const { profiles, size } = why;
  const sides = SIDES.flatMap(([side, label]) =>
    profiles[side] ? [{ label, ...profiles[side] }] : [],
  );
  // The table by kind of work.
  const parts = TIME_PARTS.filter((part) => sides.some((side) => side.parts[part] >= SHARE_MIN));
  const caption = `Time breakdown for each side as written, at ${sizeText(size, unit)}`;
  const shares = tableOf(caption, parts, [
    ["Work", (part) => PART_NAMES[part], "text", "where the time goes"],
    ["TypeScript", (part) => percent(profiles.ts?.parts[part]), "figure", "ts"],
    ["WASM", (part) => percent(profiles.wasm?.parts[part]), "figure", "wasm"],
  ]);
  // The table by function.
  const hottest = sides.flatMap(({ label, functions }) =>
    functions
      .slice(0, isPage ? undefined : TERMINAL_FUNCTIONS)
      .filter(({ share }) => share >= 2 * SHARE_MIN)
      .map((profiled) => ({ label, ...profiled })),
  );
  const title = "The hottest functions. An inlined function may count as its caller";
  const functions = tableOf(title, hottest, [
    ["Side", ({ label }) => label, "text", { title: "", isHeading: true }],
    ["Function", ({ name }) => (isPage ? name : truncateStart(name)), "text", "hottest functions"],
    ["Share", ({ share }) => percent(share), "figure", "share"],
    ["Work", ({ part }) => PART_NAMES[part], "text"],
    ["Location", ({ place }) => (isPage ? place : place.split("/").at(-1)!), "text", ""],
  ]);
  // The page shows the kinds of work as a chart, which carries their table.
  const model = {
    id: `time-parts${suffix}`,
    kind: "bars",
    title: "Where each side spends its time",
    summary: `From stack samples at ${sizeText(size, unit)}.`,
    x: shareAxis("share of a call"),
    rows: sides.map(({ label }) => label),
    parts: TIME_PARTS.filter((part) => sides.some((side) => side.parts[part] > 0)).map((part) => ({
      label: PART_NAMES[part],
      values: sides.map((side) => side.parts[part]),
    })),
  } as const;
  return [
    ...(isPage && sides.length > 0 ? charts("wide", [{ model, table: shares }]) : table(shares)),
    ...table(functions),
    ...SIDES.flatMap(([side, label]) =>
      profiles[side] ? [] : [text(`${label} has no profile.`, "note")],
    ),
  ];
}
