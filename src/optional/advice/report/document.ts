/**
 * The report of `hearsay advise`, which simulates the settings in a user's configuration files. In a record, `read` is
 * what the files say, `answers` are the simulated results, and `change` is the advised change of settings (or null),
 * with `answers` of its own. A "pause" is a simulated freeze of a healthy node. It raises an "alarm" if the system
 * takes the node for failed.
 */
import type { AdviceRecord, Answers } from "../records/record.js";
import { InputError } from "../../../shared/errors.js";
import { formatCount } from "../../../shared/units.js";
import { causeText } from "../../../report/causes.js";
import { isWorthDrawing } from "../../../report/chart-worth.js";
import type { ChartWithTable } from "../../../report/chart.js";
import {
  charts,
  ofRecords,
  table,
  text,
  type Block,
  type ReportContent,
  type Section,
} from "../../../report/content.js";
import type { DiffLine } from "../../../report/diff.js";
import { plural } from "../../../report/format.js";
import { goalText } from "../../../report/goals.js";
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
  /** The paths that the terminal's diff needs to be usable as a patch. */
  readonly patch?: PatchPaths;
  /** The host and port of each node of a Redis Cluster. They are shown only in the terminal. */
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
  // A record refers to input files by number, starting at 1.
  const nameOf: FileName = (file) => files?.[file - 1] ?? record.fileNames?.[file - 1] ?? undefined;
  const notes = record.notes.map((note) =>
    note.file === null ? note.text : `${placeText(note, nameOf)}: ${note.text}`,
  );
  const names = { nameOf, addresses };
  const hostWarnings = hostRiskTexts(record, names);
  const [headline = "", ...explanations] = conclusionsOf(record, hostWarnings);
  const [chart, ...otherCharts] = chartsOf(record);
  const sections = sectionsOf(record, nameOf, otherCharts);
  const cluster = clusterText(record);
  return {
    ...ofRecords(records, sections),
    kind: "advise",
    question: title ?? `What do these ${read.system} settings mean for ${cluster}?`,
    answer: headline,
    facts: factsOf(record),
    notes: [...explanations, ...causeNotes(record), ...stallNotes(record), ...notes],
    // With a change, the headline is about the changed settings.
    goals: change === null ? goalsOf(answers) : goalsOf(change.answers, "with the change"),
    state: stateOf(record, hostWarnings.length > 0),
    status: `${read.system} with ${cluster}: ${plural(answers.trials, "trial")} of ${read.protocol} from seed ${record.seed}.`,
    chart,
    terminal: () => terminalBlocks(record, names, patch),
    ...exportsOf(record),
  };
}

/**
 * The sentences that conclude the report, starting with the headline: the advised change if there is one, else a
 * warning about a host whose loss would break the cluster, else the outcome of the trials.
 */
function conclusionsOf(record: AdviceRecord, hostWarnings: readonly string[]): string[] {
  let outcomes: string[] = outcomeTexts(record);
  if (hostWarnings.length > 0) {
    // The warnings describe the real hosts, so they replace the simplified model's reason for a missing failover.
    outcomes = outcomes.filter((each) => each !== noFailoverText(record.answers));
  }
  if (record.change === null) return [...hostWarnings, ...outcomes, ...hostNotes(record)];
  return [...outcomes, ...hostWarnings, ...hostNotes(record)];
}

function clusterText({ read }: AdviceRecord): string {
  const count = formatCount(read.nodes);
  if (read.preset === "consul-raft") return `${count} servers`;
  if (read.preset === "consul-wan") return `${count} nodes in the WAN pool`;
  return `${count} nodes`;
}

function stateOf({ status, outcome }: AdviceRecord, hasHostRisks: boolean): ReportContent["state"] {
  if (status === "partial") return "partial";
  if (outcome === "missed" || outcome === "impossible" || hasHostRisks) return "missed";
  return outcome === "undecided" ? "undecided" : "fine";
}

/** The report's charts, starting with the one that best supports the headline. */
function chartsOf(record: AdviceRecord): ChartWithTable[] {
  const { goals } = record.answers;
  const times = timesChart(record);
  const pauses = pauseChart(record);
  const hasOnlyTimeGoals =
    goals.length > 0 && goals.every(({ measure }) => measure !== "longestPause");
  const ordered = hasOnlyTimeGoals ? [times, pauses] : [pauses, times];
  return [tradeOffChart(record), ...ordered].filter(isWorthDrawing);
}

/**
 * Explains late or missing failovers, with the advised change applied: first after the crash of one node, then after
 * the loss of a whole zone or host. If no trial fails over, `conclusionsOf` already says why.
 */
function causeNotes({ answers, change, hosts }: AdviceRecord): string[] {
  const advised = change?.answers ?? answers;
  const { causes = [], losses = [], trials } = advised;
  if (noFailoverText(advised) !== undefined) return [];
  const notes = causes.map((cause) => causeText(cause, trials));
  const hasHostWarnings = hosts !== undefined && hosts.risks.length > 0;
  for (const loss of losses) {
    // `isRead` marks the loss of a real host, read from Redis's CLUSTER NODES. The host warnings already explain it.
    if (loss.isRead && hasHostWarnings) continue;
    for (const cause of loss.causes) {
      notes.push(
        `Loss of a ${loss.unit} with ${plural(loss.nodes, "node")}. ${causeText(cause, loss.trials)}`,
      );
    }
  }
  return notes;
}

