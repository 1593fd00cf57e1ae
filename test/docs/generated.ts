/** Compares a generated file with what the program gives today. `npm run docs` writes that instead. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";
import { marked } from "../../tools/docs/generated.ts";

export const read = (file: string): string => readFileSync(join(packageRoot, file), "utf8");

/** @param renewed gives the file's new text from its old one */
export function expectGenerated(file: string, renewed: (old: string) => string): void {
  const text = renewed(read(file));
  if (process.env["HEARSAY_RENEW"] === "1") writeFileSync(join(packageRoot, file), text);
  expect(read(file), `npm run docs renews ${file}`).toBe(text);
}

export function expectGeneratedPage(file: string, text: string): void {
  expectGenerated(file, () => `${marked("npm run docs", text.trimEnd())}\n`);
}
