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

/** "csv" here means curves over time (`--x time`). Plain CSV output, without `--x`, is rendered in kinds.ts. */
export type PaperFormat = "svg" | "tex" | "tidy" | "csv";

/**
 * @param choice the flags that choose what to show (--measure, --x, --by) and how it looks
 * @param note receives a line for each thing that the output cannot show
 */
export async function renderForPaper(
  found: readonly TaggedRecord[],
  format: PaperFormat,
  choice: Choice,
  note: (line: string) => void,
): Promise<string> {
  const runs = found.flatMap((each) => (each.kind === "run" ? [each.record] : []));
  const sweeps = found.flatMap((each) => (each.kind === "sweep" ? [each.record] : []));
  if (runs.length + sweeps.length === 0) return renderFirstOfPage(found, format, choice, note);
  const skippedKinds = new Set(
    found.map(({ kind }) => kind).filter((kind) => !/^(run|sweep)$/.test(kind)),
  );
  if (skippedKinds.size > 0)
    note(`skipping ${listInWords([...skippedKinds])} records, which have no trials`);
  for (const { id, status } of [...runs, ...sweeps])
    if (status === "partial") note(`record ${id} was interrupted, so trials are missing`);
  const results = resultsOf(runs, sweeps, (field, protocol) =>
    rangeTitle(field, findProtocol(protocol)?.parameters ?? {}),
  );
  const isTime = isOverTime(results, choice);
  if (format === "svg") {
    const { figure, notes } = (isTime ? timeFigure : figureOf)(results, choice);
    return drawFigure(figure, choice, note, notes);
  }
  if (format === "tex" && isTime) throw new InputError("--x time needs --svg or --csv, got --tex");
  if (format === "tex") return renderLatex(paperTable(results, choice), choice.title);
  if (choice.x === undefined) return csvText(tidyCsv(results, choice.measure));
  if (!isTime) throw new InputError(`for CSV output, --x must be time, got ${choice.x}`);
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

/** Only runs and sweeps have settings to plot by. For other records, renders their page's first chart or table. */
async function renderFirstOfPage(
  found: readonly TaggedRecord[],
  format: PaperFormat,
  { title, measure, x, by, ...look }: Choice,
  note: (line: string) => void,
): Promise<string> {
  const kinds = [...new Set(found.map(({ kind }) => kind))];
  const got = `got ${listInWords(kinds)}`;
  const [choiceFlag] = Object.entries({ measure, x, by }).find(([, value]) => value) ?? [];
  const unsupportedFlag = format === "tidy" ? "tidy" : choiceFlag;
  if (unsupportedFlag !== undefined)
    throw new InputError(`--${unsupportedFlag} requires run or sweep records, ${got}`);
  if (kinds.length > 1 || kinds[0] === "messages")
    throw new InputError(
      `--${format} requires runs and sweeps, or records of a single kind, ${got}`,
    );
  const { chart, sections, tables } = await contentOf(found, { generatedAt: "" });
  const charts = sections.flatMap(({ blocks }) =>
    blocks.flatMap((block) => (block.kind === "charts" ? block.charts : [])),
  );
  const first = chart ?? charts[0];
  const figure = first && chartFigure(first.model, title);
  if (format === "svg" && figure !== undefined && figure.series.length > 0)
    return drawFigure(figure, look, note);
  if (format === "tex" && tables[0] !== undefined) return renderLatex(tables[0][1], title);
  throw new InputError(`RECORD has no ${format === "svg" ? "chart" : "table"} for --${format}`);
}
