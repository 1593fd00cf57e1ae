/** The table of libraries in docs/optional/node-apis.md. Each runs as its README uses it, with a server and three clients. */
import { cpSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder } from "../cli/hearsay.js";
import { installLocked } from "../install.js";
import { isFull } from "../sample.js";
import { EXAMPLES, recordOf, valuesOf } from "./project.js";

const FOLDER = join(import.meta.dirname, "libraries");
const PAGE = join(EXAMPLES, "../optional/node-apis.md");
const FILES = readdirSync(FOLDER).filter((name) => name.endsWith(".node.mjs"));

it("the table has the versions that are tested", () => {
  const { dependencies } = JSON.parse(readFileSync(join(FOLDER, "package.json"), "utf8")) as {
    dependencies: Record<string, string>;
  };
  const rows = [...readFileSync(PAGE, "utf8").matchAll(/^\| `(\S+)` \| (\d\S+) \|/gm)];
  expect(rows).toHaveLength(FILES.length);
  expect(dependencies).toMatchObject(Object.fromEntries(rows.map((row) => row.slice(1))) as object);
});

it.for(FILES)("%s brings all edits to all nodes, and repeats", async (file, { skip }) => {
  skip(!isFull, "it installs 250 packages; set HEARSAY_FULL=1");
  const installed = installLocked(FOLDER);
  if ("failure" in installed) return skip(`npm ci failed: ${installed.failure}`);
  const cwd = emptyFolder();
  cpSync(FOLDER, cwd, { recursive: true });
  symlinkSync(installed.modules, join(cwd, "node_modules"), "junction");
  // A run fails when the digests of its backends differ.
  const record = await recordOf(cwd, `./${file} --trials 2 --backend both`);
  expect(valuesOf(record, "diedNodes")).toEqual([0, 0]);
  for (const ms of valuesOf(record, "allHaveAllLasting")) expect(ms).toBeGreaterThan(10_000);
});
