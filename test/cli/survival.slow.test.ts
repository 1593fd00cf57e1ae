/**
 * Records survive: kill -9 at random moments of a run and of a merge, a full disk, a folder that
 * cannot be written. HEARSAY_TEST_SEED replays the moments. Rounds that a run has confirmed stay,
 * and the next command works.
 */
import { spawn, spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
  chmodSync,
} from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { describe, expect, it, onTestFinished } from "vitest";
import { artifact, packageRoot } from "../../src/shared/artifacts.js";
import { splitRecord } from "../../src/records/timing/merge.js";
import { readTimingRecord, renderTimingRecord } from "../../src/records/timing/record.js";
import { recordSchema } from "../../src/records/run/record.js";
import { validateRecordSchema } from "../../src/records/validate/record.js";
import { lcg } from "../report/fixture.js";
import { builtFolder } from "./built-folder.js";
import { emptyFolder, startHearsay } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";
import { randomRecord } from "./measured.js";
import { testSeed as seed } from "../sample.js";

const MOMENTS = 10;
const ROUNDS = 30;
/** A round of a real run takes longer; with less, a busy machine could miss all of the writing. */
const ROUND_MS = 5;

const record = randomRecord([
  { id: "a/ts", percent: 5 },
  { id: "b/ts", percent: 0 },
  { id: "c/ts", percent: 0 },
]);

/** Appends rounds through the real journal, and prints each one when it is stored. */
function journalScript(cwd: string): string {
  const bundle = join(cwd, "journal.mjs");
  buildSync({
    entryPoints: [join(packageRoot, "src/records/timing/journal.ts")],
    bundle: true,
    platform: "node",
    format: "esm",
    outfile: bundle,
  });
  const { header, rows } = record;
  const row = { ...rows[1]!, rounds: rows[1]!.rounds.slice(0, 1) };
  writeFileSync(join(cwd, "input.json"), JSON.stringify({ header, row }));
  writeFileSync(join(cwd, "whole.txt"), renderTimingRecord(record));
  const script = join(cwd, "write.mjs");
  writeFileSync(
    script,
    `import { readFileSync, writeSync } from "node:fs";
    import { openJournal } from "./journal.mjs";
    const [file, rounds, pauseMs] = process.argv.slice(2);
    const { header, row } = JSON.parse(readFileSync(${JSON.stringify(join(cwd, "input.json"))}, "utf8"));
    try {
      const journal = openJournal(file, header);
      const pause = new Int32Array(new SharedArrayBuffer(4));
      for (let i = 0; i < Number(rounds); i++) {
        journal.append(row);
        writeSync(1, "k");
        Atomics.wait(pause, 0, 0, Number(pauseMs));
      }
      journal.finish(readFileSync(${JSON.stringify(join(cwd, "whole.txt"))}, "utf8"));
      writeSync(1, "w");
    } catch (error) { writeSync(2, error.name + ": " + error.message); process.exitCode = 2; }`,
  );
  return script;
}

/**
 * Runs until it exits, or kills it `afterMs` after it printed `afterRounds` rounds.
 * @returns what it printed
 */
function killed(
  command: readonly string[],
  cwd: string,
  afterMs: number,
  afterRounds = 0,
): Promise<string> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, command, { cwd, stdio: ["ignore", "pipe", "ignore"] });
    let printed = "";
    let timer: NodeJS.Timeout | undefined;
    const look = (): void => {
      if (printed.length >= afterRounds) timer ??= setTimeout(() => child.kill("SIGKILL"), afterMs);
    };
    look();
    child.stdout.on("data", (data: Buffer) => {
      printed += data.toString();
      look();
    });
    child.on("close", () => {
      clearTimeout(timer);
      resolve(printed);
    });
  });
}

/** How long the command takes when nobody kills it. */
function spanMs(command: readonly string[], cwd: string): number {
  const start = performance.now();
  expect(spawnSync(process.execPath, command, { cwd }).status).not.toBe(2);
  return performance.now() - start;
}

