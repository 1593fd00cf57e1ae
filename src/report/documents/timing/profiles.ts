/** Renders CPU profiles: self time per function, with base and head in the same chart. */
import type { FunctionWork } from "../../../records/timing/work.js";
import { CHART_ROWS_MAX, type ChartWithTable } from "../../chart.js";
import {
  charts,
  section,
  table,
  text,
  type Block,
  type PageContent,
  type Section,
} from "../../content.js";
import { formatValue, plural } from "../../format.js";
import { tableOf, type ColumnDefinition, type Table } from "../../table.js";
import { sideTime, type Measured } from "./rows.js";
import { placeText } from "./work.js";
import { sum } from "../../../shared/statistics/sum.js";
import { zeroAxis } from "../../chart-axes.js";

type FunctionLocation = Pick<FunctionWork, "name" | "file" | "line">;

export interface ShownProfile {
  readonly name: string;
  /** The labels of the profiled versions: "Base" and "Head", or a single label if nothing is compared. */
  readonly sides: readonly string[];
  /** Slowest first. `ns[i]` is the function's self time per benchmark call on `sides[i]`. */
  readonly functions: readonly (FunctionLocation & { readonly ns: readonly number[] })[];
  /** Paths of the .cpuprofile files. */
  readonly files: readonly string[];
}

/** How many functions and profiles are shown. */
const CHART_FUNCTIONS = 8;
const TERMINAL_FUNCTIONS = 4;
const TERMINAL_PROFILES = 8;

/** The profiles of those benchmarks (rows) that have one. */
export function profilesOf(all: readonly Measured[]): readonly ShownProfile[] {
  return all.flatMap(({ row, name }): ShownProfile[] => {
    if (row.profile === undefined) return [];
    const { functions, files } = row.profile;
    const sampledBaseNs = sum(functions, (one) => one.base);
    const sampledHeadNs = sum(functions, (one) => one.head);
    const baseScale = scaleToMeasured(sampledBaseNs, sideTime(row, "base"));
    const headScale = scaleToMeasured(sampledHeadNs, sideTime(row, "head"));
    return [
      {
        name,
        sides: ["Base", "Head"],
        functions: functions.map((one) => ({
          ...one,
          ns: [baseScale * one.base, headScale * one.head],
        })),
        files: [files.base, files.head],
      },
    ];
  });
}

/**
 * The factor that makes a side's sampled times add up to its measured time per call. Base and head are profiled
 * separately, so their sampled totals are less comparable than the measured times, which were taken in alternation.
 */
function scaleToMeasured(sampledNs: number, measuredNs: number | null): number {
  if (sampledNs === 0) return 0;
  return measuredNs === null ? 1 : measuredNs / sampledNs;
}

/** A line for each of the slowest `count` functions, with two columns per side: its time and its share of the total. */
function profileTable({ name, sides, functions }: ShownProfile, count = Infinity): Table {
  type ProfiledFunction = ShownProfile["functions"][number];
  const cells = sides.flatMap((side, sideIndex): ColumnDefinition<ProfiledFunction>[] => {
    const totalNs = sum(functions, ({ ns }) => ns[sideIndex]!);
    return [
      [side, ({ ns }) => formatValue(ns[sideIndex], "nanoseconds")],
      [
        sides.length === 1 ? "Share" : `${side} share`,
        ({ ns }) => `${Math.round((100 * ns[sideIndex]!) / (totalNs || 1))} %`,
      ],
    ];
  });
  return tableOf(`${name}: self time per call, by function`, functions.slice(0, count), [
    ["Function", placeText],
    ...cells,
  ]);
}

/** Names the function whose time grew most or, if none grew, the slowest one. */
function profileSummary({ functions }: ShownProfile): string {
  // Head minus base, or 0 if there is only one side.
  const growth = ({ ns }: ShownProfile["functions"][number]): number => ns.at(-1)! - ns[0]!;
  const grown = functions.toSorted((a, b) => growth(b) - growth(a))[0];
  if (grown !== undefined && growth(grown) > 0)
    return `the time of ${placeText(grown)} grew most, by ${formatValue(growth(grown), "nanoseconds")}`;
  const [slowest] = functions;
  if (slowest === undefined) return "no function was sampled";
  return `most time goes to ${placeText(slowest)}`;
}

function profileChart(profile: ShownProfile, index: number): ChartWithTable {
  const { name, sides, functions } = profile;
  const shown = functions.slice(0, CHART_FUNCTIONS);
  const summary = profileSummary(profile);
  return {
    model: {
      id: `profile-${index + 1}`,
      title: name,
      summary,
      kind: "dots",
      x: zeroAxis("self time per call", "nanoseconds"),
      rows: shown.map((one) => one.name || placeText(one)),
      series: sides.map((label, sideIndex) => ({
        label,
        style: sideIndex,
        // A dot is a value with the two ends of its interval. Profiles have no interval, so all three are equal.
        values: shown.map(({ ns }) => [ns[sideIndex]!, ns[sideIndex]!, ns[sideIndex]!] as const),
      })),
    },
    table: profileTable(profile),
  };
}

/** @param firstChart the index of the first profile to chart; 1 if the page already shows the first at its top */
export function profileSection(
  profiles: readonly ShownProfile[],
  firstChart = 0,
): readonly Section[] {
  const files = profiles.flatMap(({ name, files: paths }) => paths.map((path) => ({ name, path })));
  return section(
    "profiles",
    ["Profiles", "Time by function"],
    [
      text(
        "V8 sampled the main thread for half a second, in a separate process. Time in built-in functions is attributed to the caller. Profiles do not affect the verdict.",
        "lead",
      ),
      ...charts("wide", profiles.slice(0, CHART_ROWS_MAX).map(profileChart).slice(firstChart)),
      ...table(
        tableOf("Flame graphs: open these files in VS Code or in Chrome's DevTools", files, [
          ["Benchmark", ({ name }) => name],
          ["File", ({ path }) => path, "text"],
        ]),
      ),
    ],
  );
}

/** The terminal's form of the profiles: a short table for each, and the folder of the .cpuprofile files. */
export function profileBlocks(profiles: readonly ShownProfile[]): Block[] {
  const folder = profiles[0]?.files[0]?.replace(/[^/\\]*$/, "");
  return [
    ...profiles
      .slice(0, TERMINAL_PROFILES)
      .flatMap((profile) => [
        text(`${profile.name}: time by function`, "lead"),
        ...table(profileTable(profile, TERMINAL_FUNCTIONS)),
      ]),
    ...(folder === undefined ? [] : [text(`Flame graphs: ${folder}*.cpuprofile`, "lead")]),
  ];
}

/**
 * The page of `bench --profile`.
 * @param profiles at least one
 */
export function profileContent(profiles: readonly ShownProfile[]): PageContent {
  const chart = profileChart(profiles[0]!, 0);
  return {
    kind: "profile",
    question: "Which functions take the most time?",
    answer: `In ${profiles[0]!.name}, ${chart.model.summary}.`,
    notes: [],
    goals: [],
    state: "fine",
    status: `${plural(profiles.length, "profile")}.`,
    origins: [],
    chart,
    sections: profileSection(profiles, 1),
    terminal: () => profileBlocks(profiles),
    // `client` names the page's script. It expects embedded data, even if there are no records.
    data: { records: [] },
    client: "client",
  };
}
