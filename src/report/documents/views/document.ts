/**
 * The report of `hearsay views`, which compares peer sampling protocols. A node's view is its list of peers, and an
 * overlay is the graph of all views under one protocol. A trial measures this graph as the rounds pass (`points`), and
 * may then crash many nodes and count the dead links to them (`healing`).
 */
import {
  charts,
  ofRecords,
  section,
  table,
  text,
  type Block,
  type ReportContent,
  type Section,
} from "../../content.js";
import type { Csv } from "../../formats/csv.js";
import type { JunitCase } from "../../formats/junit.js";
import type { Family } from "../../formats/openmetrics.js";
import { formatValue, plural } from "../../format.js";
import type { ViewsRecord } from "../../../records/views/record.js";
import { viewCharts, type LabelledOverlay } from "./charts.js";
import { labelledOverlays, overlaysTable, overlayTimesTable } from "./tables.js";
import { answerOf } from "./answer.js";
import { sum } from "../../../shared/statistics/sum.js";

/** The number of nodes from which path lengths were measured, if a record does not say. */
const PATH_SOURCES_DEFAULT = 20;

export function viewsContent(
  records: readonly ViewsRecord[],
  { title }: { readonly title?: string } = {},
): ReportContent {
  const overlays = labelledOverlays(records);
  const [headlineChart, ...otherCharts] = viewCharts(overlays);
  const sections = [
    ...section("views", "Views", [
      text(
        "Every node keeps a short list of other nodes, called its view. In each round it exchanges some of these entries with another node. A good overlay is like a random graph: similar in-degrees, little clustering, short paths. It soon forgets crashed nodes.",
        "lead",
      ),
      ...charts("narrow", otherCharts),
      ...table(overlaysTable(overlays)),
    ]),
    ...section("backends", "WASM compared with TypeScript", [
      ...table(overlayTimesTable(overlays)),
    ]),
    ...section("method", "Data and method", methodOf(records)),
  ];
  return {
    ...ofRecords(records, sections),
    kind: "views",
    question: title ?? "How good are the peer sampling views?",
    ...answerOf(overlays),
    ...stateOf(records, overlays),
    chart: headlineChart,
    terminal: () => terminalBlocks(records, overlays),
    csv: () => csvOf(records),
    cases: () => overlays.map(junitOf),
    families: () => [inDegreeFamily(records)],
  };
}

/** An overlay as a JUnit test case. It fails if the backends, WASM and TypeScript, computed different views. */
function junitOf({ label, overlay }: LabelledOverlay): JunitCase {
  // `arms` holds a trial's result on each backend. A digest is a hash of all views.
  const backendResults = overlay.trials.flatMap(({ arms }) => arms);
  const backendsDiffer = overlay.digestsEqual === false;
  return {
    suite: overlay.protocol,
    name: label,
    seconds: sum(backendResults, ({ elapsedMs }) => elapsedMs) / 1000,
    outcome: backendsDiffer ? "failure" : "passed",
    message: backendsDiffer ? "the digests of the backends differ" : "",
  };
}

/** The report's only metric family for OpenMetrics. */
function inDegreeFamily(records: readonly ViewsRecord[]): Family {
  return {
    name: "hearsay_views_in_degree_sd",
    help: "Standard deviation of the in-degree before the crash, per trial.",
    samples: records.flatMap(({ id, overlays }) =>
      overlays.flatMap(({ name, trials }) =>
        trials.map(({ seed, points }) => {
          const labels = { record: id, overlay: name, seed: String(seed) };
          return { labels, value: points.at(-1)!.inDegreeSd };
        }),
      ),
    ),
  };
}

function terminalBlocks(
  records: readonly ViewsRecord[],
  overlays: readonly LabelledOverlay[],
): Block[] {
  if (overlays.length === 0) return [];
  const hasFewPathSources = records.some(
    ({ pathSources = PATH_SOURCES_DEFAULT }) => pathSources < PATH_SOURCES_DEFAULT,
  );
  return [
    ...table(overlaysTable(overlays)),
    text(
      "Values are means over trials. Degree sd, clustering and path are measured before the crash. Dead links are counted per node at the end. “Healed after” is the number of rounds until no link is dead.",
    ),
    ...(hasFewPathSources
      ? [
          text(
            `Path lengths are measured from ${pathSourcesText(records)} random nodes to all others.`,
          ),
        ]
      : []),
    ...table(overlayTimesTable(overlays)),
    text("Times are per node per round."),
  ];
}

