/** Shows the CPU profiles of `run`, `bench` and `gate`: a flame graph, the largest functions, and the files. */
import type { FunctionShares } from "../../records/profile.js";
import { capitalised } from "../../shared/capital.js";
import { sum } from "../../shared/statistics/sum.js";
import { PHASES } from "../../shared/trial-phases.js";
import { listInWords } from "../../shared/words.js";
import {
  folded,
  MODEL_LIMITATION,
  section,
  table,
  text,
  type Block,
  type PageContent,
  type Section,
} from "../content.js";
import { flameGraph, isOfTrial, percent, SHARE_MIN, type FlameGraph } from "../flame-graph.js";
import { formatValue, plural, unbroken } from "../format.js";
import { placeText } from "../place-text.js";
import { namesHint } from "../stripped-module.js";
import { tableOf, type ColumnDefinition, type Table } from "../table.js";

export interface ShownProfile extends Omit<FlameGraph, "hasTimes"> {
  /** What the shares are shares of. */
  readonly whole: "a call" | "the rounds" | "a trial";
  /** The largest first. */
  readonly functions: readonly FunctionShares[];
  /** The time of the whole in each version. The profile of a trial has none of its own. */
  readonly ns?: readonly number[] | undefined;
  /** Paths of the .cpuprofile files. */
  readonly files: readonly string[];
}

const FUNCTIONS_SHOWN = 10;
/** The headline and its note name this many functions. */
const FUNCTIONS_NAMED = 4;
/** Further profiles are folded on the page, and left out in the terminal. */
const PROFILES_SHOWN = 8;

/** With fewer samples, a share of 10 % is uncertain by more than three points. */
const SAMPLES_MIN = 400;

function cautionOf({ sampleCount }: ShownProfile): string {
  const isRough = sampleCount > 0 && sampleCount < SAMPLES_MIN;
  return isRough ? `, from only ${plural(sampleCount, "sample")}` : "";
}

export function functionTable(profile: ShownProfile): Table {
  const { title, whole, functions, ns, isComparison } = profile;
  const sides = isComparison ? ["Base", "Head"] : ["Time"];
  const columns = sides.flatMap((side, at): (ColumnDefinition<FunctionShares> | false)[] => [
    ns !== undefined && [side, ({ shares }) => formatValue(shares[at]! * ns[at]!, "nanoseconds")],
    // Two more columns would not fit beside the paths in a terminal.
    !isComparison && ["Share", ({ shares }) => percent(shares[at]!)],
  ]);
  const shown = functions
    .filter(({ shares }) => whole !== "a call" || Math.max(...shares) >= SHARE_MIN)
    .slice(0, FUNCTIONS_SHOWN);
  return tableOf(`${title}: self time in ${whole}${cautionOf(profile)}`, shown, [
    ["Function", placeText],
    ...columns,
    // Only a function without a place in the source needs its index to be found.
    shown.some(({ wasmIndex, line }) => wasmIndex !== undefined && line === null) && [
      "Index",
      ({ wasmIndex }) => String(wasmIndex ?? ""),
    ],
  ]);
}

function nameNotes(profiles: readonly ShownProfile[]): Block[] {
  const unplaced = profiles
    .flatMap(({ functions }) => functions.slice(0, FUNCTIONS_NAMED))
    .filter(({ wasmIndex, line }) => wasmIndex !== undefined && line === null);
  return namesHint(unplaced.map(({ name }) => name)).map((hint) => text(hint, "note"));
}

/** The share of each phase of a trial in the time of one worker, or of all. */
function phaseShares({ calls }: ShownProfile, worker?: number): (readonly [string, string])[] {
  const timeIn = (phase: string): number => {
    const totals = calls.find(({ name, parent }) => parent < 0 && name === phase)?.totals ?? [];
    return worker === undefined ? sum(totals) : (totals[worker] ?? 0);
  };
  const phases = Object.values(PHASES);
  return phases.map((phase) => [phase.slice(1, -1), percent(timeIn(phase) / sum(phases, timeIn))]);
}

const showsPhases = ({ calls, isComparison }: ShownProfile): boolean =>
  isOfTrial(calls) && !isComparison;

/** The files. Those of a trial are one for each worker, and come with its phases. */
function fileTable(profile: ShownProfile): Table {
  const phases = showsPhases(profile) ? phaseShares(profile) : [];
  return tableOf(`${profile.title}: files for Chrome DevTools or speedscope`, profile.files, [
    phases.length > 0 && ["Worker", (_, worker) => String(worker)],
    ...phases.map(([name], at): ColumnDefinition<string> => [
      capitalised(name),
      (_, worker) => phaseShares(profile, worker)[at]![1],
    ]),
    ["File", (file) => file, "text"],
  ]);
}

