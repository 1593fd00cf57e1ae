/** The report of peer sampling overlays: degrees, clustering, paths, healing, times. */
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
  const [first, ...others] = viewCharts(overlays);
  const sections = [
    ...section("views", "Views", [
      text(
        "Every node knows a few other nodes: its view. In each round it exchanges entries of its view with another node. A good overlay is like a random graph: similar in-degrees, little clustering, short paths. It soon forgets crashed nodes.",
        "lead",
      ),
      ...charts("narrow", others),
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
    chart: first,
    terminal: () => terminalBlocks(records, overlays),
    csv: () => csvOf(records),
    cases: () =>
      overlays.map(({ label, overlay: { protocol, trials, digestsEqual } }) => ({
        suite: protocol,
        name: label,
        seconds:
          sum(
            trials.flatMap(({ arms: variants }) => variants),
            ({ elapsedMs }) => elapsedMs,
          ) / 1000,
        outcome: digestsEqual === false ? "failure" : "passed",
        message: digestsEqual === false ? "the digests of the backends differ" : "",
      })),
    families: () => [
      {
        name: "hearsay_views_in_degree_sd",
        help: "Standard deviation of the in-degree before the crash, per trial.",
        samples: records.flatMap(({ id, overlays: all }) =>
          all.flatMap(({ name, trials }) =>
            trials.map(({ seed, points }) => {
              const labels = { record: id, overlay: name, seed: String(seed) };
              return { labels, value: points.at(-1)!.inDegreeSd };
            }),
          ),
        ),
      },
    ],
  };
}

function terminalBlocks(
  records: readonly ViewsRecord[],
  overlays: readonly LabelledOverlay[],
): Block[] {
  if (overlays.length === 0) return [];
  const isSampled = records.some(
    ({ pathSources = PATH_SOURCES_DEFAULT }) => pathSources < PATH_SOURCES_DEFAULT,
  );
  return [
    ...table(overlaysTable(overlays)),
    text(
      "Means over trials. Degree sd, clustering and path: before the crash. Dead links: per node at the end. Healed after: rounds until no link is dead.",
    ),
    ...(isSampled
      ? [text(`Path lengths are measured from ${sourcesText(records)} random nodes to all others.`)]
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
  const compared = overlays.filter(({ overlay: { digestsEqual } }) => digestsEqual !== null);
  const isPartial = records.some(({ status }) => status === "partial");
  const agreement = isWrong
    ? "The backends gave DIFFERENT final views"
    : compared.length === 0
      ? "Only one backend ran"
      : `Both backends gave the same final views${compared.length < overlays.length ? " where both ran" : ""}`;
  return {
    state: isWrong ? "wrong" : isPartial ? "partial" : "fine",
    status: [
      `${plural(overlays.length, "overlay")}${isPartial ? ", interrupted" : ""}.`,
      `${agreement}.`,
    ],
  };
}

function methodOf(records: readonly ViewsRecord[]): Block[] {
  return [
    { kind: "downloads" },
    ...records.map(({ nodes, rounds, crash, healRounds, trials, seed }) =>
      text(
        `${formatValue(nodes, "count")} nodes, ${rounds} rounds, ${crash === 0 ? "no crash" : `then ${formatValue(crash, "percent")} crash at once and ${healRounds} rounds follow`}; ${plural(trials, "trial")} starting at seed ${seed}.`,
      ),
    ),
    text(
      `In-degree counts links from live nodes. Clustering, paths and components treat links as undirected. Clustering is averaged over 1,000 random nodes. Path lengths are measured from ${sourcesText(records)} random nodes to all others. Bands show the range of the trials. Times cover only the rounds, not the graph analysis.`,
    ),
  ];
}

function sourcesText(records: readonly ViewsRecord[]): string {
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

/** One row per trial and round. */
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
