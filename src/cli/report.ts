/** `hearsay report`: renders stored records as an HTML page or in another format. */
import { extname } from "node:path";
import { readHead } from "../records/safe-name.js";
import { replaceWhole } from "../records/whole-file.js";
import { oldestFirst } from "../report/heading.js";
import { InputError } from "../shared/errors.js";
import { checkFileWritable, shownPath } from "./terminal/files.js";
import { readRecords } from "./records/read.js";
import { pageName, writeIndex, writeNamedPage } from "./terminal/report-index.js";
import {
  contentOf,
  FORMATS,
  formatsOf,
  rendererOf,
  renderRunsWithViews,
  type Format,
  type TaggedRecord,
} from "./records/kinds.js";
import { partsOf, renderJoined, renderOverview } from "./records/mixed.js";
import type { Choice } from "../report/documents/paper/figure.js";
import { checkChoice } from "../shared/check.js";
import { appendFlag } from "./frame/flags.js";
import { DEFAULT_FOLDER, outputFile } from "./frame/output.js";
import type { PaperFormat } from "./records/paper.js";
import type { Context } from "./frame/context.js";
import type { Result } from "./frame/result.js";
import type { CommandDefinition } from "./frame/command.js";

/** The formats that a flag or a file extension can name. "tidy" is not listed, because --tidy is a variant of --csv. */
const NAMED_FORMATS = [...FORMATS, "svg", "tex"] as const;

/** A format for whole records, or for the selected measures that a paper needs: a figure, a table or their data. */
type AnyFormat = Format | PaperFormat;

/** Extensions of formats that hearsay cannot write, each with advice. */
const UNWRITABLE: readonly (readonly [RegExp, string])[] = [
  [
    /^(pdf|png|jpe?g|gif|webp|bmp|tiff?|e?ps|svgz)$/,
    "write an .svg and convert it, e.g. with rsvg-convert",
  ],
  [
    /^(xlsx?|ods|tsv|parquet|feather)$/,
    "write a .csv file instead (add --tidy for one row per trial)",
  ],
  [/^(docx?|odt|rtf|pptx?)$/, "write an .html, .md or .tex file instead"],
];

/** For each flag, the output formats on which it has an effect. */
const FORMATS_BY_FLAG = {
  measure: ["svg", "tex", "tidy"],
  x: ["svg", "tex"],
  by: ["svg", "tex"],
  xTitle: ["svg"],
  yTitle: ["svg"],
  legend: ["svg"],
  log: ["svg"],
  linear: ["svg"],
  mean: ["svg"],
} as const;
/** The flags that also work for CSV if it holds curves over time (`--x time`). */
const FLAGS_OF_CURVES = ["measure", "x", "by"];

interface ReportFlags extends Partial<Record<AnyFormat, true>>, Choice {
  readonly output?: string;
  readonly open?: true;
}

const HELP = `
RECORD is a file written by run, bench, validate, compare, gate or calibrate,
or - for stdin. A file may contain a list of records. Results from other tools
work too: see hearsay import --help. A data.js gives a trend. Runs are shown
in the order of their dates.

Without a format flag, the extension of the output file decides. The default is
HTML. Without -o, a page goes to reports/report.html, and other formats go to
stdout.

A figure, a LaTeX table and a tidy CSV can combine runs and sweeps. By default
they show the run's main measures. Settings are named after their flags:
nodes, loss, protocol, scenario, or a parameter such as fanout. --x time plots a
gauge, a count, a condition or the coverage over time, as SVG or CSV.

Examples:
  hearsay report reports/*.json
  hearsay report reports/*.json -o comparison.html --title "Push and pull"
  hearsay report before.json after.json --open
  hearsay report run.json views.json -o both.html
  hearsay report reports/*.json --md
  hearsay report reports/*.json -o figure.svg --measure bytesPerNode --x nodes
  hearsay report reports/*.json -o curve.svg --x time --measure coverage --log y
  hearsay report reports/*.json -o table.tex --by protocol
  hearsay report reports/*.json --csv --tidy
  hearsay run push --nodes 1e4 --json --quiet | hearsay report - --csv
  hearsay run push --nodes 1e4 --json --quiet | hearsay report - --junit
`;

