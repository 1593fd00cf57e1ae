/** Renders records for a paper: as an SVG figure, a LaTeX table or a tidy CSV. Runs and sweeps can be combined. */
import { findProtocol } from "../../protocols/registry.js";
import { chartFigure } from "../../report/documents/paper/chart-figure.js";
import { figureOf, type Choice } from "../../report/documents/paper/figure.js";
import { withLook, type Look } from "../../report/documents/paper/look.js";
import { isOverTime, timeCsv, timeFigure } from "../../report/documents/paper/over-time.js";
import { resultsOf } from "../../report/documents/paper/results.js";
import { paperTable } from "../../report/documents/paper/table.js";
import { tidyCsv } from "../../report/documents/paper/tidy.js";
import { csvText } from "../../report/formats/csv.js";
import { renderFigure, type Figure } from "../../report/formats/figure.js";
import { renderLatex } from "../../report/formats/latex.js";
import { InputError } from "../../shared/errors.js";
import { listInWords } from "../../shared/words.js";
import { rangeTitle } from "../../simulator/scenario/ranges.js";
import { contentOf, type TaggedRecord } from "./kinds.js";

/**
 * "tidy" is a CSV of each trial's values, in long format. "csv" is a CSV of summary statistics over time (`--x time`).
 * A request for "csv" without `--x` does not come here, but goes to kinds.ts.
 */
export type PaperFormat = "svg" | "tex" | "tidy" | "csv";

/**
 * @param choice the flags that choose what to show (--measure, --x, --by) and how it looks
 * @param note receives a line for each thing that the output cannot show
 */
export async function renderForPaper(
  tagged: readonly TaggedRecord[],
  format: PaperFormat,
  choice: Choice,
  note: (line: string) => void,
): Promise<string> {
  const runs = tagged.flatMap((each) => (each.kind === "run" ? [each.record] : []));
  const sweeps = tagged.flatMap((each) => (each.kind === "sweep" ? [each.record] : []));
  if (runs.length + sweeps.length === 0)
    return renderFirstChartOrTable(tagged, format, choice, note);

  const skippedKinds = new Set(
    tagged.map(({ kind }) => kind).filter((kind) => kind !== "run" && kind !== "sweep"),
  );
  if (skippedKinds.size > 0)
    note(`skipping ${listInWords([...skippedKinds])} records, which have no trials`);
  for (const { id, status } of [...runs, ...sweeps])
    if (status === "partial") note(`record ${id} was interrupted, so trials are missing`);

  const nameAndUnitOf = (field: string, protocol: string) =>
    rangeTitle(field, findProtocol(protocol)?.parameters ?? {});
  const results = resultsOf(runs, sweeps, nameAndUnitOf);
  const hasTimeAxis = isOverTime(results, choice);
  if (format === "svg") {
    const { figure, notes } = hasTimeAxis ? timeFigure(results, choice) : figureOf(results, choice);
    return drawFigure(figure, choice, note, notes);
  }
  if (format === "tex") {
    if (hasTimeAxis) throw new InputError("--x time needs --svg or --csv, got --tex");
    return renderLatex(paperTable(results, choice), choice.title);
  }
  // The two CSV formats remain, and only "tidy" can come without --x.
  if (choice.x === undefined) return csvText(tidyCsv(results, choice.measure));
  if (!hasTimeAxis) throw new InputError(`for CSV output, --x must be time, got ${choice.x}`);
  const { csv, notes } = timeCsv(results, choice, format === "tidy");
  notes.forEach(note);
  return csvText(csv);
}

function drawFigure(
  unstyled: Figure,
  look: Look,
  note: (line: string) => void,
  earlierNotes: readonly string[] = [],
): string {
  const { figure, notes } = withLook(unstyled, look);
  for (const line of [...earlierNotes, ...notes]) note(line);
  return renderFigure(figure);
}

/**
 * Renders the first chart or table of the records' report page. This is for records other than runs and sweeps, which
 * have no settings or measures to choose from.
 */
async function renderFirstChartOrTable(
  tagged: readonly TaggedRecord[],
  format: PaperFormat,
  { title, measure, x, by, ...look }: Choice,
  note: (line: string) => void,
): Promise<string> {
  const kinds = [...new Set(tagged.map(({ kind }) => kind))];
  const got = `got ${listInWords(kinds)}`;
  const flagsForTrials = { tidy: format === "tidy", measure, x, by };
  const [unsupportedFlag] = Object.entries(flagsForTrials).find(([, given]) => given) ?? [];
  if (unsupportedFlag !== undefined)
    throw new InputError(`--${unsupportedFlag} requires run or sweep records, ${got}`);
  // A report page is made from records of one kind. A recording of messages has no such page.
  if (kinds.length > 1 || kinds[0] === "messages")
    throw new InputError(
      `--${format} requires records of a single kind (only runs and sweeps can be mixed), ${got}`,
    );

  // A figure or table shows no date.
  const { chart: mainChart, sections, tables } = await contentOf(tagged, { generatedAt: "" });
  const sectionCharts = sections.flatMap(({ blocks }) =>
    blocks.flatMap((block) => (block.kind === "charts" ? block.charts : [])),
  );
  const firstChart = mainChart ?? sectionCharts[0];
  const figure = firstChart && chartFigure(firstChart.model, title);
  if (format === "svg" && figure !== undefined && figure.series.length > 0)
    return drawFigure(figure, look, note);
  if (format === "tex" && tables[0] !== undefined) {
    // Each entry is [heading, table].
    const [, firstTable] = tables[0];
    return renderLatex(firstTable, title);
  }
  throw new InputError(`RECORD has no ${format === "svg" ? "chart" : "table"} for --${format}`);
}
