/** Formats the advised change as a unified diff for `patch` and `git apply`. */
import type { Hunk } from "../../../records/advice/record.js";
import { printable } from "../../escape.js";
import { text, type Block } from "../../content.js";

type NameOf = (file: number) => string | undefined;

/** The location of the user's files. `patch` and `git apply` both reject paths outside their working directory. */
export interface PatchPaths {
  /** The folder in which the diff applies; undefined for the current one. */
  readonly folder: string | undefined;
  /** Paths relative to that folder, keyed by file number. */
  readonly paths: ReadonlyMap<number, string>;
}

const NO_NEWLINE = "\\ No newline at end of file";
/** The instruction in the header of a manual edit, by the kind of hunk. */
const REMARKS = { value: "keep the rest of the line", variable: "change this where it is defined" };

/**
 * Hunks of kind "lines" change whole lines, and come first. The other kinds are manual edits: a "value" within a line,
 * a "variable" from --env, or a "command" to run. They have no file header, so `patch` and `git apply` skip them.
 */
export function diffLines(hunks: readonly Hunk[], nameOf: NameOf): string[] {
  const nameAt = (file: number): string => nameOf(file) ?? `file ${file}`;
  const lineHunks = mergeAdjacent(hunks.filter(({ kind }) => kind === "lines"));
  // The net number of lines that earlier hunks have added to the current file.
  let shift = 0;
  const patchLines = lineHunks.flatMap((hunk, index) => {
    const startsFile = hunk.file !== lineHunks[index - 1]?.file;
    if (startsFile) shift = 0;
    const lines = hunkLines(hunk, shift);
    shift += hunk.added.length - hunk.removed.length;
    const name = nameAt(hunk.file!);
    return startsFile ? [`--- ${name}`, `+++ ${name}`, ...lines] : lines;
  });
  const manualEdits = hunks.flatMap(({ kind, file, line, removed, added, target }) => {
    if (kind === "lines") return [];
    if (kind === "command") return added;
    // The "@@" line says where to edit. `trimEnd` removes the tab that ends a path with spaces in a file header.
    const headWithoutFile =
      kind === "variable" ? REMARKS.variable : `add to ${target ?? "the configuration"}`;
    const head =
      file === null ? headWithoutFile : `${nameAt(file).trimEnd()}, line ${line}: ${REMARKS[kind]}`;
    return [`@@ ${head} @@`, ...prefixLines("-", removed), ...prefixLines("+", added)];
  });
  return [...patchLines, ...manualEdits];
}

const prefixLines = (sign: string, lines: readonly string[]): string[] =>
  lines.map((line) => sign + line);

/** Merges adjacent hunks, which would otherwise overlap in their context line. */
function mergeAdjacent(hunks: readonly Hunk[]): Hunk[] {
  const all: Hunk[] = [];
  for (const hunk of hunks) {
    const last = all.at(-1);
    if (last?.file !== hunk.file || last.line! + last.removed.length !== hunk.line) all.push(hunk);
    else {
      const removed = [...last.removed, ...hunk.removed];
      const added = [...last.added, ...hunk.added];
      all[all.length - 1] = { ...hunk, line: last.line, removed, added };
    }
  }
  return all;
}

/**
 * One hunk in unified format: its header, the removed and added lines, and at most one line of context after them.
 * @param shift the net number of lines that earlier hunks have added to the file
 */
function hunkLines({ line, removed, added, context, ends }: Hunk, shift: number): string[] {
  const contextLines = context === undefined ? [] : [context];
  // The format omits a count of 1, and names an empty range by the line before it.
  const range = (start: number, count: number): string =>
    count === 1 ? String(start) : `${count === 0 ? start - 1 : start},${count}`;
  const [oldCount, newCount] = [removed, added].map(({ length }) => length + contextLines.length);
  const formatLines = (sign: string, lines: readonly string[], isLast: boolean): string[] => {
    const ended = prefixLines(sign, lines).map((each) =>
      ends?.crlf === true ? `${each}\r` : each,
    );
    if (!isLast || lines.length === 0 || ends?.open !== true) return ended;
    // The file ends here without a line break (`open`), so its last line gets the marker and no CR.
    return [...ended.slice(0, -1), sign + lines.at(-1)!, NO_NEWLINE];
  };
  return [
    `@@ -${range(line!, oldCount!)} +${range(line! + shift, newCount!)} @@`,
    ...formatLines("-", removed, contextLines.length === 0),
    ...formatLines("+", added, contextLines.length === 0),
    ...formatLines(" ", contextLines, true),
  ];
}

/** The diff for the terminal, with instructions. The whole output can be piped into `patch` or `git apply`. */
export function diffBlocks(hunks: readonly Hunk[], nameOf: NameOf, patch?: PatchPaths): Block[] {
  // With "./" the path works for both -p0 and -p1. A name that contains spaces must end with a tab.
  const pathOf = (file: number): string | undefined => {
    const path = patch?.paths.get(file);
    return path === undefined ? nameOf(file) : `./${printable(path)}${/\s/.test(path) ? "\t" : ""}`;
  };
  if (hunks.every(({ kind }) => kind === "command")) {
    return diffLines(hunks, nameOf).map((line) => text(line, "command"));
  }
  const lines = diffLines(hunks, pathOf).map((line) => text(line, "patch"));
  if (hunks.some(({ kind }) => kind !== "lines")) {
    const isHidden = hunks.some(({ kind, file }) => kind === "value" && file !== null);
    const why = isHidden ? " hearsay does not print lines that may contain secrets." : "";
    return [...lines, text(`Make this change by hand.${why}`, "lead")];
  }
  if (patch === undefined || hunks.some(({ file }) => !patch.paths.has(file!))) return lines;
  // Quote the folder for the shell, unless all its characters are safe.
  const folder = /^[\w./-]*$/.test(patch.folder ?? "")
    ? patch.folder
    : `'${patch.folder!.replaceAll("'", String.raw`'\''`)}'`;
  const inFolder = (flag: string): string => (folder === undefined ? "" : ` ${flag} ${folder}`);
  return [
    ...lines,
    text("To apply it, pipe this output into one of these commands:", "lead"),
    text(`patch${inFolder("-d")} -p0`, "command"),
    text(`git${inFolder("-C")} apply --unidiff-zero`, "command"),
  ];
}