/** Parses a repeatable flag whose value is a comma-separated list. `before` holds the names from its earlier uses. */
const namesFlag = (text: string, before: string[] = []): string[] => [
  ...new Set([...before, ...text.split(",").map((name) => name.trim())]),
];

const axesFlag =
  (flag: string) =>
  (text: string, before?: string[]): string[] =>
    namesFlag(text === "xy" ? "x,y" : text, before).map((name) =>
      checkChoice(flag, name, ["x", "y"]),
    );

export const reportCommand: CommandDefinition = {
  name: "report",
  summary: "build a report from saved results",
  description: "Render saved records as a self-contained HTML page, or in another format.",
  flags: (command) =>
    command
      .argument("<record...>", "record files, or - for stdin")
      .option("-o, --output <file>", "output file, or FOLDER/")
      .option("--title <text>", "title of the page, figure or table")
      .option("--html", "one self-contained HTML page")
      .option("--md", "Markdown")
      .option("--csv", "comma-separated values")
      .option("--tidy", "CSV with a row per trial and a column per setting")
      .option("--svg", "a figure for a paper")
      .option("--tex", "a LaTeX table, with booktabs")
      .option("--measure <names>", "measures to show in a figure, table or tidy CSV", namesFlag)
      .option("--x <setting>", "setting (or time) for the x axis or table columns")
      .option("--by <settings>", "settings for a figure's lines or a table's rows", namesFlag)
      .option("--x-title <text>", "title of a figure's x axis")
      .option("--y-title <text>", "title of a figure's y axis")
      .option("--legend <old=new>", "rename a legend entry; repeatable", appendFlag)
      .option("--log <axes>", "log scale for x, y or x,y", axesFlag("--log"))
      .option("--linear <axes>", "linear scale for x, y or x,y", axesFlag("--linear"))
      .option("--mean", "with --x time: plot means instead of medians")
      .option("--json", "JSON")
      .option("--junit", "JUnit XML: wrong results are failures")
      .option("--openmetrics", "OpenMetrics text, for Prometheus")
      .option("--open", "open the page in a browser"),
  common: ["quiet"],
  help: HELP,
  run: (context, files: string[], flags: ReportFlags) => report(files, flags, context),
};

async function report(
  files: readonly string[],
  flags: ReportFlags,
  context: Context,
): Promise<Result> {
  const format = formatOf(flags);
  const target = targetOf(flags.output, format);
  if (target !== undefined) checkFileWritable("--output", target);
  const { text, headline } = await renderFiles(files, format, flags, context);
  if (target === undefined) {
    return { output: typeof text === "string" ? text.replace(/\n?$/, "\n") : text };
  }
  (format === "html" ? writeNamedPage : replaceWhole)(target, text);
  if (flags.output === undefined) writeIndex(DEFAULT_FOLDER);
  const result = { written: [target], summary: () => headline };
  if (flags.open !== true || (await context.openFile(target))) return result;
  const advice = `--open: no browser was found; open ${shownPath(target)} yourself`;
  return { ...result, exit: new InputError(advice) };
}

/** Undefined for stdout. A name that hearsay chooses replaces nothing but an earlier page. */
function targetOf(output: string | undefined, format: AnyFormat): string | undefined {
  if (output === undefined && format !== "html") return undefined;
  const extension = { tidy: "csv", junit: "xml", openmetrics: "txt" }[format as string] ?? format;
  return outputFile(output ?? `${DEFAULT_FOLDER}/`, `report.${extension}`, pageName);
}

