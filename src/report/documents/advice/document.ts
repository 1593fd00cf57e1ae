/**
 * The report of `hearsay advise`: the answer, the advised change, the settings read, and how they scale. A record's
 * `answers` are the simulated results for the user's settings, and `change.answers` those with the change applied.
 */
import type { AdviceRecord } from "../../../records/advice/record.js";
import { InputError } from "../../../shared/errors.js";
import { formatCount } from "../../../shared/units.js";
import { causeText } from "../../causes.js";
import { isWorthDrawing } from "../../chart-worth.js";
import type { ChartWithTable } from "../../chart.js";
import {
  charts,
  ofRecords,
  table,
  text,
  type Block,
  type ReportContent,
  type Section,
} from "../../content.js";
import type { DiffLine } from "../../diff.js";
import { plural } from "../../format.js";
import { goalText } from "../../goals.js";
import { diffBlocks, diffLines, type PatchPaths } from "./diff.js";
import { factsOf, goalsOf } from "./facts.js";
import { failoverBlocks, hostNotes, hostRiskTexts, type Address, type Names } from "./hosts.js";
import { pauseChart, stallNotes, tradeOffChart, tradeOffTable } from "./risk.js";
import { answersTable, furtherRisksTable, growthTable, readTable, timesChart } from "./tables.js";
import {
  limitText,
  meanOf,
  noFailoverText,
  outcomeTexts,
  placeText,
  sidesOf,
  type FileName,
} from "./words.js";

interface Options {
  readonly title?: string;
  /** The names of the input files. They are shown only in the terminal. */
  readonly files?: readonly string[];
  readonly patch?: PatchPaths;
  readonly addresses?: readonly Address[];
}

export function adviceContent(
  records: readonly AdviceRecord[],
  { title, files, patch, addresses }: Options = {},
): ReportContent {
  if (records.length > 1)
    throw new InputError(`a report can show only one advice record, got ${records.length}`);
  const record = records[0]!;
  const { read, answers, change } = record;
  const nameOf: FileName = (file) => files?.[file - 1] ?? record.fileNames?.[file - 1] ?? undefined;
  const notes = record.notes.map((note) =>
    note.file === null ? note.text : `${placeText(note, nameOf)}: ${note.text}`,
  );
  const names = { nameOf, addresses };
  const risks = hostRiskTexts(record, names);
  // The model treats every shard like the weakest one, so prefer the explanation based on the real hosts.
  const outcomes = outcomeTexts(record).filter(
    (each) => risks.length === 0 || each !== noFailoverText(answers),
  );
  // The first text becomes the headline: an advised change if there is one, else a risky host, else the outcome.
  const texts = change === null ? [...risks, ...outcomes] : [...outcomes, ...risks];
  const [answer = "", ...explanations] = [...texts, ...hostNotes(record)];
  const [chart, ...otherCharts] = chartsOf(record);
  const sections = sectionsOf(record, nameOf, otherCharts);
  const cluster = `${formatCount(read.nodes)} ${read.preset === "consul-raft" ? "servers" : "nodes"}${read.preset === "consul-wan" ? " in the WAN pool" : ""}`;
  return {
    ...ofRecords(records, sections),
    kind: "advise",
    question: title ?? `What do these ${read.system} settings mean for ${cluster}?`,
    answer,
    facts: factsOf(record),
    notes: [...explanations, ...causeNotes(record), ...stallNotes(record), ...notes],
    // With a change, the answer is about the changed settings.
    goals: change === null ? goalsOf(answers) : goalsOf(change.answers, "with the change"),
    state: stateOf(record, risks.length > 0),
    status: `${read.system} with ${cluster}: ${plural(answers.trials, "trial")} of ${read.protocol} from seed ${record.seed}.`,
    chart,
    terminal: () => terminalBlocks(record, names, patch),
    ...exportsOf(record),
  };
}

function stateOf({ status, outcome }: AdviceRecord, hasHostRisks: boolean): ReportContent["state"] {
  if (status === "partial") return "partial";
  if (outcome === "missed" || outcome === "impossible" || hasHostRisks) return "missed";
  return outcome === "undecided" ? "undecided" : "fine";
}