/** Whether the record is complete, and whether the backends agree. */
function stateOf(
  records: readonly ViewsRecord[],
  overlays: readonly LabelledOverlay[],
): Pick<ReportContent, "state" | "status"> {
  const isWrong = overlays.some(({ overlay: { digestsEqual } }) => digestsEqual === false);
  const isPartial = records.some(({ status }) => status === "partial");
  const agreement = isWrong ? "The backends gave DIFFERENT final views" : agreementText(overlays);
  return {
    state: isWrong ? "wrong" : isPartial ? "partial" : "fine",
    status: [
      `${plural(overlays.length, "overlay")}${isPartial ? ", interrupted" : ""}.`,
      `${agreement}.`,
    ],
  };
}

/** Says how far the backends were compared, given that they never differed. */
function agreementText(overlays: readonly LabelledOverlay[]): string {
  // `digestsEqual` is null if an overlay ran on only one backend.
  const compared = overlays.filter(({ overlay: { digestsEqual } }) => digestsEqual !== null);
  if (compared.length === 0) return "Only one backend ran";
  return `Both backends gave the same final views${compared.length < overlays.length ? " where both ran" : ""}`;
}

function methodOf(records: readonly ViewsRecord[]): Block[] {
  return [
    { kind: "downloads" },
    ...records.map((record) => text(setupText(record))),
    text(
      `In-degree counts links from live nodes. Clustering, paths and components treat links as undirected. Clustering is averaged over 1,000 random nodes. Path lengths are measured from ${pathSourcesText(records)} random nodes to all others. Bands show the range of the trials. Times cover only the rounds, not the graph analysis.`,
    ),
  ];
}

function setupText({ nodes, rounds, crash, healRounds, trials, seed }: ViewsRecord): string {
  const crashText =
    crash === 0
      ? "no crash"
      : `then ${formatValue(crash, "percent")} of the nodes crash at once and ${healRounds} more rounds follow`;
  return `${formatValue(nodes, "count")} nodes, ${rounds} rounds, ${crashText}; ${plural(trials, "trial")} starting at seed ${seed}.`;
}

/** From how many nodes path lengths were measured: "20", or "5 or 20" if the records differ. */
function pathSourcesText(records: readonly ViewsRecord[]): string {
  const counts = records.map(({ pathSources = PATH_SOURCES_DEFAULT }) => pathSources);
  return [...new Set(counts)].sort((a, b) => a - b).join(" or ");
}

const COLUMNS = [
  "record",
  "created_at",
  "overlay",
  "nodes",
  "seed",
  "phase",
  "round",
  "in_degree_sd",
  "clustering",
  "path_length",
  "dead_links_per_node",
  "components",
  "largest_share",
];

/** One row per trial and measured round. The phase is "running" before the crash and "healing" after it. */
function csvOf(records: readonly ViewsRecord[]): Csv {
  const rows = records.flatMap(({ id, createdAt, nodes, overlays }) =>
    overlays.flatMap(({ name, trials }) =>
      trials.flatMap(({ seed, points, healing }) => {
        const trial = [id, createdAt, name, nodes, seed];
        return [
          ...points.map((point) => {
            const { round, inDegreeSd, clustering, pathLength, components } = point;
            const figures = [inDegreeSd, clustering, pathLength, null, components, null];
            return [...trial, "running", round, ...figures];
          }),
          ...healing.map(({ round, deadLinksPerNode, components, largestShare }) => {
            const figures = [null, null, null, deadLinksPerNode, components, largestShare];
            return [...trial, "healing", round, ...figures];
          }),
        ];
      }),
    ),
  );
  return { columns: COLUMNS, rows };
}

/** The overlay results as a section of a run report. */
export function viewsSection(records: readonly ViewsRecord[]): Section[] {
  if (records.length === 0) return [];
  const { answer, facts = [], status, state, chart, sections } = viewsContent(records);
  return section(
    "views",
    ["Views", "Peer sampling views"],
    [
      text(answer, "lead"),
      { kind: "facts", facts },
      ...[status].flat().map((line) => text(line, state === "wrong" ? "wrong" : "note")),
      ...charts("narrow", [chart]),
      ...sections.flatMap(({ blocks }) => blocks).filter(({ kind }) => kind !== "downloads"),
    ],
  );
}
