/** Atomic writes of files, and JSON that is longer than a string. */
import {
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { recordText } from "./record-text.js";
import { replaceWhole } from "./whole-file.js";
import { skipOnWindows } from "../../test/windows.js";

it("removes only the temporary files of killed processes", () => {
  const folder = mkdtempSync(join(tmpdir(), "hearsay-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  // No system has such a high process id.
  const left = ".hearsay-999999999-0000000a.tmp";
  const young = ".hearsay-999999999-0000000b.tmp";
  const own = ".notes.999999999.tmp";
  for (const name of [left, young, own]) writeFileSync(join(folder, name), "half");
  for (const name of [left, own]) utimesSync(join(folder, name), 0, 0);
  replaceWhole(join(folder, "a.json"), ["who", "le"]);
  expect(readdirSync(folder).sort()).toEqual([young, own, "a.json"]);
  expect(readFileSync(join(folder, "a.json"), "utf8")).toBe("whole");
});

it("writes through a link, and keeps a private file private", (context) => {
  skipOnWindows(context, "permissions");
  const folder = mkdtempSync(join(tmpdir(), "hearsay-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const at = (name: string): string => join(folder, name);
  writeFileSync(at("private"), "old", { mode: 0o600 });
  for (const target of ["private", "missing"]) {
    symlinkSync(target, at(`to-${target}`));
    replaceWhole(at(`to-${target}`), "new");
    expect(lstatSync(at(`to-${target}`)).isSymbolicLink()).toBe(true);
    expect(readFileSync(at(target), "utf8")).toBe("new");
  }
  expect(statSync(at("private")).mode & 0o777).toBe(0o600);
  symlinkSync("loop", at("loop"));
  expect(() => replaceWhole(at("loop"), "new")).toThrow("cannot be written (ELOOP)");
});

it("writes a record in pieces, and each list of numbers on one line", () => {
  const record = {
    name: 'a "b"\n',
    none: null,
    left: undefined,
    empty: {},
    list: [],
    trials: [{ series: { time: [1, 2.5, null] } }, [[1], ["x"]]],
  };
  const text = [...recordText(record)].join("");
  expect(JSON.parse(text)).toEqual(JSON.parse(JSON.stringify(record)));
  expect(text).toContain('    "time": [1,2.5,null]\n');
  expect([...recordText(null)]).toEqual(["null\n"]);
  const pieces = [...recordText(Array.from({ length: 30 }, () => ["x".repeat(1e5)]))];
  expect(pieces.length).toBeGreaterThan(1);
});
