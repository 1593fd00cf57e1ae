/** The cache of modules, and what its keys depend on. */
import {
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { restore, store } from "./cache.ts";
import { importedFiles } from "./modules.ts";
import { keyOf, listSources } from "./part.ts";

const home = process.cwd();
let folder: string;
beforeEach(() => process.chdir((folder = mkdtempSync(join(tmpdir(), "hearsay-cache-")))));
afterEach(() => {
  process.chdir(home);
  rmSync(folder, { recursive: true });
});

function write(files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}

it("has a key that changes with every imported file, and with no other file", () => {
  write({
    "a/index.ts": 'export * from "./b";\nimport {\n  c,\n} from "../src/c";\nimport "./d";',
    "a/b.ts": "import { x } from './index';",
    "a/d/index.ts": "",
    "src/c.ts": "",
    "src/other.ts": "",
  });
  const key = (): string => keyOf(importedFiles("a/index.ts"), "release");
  const isKeyChanged = (file: string): boolean => {
    const before = key();
    writeFileSync(file, "\n// more", { flag: "a" });
    return key() !== before;
  };
  const files = ["a/index.ts", "a/b.ts", "a/d/index.ts", "src/c.ts", "src/other.ts"];
  expect(files.map(isKeyChanged)).toEqual([true, true, true, true, false]);
  expect(keyOf(importedFiles("a/index.ts"), "debug")).not.toBe(key());
});

it("finds the steps of every protocol among the sources of the module", () => {
  process.chdir(home);
  const steps = listSources("src/protocols").filter((file) =>
    /\/steps(\.ts$|\/)(?!.*\.model\.ts$)/.test(file),
  );
  const imported = importedFiles("assembly/index.ts");
  expect(steps.length).toBeGreaterThan(40);
  expect(steps.filter((file) => !imported.has(file.replace("src/", "lowered/")))).toEqual([]);
});

it("has no generated source in the library's module, which is compiled while they are written", () => {
  process.chdir(home);
  const isGenerated = (file: string): boolean =>
    file.startsWith("lowered/") || readFileSync(file, "utf8").includes("do not edit");
  expect([...importedFiles("assembly/index.ts")].filter(isGenerated)).toContain(
    "assembly/runtime/names.ts",
  );
  expect([...importedFiles("assembly/library.ts")].filter(isGenerated)).toEqual([]);
});

it("does not build bundles again for tests, snapshots and documents", () => {
  write({ "s/a.ts": "", "s/a.test.ts": "", "s/__snapshots__/a.snap": "", "s/b/README.md": "" });
  expect(listSources("s")).toEqual(["s/a.ts"]);
});

const storedKeys = (): string[] => readdirSync("cache").map((name) => name.split(".")[0]!);
const entryOf = (key: string): string => globSync(`cache/${key}.*`)[0]!;

it.each<[string, (file: string) => void]>([
  ["emptied", (file) => writeFileSync(file, "")],
  ["changed", (file) => writeFileSync(file, "x")],
  ["deleted", (file) => rmSync(file)],
])("replaces an entry in which a file was %s", (_, damage) => {
  const files = { "a.wasm": Buffer.from("a"), "b.wasm": Buffer.from("b") };
  store("key", files, "cache");
  damage(join(entryOf("key"), "a.wasm"));
  expect(restore("key", "cache", "dist")).toBe(false);
  store("key", files, "cache");
  expect(restore("key", "cache", "dist")).toBe(true);
  expect(readFileSync("dist/a.wasm", "utf8")).toBe("a");
});

it("restores what was stored first under a key, and leaves no draft", () => {
  expect(restore("key", "cache", "dist")).toBe(false);
  store("key", { "a.wasm": Buffer.from("first") }, "cache");
  store("key", { "a.wasm": Buffer.from("second") }, "cache");
  expect(restore("key", "cache", "dist")).toBe(true);
  expect(readFileSync("dist/a.wasm", "utf8")).toBe("first");
  expect(storedKeys()).toEqual(["key"]);
});

it("removes the entry that was unused for longest", () => {
  for (let age = 64; age > 0; age--) {
    store(`age-${age}`, { a: Buffer.from("a") }, "cache");
    utimesSync(entryOf(`age-${age}`), 1000 - age, 1000 - age);
  }
  restore("age-64", "cache", "dist");
  store("new", { a: Buffer.from("a") }, "cache");
  const kept = storedKeys();
  expect([kept.length, kept.includes("age-64"), kept.includes("age-63")]).toEqual([
    64,
    true,
    false,
  ]);
});

it("builds without a cache when the folder cannot be written", () => {
  write({ cache: "a file" });
  expect(() => store("key", { a: Buffer.from("a") }, "cache")).not.toThrow();
});