describe("kill -9", () => {
  it(`at ${MOMENTS} moments of writing rounds loses none that was confirmed`, async () => {
    const cwd = emptyFolder();
    const script = journalScript(cwd);
    const random = lcg(seed);
    const whole = readFileSync(join(cwd, "whole.txt"), "utf8");
    const command = [script, "first.jsonl", String(ROUNDS), String(ROUND_MS)];
    const full = spanMs(command, cwd);
    const states = new Set<string>();
    for (let moment = 0; moment < MOMENTS; moment++) {
      const file = join(cwd, `${moment}.jsonl`);
      // Choose the moment by rounds, not only by time: one start may take ten times as long as
      // another.
      const rounds = moment % 4 === 0 ? 0 : Math.floor(random() * (ROUNDS + 1));
      const ms = random() * (rounds === 0 ? full : 2 * ROUND_MS);
      const printed = await killed(command.with(1, file), cwd, ms, rounds);
      const where = `moment ${moment} of seed ${seed}, printed ${printed}`;
      if (!existsSync(file)) {
        expect(printed, where).toBe("");
        states.add("nothing");
        continue;
      }
      const text = readFileSync(file, "utf8");
      const { record: left, partial } = readTimingRecord("left", text);
      states.add(partial === null ? "whole" : "partial");
      if (partial === null) expect(text, where).toBe(whole);
      else {
        expect(printed, where).not.toContain("w");
        const kept = left.rows[0]?.rounds.length ?? 0;
        expect(kept, where).toBeGreaterThanOrEqual(printed.length);
        expect(kept, where).toBeLessThanOrEqual(ROUNDS);
      }
    }
    expect([...states], `seed ${seed}`).toContain("partial");
  });

  it(`at ${MOMENTS} moments of a merge leaves the old file or the new one`, async () => {
    const cwd = emptyFolder();
    const parts = splitRecord(record, 2).map((part, index) => {
      writeFileSync(join(cwd, `${index}.jsonl`), renderTimingRecord(part));
      return `${index}.jsonl`;
    });
    const random = lcg(seed + 1);
    const command = [artifact("cli", "main.js"), "merge", ...parts, "-o", "whole.jsonl"];
    const full = spanMs(command, cwd);
    const old = "the file of before\n";
    const results = await Promise.all(
      Array.from({ length: MOMENTS }, async (_, moment) => {
        const file = join(cwd, `whole-${moment}.jsonl`);
        writeFileSync(file, old);
        await killed([...command.slice(0, -1), file], cwd, random() * full * 4);
        return readFileSync(file, "utf8");
      }),
    );
    const whole = renderTimingRecord(record);
    for (const text of results) expect([old, whole], `seed ${seed}`).toContain(text);
    // The next command works despite the files that the killed ones left.
    expect(
      (await hearsayHere(["merge", ...parts, "-o", "whole-0.jsonl", "--quiet"], cwd)).code,
    ).toBe(1);
    expect(readFileSync(join(cwd, "whole-0.jsonl"), "utf8")).toBe(whole);
    expect((await hearsayHere(["explain", "a/ts", "whole-0.jsonl"], cwd)).stdout).toContain(
      "a/ts: regressed",
    );
  });

  it("of a real run leaves a partial record that explain reads and merge refuses", async () => {
    const cwd = emptyFolder();
    builtFolder(cwd, "a", "same");
    const args = ["compare", "a", "a", "--only", "b/one/ts", "--rounds", "9", "--quads", "2"];
    const child = startHearsay([...args, "--quiet", "--out", "out"], cwd);
    const closed = new Promise((resolve) => child.on("close", resolve));
    const printed = await rowsOnDisk(join(cwd, "out"), 5 + Math.floor(lcg(seed + 2)() * 3));
    child.kill("SIGKILL");
    await closed;
    const [name] = readdirSync(join(cwd, "out"));
    const file = join("out", name!);
    expect(readFileSync(join(cwd, file), "utf8").startsWith(printed)).toBe(true);
    const explained = await hearsayHere(["explain", "b/one/ts", file], cwd);
    expect(explained.code).toBe(0);
    expect(explained.stderr).toMatch(/^"out.*" is partial: [1-5] of 5 rows, \d+ rounds\n$/);
    const merged = await hearsayHere(["merge", file, "-o", "whole.jsonl"], cwd);
    expect(merged).toMatchObject({ code: 2, stdout: "" });
    expect(merged.stderr).toMatch(/^hearsay: .* is partial.*\n$/);
    expect(existsSync(join(cwd, "whole.jsonl"))).toBe(false);
  });
});

