/**
 * Formats the advised change to the user's configuration as a unified diff for `patch` and `git apply`.
 *
 * A `Hunk` replaces the lines `removed` with the lines `added`, at `line` of `file`. A record stores a file's number
 * instead of its path. Only hunks of the kind "lines", which change whole lines, can be applied by a program. The other
 * kinds are manual edits: a "value" within a line, a "variable" from --env, or a "command" to run.
 */
import type { Hunk } from "../records/record.js";
import { printable } from "../../../report/escape.js";
import { text, type Block } from "../../../report/content.js";

/** The name of the file with this number, if it is known. */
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

/** The patch, followed by the manual edits. These have no file header, so `patch` and `git apply` skip them. */
export function diffLines(hunks: readonly Hunk[], nameOf: NameOf): string[] {
  const fileName = (file: number): string => nameOf(file) ?? `file ${file}`;
  const lineHunks = mergeAdjacent(hunks.filter(({ kind }) => kind === "lines"));
  return [
    ...patchLines(lineHunks, fileName),
    ...hunks.flatMap((hunk) => manualEditLines(hunk, fileName)),
  ];
}

/** The hunks in unified format, with a header before the first hunk of each file. */
function patchLines(hunks: readonly Hunk[], fileName: (file: number) => string): string[] {
  // The net number of lines that earlier hunks have added to the current file.
  let shift = 0;
  return hunks.flatMap((hunk, index) => {
    const startsFile = hunk.file !== hunks[index - 1]?.file;
    if (startsFile) shift = 0;
    const lines = hunkLines(hunk, shift);
    shift += hunk.added.length - hunk.removed.length;
    const name = fileName(hunk.file!);
    return startsFile ? [`--- ${name}`, `+++ ${name}`, ...lines] : lines;
  });
}

/** A manual edit looks like a hunk, but its "@@" line says in words where to edit. A command is shown as it is. */
function manualEditLines(hunk: Hunk, fileName: (file: number) => string): string[] {
  const { kind, file, line, removed, added, target } = hunk;
  if (kind === "lines") return [];
  if (kind === "command") return added;
  let where: string;
  // `trimEnd` removes the tab that ends a path with spaces in a file header.
  if (file !== null) where = `${fileName(file).trimEnd()}, line ${line}: ${REMARKS[kind]}`;
  else if (kind === "variable") where = REMARKS.variable;
  else where = `add to ${target ?? "the configuration"}`;
  return [`@@ ${where} @@`, ...prefixLines("-", removed), ...prefixLines("+", added)];
}

const prefixLines = (sign: string, lines: readonly string[]): string[] =>
  lines.map((line) => sign + line);

/** Merges adjacent hunks, which would otherwise overlap in their context line. */
function mergeAdjacent(hunks: readonly Hunk[]): Hunk[] {
  const all: Hunk[] = [];
  for (const hunk of hunks) {
    const last = all.at(-1);
    const followsLast = last?.file === hunk.file && last.line! + last.removed.length === hunk.line;
    if (followsLast) {
      const removed = [...last.removed, ...hunk.removed];
      const added = [...last.added, ...hunk.added];
      all[all.length - 1] = { ...hunk, line: last.line, removed, added };
    } else all.push(hunk);
  }
  return all;
}

/**
 * One hunk in unified format: its header, the removed and added lines, and at most one line of context after them.
 * @param shift the net number of lines that earlier hunks have added to the file
 */
function hunkLines({ line, removed, added, context, ends }: Hunk, shift: number): string[] {
  const contextLines = context === undefined ? [] : [context];
  const oldRange = rangeText(line!, removed.length + contextLines.length);
  const newRange = rangeText(line! + shift, added.length + contextLines.length);
  const lineEnd = ends?.crlf === true ? "\r" : "";
  // `open` means that the hunk's last line is the file's last, and has no line break.
  const lacksFinalBreak = ends?.open === true;
  const formatLines = (sign: string, lines: readonly string[], endsHunk: boolean): string[] => {
    const formatted = lines.map((each) => sign + each + lineEnd);
    if (!(endsHunk && lacksFinalBreak && lines.length > 0)) return formatted;
    // The last line gets the marker instead of a CR.
    return [...formatted.slice(0, -1), sign + lines.at(-1)!, NO_NEWLINE];
  };
  // Without context, the removed lines end the old side of the hunk, and the added lines end the new side.
  const hasNoContext = context === undefined;
  return [
    `@@ -${oldRange} +${newRange} @@`,
    ...formatLines("-", removed, hasNoContext),
    ...formatLines("+", added, hasNoContext),
    ...formatLines(" ", contextLines, true),
  ];
}

/** "12,3" is 3 lines from line 12. The format omits a count of 1, and names an empty range by the line before it. */
function rangeText(start: number, count: number): string {
  if (count === 1) return String(start);
  return `${count === 0 ? start - 1 : start},${count}`;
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
    const omitsRestOfLine = hunks.some(({ kind, file }) => kind === "value" && file !== null);
    const why = omitsRestOfLine ? " hearsay does not print lines that may contain secrets." : "";
    return [...lines, text(`Make this change by hand.${why}`, "lead")];
  }
  const knowsAllPaths = patch !== undefined && hunks.every(({ file }) => patch.paths.has(file!));
  return knowsAllPaths ? [...lines, ...applyInstructions(patch)] : lines;
}

function applyInstructions({ folder }: PatchPaths): Block[] {
  const inFolder = (flag: string): string =>
    folder === undefined ? "" : ` ${flag} ${shellQuoted(folder)}`;
  return [
    text("To apply it, pipe this output into one of these commands:", "lead"),
    text(`patch${inFolder("-d")} -p0`, "command"),
    text(`git${inFolder("-C")} apply --unidiff-zero`, "command"),
  ];
}

/** Quotes a path for a POSIX shell, unless all its characters are safe. */
function shellQuoted(path: string): string {
  return /^[\w./-]*$/.test(path) ? path : `'${path.replaceAll("'", String.raw`'\''`)}'`;
}
