/** surface.txt lists what the package offers, a sorted line each. Several tests share it, and `-u` renews their lines. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";

const FILE = join(import.meta.dirname, "surface.txt");

/** The listed lines for which `isOwn` holds. With `-u`, `offered` first replaces them in the file. */
export function listedLines(
  isOwn: (line: string) => boolean,
  offered: readonly string[],
): string[] {
  let lines = readFileSync(FILE, "utf8").trimEnd().split("\n");
  if (expect.getState().snapshotState.snapshotUpdateState === "all") {
    lines = [...new Set([...lines.filter((line) => !isOwn(line)), ...offered])].sort();
    writeFileSync(FILE, `${lines.join("\n")}\n`);
  }
  return lines.filter(isOwn);
}
