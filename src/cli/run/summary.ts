/** What a run prints at its end: times of the simulator, results of the protocols, the answer. */
import { styleText } from "node:util";
import type { Arm, RunRecord } from "../../records/run/record.js";
import { formatBytes, formatDuration, trimmed } from "../../shared/units.js";
import { answerOf } from "../../report/documents/run/answer.js";
import {
  detectionsOf,
  detectionTime,
  type Detection,
} from "../../report/documents/run/detections.js";
import { prepareRuns, spreadsNothing, type Run } from "../../report/documents/run/runs.js";
import { goalLine } from "../terminal/goal-lines.js";
import { measureTables } from "./measures.js";
import { filledOnly, renderTable, wrapped } from "../terminal/table.js";
import { hasBothBackends } from "../../report/documents/run/status.js";
import type { Column } from "../../report/table.js";

/** What the protocol did. Both backends end in the same state, so a scenario has one row. */
const RESULTS: readonly Column[] = [
  { title: "scenario", align: "left" },
  { title: "to 99 %", align: "right" },
  { title: "to 100 %", align: "right" },
  { title: "msgs/node", align: "right" },
  { title: "bytes/node", align: "right" },
];

/** How fast this machine simulated it. */
const TIMES: readonly Column[] = [
  { title: "scenario", align: "left" },
  { title: "backend", align: "left" },
  { title: "trial time", align: "right" },
  { title: "ns/node/round", align: "right" },
  { title: "ns/message", align: "right" },
];

/** What detectors came to. */
const DETECTIONS: readonly Column[] = [
  { title: "detector", align: "left" },
  { title: "first knows", align: "right" },
  { title: "all know", align: "right" },
  { title: "false/h", align: "right" },
  { title: "by slow", align: "right" },
  { title: "flaps/h", align: "right" },
  { title: "B/node/s", align: "right" },
];

const RATES =
  "per node and hour: live nodes taken for dead, how often by a slow node, and how\noften this was taken back";

/** Who pays for it, where peers are not uniform or stand in zones. */
const BURDENS: readonly Column[] = [
  { title: "scenario", align: "left" },
  { title: "load p99", align: "right" },
  { title: "load max", align: "right" },
  { title: "top 1 %", align: "right" },
  { title: "cross-DC bytes", align: "right" },
  { title: "share", align: "right" },
  { title: "cross-rack", align: "right" },
];

const NS_PER_MS = 1e6;
const VERDICTS: readonly Column[] = [
  { title: "scenario", align: "left" },
  { title: "wasm is", align: "right" },
  { title: "95 % interval", align: "right" },
  { title: "digests", align: "left" },
  { title: "run", align: "left" },
];

/** Means over the trials. The answer comes last, and the results stand right above it. */
export function renderSummary(
  records: readonly RunRecord[],
  stream: NodeJS.WritableStream,
): string {
  const runs = prepareRuns(records);
  const bold = (text: string): string => styleText("bold", text, { stream });
  const tables = [...timeTables(records), ...resultTables(runs)].filter((table) => table !== "");
  const goals = records.flatMap((record) =>
    (record.goals ?? []).map((goal) => {
      const line = goalLine(goal);
      return records.length === 1 ? line : `${record.scenario.name} ${line}`;
    }),
  );
  const { sentence, notes } = answerOf(runs);
  return [
    ...tables.map((table) => table.replace(/^.*/, bold)),
    ...(goals.length === 0 ? [] : [goals.join("\n")]),
    [bold(wrapped(sentence)), ...notes.map(wrapped)].join("\n"),
  ].join("\n\n");
}

/** How long this machine simulated each run, and how the backends compare. */
function timeTables(records: readonly RunRecord[]): string[] {
  const backends = new Set(records.flatMap(({ arms }) => arms.map(({ backend }) => backend)));
  const times = records.flatMap(({ scenario, arms }) =>
    arms
      .filter(({ trials }) => trials.length > 0)
      .map((arm) => [
        scenario.name,
        backends.size > 1 ? arm.backend : "-",
        meanText(arm.summary["elapsedMs"]?.mean, formatDuration),
        meanText(arm.summary["nsPerNodeRound"]?.mean, trimmed),
        messageTime(arm),
      ]),
  );
  return [
    renderTable(...filledOnly(TIMES, times)),
    renderTable(...filledOnly(VERDICTS, records.filter(hasVerdict).map(verdictRow))),
  ];
}

