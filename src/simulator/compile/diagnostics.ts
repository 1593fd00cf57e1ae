/** Turns the first error that asc reports into one line: the place, the cause, and what is allowed. */
import { existsSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { meantName } from "../../shared/check.js";
import { readTextFile } from "../../shared/text/file.js";

/** The part of asc's message that is read here. */
export interface Diagnostic {
  readonly category: number;
  readonly message: string;
  readonly range: {
    readonly start: number;
    readonly source: { readonly normalizedPath: string };
  } | null;
}

/** @param own where asc saw the files of `folder` */
export function describeDiagnostic(
  { message, range }: Diagnostic,
  folder: string,
  own: string,
): string {
  const text = message.replace(/\.$/, "");
  const output = text.charAt(0).toLowerCase() + text.slice(1);
  if (range === null || !range.source.normalizedPath.startsWith(`${own}/`)) {
    return `${shownFolder(folder)}/steps.ts: ${output}`;
  }
  const name = range.source.normalizedPath.slice(own.length + 1);
  const file = join(folder, name);
  const source = existsSync(file) ? readTextFile(file) : "";
  const place = `${shownFolder(folder)}/${name}:${lineAt(source, range.start, name)}`;
  return `${place}: ${output}${allowed(message, folder)}`;
}

function shownFolder(folder: string): string {
  return (relative("", folder) || ".").replaceAll("\\", "/");
}

/** asc read "hearsay/steps" as a path of another length: places behind an import are moved back. */
function lineAt(source: string, start: number, name: string): number {
  const up = "../".repeat(name.split("/").length);
  const seen = source.replace(/(["'])hearsay\/steps\1/g, `"${up}assembly/steps"`);
  return seen.slice(0, start).split("\n").length;
}

/** For an unknown name: the nearest declared name, and all of them. */
function allowed(message: string, folder: string): string {
  const wrong = /(?:Cannot find name|has no exported member) '([^']+)'/.exec(message)?.[1];
  const names = join(folder, "names.ts");
  if (wrong === undefined || !existsSync(names)) return "";
  const declared = [...readFileSync(names, "utf8").matchAll(/^export function (\w+)/gm)].map(
    ([, name]) => name!,
  );
  if (declared.length === 0) return "";
  const hint = meantName(wrong, declared);
  return `; protocol.ts declares ${declared.join(", ")}${hint}`;
}
