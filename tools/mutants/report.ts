/** The texts of `npm run mutants`: survivors with file, line and error, their number in each area, and unreached code. */
import { readFileSync } from "node:fs";
import type { SmallError } from "./errors.ts";
import type { Verdict } from "./judge.ts";
import { allProbes, type Source } from "./probes.ts";
import type { Tests } from "./tests.ts";

const short = (text: string): string => text.replace(/\s+/g, " ").trim().slice(0, 60);

function areaOf({ file }: SmallError): string {
  return file.split("/").slice(0, 2).join("/");
}

export function lineOf({ error: { file, line, start, end, text }, reason }: Verdict): string {
  const source = readFileSync(file, "utf8");
  const shown = short(source.split("\n")[line - 1]!);
  return `${file}:${line}: ${short(source.slice(start, end))} -> ${short(text)}   in: ${shown}   (${reason})`;
}

/** @param total number of errors, with those without a verdict yet */
export function report(verdicts: readonly Verdict[], total: number): string {
  const survivors = verdicts.filter(({ isNoticed }) => !isNoticed);
  const areas = Map.groupBy(verdicts, ({ error }) => areaOf(error));
  const rows = [...areas].sort().map(([area, own]) => {
    const left = own.filter(({ isNoticed }) => !isNoticed).length;
    return `${area.padEnd(24)} ${String(own.length).padStart(6)} ${String(left).padStart(8)}`;
  });
  const share = ((100 * survivors.length) / Math.max(1, verdicts.length)).toFixed(0);
  const open = total - verdicts.length;
  return [
    ...survivors.map(lineOf).sort(),
    "",
    `${"area".padEnd(24)} errors survived`,
    ...rows,
    `${survivors.length} of ${verdicts.length} errors survived: ${share} %`,
    ...(open === 0 ? [] : [`${open} more were chosen and not tested yet`]),
  ].join("\n");
}

/** Code that no test runs, and comparisons whose sides are never equal. Of nested places only the outermost. */
export function unreached(source: Source, tests: Tests): string[] {
  const lines = source.text.split("\n");
  const found: string[] = [];
  let until = 0;
  for (const probe of allProbes(source)) {
    if (probe.start < until || tests.isReached(probe)) continue;
    until = probe.end;
    const { kind, line, start, end } = probe;
    const shown =
      kind === "limit"
        ? `never equal: ${short(lines[line - 1]!)}`
        : `never run: ${short(source.text.slice(start, end))}`;
    found.push(`${source.file}:${line}: ${shown}`);
  }
  return found;
}
