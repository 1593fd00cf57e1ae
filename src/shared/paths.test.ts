import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { findProgram, foldersUpFrom, nearestFile } from "./paths.js";

const top = mkdtempSync(join(tmpdir(), "hearsay-paths-"));
const outer = join(top, "a");
const inner = join(outer, "b");
mkdirSync(join(inner, "tool"), { recursive: true });
for (const file of [join(top, "tool"), join(outer, "tool"), join(inner, "other")])
  writeFileSync(file, "");
afterAll(() => rmSync(top, { recursive: true }));

it("walks up to the root, or to the start of a relative path", () => {
  expect(foldersUpFrom("/a/b")).toEqual(["/a/b", "/a", "/"]);
  expect(foldersUpFrom("a/b")).toEqual(["a/b", "a", "."]);
});

it("finds the nearest file, and skips a folder of that name", () => {
  expect(nearestFile(inner, "tool")).toBe(join(outer, "tool"));
  expect(nearestFile(outer, "other")).toBeUndefined();
});

it("prefers the first program to the first folder", () => {
  const searchPath = ["", inner, outer, top].join(delimiter);
  expect(findProgram(["tool", "other"], searchPath)).toBe(join(outer, "tool"));
  expect(findProgram(["missing"], searchPath)).toBeUndefined();
});
