import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder } from "../../../../test/cli/hearsay.js";
import type { Counts } from "../../measures/count/messages.js";
import { Changes } from "./suspects.js";
import { skipOnWindows } from "../../../../test/windows.js";
import { AS_ON_DISK } from "./log.js";

type Files = Readonly<Record<string, string>>;

function folderWith(files: Files): string {
  const folder = emptyFolder();
  for (const [name, text] of Object.entries({ ...files, ".git": "" })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text.replaceAll("TOP", folder));
  }
  return folder;
}

/** @param loaded the files that the row loaded as scripts */
async function suspects(
  [old, newer]: readonly [Files, Files],
  loaded: readonly string[] = [],
  unseen: string | null = null,
): Promise<string[]> {
  const log = (files: Files): Pick<Counts, "files" | "unseen"> => ({
    files: loaded.map((name) => [name, AS_ON_DISK + files[name]!]),
    unseen,
  });
  const changes = await Changes.between(folderWith(old), folderWith(newer));
  return changes.suspectsOf({ base: log(old), head: log(newer) });
}

const all = (names: readonly string[], text: string): Files =>
  Object.fromEntries(names.map((name) => [name, text]));

const SUSPECT = `.env .npmrc .swcrc.js Makefile README.bin data/a.txt package.json
  patches/a+1.patch tsconfig.json unknown.kind vitest.config.ts webpack.config.prod.js`.split(
  /\s+/,
);
const HARMLESS =
  `.github/workflows/test.yml hearsay.accept.yaml LICENSE-MIT README.md dist/a.js.map dist/compiler.key docs/a.png lowered/key
  reports/gate-0123abcd.jsonl src/a.rs
  src/b.ts src/config.js`.split(/\s+/);

it("suspects each edited, added or removed file, except documents, pictures and source", async () => {
  const names = [...SUSPECT, ...HARMLESS];
  const old = all(names, "a()");
  const newer = all(names, "b()");
  expect(await suspects([old, newer])).toEqual(SUSPECT);
  expect(await suspects([{}, newer])).toEqual(SUSPECT);
  expect(await suspects([old, {}])).toEqual(SUSPECT);
  expect(await suspects([old, newer], [], "starts another process")).toEqual(names.sort());
});

it("passes comments, and the side's own path in a built file", async () => {
  const same = { "dist/paths.json": '"TOP/a"' };
  const old = {
    ...same,
    "a.js": "f('TOP')",
    "b.js": "f()",
    "vite.config.js": "f()",
    "a.json": "1",
  };
  const newer = {
    ...same,
    "a.js": "f('TOP') // a",
    "b.js": "g()",
    "vite.config.js": "f() // a",
    "a.json": "2",
  };
  expect(await suspects([old, newer], ["a.js", "b.js"])).toEqual(["b.js", "a.json"]);
});

it("suspects code and documents that the row may load in a later call", async () => {
  const code = {
    "src/a.js":
      'import "./types.js"; () => [import("./rare"), import(`./lang/${a}.js`), read("../help.md")]',
    "src/rare/index.js": 'import "../inner.js"',
  };
  const named = ["help.md", "src/inner.ts", "src/lang/de.js"];
  const side = (text: string): Files => ({
    ...code,
    ...all([...named, "src/types.ts", "src/other.js"], text),
  });
  expect(await suspects([side("a()"), side("b()")], ["src/a.js"])).toEqual(named);
});

it.each([
  ['import("#rare")', ["src/rare.js"]],
  ['require("member")', ["member/a.js"]],
  ['require("..")', ["src/other.js"]],
  ['path.split("..")', []],
  ['import("@/alias")', ["member/a.js", "src/other.js", "src/rare.js"]],
  ["require(name)", ["member/a.js", "src/other.js", "src/rare.js"]],
  ['require("installed/a"), import("node:fs"), require("loaded")', []],
  ['/** @type {import("types").A} */', []],
])("suspects what %s may load", async (call, wanted) => {
  const side = (text: string): string => {
    const folder = folderWith({
      "package.json": JSON.stringify({
        main: "src/other.js",
        imports: { "#*": { default: "./src/*.js" } },
      }),
      "src/a.js": call,
      "node_modules/installed/a.js": "",
      ...all(["member/a.js", "src/rare.js", "src/other.js", "test/a.js", "README.md"], text),
    });
    symlinkSync(join(folder, "member"), join(folder, "node_modules/member"), "junction");
    return folder;
  };
  const log = { files: [["src/a.js", ""] as const], imports: ["src loaded"], unseen: null };
  const changes = await Changes.between(side("a()"), side("b()"));
  expect(changes.suspectsOf({ base: log, head: log })).toEqual(wanted);
});

it("suspects a changed link or permission of any file", async (context) => {
  skipOnWindows(context, "permissions");
  const files = { "a.js": "", "b.js": "", "run.js": "" };
  const base = folderWith(files);
  const head = folderWith(files);
  symlinkSync("a.js", join(base, "link.js"));
  symlinkSync("b.js", join(head, "link.js"));
  chmodSync(join(head, "run.js"), 0o755);
  const log = { files: [], unseen: null };
  const changes = await Changes.between(base, head);
  expect(changes.suspectsOf({ base: log, head: log })).toEqual(["link.js", "run.js"]);
});

it("takes no test of types for a source", async () => {
  const files = all(["a.ts", "a.test-d.ts", "a.tst.ts"], "a()");
  const changes = await Changes.between(folderWith({}), folderWith(files));
  expect(changes.sources(() => false)).toEqual(["a.ts"]);
});

it("passes a new version or contributor, unless the row reads it or more has changed", async () => {
  const side = (version: string, main = "a.js"): Files => ({
    "package.json": JSON.stringify({ version, main, contributors: [version] }),
    "package-lock.json": JSON.stringify({ version, packages: { "": { version } } }),
  });
  expect(await suspects([side("1"), side("2")])).toEqual([]);
  expect(await suspects([side("1"), side("2")], ["package.json"])).toEqual(["package.json"]);
  expect(await suspects([side("1"), side("2", "b.js")])).toEqual(["package.json"]);
});