export function profileSection(profiles: readonly ShownProfile[]): readonly Section[] {
  const blocks = profiles.flatMap((profile, index) => {
    const { title, calls, isComparison, sampleCount, ns } = profile;
    const own = [
      flameGraph({ title, calls, isComparison, sampleCount, hasTimes: ns !== undefined }),
      ...table(functionTable(profile)),
      ...table(fileTable(profile)),
    ];
    return index < PROFILES_SHOWN ? own : [folded(title, own)];
  });
  const method =
    "Each profile was sampled in a run of its own, which affects no other result. A function's self time includes the functions that were inlined into it.";
  return section(
    "profile",
    ["Profile", "Time by function"],
    [...blocks, ...nameNotes(profiles), text(method, "note")],
  );
}

/** The terminal's form of the profiles. */
export function profileBlocks(profiles: readonly ShownProfile[]): Block[] {
  const folders = new Set(
    profiles.flatMap(({ files }) => files.map((file) => file.replace(/[^/\\]*$/, ""))),
  );
  const blocks = profiles.slice(0, PROFILES_SHOWN).flatMap((profile) => {
    const functions = functionTable(profile);
    const phases = showsPhases(profile) ? phaseShares(profile) : [];
    const phaseText = phases.map((each) => each.join(" ")).join(", ");
    return [
      text(functions.caption, "lead"),
      ...table(functions),
      ...(phases.length === 0 ? [] : [text(`Whole trial: ${phaseText}.`, "note")]),
    ];
  });
  blocks.push(...nameNotes(profiles));
  const hidden = profiles.length - PROFILES_SHOWN;
  if (hidden > 0) blocks.push(text(`The page has ${plural(hidden, "more profile")}.`, "lead"));
  return [...blocks, ...[...folders].map((folder) => text(`Profiles: ${folder}*.cpuprofile`))];
}

/** The headline about a profile: its largest function, with any that sampling cannot tell from it. A note has the next. */
function profileLead(profile: ShownProfile): NonNullable<PageContent["lead"]> {
  const { title, whole, functions, sampleCount } = profile;
  const question = "Which functions take the most time?";
  const named = functions
    .slice(0, FUNCTIONS_NAMED)
    .map((each) => ({ name: each.name || placeText(each), share: each.shares[0]! }))
    .filter(({ share }, at) => at === 0 || share >= SHARE_MIN);
  const most = named[0]?.share;
  if (most === undefined)
    return { question, answer: `${title}: no function was sampled.`, notes: [] };
  // Two standard errors: a count of samples has a variance of about its size. A count of 0 is unknown.
  const isTied = (share: number): boolean =>
    sampleCount > 0 && most - share <= 2 * Math.sqrt((most + share) / sampleCount);
  const largest = named.filter(({ share }, at) => at === 0 || isTied(share));
  const names = listInWords(largest.map(({ name }) => name));
  const shares = unbroken(listInWords(largest.map(({ share }) => percent(share))));
  const next = named.slice(largest.length).map(({ name, share }) => `${name} ${percent(share)}`);
  return {
    question,
    answer: `${title}: ${names} ${largest.length > 1 ? "take" : "takes"} the most time, ${shares} of ${whole}${cautionOf(profile)}.`,
    notes: next.length === 0 ? [] : [unbroken(`Next by self time: ${listInWords(next)}.`)],
  };
}

/**
 * Puts the profiles of a report first. They also give its headline, unless its own reports that something is amiss.
 * @param content has `profileSection` as its first section
 * @param warnings notes that also qualify the profiles
 */
export function ledByProfiles<Content extends PageContent>(
  content: Content,
  profiles: readonly ShownProfile[],
  warnings: readonly string[],
): Content {
  if (profiles.length === 0) return content;
  const { state, goals, answer } = content;
  const terminal = (): Block[] => [...profileBlocks(profiles), ...content.terminal!()];
  const isAmiss =
    state !== "fine" ||
    goals.some((goal) => goal.state !== "met") ||
    answer.includes(MODEL_LIMITATION);
  if (isAmiss) return { ...content, terminal };
  const lead = profileLead(profiles[0]!);
  const notes = [...warnings, ...lead.notes];
  return { ...content, terminal, opening: "", lead: { ...lead, notes } };
}

/**
 * The page of `bench --profile`.
 * @param profiles at least one
 */
export function profileContent(profiles: readonly ShownProfile[]): PageContent {
  return {
    kind: "profile",
    ...profileLead(profiles[0]!),
    goals: [],
    state: "fine",
    status: `${plural(profiles.length, "profile")}.`,
    origins: [],
    sections: profileSection(profiles),
    terminal: () => profileBlocks(profiles),
    // `client` names the page's script. It expects embedded data, even if there are no records.
    data: { records: [] },
    client: "client",
  };
}
