/**
 * Shared by commands that write one record and one page: the record's header, the file names and
 * the result.
 */
import { join } from "node:path";
import { RECORD_SCHEMA } from "../../records/head.js";
import type { RecordFlags } from "./command.js";
import type { Context } from "./context.js";
import type { Result } from "./result.js";
import type { ReportContent } from "../../report/content.js";
import { commandText } from "../../report/command-text.js";
import { recordText } from "../../records/record-text.js";
import { EXIT } from "../terminal/exit.js";
import { checkFolderWritable } from "../terminal/files.js";
import { renderTerminal, type Screen } from "../../report/formats/terminal.js";
import type { RunRecord } from "../../records/run/record.js";

/**
 * The fields that every record starts with. A record is the stored JSON result of a command.
 * @param isComplete false when the command was interrupted
 */
export async function recordHead<Kind extends string>(
  kind: Kind,
  isComplete: boolean,
  context: Context,
) {
  return {
    schema: RECORD_SCHEMA,
    kind,
    id: context.newId(),
    createdAt: context.now().toISOString(),
    status: isComplete ? "complete" : "partial",
    command: commandText(context.args),
    environment: await context.environment(),
  } as const;
}

export interface RecordTargets {
  /** The start of the record's path. "-ID.json" is appended once the id is known. */
  readonly stem: string;
  /** The path of the HTML page. */
  readonly page: string;
}

/**
 * The output paths, checked up front so that no work is wasted.
 * @param kind the first part of both file names, such as "bench"
 * @param topic the second part of the page's name, such as the benchmark filter
 * @throws InputError when --out cannot be written
 */
export function recordTargets(kind: string, topic: string, flags: RecordFlags): RecordTargets {
  const name = topic.replaceAll(/[^\w.-]+/g, "-");
  const page = join(flags.out, `${kind}-${name}.html`);
  checkFolderWritable("--out", flags.out);
  return { stem: join(flags.out, kind), page };
}

/** A result that stores the record and renders it as a page and for the terminal. After Ctrl-C it exits with 130. */
export function recordResult(
  record: Pick<RunRecord, "id" | "createdAt" | "status">,
  { stem, page }: RecordTargets,
  content: () => ReportContent,
  screen: Screen,
): Result {
  return {
    files: [{ file: `${stem}-${record.id}.json`, text: recordText(record) }],
    pages: [{ file: page, content, createdAt: record.createdAt }],
    json: () => recordText({ ...record, facts: content().facts }),
    summary: () => renderTerminal(content(), screen),
    exit: record.status === "partial" ? EXIT.interrupted : EXIT.fine,
  };
}
