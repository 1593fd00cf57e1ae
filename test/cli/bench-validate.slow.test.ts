/** `bench` and `validate` as a user types them: their records, and what they refuse. */
import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";
import { benchRecordSchema } from "../../src/records/bench/record.js";
import { validateRecordSchema } from "../../src/records/validate/record.js";
import { emptyFolder, hearsay, type Outcome } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";
import { onlyInFull } from "../sample.js";

const COMMANDS = {
  bench: ["bench", "xxhash", "--quick", "--rounds", "2"],
  validate: ["validate", "merkle", "--quick"],
} as const;

const folder = mkdtempSync(join(tmpdir(), "hearsay-cli-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const runs = new Map<string, Outcome & { readonly cwd: string }>();

/**
 * Runs the command for the first test that calls this. Later tests reuse its output and the files
 * in `cwd`.
 */
function ran(...args: string[]): Outcome & { readonly cwd: string } {
  const line = args.join(" ");
  const cwd = join(folder, String(runs.size));
  if (!runs.has(line)) {
    mkdirSync(cwd);
    runs.set(line, { ...hearsay(args, { cwd }), cwd });
  }
  return runs.get(line)!;
}
const JSON_ALONE = ["--json", "--quiet", "--no-report"];

describe.each(Object.entries(COMMANDS))("hearsay %s", (kind, args) => {
  it("prints a table of at most 80 columns, writes a record and a page", () => {
    const { code, stdout, cwd } = ran(...args);
    expect(code).toBe(0);
    for (const line of stdout.split("\n")) expect([...line].length).toBeLessThanOrEqual(80);
    const files = readdirSync(join(cwd, "reports")).sort();
    expect(files.map((file) => file.replace(/-[0-9a-f]{8}\./, "-ID."))).toEqual(
      [`${kind}-ID.json`, `${kind}-${args[1]}.html`, "index.html"].sort(),
    );
  });

  it("prints only its record with --json, and every format can be made from it", async (context) => {
    onlyInFull(context);
    const { code, stdout, cwd } = ran(...args, ...JSON_ALONE);
    expect(code).toBe(0);
    const record: unknown = JSON.parse(stdout);
    const schema = kind === "bench" ? benchRecordSchema : validateRecordSchema;
    expect(schema.parse(record)).toEqual(record);
    writeFileSync(join(cwd, "record.json"), stdout);
    for (const [flag, start] of [
      ["--md", "# "],
      ["--csv", "record,created_at,"],
      ["--json", "["],
    ] as const) {
      const made = await hearsayHere(["report", "record.json", flag], cwd);
      expect([made.code, made.stdout.startsWith(start)]).toEqual([0, true]);
    }
  });

  it.each([
    [["--quick", "--full"], "--quick and --full cannot be used together"],
    [["--out", join(process.execPath, "below")], "--out must be a writable folder"],
  ])("refuses %j in one line, with exit code 2", async (flags, text) => {
    const cwd = emptyFolder();
    const { code, stdout, stderr } = await hearsayHere([...args.slice(0, 2), ...flags], cwd);
    expect([code, stdout, stderr.trim().split("\n").length]).toEqual([2, "", 1]);
    expect(stderr).toContain(text);
    expect(readdirSync(cwd)).toEqual([]);
  });
});

describe("a figure that is missed", () => {
  it("ends validate with exit code 1, though all others pass", () => {
    const root = emptyFolder();
    for (const part of ["package.json", "dist", join("bench", "oracle")]) {
      cpSync(join(packageRoot, part), join(root, part), { recursive: true });
    }
    symlinkSync(join(packageRoot, "node_modules"), join(root, "node_modules"), "junction");
    const file = join(root, "bench", "oracle", "merkle-diff.json");
    const published = JSON.parse(readFileSync(file, "utf8")) as {
      cases: { expected: Record<string, unknown> }[];
    };
    const { expected } = published.cases[0]!;
    for (const [name, value] of Object.entries(expected)) {
      if (typeof value === "number") expected[name] = 3 * value;
    }
    writeFileSync(file, JSON.stringify(published));
    const main = join(root, "dist", "cli", "main.js");
    const args = [main, "validate", "merkle-diff", "--quick", ...JSON_ALONE];
    const { status, stdout } = spawnSync(process.execPath, args, { cwd: root, encoding: "utf8" });
    const { cases } = validateRecordSchema.parse(JSON.parse(stdout));
    const [first, ...others] = cases.map(({ verdict }) => verdict);
    expect([first, others.includes("fail"), status]).toEqual(["fail", false, 1]);
  });
});

describe("bad names", () => {
  it.each([
    [["bench", "nothing-of-this"], "FILTER must be kernels"],
    [["bench", "bloom", "--rounds", "0"], "--rounds must be a whole number from 1 to 1000"],
    [["validate", "pitel-1987-push"], "did you mean pittel-1987-push?"],
    [["validate", "nobody"], "SOURCE must be one of"],
  ])("%j is refused in one line, with exit code 2", async (args, text) => {
    const cwd = emptyFolder();
    const { code, stdout, stderr } = await hearsayHere(args, cwd);
    expect([code, stdout, stderr.trim().split("\n").length]).toEqual([2, "", 1]);
    expect(stderr).toContain(text);
    expect(readdirSync(cwd)).toEqual([]);
  });

  it("records of two kinds make a report with a section each, but no CSV", async () => {
    const cwd = emptyFolder();
    const records = Object.values(COMMANDS).map((args) => {
      const reports = join(ran(...args).cwd, "reports");
      const name = readdirSync(reports).find((each) => each.endsWith(".json"))!;
      return readFileSync(join(reports, name), "utf8");
    });
    writeFileSync(join(cwd, "both.json"), `[${records.join(",")}]`);
    const { stdout } = await hearsayHere(["report", "both.json", "--md"], cwd);
    expect(stdout).toMatch(/^# 2 reports\n/);
    expect(stdout.match(/^## (?!How to reproduce)/gm)).toHaveLength(2);
    const { code, stderr } = await hearsayHere(["report", "both.json", "--csv"], cwd);
    expect(code).toBe(2);
    expect(stderr).toContain("of the same kind for --csv, got bench and validate");
  });
});
