/** -o NAME.html in the commands that start processes. The other values and commands are in output.test.ts. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { Repository } from "../gate/repository.js";
import { copyWritten } from "../promises/written.js";
import { emptyFolder, hearsay } from "./hearsay.js";

const FILES = { "push.bench.yaml": "name: push\nprotocol: push\nnodes: 50\ntrials: 1\n" };

const pagesIn = (cwd: string): string[] =>
  globSync("{.,to,reports}/*.html", { cwd }).map((file) => file.replaceAll("\\", "/"));

it("gate writes the page", async () => {
  const made = new Repository(FILES);
  made.commit({ "README.md": "" });
  const { code, stderr } = await made.hearsay("gate", "--base", "HEAD~", "-o", "to/a.html");
  expect([code, pagesIn(made.folder)], stderr).toEqual([0, ["to/a.html"]]);
});

it("history measure writes the trend", async () => {
  const made = new Repository(FILES);
  const flags = "--last 1 --rounds 2 -o to/a.html".split(" ");
  const { code, stderr } = await made.hearsay("history", "measure", ...flags);
  expect([code, pagesIn(made.folder)], stderr).toEqual([0, ["to/a.html"]]);
});

it("hunt writes the pages of its failures beside the page that links to them", () => {
  const cwd = emptyFolder();
  copyWritten(cwd);
  const flags = "--fail-fast --workers 1 -o to/a.html".split(" ");
  const { code, stderr } = hearsay(["hunt", "./lead.node.ts", ...flags], { cwd });
  expect(code, stderr).toBe(4);
  const page = readFileSync(join(cwd, "to/a.html"), "utf8");
  const linked = new Set(page.match(/lead-failure-\w+\.html/g)!.map((name) => `to/${name}`));
  expect(pagesIn(cwd).sort()).toEqual(["to/a.html", ...linked].sort());
});