/** @returns the output, and for a trend or a comparison of runs what the terminal shows of it */
async function renderFiles(
  files: readonly string[],
  format: AnyFormat,
  flags: ReportFlags,
  context: Context,
): Promise<{ text: string | Iterable<string>; headline: string }> {
  const { isActionHistory } = await import("../records/foreign/action-history.js");
  const dataJs = files.find((file) => isActionHistory(readHead(file)));
  if (dataJs !== undefined) {
    if (files.length > 1) throw new InputError(`${shownPath(dataJs)} must be reported alone`);
    const { renderActionTrend } = await import("./history/action-trend.js");
    const { renderTerminal } = await import("../report/formats/terminal.js");
    const { readRecordText } = await import("./gate/files.js");
    const options = { title: flags.title, now: context.now() };
    const { content, text } = renderActionTrend(dataJs, readRecordText(dataJs), format, options);
    return { text, headline: renderTerminal({ ...content, terminal: () => [] }, context.stdout) };
  }
  const taggedRecords = runsByDate(
    (await Promise.all(files.map((file) => readRecords(file)))).flat(),
  );
  if (taggedRecords.length === 0) throw new InputError(`${files.join(", ")} has no record`);
  const isCsvOfCurves = format === "csv" && flags.x !== undefined;
  const isForPaper = format === "svg" || format === "tex" || format === "tidy" || isCsvOfCurves;
  const text = isForPaper
    ? await (
        await import("./records/paper.js")
      ).renderForPaper(taggedRecords, format, flags, context.note)
    : await render(taggedRecords, format, flags.title, context.now());
  const comparesRuns =
    taggedRecords.length > 1 && taggedRecords.every(({ kind }) => kind === "run");
  const isShown = comparesRuns && format === "html";
  return { text, headline: isShown ? await comparisonText(taggedRecords, context) : "" };
}

/** Puts the runs in the order of their dates, so that a change is from the earlier to the later. Others keep their place. */
function runsByDate(given: readonly TaggedRecord[]): TaggedRecord[] {
  const isRun = (tagged: TaggedRecord) => tagged.kind === "run" || tagged.kind === "round";
  const runs = oldestFirst(
    given.filter(isRun).map((tagged) => ({ tagged, createdAt: tagged.record.createdAt })),
  );
  return given.map((tagged) => (isRun(tagged) ? runs.shift()!.tagged : tagged));
}

/** The answer, below the table of each part's change if the runs have one. */
async function comparisonText(runs: readonly TaggedRecord[], context: Context): Promise<string> {
  const content = await contentOf(runs, { generatedAt: context.now().toISOString() });
  const { renderTerminal } = await import("../report/formats/terminal.js");
  const { table, text } = await import("../report/content.js");
  const blocks = content.table
    ? [...table(content.table), text(`${content.table.caption}.`, "note")]
    : [];
  return renderTerminal({ ...content, terminal: () => blocks }, context.stdout);
}

/**
 * The output format that the flags select.
 * @throws InputError for a flag that would have no effect on that format
 */
function formatOf(flags: ReportFlags): AnyFormat {
  const named = namedFormat(flags);
  if (flags.tidy === true && named !== undefined && named !== "csv")
    throw new InputError(`--tidy writes CSV, so it cannot be used with the format ${named}`);
  const format = flags.tidy === true ? "tidy" : (named ?? "html");
  for (const [flag, formats] of Object.entries(FORMATS_BY_FLAG)) {
    // A flag is fine if it is not given, if it suits the format, or if it selects the curves of a CSV.
    if (!Object.hasOwn(flags, flag) || formats.some((each) => each === format)) continue;
    const isCsv = format === "csv" || format === "tidy";
    if (isCsv && flags.x !== undefined && FLAGS_OF_CURVES.includes(flag)) continue;
    const needed = formats.map((each) => `--${each}`).join(" or ");
    const flagName = flag.replace("Title", "-title");
    throw new InputError(`--${flagName} needs ${needed}, got the format ${format}`);
  }
  return format;
}

