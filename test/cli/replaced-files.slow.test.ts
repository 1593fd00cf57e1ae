/**
 * A command replaces only files that hearsay made, and works in a folder that has links or other
 * files.
 */
import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { renderJunit } from "../../src/report/formats/junit.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";
import { skipOnWindows } from "../windows.js";

const RECORD = join(import.meta.dirname, "..", "promises", "stored", "run-2.json");
const SMALL = "--nodes 20 --trials 1 --backend ts --no-observe";

let cwd = "";
beforeEach(() => {
  cwd = emptyFolder();
  mkdirSync(join(cwd, "reports"));
});
const at = (name: string): string => join(cwd, "reports", name);
const run = (line: string) => hearsayHere(line.split(" "), cwd);

it.each([
  [`run push ${SMALL}`, "push.html", "push-2.html"],
  [`run push ${SMALL}`, "index.html", "push.html"],
  [`run push ${SMALL} --microscope`, "push-messages.jsonl", "push-messages-2.jsonl"],
  ["report run.json", "report.html", "report-2.html"],
])("%s does not change a %s that hearsay did not write", async (line, name, written) => {
  copyFileSync(RECORD, join(cwd, "run.json"));
  writeFileSync(at(name), "mine");
  for (const outcome of [await run(line), await run(line)]) {
    expect(outcome).toMatchObject({ code: 0, stdout: expect.stringContaining(written) });
  }
  expect(readFileSync(at(name), "utf8")).toBe("mine");
});

it("does not change broken links, and takes over the lock of a killed process", async (context) => {
  skipOnWindows(context, "links");
  const links = ["latest.html", "push.html", "index.html"];
  for (const name of links) symlinkSync("gone", at(name));
  writeFileSync(at(".hearsay.lock"), `999999999 ${hostname()}`);
  expect((await run(`run push ${SMALL}`)).code).toBe(0);
  expect(links.map((name) => readlinkSync(at(name)))).toEqual(["gone", "gone", "gone"]);
  expect(
    readdirSync(at(""))
      .filter((name) => !name.endsWith(".json"))
      .sort(),
  ).toEqual([...links, "push-2.html"].sort());
});

it("refuses a folder behind a broken link before it runs", async (context) => {
  skipOnWindows(context, "links");
  symlinkSync("gone", at("usb"));
  expect(await run(`run push ${SMALL} -o reports/usb/new`)).toEqual({
    code: 2,
    stdout: "",
    stderr: 'hearsay: --out must be a writable folder, got "reports/usb/new" (ENOENT)\n',
  });
});

it("keeps every page of runs that end within one second", async () => {
  const now = (): Date => new Date("2026-01-01T00:00:00Z");
  for (const nodes of [20, 30, 40]) {
    await hearsayHere(`run push ${SMALL} --nodes ${nodes}`.split(" "), cwd, {}, undefined, { now });
  }
  expect(readdirSync(at("")).filter((name) => /^push.*\.html$/.test(name))).toHaveLength(3);
});

it("keeps a finished search beside a stopped one, and beside one for another measure", async () => {
  const line = "tune push --nodes 50 --set fanout=1..3 --trials 3 --goal coverage>0.5 --no-report";
  await run(`${line} --least bytesPerNode`);
  const [name = ""] = readdirSync(at(""));
  const before = readFileSync(at(name), "utf8");
  const catchInterrupt = () => ({ signal: AbortSignal.abort(), release: () => undefined });
  const args = `${line} --least bytesPerNode`.split(" ");
  expect((await hearsayHere(args, cwd, {}, undefined, { catchInterrupt })).code).toBe(130);
  expect((await run(`${line} --least timeTo100`)).code).toBe(0);
  expect(readFileSync(at(name), "utf8")).toBe(before);
  expect(readdirSync(at(""))).toHaveLength(3);
});

it("does not replace a record by a report", async () => {
  for (const name of ["a.json", "b.json"]) copyFileSync(RECORD, at(name));
  expect(await run("report -o reports/a.json reports/b.json")).toMatchObject({
    code: 2,
    stderr: "hearsay: --output would replace the record reports/a.json: name another file\n",
  });
  const exported = await run("export reports/b.json --bencher -o reports/a.json");
  expect(exported.stderr).toContain("would replace the record");
  expect(readFileSync(at("a.json"))).toEqual(readFileSync(RECORD));
});

it.each([
  `report ${RECORD}`,
  `report ${RECORD} --md`,
  `run push ${SMALL}`,
  "history trend bloom",
  `export ${RECORD} --bencher`,
])("%s does not replace a user's page that -o names", async (line) => {
  writeFileSync(at("index.html"), "mine");
  const { code, stderr } = await run(`${line} -o reports/index.html`);
  expect([code, stderr.includes("no page of hearsay")]).toEqual([2, true]);
  expect(readFileSync(at("index.html"), "utf8")).toBe("mine");
});

it("replaces its own page that -o names", async () => {
  for (const title of ["first", "second"])
    expect((await run(`report ${RECORD} --title ${title} -o reports/mine.html`)).code).toBe(0);
  expect(readFileSync(at("mine.html"), "utf8")).toContain("second");
});

it("names the cause when the system refuses a file", async () => {
  writeFileSync(at("file"), "");
  expect(await run("new protocol reports/file/mine")).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/^hearsay: .*reports\/file.* \(ENOTDIR\)\n$/),
  });
});

it("writes no character that XML forbids", () => {
  expect(renderJunit("a\uffff\ufffe\u0000\ud800b", [])).toContain('name="a····b"');
});
