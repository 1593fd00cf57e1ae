/**
 * Runs what users wrote for commit 6d021e1c: the protocols of its docs/your-protocols.md, and programs that were compiled
 * for interface 1. The files in written/ never change. Sources end with .txt, so that no tool rewrites them.
 */
import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";

const FOLDER = join(import.meta.dirname, "written");

/**
 * What the release computed. When a result is changed intentionally, announce it in CHANGELOG.md
 * and update results.json.
 */
interface Result {
  readonly flags: string;
  readonly digests: readonly string[];
  readonly means: Readonly<Record<string, number | null>>;
}

/** Copies the files of written/ that version 1.1.0 added: a node with its kept failures, and a protocol with `until`. */
export function copyWritten(cwd: string): void {
  mkdirSync(join(cwd, "my-majority"));
  const files = [
    "lead.node.ts",
    "lead.node.failures.json",
    "my-majority/protocol.ts",
    "my-majority/steps.ts",
  ];
  for (const file of files) copyFileSync(join(FOLDER, `${file}.txt`), join(cwd, file));
}

/** @param name a folder or a module in written/ */
export async function expectReleasedResult(name: string): Promise<void> {
  const results = readFileSync(join(FOLDER, "results.json"), "utf8");
  const { flags, digests, means } = (JSON.parse(results) as Record<string, Result>)[name]!;
  const cwd = emptyFolder();
  if (name.endsWith(".wasm")) copyFileSync(join(FOLDER, name), join(cwd, name));
  else {
    mkdirSync(join(cwd, name));
    for (const file of ["protocol.ts", "steps.ts"]) {
      copyFileSync(join(FOLDER, name, `${file}.txt`), join(cwd, name, file));
    }
  }
  const args = ["run", `./${name}`, ...flags.split(" "), "--json", "--no-report", "--quiet"];
  const { code, stdout, stderr } = await hearsayHere(args, cwd, { XDG_CACHE_HOME: cwd });
  expect(code, stderr).toBe(0);
  const { arms: variants } = JSON.parse(stdout) as RunRecord;
  expect(variants).toHaveLength(name.endsWith(".wasm") ? 1 : 2);
  for (const { summary, trials } of variants) {
    const found = Object.keys(means).map((measure) => [measure, summary[measure]?.mean]);
    expect(Object.fromEntries(found)).toEqual(means);
    expect(trials.map(({ digest }) => digest)).toEqual(digests);
  }
}