/** The report's charts, starting with the one that best supports the answer. */
function chartsOf(record: AdviceRecord): ChartWithTable[] {
  const { goals } = record.answers;
  const times = timesChart(record);
  const pauses = pauseChart(record);
  const hasOnlyTimeGoals =
    goals.length > 0 && goals.every(({ measure }) => measure !== "longestPause");
  return [tradeOffChart(record), ...(hasOnlyTimeGoals ? [times, pauses] : [pauses, times])].filter(
    isWorthDrawing,
  );
}

/**
 * Explains late or missing failovers, with the advised change applied. If no trial fails over, the answer already
 * says why.
 */
function causeNotes({ answers, change, hosts }: AdviceRecord): string[] {
  const side = change?.answers ?? answers;
  const { causes = [], losses = [], trials } = side;
  if (noFailoverText(side) !== undefined) return [];
  return [
    ...causes.map((cause) => causeText(cause, trials)),
    ...losses.flatMap((loss) =>
      // `isRead` marks the loss of a real host, read from CLUSTER NODES. Skip its causes if a host warning states them.
      (loss.isRead && hosts?.risks.length ? [] : loss.causes).map(
        (cause) =>
          `Loss of a ${loss.unit} with ${plural(loss.nodes, "node")}. ${causeText(cause, loss.trials)}`,
      ),
    ),
  ];
}

function unmodelledBlocks({ read }: AdviceRecord, nameOf: FileName): Block[] {
  const keys = read.unmodelled.map((each) => `${each.key} (${placeText(each, nameOf)})`);
  return keys.length === 0 ? [] : [text(`Not in the model: ${keys.join(", ")}.`)];
}

/** The text above the diff: the goals that the user's settings do not meet, then how to apply the change. */
function changeLead({ answers, change }: AdviceRecord): Block[] {
  const missed = goalsOf(answers, "your settings").filter(({ state }) => state !== "met");
  const isCommand = change?.diff[0]?.kind === "command";
  return [
    ...missed.map((goal) => text(goalText(goal))),
    text(
      isCommand
        ? "Run this on every node, then CONFIG REWRITE:"
        : "Make this change on every node:",
    ),
  ];
}

function repeatBlocks(record: AdviceRecord): Block[] {
  const { command, pauseCommand, losses = [] } = (record.change ?? record).answers;
  return [
    text(`To repeat the trials${record.change === null ? "" : ", with the change"}:`, "lead"),
    ...[command, pauseCommand, ...losses.map((loss) => loss.command)]
      .filter((line) => line !== null)
      .map((line) => text(line, "command")),
  ];
}

/** Classifies a diff line by its prefix. Commands have no prefix, and are shown as context. */
function colouredLine(line: string): DiffLine {
  const kinds = [
    ["--- ", "file"],
    ["+++ ", "file"],
    ["@@", "place"],
    ["-", "removed"],
    ["+", "added"],
  ] as const;
  return {
    kind: kinds.find(([start]) => line.startsWith(start))?.[1] ?? "same",
    text: line.trimEnd(),
  };
}

function sectionsOf(
  record: AdviceRecord,
  nameOf: FileName,
  others: readonly ChartWithTable[],
): Section[] {
  const { change, words } = record;
  const makeSection = (id: string, title: string, blocks: readonly Block[]): Section => ({
    id,
    name: title,
    title,
    blocks,
  });
  const lines = diffLines(change?.diff ?? [], nameOf).map(colouredLine);
  return [
    ...(change === null
      ? []
      : [makeSection("change", "The change", [...changeLead(record), { kind: "diff", lines }])]),
    makeSection("answers", "Answers", [
      ...failoverBlocks(record, { nameOf }),
      ...table(answersTable(record)),
      ...table(tradeOffTable(record)),
      ...charts("", others),
      ...repeatBlocks(record),
    ]),
    makeSection("growth", "Growth", [
      text(limitText(record), "lead"),
      ...table(growthTable(record)),
    ]),
    makeSection("read", "What was read", [
      ...table(readTable(record, nameOf)),
      ...unmodelledBlocks(record, nameOf),
      text(
        "Files are numbered in the order in which they were read. This page shows only standard file names, such as etcd.yaml.",
        "note",
      ),
    ]),
    makeSection("method", "Data and method", [
      { kind: "downloads" },
      text(
        `One ${words.victim} stops after a warm-up, and its connections stay silent. A pause is safe when the timers prove it, assuming no message loss. For longer pauses the trials give the risk and its bounds. Bytes and alarms come from runs without a crash. Growth rows marked "formula" are extrapolated from the largest simulated size.`,
      ),
    ]),
  ];
}