/** Waits until the folder's only file has a header and this many rows. Returns its text. */
async function rowsOnDisk(folder: string, rows: number): Promise<string> {
  for (;;) {
    const [name] = existsSync(folder) ? readdirSync(folder) : [];
    const text = name === undefined ? "" : readFileSync(join(folder, name), "utf8");
    if (text.split("\n").length - 2 >= rows) return text;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

describe("a disk that cannot be written", () => {
  it("full: one line, exit 2, and all confirmed rounds are there", async (context) => {
    const cwd = emptyFolder();
    const disk = mounted(cwd, "size=16k");
    if (disk === null) return context.skip(NO_MOUNT);
    const script = journalScript(cwd);
    const file = join(disk, "run.jsonl");
    const { status, stdout, stderr } = spawnSync(process.execPath, [script, file, "1000", "0"], {
      encoding: "utf8",
    });
    expect({ status, lines: stderr.split("\n").length }).toEqual({ status: 2, lines: 1 });
    expect(stderr).toMatch(/^InputError: ".*" cannot be written \(ENOSPC\)$/);
    const { record: left, partial } = readTimingRecord("left", readFileSync(file, "utf8"));
    expect(partial).toContain("left is partial");
    expect(left.rows[0]!.rounds.length).toBe(stdout.length);
    expect(stdout.length).toBeGreaterThan(2);

    // The command line, on the same full disk: a merge keeps the old file.
    const parts = splitRecord(record, 1).map((part) => {
      writeFileSync(join(cwd, "part.jsonl"), renderTimingRecord(part));
      return "part.jsonl";
    });
    const merged = await hearsayHere(["merge", ...parts, "-o", file], cwd);
    expect(merged.code, merged.stderr).toBe(2);
    expect(merged.stderr).toMatch(/^hearsay: .*ENOSPC.*\n$/);
    expect(readdirSync(disk)).toEqual(["run.jsonl"]);
    const run = await hearsayHere(
      ["compare", "wasm", "ts", "--only", "raw-words", "--out", disk, "--quiet"],
      cwd,
    );
    expect(run).toMatchObject({ code: 2, stdout: "" });
    expect(run.stderr).toMatch(/^hearsay: .*ENOSPC.*\n$/);
    expect(readdirSync(disk)).toEqual(["run.jsonl"]);

    // The result is printed anyway, because it took long to measure.
    const asked = ["validate", "merkle-diff", "--quick", "--json", "--quiet", "--no-report"];
    const printed = await hearsayHere([...asked, "--out", disk], cwd);
    expect(printed).toMatchObject({ code: 2, stderr: expect.stringContaining("ENOSPC") as string });
    expect(validateRecordSchema.parse(JSON.parse(printed.stdout)).cases.length).toBeGreaterThan(9);
    const trials = ["--nodes", "1000", "--trials", "2", "--backend", "wasm", "--json", "--quiet"];
    const ran = await hearsayHere(["run", "push", ...trials, "--out", disk], cwd);
    expect(ran).toMatchObject({ code: 2, stderr: expect.stringContaining("ENOSPC") as string });
    expect(recordSchema.parse(JSON.parse(ran.stdout)).arms[0]!.trials).toHaveLength(2);
  });

  it("full while a history grows: one line, exit 2, and all that was added is there", async (context) => {
    const cwd = emptyFolder();
    const disk = mounted(cwd, "size=192k");
    if (disk === null) return context.skip(NO_MOUNT);
    const add = (index: number) => {
      const own = { ...record, header: { ...record.header, id: `r${index}` } };
      writeFileSync(join(cwd, "own.jsonl"), renderTimingRecord(own));
      return hearsayHere(["history", "add", "own.jsonl", "--store", join(disk, "store")], cwd);
    };
    let added = 0;
    for (; ; added++) {
      const { code, stdout, stderr } = await add(added);
      if (code === 0) continue;
      expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
      expect(stderr).toMatch(/^hearsay: .*(ENOSPC|full|disk I\/O).*\n$/);
      break;
    }
    expect(added).toBeGreaterThan(2);
    // With free space again, the next command works and nothing is lost.
    cpSync(join(disk, "store"), join(cwd, "store"), { recursive: true });
    const list = await hearsayHere(["history", "list", "--json", "--store", "store"], cwd);
    expect(list.stderr).toBe("");
    const ids = (JSON.parse(list.stdout) as { id: string }[]).map(({ id }) => id);
    for (let index = 0; index < added; index++) expect(ids).toContain(`r${index}`);
  });

  it("read-only: one line, exit 2, nothing is started", async (context) => {
    const cwd = emptyFolder();
    const isRoot = process.getuid?.() === 0;
    const disk = isRoot ? mounted(cwd, "ro") : join(cwd, "closed");
    if (disk === null) return context.skip(NO_MOUNT);
    if (!isRoot) {
      mkdirSync(disk);
      chmodSync(disk, 0o555);
    }
    const run = await hearsayHere(
      ["compare", "wasm", "ts", "--only", "raw-words", "--out", disk, "--quiet"],
      cwd,
    );
    expect(run).toMatchObject({ code: 2, stdout: "" });
    expect(run.stderr).toMatch(/^hearsay: .*(EROFS|EACCES).*\n$/);
    writeFileSync(join(cwd, "own.jsonl"), renderTimingRecord(record));
    const add = await hearsayHere(["history", "add", "own.jsonl", "--store", join(disk, "x")], cwd);
    expect(add).toMatchObject({ code: 2, stdout: "" });
    expect(add.stderr).toMatch(/^hearsay: .*(EROFS|EACCES).*\n$/);
    expect(readdirSync(disk)).toEqual([]);
  });
});

const NO_MOUNT = "a small tmpfs cannot be mounted here: needs root and mount";

/** Mounts a tmpfs that is removed when the test is over; null if that is not allowed. */
function mounted(cwd: string, options: string): string | null {
  const folder = join(cwd, "disk");
  mkdirSync(folder);
  const { status } = spawnSync("mount", ["-t", "tmpfs", "-o", options, "tmpfs", folder]);
  if (status !== 0) {
    console.log(`skipped: ${NO_MOUNT}`);
    return null;
  }
  onTestFinished(() => void spawnSync("umount", ["-l", folder]));
  return folder;
}
