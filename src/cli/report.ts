/** `hearsay report`: a page, or another format, from stored records alone. */
import { dirname, extname, join } from "node:path";
import { InputError } from "../shared/errors.js";
import { checkFileWritable, shownPath, writeWhole } from "./terminal/files.js";
import { readRecords } from "./records/read.js";
import { isIndex, pageName, writeIndex } from "./terminal/report-index.js";
import {
  FORMATS,
  contentOf,
  formatsOf,
  rendererOf,
  renderRunsWithViews,
  type Format,
  type Found,
} from "./records/kinds.js";
import { defineCommand } from "./frame/command.js";
import type { Context } from "./frame/context.js";
import type { Result } from "./frame/result.js";

interface ReportFlags extends Partial<Record<Format, true>> {
  readonly output?: string;
  readonly title?: string;
  readonly open?: true;
}

const HELP = `
RECORD is a file that run, bench, validate, compare, gate or calibrate has
written, or - for stdin; a file may hold a list.
Results of other tools (hearsay import --help names them) are taken too.
Without a format the end of FILE decides, else it is html. Without -o a page
goes to reports/report.html, every other format to stdout.

Examples:
  hearsay report reports/*.json
  hearsay report reports/*.json -o comparison.html --title "Push and pull"
  hearsay report before.json after.json --open
  hearsay report run.json views.json -o both.html
  hearsay report reports/*.json --md
  hearsay run push --nodes 1e4 --json --quiet | hearsay report - --csv
  hearsay run push --nodes 1e4 --json --quiet | hearsay report - --junit
`;

export const reportCommand = defineCommand({
  name: "report",
  summary: "make a report from stored records",
  description: "Make one offline HTML page, or another format, from stored records.",
  flags: (command) =>
    command
      .argument("<record...>", "record files, or - for stdin")
      .option("-o, --output <file>", "where the report goes")
      .option("--title <text>", "title of the page")
      .option("--html", "one self-contained HTML page")
      .option("--md", "Markdown")
      .option("--csv", "comma-separated values, one row per trial")
      .option("--json", "JSON")
      .option("--junit", "JUnit XML: wrong results are failures")
      .option("--openmetrics", "OpenMetrics text, for Prometheus")
      .option("--open", "show the page in the browser"),
  common: ["quiet"],
  help: HELP,
  run: (context, files: string[], flags: ReportFlags) => report(files, flags, context),
});

async function report(
  files: readonly string[],
  flags: ReportFlags,
  context: Context,
): Promise<Result> {
  const format = formatOf(flags);
  const found = (await Promise.all(files.map((file) => readRecords(file)))).flat();
  if (found.length === 0) throw new InputError(`${files.join(", ")} has no record`);
  const target =
    flags.output ?? (format === "html" ? pageName(join("reports", "report.html")) : undefined);
  if (target !== undefined) checkFileWritable("--output", target);
  const text = await render(found, format, flags.title, context.now());
  if (target === undefined) {
    return { output: typeof text === "string" ? text.replace(/\n?$/, "\n") : text };
  }
  writeWhole(target, text);
  const folder = dirname(target);
  const isListed = flags.output === undefined || isIndex(join(folder, "index.html"));
  if (format === "html" && isListed) writeIndex(folder);
  if (flags.open !== true || (await context.openFile(target))) return { written: [target] };
  const advice = `--open: nothing here opens pages; open ${shownPath(target)} yourself`;
  return { written: [target], exit: new InputError(advice) };
}

function formatOf(flags: ReportFlags): Format {
  const chosen = FORMATS.filter((format) => flags[format] === true);
  if (chosen.length > 1) {
    const got = chosen.map((format) => `--${format}`).join(" and ");
    const all = FORMATS.map((format) => `--${format}`).join(", ");
    throw new InputError(`the format must be one of ${all}, got ${got}`);
  }
  const extension = extname(flags.output ?? "").slice(1);
  return chosen[0] ?? FORMATS.find((format) => format === extension) ?? "html";
}

/** Records that make one document: those of a kind together, but each sweep alone. */
function partsOf(found: readonly Found[]): Found[][] {
  return [...Map.groupBy(found, ({ kind }, index) => (kind === "sweep" ? index : kind)).values()];
}

async function renderOverview(
  parts: readonly Found[][],
  format: "html" | "md",
  { generatedAt, title }: { readonly generatedAt: string; readonly title?: string },
): Promise<string> {
  const { overviewContent } = await import("../report/documents/overview.js");
  const content = overviewContent(
    await Promise.all(parts.map((part) => contentOf(part, { generatedAt }))),
    title,
  );
  return format === "md"
    ? (await import("../report/formats/markdown.js")).renderMarkdown(content)
    : (await import("../report/formats/render-page.js")).renderPage(content, generatedAt);
}

async function render(
  found: readonly Found[],
  format: Format,
  title: string | undefined,
  now: Date,
): Promise<string | Iterable<string>> {
  const kinds = [...new Set(found.map(({ kind }) => kind))];
  const kind = kinds[0] ?? "run";
  const options = {
    generatedAt: now.toISOString(),
    ...(title === undefined ? {} : { title }),
  };
  if (format === "html" && kinds.length === 2 && kinds.includes("run") && kinds.includes("views")) {
    return renderRunsWithViews(found, options);
  }
  const parts = partsOf(found);
  if (parts.length > 1 && !kinds.includes("messages") && (format === "html" || format === "md")) {
    return renderOverview(parts, format, options);
  }
  if (kinds.length > 1 && format !== "json") {
    const where = kinds.includes("messages") ? "" : ` for --${format}`;
    throw new InputError(
      `RECORD must be records of one kind${where}, got ${kinds.join(" and ")}: make a report of each`,
    );
  }
  if (parts.length > 1 && format !== "json") {
    throw new InputError(
      `RECORD must be one sweep for --${format}, got ${parts.length}: make a report of each`,
    );
  }
  if (kind === "messages" && format === "html" && found.length > 1) {
    throw new InputError(`RECORD must be one file of messages, got ${found.length}`);
  }
  const renderer = rendererOf(kind, format);
  if (renderer === undefined) {
    const known = formatsOf(kind).map((each) => `--${each}`);
    throw new InputError(`records of ${kind} become ${known.join(" or ")}, got --${format}`);
  }
  return renderer(found, options);
}
