/**
 * Browser entry point for timing reports: draws the charts, unpacks the selected benchmark and offers downloads. A
 * "row" is one benchmark. Its raw samples are "quads": four timed blocks of base (A) and head (B), as ABBA or BAAB.
 */
import type { TimingRow } from "../records/timing/record.js";
import {
  densityChart,
  distributionChart,
  differencesChart,
} from "../report/documents/timing/row-charts.js";
import { timeLineChart } from "../report/documents/timing/time-line.js";
import {
  NO_ROUNDING,
  wholeRow,
  type PackedRecords,
  type PackedRow,
  type SlimRow,
  type WarmUpTimes,
} from "../report/documents/timing/raw.js";
import { csvText } from "../report/formats/csv.js";
import { mountCharts, showChart } from "./charts.js";
import { keepChoices, restoreSelections } from "./choices.js";
import { byId, make } from "./dom.js";
import { offerDownload } from "./download.js";
import { inflate } from "./inflate.js";

/** The timing records embedded in the page: one header per record, and the compressed rows of all records. */
const packed = JSON.parse(byId("measured").textContent) as PackedRecords;

document.documentElement.classList.add("live");
offerDownload("download-record", "hearsay-measured.jsonl", "application/jsonl", jsonLines);
offerDownload("download-quads", "hearsay-quads.csv", "text/csv", csv);
restoreSelections();
keepChoices();
void Promise.all([mountCharts(), mountRows()]).finally(() => {
  document.documentElement.classList.add("ready");
});

/** Sets up the benchmark selector, which shows three detail charts for the chosen benchmark. */
async function mountRows(): Promise<void> {
  const choice = document.querySelector<HTMLSelectElement>("#row-name");
  if (choice === null) return;
  const chartContainer = byId("row-charts");
  const note = byId("row-note");
  let latestRequest = 0;
  let chartRemovers: (() => void)[] = [];
  const show = async (): Promise<void> => {
    const request = ++latestRequest;
    const packedRow = packed.rows[Number(choice.value)]!;
    const row = await unpack(packedRow);
    // Another row was chosen meanwhile.
    if (request !== latestRequest || row === null) return;
    for (const removeChart of chartRemovers) removeChart();
    chartContainer.replaceChildren();
    chartRemovers = [
      densityChart(row),
      distributionChart(row),
      differencesChart(row),
      timeLineChart(row),
    ].map((chart) => showChart(chartContainer.appendChild(make("div")), chart));
    note.textContent =
      packedRow.warmUps === null
        ? "The warm-up times for this benchmark are only in the record file."
        : "";
  };
  const move = (step: number): void => {
    const count = choice.options.length;
    choice.selectedIndex = (choice.selectedIndex + step + count) % count;
    choice.dispatchEvent(new Event("change", { bubbles: true }));
  };
  choice.addEventListener("change", () => void show());
  byId("row-before").addEventListener("click", () => move(-1));
  byId("row-next").addEventListener("click", () => move(1));
  await show();
}

/** Decompresses one benchmark's timings. Returns null if its raw samples (`quads`) are not embedded in the page. */
async function unpack({ quads, warmUps }: PackedRow): Promise<TimingRow | null> {
  if (quads === null) return null;
  // A SlimRow is the row without its warm-up times, which are packed separately. `wholeRow` joins the two.
  const slim = (await inflateJson(quads)) as SlimRow;
  const warmUpTimes = warmUps === null ? null : ((await inflateJson(warmUps)) as WarmUpTimes);
  // Unless the page has exact times, it stores whole nanoseconds per block, which `wholeRow` converts to per call.
  const callsPerBlock = packed.isExact ? NO_ROUNDING : slim.row.blockCalls;
  return wholeRow(slim, warmUpTimes, callsPerBlock);
}

async function inflateJson(text: string): Promise<unknown> {
  return JSON.parse(new TextDecoder().decode(await inflate(text)));
}

/** Exports the records as JSON Lines. The result matches the original record file if the page embeds all its data. */
async function jsonLines(): Promise<string> {
  const lines: string[] = [];
  for (const [index, header] of packed.headers.entries()) {
    const rows = await embeddedRows(index);
    // A record is a header line with the number of rows, followed by one line per row.
    lines.push(JSON.stringify({ ...header, rows: rows.length }));
    for (const row of rows) lines.push(JSON.stringify(row));
  }
  return lines.map((line) => `${line}\n`).join("");
}

/** Unpacks the rows of one record whose samples are in the page, in their original order. */
async function embeddedRows(recordIndex: number): Promise<TimingRow[]> {
  // The page lists rows by importance. `place` is a row's index within its record.
  const packedRows = packed.rows
    .filter(({ record }) => record === recordIndex)
    .sort((a, b) => a.place - b.place);
  const rows: TimingRow[] = [];
  for (const packedRow of packedRows) {
    const row = await unpack(packedRow);
    if (row !== null) rows.push(row);
  }
  return rows;
}

/**
 * Exports one line per timed block. A benchmark is timed in rounds of several quads, and `confirms` says whether a
 * round is a confirmation round. Rounds, quads and blocks count from 1.
 */
async function csv(): Promise<string> {
  const columns = "record,row,metric,round,confirms,quad,order,block,side,ns_per_call".split(",");
  const csvRows: (string | number)[][] = [];
  for (const packedRow of packed.rows) {
    const row = await unpack(packedRow);
    const id = packed.headers[packedRow.record]!.id;
    row?.rounds.forEach(({ confirms, quads }, round) =>
      quads.forEach(({ order, ns }, quad) =>
        ns.forEach((time, block) => {
          const side = order[block] === "A" ? "base" : "head";
          const cells = [round + 1, String(confirms), quad + 1, order, block + 1, side, time];
          csvRows.push([id, row.id, row.metric, ...cells]);
        }),
      ),
    );
  }
  return csvText({ columns, rows: csvRows });
}
