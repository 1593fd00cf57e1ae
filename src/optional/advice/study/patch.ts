/** Adapts diff hunks to the line endings, byte-order marks and paths of the files on disk. */
import { readFileSync, realpathSync } from "node:fs";
import { dirname, isAbsolute, relative, sep } from "node:path";
import type { Hunk } from "../records/record.js";
import { foldersUpFrom, isFile } from "../../../shared/paths.js";
import type { Configuration } from "./read/configuration.js";
import { shortName } from "./read/resolver.js";
import type { SourceFile } from "./read/text.js";

const BOM = "\ufeff";
const PUNCTUATION = /^[\s"',\\{}[\]()#-]*$/;
/** Matches a line with only a name, a boolean or short number, and punctuation. */
const SETTING =
  /^[\s"'-]*([A-Za-z][A-Za-z_-]{0,50})["']?(?:\s*[:=]\s*|\s+)["']?(yes|no|true|false|[\d.]{1,7}m?s?)["']?[\s,\\]*$/;

/**
 * Whether a line is safe to print because it cannot contain a secret. A number could be a password, so numeric values
 * are allowed only for keys whose values the advice prints anyway.
 */
export function isHarmless(line: string, { settings }: Configuration): boolean {
  if (line.length > 200) return false;
  const [, name = "", value] = SETTING.exec(line) ?? [];
  if (value === undefined || /pass|auth|secret|token|key/i.test(name))
    return PUNCTUATION.test(line);
  const snakeCaseName = name.toLowerCase().replaceAll("-", "_");
  const isAdvisedKey = settings.some(({ key }) =>
    snakeCaseName.endsWith(shortName(key).replaceAll("-", "_")),
  );
  const isBoolean = /^[a-z]/.test(value);
  return isAdvisedKey || isBoolean;
}

/**
 * Adapts hunks to the bytes on disk. Only hunks of the kind "lines" need that, because they are applied as a patch.
 * Where a patch cannot work, the hunk gets the kind "value", which tells the user to make the edit by hand.
 */
export function asStored(hunks: readonly Hunk[], configuration: Configuration): Hunk[] {
  const linesByFile = new Map<SourceFile, string[]>();
  return hunks.map((hunk) => {
    if (hunk.kind !== "lines") return hunk;
    // A hunk's file and line numbers start at 1.
    const file = configuration.files[hunk.file! - 1]!;
    const lines = linesByFile.getOrInsertComputed(file, () => storedLines(file));
    const storedLine = lines[hunk.line! - 1] ?? "";
    const hasBom = storedLine.startsWith(BOM);
    const line = withoutEnding(storedLine).slice(hasBom ? BOM.length : 0);
    const parsedLine = file.text.slice(...file.spanOf(hunk.line!));
    const manualEdit = { ...hunk, kind: "value" } as const;
    if (line !== parsedLine) return manualEdit;
    // An insertion before a byte-order mark has to rewrite the first line, and so would print it.
    if (hasBom && isInsertion(hunk) && !isHarmless(line, configuration)) return manualEdit;
    return withContextAndEndings(hasBom ? withBomFirst(hunk, line) : hunk, lines, configuration);
  });
}

/** The lines on disk, with their endings. They differ from the parsed text if the file is compressed or not UTF-8. */
function storedLines({ path, text }: SourceFile): string[] {
  return (isFile(path) ? readFileSync(path, "utf8") : text).split(/(?<=\n)/);
}

const withoutEnding = (line: string): string => line.replace(/\r?\n$/, "");

/** A hunk either inserts lines before its line, or replaces that line. */
const isInsertion = ({ removed }: Hunk): boolean => removed.length === 0;

/** Makes a hunk replace the file's first line, so that the byte-order mark stays at the start of the file. */
function withBomFirst(hunk: Hunk, firstLine: string): Hunk {
  const added = isInsertion(hunk) ? [...hunk.added, firstLine] : hunk.added;
  return { ...hunk, removed: [BOM + firstLine], added: added.with(0, BOM + added[0]!) };
}

/**
 * Adds what git apply needs to know about the stored `lines`. `context` is the line after the hunk, if it is safe to
 * print. `ends` says whether lines end in CR LF, and whether the hunk ends the file without a line ending (`open`).
 */
function withContextAndEndings(
  hunk: Hunk,
  lines: readonly string[],
  configuration: Configuration,
): Hunk {
  const [storedLine = "", nextLine] = lines.slice(hunk.line! - 1, hunk.line! + 1);
  // A last line without an ending takes the style of the file's first line.
  const crlf = (storedLine.endsWith("\n") ? storedLine : lines[0]!).endsWith("\r\n");
  const hasOtherEnding = (line: string): boolean =>
    line.endsWith("\n") && line.endsWith("\r\n") !== crlf;
  const lineAfter = isInsertion(hunk) ? storedLine : nextLine;
  const hasContext =
    lineAfter !== undefined && isHarmless(lineAfter, configuration) && !hasOtherEnding(lineAfter);
  const lacksFinalNewline = hasContext
    ? !lineAfter.endsWith("\n")
    : !isInsertion(hunk) && !storedLine.endsWith("\n");
  return {
    ...hunk,
    ...(hasContext && { context: withoutEnding(lineAfter) }),
    ...((crlf || lacksFinalNewline) && { ends: { crlf, open: lacksFinalNewline } }),
  };
}

/** The folder in which to apply a diff (undefined for the current one), and the file paths relative to that folder. */
export function patchPathsOf(
  files: readonly SourceFile[],
  hunks: readonly Hunk[],
): { readonly folder: string | undefined; readonly paths: ReadonlyMap<number, string> } {
  // Neither git apply nor patch writes through a symbolic link.
  const changed = files
    .filter(({ number, path }) => hunks.some(({ file }) => file === number) && isFile(path))
    .map(({ number, path }) => ({ number, path: realpathSync(path) }));
  const containsAll = (folder: string): boolean =>
    changed.every(({ path }) => {
      const fromFolder = relative(folder, path);
      return !isAbsolute(fromFolder) && fromFolder.split(sep)[0] !== "..";
    });
  const here = realpathSync(".");
  // Use the current folder if possible, or else the innermost folder that contains all changed files.
  const above = changed[0] === undefined ? [] : foldersUpFrom(dirname(changed[0].path));
  const folder = [here, ...above].find(containsAll) ?? above.at(-1)!;
  const paths = changed.map(
    ({ number, path }) => [number, relative(folder, path).replaceAll(sep, "/")] as const,
  );
  return { folder: folder === here ? undefined : folder, paths: new Map(paths) };
}
