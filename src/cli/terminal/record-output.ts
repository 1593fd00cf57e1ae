/** Where a command's record and page go: proven writable first, written whole, told at the end. */
import { join } from "node:path";
import type { ReportContent } from "../../report/content.js";
import { recordText } from "../../records/record-text.js";
import { checkFileWritable, checkFolderWritable, writeWhole, wroteText } from "./files.js";
import { writePage } from "./report-index.js";

/** Flags of every command that writes one record and one page. */
export interface RecordFlags {
  readonly out: string;
  readonly json?: true;
  readonly quiet?: true;
  /** false: no HTML page, the record only. */
  readonly report: boolean;
}

export interface RecordTargets {
  /** Without the record's id, which is not known yet. */
  readonly stem: string;
  readonly page: string;
}

/**
 * @param kind first part of the files' names
 * @param subject what was chosen: the second part of the page's name
 * @throws InputError when --out cannot be written
 */
export function recordTargets(kind: string, subject: string, flags: RecordFlags): RecordTargets {
  const name = subject.replaceAll(/[^\w.-]+/g, "-");
  const page = join(flags.out, `${kind}-${name}.html`);
  checkFolderWritable("--out", flags.out);
  if (flags.report) checkFileWritable("--out", page);
  return { stem: join(flags.out, kind), page };
}

/**
 * Prints JSON alone for a machine, a summary for a person, then writes record and page and tells their names: a disk that
 * is full by now takes nothing away of what was measured.
 */
export async function keepRecord(
  record: { readonly id: string; readonly createdAt: string },
  { stem, page }: RecordTargets,
  flags: RecordFlags,
  render: { content(): Promise<ReportContent>; summary(): string },
): Promise<void> {
  if (flags.json === true) for (const piece of recordText(record)) process.stdout.write(piece);
  else if (flags.quiet !== true) process.stdout.write(`${render.summary()}\n\n`);
  const files = [`${stem}-${record.id}.json`];
  writeWhole(files[0]!, recordText(record));
  if (flags.report) {
    const { renderPage } = await import("../../report/formats/render-page.js");
    writePage(flags.out, page, renderPage(await render.content(), record.createdAt));
    files.push(page);
  }
  if (flags.quiet === true) return;
  const stream = flags.json === true ? process.stderr : process.stdout;
  stream.write(`${wroteText(files)}\n`);
}
