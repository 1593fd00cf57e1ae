/**
 * Checks that texts for users have the words of the field: run, send, print, random, result,
 * variant. The help is checked in docs/reference, which test/docs/reference.test.ts keeps equal to it.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";

const PRIVATE_WORDS =
  /\b(play(s|ed|ing)?|tell(s|ing)?|told|draw[sn]?|drew|courses?|arms?|says?|said|for want of)\b/i;

/** Exported names, stored fields, and the label of a button. */
const EXCEPTIONS = ["tell(", "draw(", "`arms`", "arms[", '"Play"'];

const TEXTS = [
  "README.md",
  "CONTRIBUTING.md",
  "test/README.md",
  "action.yml",
  "docs/**/*.md",
  "bench/scenarios/*",
];

function hasPrivateWord(line: string): boolean {
  return PRIVATE_WORDS.test(EXCEPTIONS.reduce((rest, each) => rest.replaceAll(each, " "), line));
}

it("finds a private word, also beside an exception, and no part of another word", () => {
  const found = ["Each node tells a peer.", "`arms` has one arm each", "Drawn from the seed"];
  const plain = ["the playground", "a warm alarm", "node.draw(0)", "record.arms[0]"];
  expect([...found, ...plain].filter(hasPrivateWord)).toEqual(found);
});

it.each(TEXTS)("%s has no private words", (pattern) => {
  const files = globSync(pattern, { cwd: packageRoot, exclude: ["**/node_modules"] });
  expect(files).not.toEqual([]);
  const found = files.flatMap((file) =>
    readFileSync(join(packageRoot, file), "utf8")
      .split("\n")
      .flatMap((line, index) => (hasPrivateWord(line) ? [`${file}:${index + 1}: ${line}`] : [])),
  );
  expect(found).toEqual([]);
});
