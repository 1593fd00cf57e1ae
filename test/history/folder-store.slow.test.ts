/**
 * Tests the history in a folder: the rules of every store, a lost or damaged index, and kill -9 at
 * random moments of an append. HEARSAY_TEST_SEED replays the moments.
 */
import { spawn } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { buildSync } from "esbuild";
import { describe, expect, it, beforeEach } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";
import { openStore } from "../../src/records/history/open.js";
import { emptyFolder } from "../cli/hearsay.js";
import { randomRecord, withMessages } from "../cli/measured.js";
import { lcg } from "../report/fixture.js";
import { OLD, storeLaws } from "./stores.js";
import { testSeed as seed } from "../sample.js";

const MOMENTS = 10;
const APPENDS = 25;

let folder = "";
beforeEach(() => {
  folder = join(emptyFolder(), "history");
});

const record = randomRecord([{ id: "a/ts", percent: 5 }]);

function runSql(sql: string): void {
  const database = new DatabaseSync(join(folder, "index.sqlite"));
  database.exec(sql);
  database.close();
}

/** The names in the folder, and the bytes of the index. */
const snapshot = () => [readdirSync(folder), readFileSync(join(folder, "index.sqlite"), "base64")];

describe("the store in a folder", () => {
  storeLaws(() => openStore(folder, "write"));

  it("indexes records that it lacks: after a lost index, or from another machine", async () => {
    const store = await openStore(folder, "write");
    const { entry } = await store.add(record);
    await store.close();
    rmSync(join(folder, "index.sqlite"));
    const again = await openStore(folder, "read");
    expect(await again.entries()).toEqual([entry]);
    expect((await again.points()).length).toBeGreaterThan(0);
    await again.close();
  });

  it("is not created by a read", async () => {
    await expect(openStore(folder, "read")).rejects.toThrow(/there is no history in/);
    await expect(openStore("mysql://x/y", "write")).rejects.toThrow(/--store must be a folder or/);
    writeFileSync(folder, "a file");
    await expect(openStore(folder, "write")).rejects.toThrow(/got the file/);
  });

  it("reports in one line what is damaged, and rebuilds a damaged index", async () => {
    const store = await openStore(folder, "write");
    const { entry } = await store.add(record);
    await store.close();
    writeFileSync(
      join(folder, "index.sqlite"),
      "no database at all, but long enough to be one".repeat(99),
    );
    const reader = await openStore(folder, "read");
    expect(await reader.entries()).toEqual([entry]);
    await expect(openStore(folder, "write")).rejects.toThrow(
      /cannot be used: file is not a database \(recreate it with hearsay history rebuild\)/,
    );
    const made = await openStore(folder, "rebuild");
    expect(await made.entries()).toEqual([entry]);
    expect(readdirSync(folder).filter((name) => name.endsWith(".damaged"))).toHaveLength(1);
    const file = join(folder, "records", `${entry.key}.jsonl`);
    writeFileSync(file, readFileSync(file, "utf8").replace("a/ts", "b/ts"));
    await expect(made.read(entry.key)).rejects.toThrow(
      /is damaged: its content does not match its name/,
    );
    await made.close();
  });

  it("rebuilds the index of an older hearsay, which lacks exact figures", async () => {
    const store = await openStore(folder, "write");
    await store.add(withMessages(record, "protocol/swim", [100, 130]));
    const figures = await store.figures();
    await store.close();
    const database = new DatabaseSync(join(folder, "index.sqlite"));
    database.exec("DROP TABLE figures; DELETE FROM versions; INSERT INTO versions VALUES (1)");
    database.close();
    const again = await openStore(folder, "read");
    expect(figures).toHaveLength(1);
    expect(await again.figures()).toEqual(figures);
    await again.close();
  });

  it("refuses the index of a newer hearsay", async () => {
    await (await openStore(folder, "write")).close();
    const database = new DatabaseSync(join(folder, "index.sqlite"));
    database.exec("INSERT INTO versions (version) VALUES (99)");
    database.close();
    const refusal = /was written by a newer version of hearsay: update hearsay/;
    await expect((await openStore(folder, "read")).entries()).rejects.toThrow(refusal);
    await expect(openStore(folder, "write")).rejects.toThrow(refusal);
  });

  it.each([1, 2])(
    "reads an index of version %i without a write, and migrates it at the first one",
    async (version) => {
      mkdirSync(join(folder, "records"), { recursive: true });
      writeFileSync(join(folder, "records", `${OLD.key}.jsonl`), OLD.text);
      runSql(`PRAGMA journal_mode = WAL; ${OLD.index(version)}`);
      const before = snapshot();
      const store = await openStore(folder, "read");
      const points = await store.points();
      expect(points).toMatchObject([{ key: OLD.key, delta: -0.5962715 }]);
      expect(snapshot()).toEqual(before);
      await store.add(record);
      await store.close();
      const again = await openStore(folder, "read");
      expect((await again.points()).filter(({ key }) => key === OLD.key)).toEqual(points);
      expect(await again.entries()).toHaveLength(2);
    },
  );

  it.each([
    "CREATE TABLE records (name TEXT); INSERT INTO records VALUES ('mine')",
    "CREATE TABLE versions (version INTEGER PRIMARY KEY); CREATE TABLE points (x); INSERT INTO points VALUES (1)",
    "CREATE TABLE notes (text)",
    undefined,
  ])("does not change an index.sqlite that hearsay did not write: %s", async (sql) => {
    mkdirSync(folder);
    if (sql === undefined)
      writeFileSync(join(folder, "index.sqlite"), "an encrypted database ".repeat(99));
    else runSql(sql);
    const before = snapshot();
    expect(await (await openStore(folder, "read")).entries()).toEqual([]);
    await expect(openStore(folder, "write")).rejects.toThrow(
      /index.sqlite (is not a hearsay index|cannot be used)/,
    );
    await expect(openStore(folder, "rebuild")).rejects.toThrow(/is not a hearsay index/);
    expect(snapshot()).toEqual(before);
  });

  it("fails with one line if its folder cannot be created", async () => {
    await expect(openStore("/proc/hearsay/history", "write")).rejects.toThrow(
      /^"\/proc\/hearsay\/history" cannot be written \(E[A-Z]+\)$/,
    );
  });
});

