/** The meaning of -o in the commands that write a page. */
import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";
import { randomText } from "./measured.js";

const RUN = "run push --nodes 50 --trials 2 --backend ts --quiet".split(" ");

/** The files of a folder, without the ids in their names. */
const filesIn = (cwd: string): string[] =>
  globSync("**/*.*", { cwd })
    .map((file) => file.replaceAll("\\", "/").replace(/-[\da-f]{8}\./, "."))
    .sort();

it.each([
  ["a.html", ["a.html", "reports/push.json"]],
  ["to/a.html", ["reports/push.json", "to/a.html"]],
  ["to/", ["to/index.html", "to/push.html", "to/push.json"]],
  ["to", ["to/index.html", "to/push.html", "to/push.json"]],
])("run -o %s writes its files there, also the second time", async (value, files) => {
  const cwd = emptyFolder();
  expect((await hearsayHere([...RUN, "-o", value], cwd)).code).toBe(0);
  expect(filesIn(cwd)).toEqual(files);
  expect((await hearsayHere([...RUN, "-o", value], cwd)).code).toBe(0);
});

it("refuses NAME.json, a page with --no-report, and a page of somebody else, and writes nothing", async () => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "mine.html"), "<p>mine");
  for (const flags of [["a.json"], ["a.html", "--no-report"], ["mine.html"]])
    expect((await hearsayHere([...RUN, "-o", ...flags], cwd)).code).toBe(2);
  expect(filesIn(cwd)).toEqual(["mine.html"]);
  expect(readFileSync(join(cwd, "mine.html"), "utf8")).toBe("<p>mine");
});

it("writes into NAME/ in commands whose -o is a file", async () => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "run.json"), (await hearsayHere([...RUN, "--json"], cwd)).stdout);
  await hearsayHere(["report", "run.json", "-o", "v1.csv/"], cwd);
  await hearsayHere(["report", "run.json", "--md", "-o", "to/"], cwd);
  await hearsayHere(["playground", "-o", "to/"], cwd);
  for (const file of ["v1.csv/report.html", "to/report.md", "to/playground.html"])
    expect(existsSync(join(cwd, file)), file).toBe(true);
});

it("history trend -o NAME/ writes the trend into that folder", async () => {
  const cwd = emptyFolder();
  const header = { purpose: "history", commits: { base: "ref", head: "c1" } } as const;
  writeFileSync(join(cwd, "a.jsonl"), randomText([{ id: "a/ts", percent: 0 }], header, 1));
  await hearsayHere(["history", "add", "a.jsonl"], cwd);
  expect((await hearsayHere(["history", "trend", "-o", "to/"], cwd)).code).toBe(0);
  expect(filesIn(join(cwd, "to"))).toEqual(["trend.html"]);
});
