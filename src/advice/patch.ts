/** Adapts diff hunks to the line endings, byte-order marks and paths of the files on disk. */
import { readFileSync, realpathSync } from "node:fs";
import { dirname, isAbsolute, relative, sep } from "node:path";
import type { Hunk } from "../records/advice/record.js";
import { isFile } from "../shared/paths.js";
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
  const isShown = settings.some(({ key }) =>
    snakeCaseName.endsWith(shortName(key).replaceAll("-", "_")),
  );
  const isBoolean = /^[a-z]/.test(value);
  return isShown || isBoolean;
}

/** The lines on disk, with their endings. They differ from the parsed text if the file is compressed or not UTF-8. */
function storedLines({ path, text }: SourceFile): string[] {
  return (isFile(path) ? readFileSync(path, "utf8") : text).split(/(?<=\n)/);
}

/** Adapts hunks to the stored bytes. A hunk whose line differs from the stored one becomes a manual edit. */
export function asStored(hunks: readonly Hunk[], configuration: Configuration): Hunk[] {
  const stored = new Map<SourceFile, string[]>();
  return hunks.map((hunk) => {
    // Only "lines" hunks are applied as a patch. Their file and line numbers start at 1.
    if (hunk.kind !== "lines") return hunk;
    const file = configuration.files[hunk.file! - 1]!;
    if (!stored.has(file)) stored.set(file, storedLines(file));
    const [storedLine = "", next] = stored.get(file)!.slice(hunk.line! - 1, hunk.line! + 1);
    const bom = storedLine.startsWith(BOM) ? BOM : "";
    const withoutEnding = (line: string): string => line.replace(/\r?\n$/, "");
    const line = withoutEnding(storedLine).slice(bom.length);
    const manualEdit = { ...hunk, kind: "value" } as const;
    if (line !== file.text.slice(...file.spanOf(hunk.line!))) return manualEdit;
    let { removed, added } = hunk;
    if (bom !== "") {
      // The byte-order mark must stay at the start of the file, so the hunk has to rewrite the first line.
      const isInsertion = removed.length === 0;
      if (isInsertion && !isHarmless(line, configuration)) return manualEdit;
      if (isInsertion) added = [...added, line];
      removed = [bom + line];
      added = added.with(0, bom + added[0]!);
    }
    // A last line without an ending takes the style of the file's first line.
    const crlf = (storedLine.endsWith("\n") ? storedLine : stored.get(file)![0]!).endsWith("\r\n");
    // git apply needs the line after the hunk as context. An insertion goes before its line, so that line follows it.
    const contextLine = removed.length === 0 ? storedLine : next;
    const hasContext =
      contextLine !== undefined &&
      isHarmless(contextLine, configuration) &&
      (contextLine.endsWith("\r\n") === crlf || !contextLine.endsWith("\n"));
    // Whether the hunk reaches the end of a file that lacks a final line ending.
    const lacksFinalNewline = hasContext
      ? !contextLine.endsWith("\n")
      : removed.length > 0 && !storedLine.endsWith("\n");
    return {
      ...hunk,
      removed,
      added,
      ...(hasContext && { context: withoutEnding(contextLine) }),
      ...((crlf || lacksFinalNewline) && { ends: { crlf, open: lacksFinalNewline } }),
    };
  });
}

/** The folder in which to apply a diff (undefined for the current one), and the file paths relative to that folder. */
export function patchPathsOf(
  files: readonly SourceFile[],
  hunks: readonly Hunk[],
): { readonly folder: string | undefined; readonly paths: ReadonlyMap<number, string> } {
  // Neither git apply nor patch writes through a symbolic link.
  const changed = files
    .filter(({ number, path }) => hunks.some(({ file }) => file === number) && isFile(path))
    .map(({ number, path }) => [number, realpathSync(path)] as const);
  const containsAll = (folder: string): boolean =>
    changed.every(([, path]) => {
      const fromFolder = relative(folder, path);
      return !isAbsolute(fromFolder) && fromFolder.split(sep)[0] !== "..";
    });
  const here = realpathSync(".");
  let folder = containsAll(here) ? here : dirname(changed[0]![1]);
  while (!containsAll(folder) && dirname(folder) !== folder) folder = dirname(folder);
  const paths = changed.map(
    ([number, path]) => [number, relative(folder, path).replaceAll(sep, "/")] as const,
  );
  return { folder: folder === here ? undefined : folder, paths: new Map(paths) };
}