/** The format that a flag names, or else the one that the extension of the output file names. */
function namedFormat(flags: ReportFlags): AnyFormat | undefined {
  const chosen = NAMED_FORMATS.filter((format) => flags[format] === true);
  if (chosen.length > 1) {
    const got = chosen.map((format) => `--${format}`).join(" and ");
    const all = NAMED_FORMATS.map((format) => `--${format}`).join(", ");
    throw new InputError(`only one format can be chosen from ${all}, got ${got}`);
  }
  const extension = extname(outputFile(flags.output ?? "", "report"))
    .slice(1)
    .toLowerCase();
  const [, advice] = UNWRITABLE.find(([endings]) => endings.test(extension)) ?? [];
  if (advice !== undefined)
    throw new InputError(`--output: hearsay cannot write .${extension} files; ${advice}`);
  return chosen[0] ?? NAMED_FORMATS.find((format) => format === extension);
}

/** Renders the formats that are not for papers. Records of several kinds are combined if the format allows it. */
async function render(
  taggedRecords: readonly TaggedRecord[],
  format: Format,
  title: string | undefined,
  now: Date,
): Promise<string | Iterable<string>> {
  const kinds = [...new Set(taggedRecords.map(({ kind }) => kind))];
  const kind = kinds[0] ?? "run";
  // A page has the date of its newest record. A recording of messages has none.
  const dates = taggedRecords.flatMap(({ record }) => {
    const head = "header" in record ? record.header : record;
    return "createdAt" in head ? head.createdAt : [];
  });
  const options = {
    generatedAt: dates.toSorted().at(-1) ?? now.toISOString(),
    ...(title === undefined ? {} : { title }),
  };
  // Runs share one page with the records of `hearsay views`, which describe peer-sampling overlays.
  if (format === "html" && kinds.length === 2 && kinds.includes("run") && kinds.includes("views")) {
    return renderRunsWithViews(taggedRecords, options);
  }
  const isPage = format === "html" || format === "md";
  // A part is a group of records that make one document. Each kind of record is one part, but each sweep is a part of
  // its own. On a page, so is each record of `hearsay bench FILE`.
  const parts = partsOf(taggedRecords, isPage);
  // A recording of a run's messages (the kind "messages") cannot be combined with other records.
  const combinesParts = parts.length > 1 && !kinds.includes("messages");
  if (combinesParts && isPage) return renderOverview(parts, format, options);
  if (combinesParts && (format === "junit" || format === "openmetrics")) {
    return renderJoined(parts, format, options);
  }
  // Of the remaining cases, only JSON can hold more than one part.
  if (format !== "json") checkSinglePart(kinds, parts.length, format);
  if (kind === "messages" && format === "html" && taggedRecords.length > 1) {
    throw new InputError(
      `a page can show only one recording of messages, got ${taggedRecords.length}`,
    );
  }
  const renderer = rendererOf(kind, format);
  if (renderer === undefined) {
    const known = formatsOf(kind).map((each) => `--${each}`);
    throw new InputError(
      `${kind} records can only be rendered with ${known.join(" or ")}, got --${format}`,
    );
  }
  return renderer(taggedRecords, options);
}

/** @throws InputError if the records are of several kinds, or are several sweeps */
function checkSinglePart(
  kinds: readonly TaggedRecord["kind"][],
  partCount: number,
  format: Format,
): void {
  const tidyWouldWork =
    format === "csv" && kinds.every((each) => each === "run" || each === "sweep");
  const advice = tidyWouldWork ? "add --tidy, or report them separately" : "report them separately";
  if (kinds.length > 1) {
    const where = kinds.includes("messages") ? "" : ` for --${format}`;
    throw new InputError(
      `all records must be of the same kind${where}, got ${kinds.join(" and ")}: ${advice}`,
    );
  }
  if (partCount > 1) {
    throw new InputError(
      `--${format} takes only one ${kinds[0] === "sweep" ? "sweep" : "such record"}, got ${partCount}: ${advice}`,
    );
  }
}