/** What the protocols did, the figures that all models have last. */
function resultTables(runs: readonly Run[]): string[] {
  const burdened = runs
    .map(({ record }) => record)
    .filter(({ scenario: { network } }) => "selection" in network || "dcs" in network);
  const detections = detectionsOf(runs).map(detectionRow);
  return [
    ...measureTables(runs),
    renderTable(...filledOnly(BURDENS, burdened.map(burdenRow))),
    renderTable(...filledOnly(RESULTS, runs.flatMap(resultRow))),
    detections.length > 0 ? `${renderTable(DETECTIONS, detections)}\n${RATES}` : "",
  ];
}

function meanText(value: number | null | undefined, format: (value: number) => string): string {
  return value === null || value === undefined ? "-" : format(value);
}

/** Times, copies and bytes of one run; no row without a trial. */
function resultRow(run: Run): string[][] {
  const { scenario, arms } = run.record;
  const summary = arms.find(({ trials }) => trials.length > 0)?.summary;
  if (summary === undefined) return [];
  const mean = (metric: string, format: (value: number) => string): string =>
    meanText(summary[metric]?.mean, format);
  const isTimed = scenario.clock.kind === "event";
  const [prefix, format] = isTimed
    ? (["latencyMsTo", formatDuration] as const)
    : (["roundsTo", (rounds: number) => `${trimmed(rounds)} r`] as const);
  // What a run without a rumor "covered" in its first step says nothing.
  const hasRumor = !spreadsNothing(run);
  const requests = (summary["requests"]?.mean ?? 0) / scenario.nodes;
  return [
    [
      scenario.name,
      hasRumor ? mean(`${prefix}99`, format) : "-",
      hasRumor ? mean(`${prefix}100`, format) : "-",
      // Copies of the rumor; without a rumor, every message.
      mean("messagesPerNode", (copies) => trimmed(hasRumor ? copies : copies + requests)),
      mean("bytesPerNode", formatBytes),
    ],
  ];
}

function detectionRow(detection: Detection): string[] {
  const { name, alarmRate, slowAlarmRate, flapRate, bytesPerNodeSecond } = detection;
  return [
    name,
    detectionTime(detection, "firstMs"),
    detectionTime(detection, "allMs"),
    ...[alarmRate, slowAlarmRate, flapRate].map((rate) => trimmed(rate)),
    bytesPerNodeSecond === null ? "-" : formatBytes(bytesPerNodeSecond),
  ];
}

/** Load per node of the traced trial, and what crosses zones: means over the first arm's trials. */
function burdenRow({ scenario, observed, arms }: RunRecord): string[] {
  const mean = (metric: string): number | null | undefined => arms[0]?.summary[metric]?.mean;
  const percent = (share: number): string => `${trimmed(100 * share)} %`;
  return [
    scenario.name,
    meanText(observed?.load.p99, trimmed),
    meanText(observed?.load.max, trimmed),
    meanText(observed?.load.topShare, percent),
    meanText(mean("crossDcBytes"), formatBytes),
    meanText(mean("crossDcShare"), percent),
    meanText(mean("crossRackShare"), percent),
  ];
}

/** false: one backend, whole, with nothing to compare it with. */
function hasVerdict({ agreement, comparison, status }: RunRecord): boolean {
  return comparison.speedup !== null || agreement.digestsEqual !== null || status !== "complete";
}

/** Wall time of a message that was delivered, whatever it carried; "-" where none was. */
function messageTime({ summary }: Arm): string {
  const [ms = 0, messages = 0, requests = 0, lost = 0] = [
    "elapsedMs",
    "messages",
    "requests",
    "lost",
  ].map((name) => summary[name]?.mean ?? 0);
  const delivered = messages + requests - lost;
  return delivered > 0 ? trimmed((ms * NS_PER_MS) / delivered) : "-";
}

/** How the backends compare: speed with its 95 % interval, digests, and what is missing. */
function verdictRow({ scenario, arms, agreement, comparison, status }: RunRecord): string[] {
  const { speedup } = comparison;
  const [low, high] = speedup?.ci95 ?? [null, null];
  const digests = hasBothBackends({ arms }) ? agreement.digestsEqual : null;
  const isSure = low !== null && high !== null && (low > 1 || high < 1);
  return [
    scenario.name,
    speedup === null ? "-" : isSure ? `${trimmed(speedup.ratio)}x as fast` : "not certain",
    !isSure ? "-" : `${trimmed(low)} to ${trimmed(high)}`,
    digests === null ? "-" : digests ? "equal" : "DIFFER",
    status === "complete" ? "-" : status,
  ];
}