/** Adds records through the real store and prints each one when it is stored. */
function appendScript(cwd: string): string {
  const script = join(cwd, "append.mjs");
  const source = `
    import { writeSync } from "node:fs";
    import { openStore } from ${JSON.stringify(join(packageRoot, "src/records/history/open.ts"))};
    const record = ${JSON.stringify(record)};
    const store = await openStore(process.argv[2], "write");
    writeSync(1, "o");
    for (let i = 0; i < ${APPENDS}; i++) {
      const header = { ...record.header, id: "r" + i };
      await store.add({ ...record, header });
      writeSync(1, "k");
    }
    await store.close();`;
  const stdin = { contents: source, resolveDir: packageRoot };
  const shape = { bundle: true, platform: "node", format: "esm" } as const;
  buildSync({ stdin, ...shape, external: ["pg"], outfile: script });
  return script;
}

/**
 * Runs until it ends, or kills it `afterMs` after the store was opened.
 * @returns how many records it printed
 */
function killedAppend(script: string, afterMs: number): Promise<number> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [script, folder], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    let printed = "";
    child.stdout.on("data", (data: Buffer) => {
      if (printed === "") setTimeout(() => child.kill("SIGKILL"), afterMs);
      printed += data.toString();
    });
    child.on("close", () => resolve(printed.replaceAll("o", "").length));
  });
}

describe("kill -9", () => {
  it(`at ${MOMENTS} moments of an append loses no record that was confirmed`, async () => {
    const script = appendScript(emptyFolder());
    const random = lcg(seed);
    const start = performance.now();
    expect(await killedAppend(script, 60_000)).toBe(APPENDS);
    const full = performance.now() - start;
    const counts: number[] = [];
    for (let moment = 0; moment < MOMENTS; moment++) {
      rmSync(folder, { recursive: true, force: true });
      const printed = await killedAppend(script, (random() * full) / 3);
      const where = `moment ${moment} of seed ${seed}`;
      const store = await openStore(folder, "write");
      const entries = await store.entries();
      expect(entries.length, where).toBeGreaterThanOrEqual(printed);
      // Every listed record can be read and has its points. The next append works.
      for (const { key, id } of entries) {
        expect((await store.read(key)).header.id, where).toBe(id);
      }
      const points = new Set((await store.points()).map(({ key }) => key));
      expect(points.size, where).toBe(entries.length);
      await store.add(record);
      expect((await store.entries()).length, where).toBe(entries.length + 1);
      await store.close();
      const left = readdirSync(join(folder, "records")).filter((name) => name.endsWith(".jsonl"));
      expect(left.length, where).toBe(entries.length + 1);
      counts.push(printed);
    }
    console.log(`records confirmed before each kill: ${counts.join(" ")}`);
    expect(Math.min(...counts), `seed ${seed}`).toBeLessThan(APPENDS);
  });
});