function unmodelledBlocks({ read }: AdviceRecord, nameOf: FileName): Block[] {
  const keys = read.unmodelled.map((each) => `${each.key} (${placeText(each, nameOf)})`);
  return keys.length === 0 ? [] : [text(`Not in the model: ${keys.join(", ")}.`)];
}

/** The text above the diff: the goals that the user's settings do not meet, then how to apply the change. */
function changeIntroduction({ answers, change }: AdviceRecord): string[] {
  const missed = goalsOf(answers, "your settings").filter(({ state }) => state !== "met");
  const isCommand = change?.diff[0]?.kind === "command";
  return [
    ...missed.map((goal) => goalText(goal)),
    isCommand ? "Run this on every node, then CONFIG REWRITE:" : "Make this change on every node:",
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

/** The kind of a diff line decides its colour. Commands have no prefix, and are shown as unchanged lines. */
function colouredLine(line: string): DiffLine {
  return { kind: diffLineKind(line), text: line.trimEnd() };
}

function diffLineKind(line: string): DiffLine["kind"] {
  if (line.startsWith("--- ") || line.startsWith("+++ ")) return "file";
  if (line.startsWith("@@")) return "place";
  if (line.startsWith("-")) return "removed";
  if (line.startsWith("+")) return "added";
  return "same";
}

function sectionsOf(
  record: AdviceRecord,
  nameOf: FileName,
  otherCharts: readonly ChartWithTable[],
): Section[] {
  const { change, words } = record;
  const makeSection = (id: string, title: string, blocks: readonly Block[]): Section => ({
    id,
    name: title,
    title,
    blocks,
  });
  const lines = diffLines(change?.diff ?? [], nameOf).map(colouredLine);
  const introduction = changeIntroduction(record).map((line) => text(line));
  return [
    ...(change === null
      ? []
      : [makeSection("change", "The change", [...introduction, { kind: "diff", lines }])]),
    makeSection("answers", "Answers", [
      ...failoverBlocks(record, { nameOf }),
      ...table(answersTable(record)),
      ...table(tradeOffTable(record)),
      ...charts("", otherCharts),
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
  const introduction = changeIntroduction(record).map((line, index) =>
    index === 0 ? text(line, "lead") : text(line),
  );
  const diff = diffBlocks(change?.diff ?? [], nameOf, patch);
  return [
    ...table(readTable(record, nameOf)),
    ...unmodelledBlocks(record, nameOf),
    ...table(tradeOffTable(record)),
    ...table(furtherRisksTable(record)),
    // `growth` has results for rising cluster sizes. A limit is mentioned only if the smallest already crosses it.
    ...(record.growth[0]?.crosses.length ? [text(limitText(record), "lead")] : []),
    ...failoverBlocks(record, names),
    ...(change === null ? [] : [...introduction, ...diff]),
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

const JUNIT_OUTCOMES = { met: "passed", missed: "failure", undecided: "skipped" } as const;

/** A JUnit case per goal, judged for the user's current settings. */
function goalCases({ read, answers }: AdviceRecord) {
  return goalsOf(answers).map((goal) => ({
    suite: read.system,
    name: goal.text,
    seconds: 0,
    outcome: JUNIT_OUTCOMES[goal.state],
    message: goal.state === "met" ? "" : goalText(goal),
  }));
}

/** One exported number. */
interface Figure {
  /** "Your settings" or "With the change". */
  readonly settings: string;
  readonly measure: string;
  readonly unit: "ms" | "1/week" | "B/s";
  readonly value: number | null;
}

function figuresOf(settings: string, answers: Answers): Figure[] {
  const figures: Figure[] = [];
  const add = (measure: string, unit: Figure["unit"], value: number | null): void => {
    figures.push({ settings, measure, unit, value });
  };
  for (const time of answers.times) add(time.measure, "ms", meanOf(answers, time));
  add("longestPause", "ms", answers.longestPauseMs);
  if (answers.pause) add("safePause", "ms", answers.pause.safeMs);
  // `needless` estimates the alarms that the pauses measured in the user's real cluster would raise.
  if (answers.needless) add("needlessPerWeek", "1/week", answers.needless.perWeek);
  add("bytesPerNodeSecond", "B/s", answers.bytesPerNodeSecond);
  return figures;
}

/** The data for the CSV, JUnit (`cases`) and OpenMetrics (`families`) formats. */
function exportsOf(record: AdviceRecord): Pick<ReportContent, "csv" | "cases" | "families"> {
  const { id, read } = record;
  const figures = sidesOf(record).flatMap(([settings, answers]) => figuresOf(settings, answers));
  const samples = (wantedUnit: Figure["unit"], scale: number) =>
    figures
      .filter(({ unit }) => unit === wantedUnit)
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
    cases: () => [...hostCases(record), ...goalCases(record)],
    families: () => [
      {
        name: "hearsay_advise_seconds",
        help: "Mean times from a crash to each event, and pause lengths that raise no alarm.",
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