/** The essential details that the terminal prints in addition to the headline and key figures. */
function terminalBlocks(record: AdviceRecord, names: Names, patch?: PatchPaths): Block[] {
  const { change } = record;
  const { nameOf } = names;
  // `changeLead` returns only text blocks, and at least one. The terminal shows the first in the "lead" style.
  const [lead, ...others] = changeLead(record) as [Block & { kind: "text" }, ...Block[]];
  const diff = diffBlocks(change?.diff ?? [], nameOf, patch);
  return [
    ...table(readTable(record, nameOf)),
    ...unmodelledBlocks(record, nameOf),
    ...table(tradeOffTable(record)),
    ...table(furtherRisksTable(record)),
    // The terminal mentions a limit only if the smallest size in the growth table already crosses it.
    ...(record.growth[0]?.crosses.length ? [text(limitText(record), "lead")] : []),
    ...failoverBlocks(record, names),
    ...(change === null ? [] : [text(lead.text, "lead"), ...others, ...diff]),
  ];
}

/** A JUnit case that fails if the loss of one host would break the cluster. None if the hosts are unknown. */
function hostCases(record: AdviceRecord) {
  if (record.hosts === undefined) return [];
  const message = hostRiskTexts(record, { nameOf: () => undefined }).join(" ");
  const suite = record.read.system;
  const name = "the loss of any one host is survived";
  return [{ suite, name, seconds: 0, outcome: message ? "failure" : "passed", message } as const];
}

/** The machine-readable exports. Goals are evaluated for the user's current settings. */
function exportsOf(record: AdviceRecord): Pick<ReportContent, "csv" | "cases" | "families"> {
  const { id, read } = record;
  const figures = sidesOf(record).flatMap(([settings, answers]) => [
    ...answers.times.map((time) => ({
      settings,
      measure: time.measure,
      unit: "ms",
      value: meanOf(answers, time),
    })),
    { settings, measure: "longestPause", unit: "ms", value: answers.longestPauseMs },
    ...(answers.pause
      ? [{ settings, measure: "safePause", unit: "ms", value: answers.pause.safeMs }]
      : []),
    ...(answers.needless
      ? [{ settings, measure: "needlessPerWeek", unit: "1/week", value: answers.needless.perWeek }]
      : []),
    { settings, measure: "bytesPerNodeSecond", unit: "B/s", value: answers.bytesPerNodeSecond },
  ]);
  const samples = (wanted: string, scale: number) =>
    figures
      .filter(({ unit }) => unit === wanted)
      .map(({ settings, measure, value }) => ({
        labels: { record: id, system: read.system, settings, measure },
        value: value === null ? null : value * scale,
      }));
  return {
    csv: () => ({
      columns: ["record", "system", "nodes", "settings", "measure", "unit", "value"],
      rows: figures.map(({ settings, measure, unit, value }) => [
        id,
        read.system,
        read.nodes,
        settings,
        measure,
        unit,
        value,
      ]),
    }),
    cases: () => [
      ...hostCases(record),
      ...goalsOf(record.answers).map((goal) => ({
        suite: read.system,
        name: goal.text,
        seconds: 0,
        outcome: ({ met: "passed", missed: "failure", undecided: "skipped" } as const)[goal.state],
        message: goal.state === "met" ? "" : goalText(goal),
      })),
    ],
    families: () => [
      {
        name: "hearsay_advise_seconds",
        help: "Mean times measured from a crash, and pause lengths that raise no alarm.",
        samples: samples("ms", 0.001),
      },
      {
        name: "hearsay_advise_sent_bytes",
        help: "Bytes sent per node per second.",
        samples: samples("B/s", 1),
      },
    ],
  };
}
