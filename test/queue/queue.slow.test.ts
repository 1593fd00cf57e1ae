/** Sweeps on runners: the same results as on one machine, whatever happens to runners and database on the way. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import type { Socket } from "node:net";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import pg from "pg";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { SweepRecord } from "../../src/records/sweep/record.js";
import { LOAD_MEASURES } from "../../src/simulator/metrics/common.js";
import { QueueDatabase } from "../../src/optional/queue/jobs/database.js";
import { emptyFolder, hearsay, startHearsay } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { onlyInFull } from "../sample.js";
import {
  hasPostgres,
  PASSWORD,
  postgresServer,
  query as queryAt,
  type PostgresServer,
} from "./postgres.js";

const isThere = hasPostgres("tests of the queue");
const LINKS = Array.from(
  { length: 300 },
  (_, node) => `${node} ${(node + 1) % 300}\n${node} ${(node * 7 + 3) % 300}`,
);

describe.skipIf(!isThere)("a queue of runs", () => {
  let server: PostgresServer;
  let url = "";
  let folder = "";

  beforeAll(async () => {
    server = await postgresServer();
  });
  afterAll(() => server.remove());
  beforeEach(async () => {
    url = await server.database();
    folder = emptyFolder();
  });

  const query = (sql: string) => queryAt(url, sql);
  const run = (...args: string[]) => hearsay(args, { cwd: folder });
  /** Resolves as the process ends, with its exit code and all that it printed. */
  const start = (...args: string[]) => {
    const child = startHearsay(args, folder);
    let text = "";
    child.stdout?.on("data", (data: Buffer) => (text += data.toString()));
    child.stderr?.on("data", (data: Buffer) => (text += data.toString()));
    const end = new Promise<{ code: number | null; text: string }>((resolve) => {
      child.on("exit", (code) => resolve({ code, text }));
    });
    return { child, end, printed: (words: string) => expect.poll(() => text).toContain(words) };
  };
  const recordOf = (out: string, name = "push"): SweepRecord => {
    const isRecord = new RegExp(`^${name}-\\w+\\.json$`);
    const file = readdirSync(join(folder, out)).find((each) => isRecord.test(each));
    return JSON.parse(readFileSync(join(folder, out, file!), "utf8")) as SweepRecord;
  };

  it("runs the cases of a hunt, with the result of one machine", async (context) => {
    onlyInFull(context);
    const law = 'always: { "one start": (views) => views.every((starts) => starts === 1) }';
    const count = 'const n = (disk.get("n") ?? 0) + 1; disk.set("n", n); return () => n;';
    writeFileSync(
      join(folder, "a.node.ts"),
      `export default { within: 4, ${law}, start({ disk }) { ${count} } };`,
    );
    const hunt =
      "hunt a.node.ts --seed 1 --cases 12 --faults crash,pause --json --quiet --no-report".split(
        " ",
      );
    const withoutTimes = (text: string): string => text.replace(/"elapsedMs": \d+/g, "");
    const alone = run(...hunt);
    const runner = start("runner", "--queue", url, "--threads", "1");
    const queued = await start(...hunt, "--queue", url).end;
    runner.child.kill();
    expect((await runner.end).text).toContain("ran 12 trials");
    expect([queued.code, withoutTimes(queued.text)]).toEqual([4, withoutTimes(alone.stdout)]);
  });

  it("gives the record of a local run, also if a node dies with NUL in its error", async (context) => {
    onlyInFull(context);
    const die = `if (id === 1) throw new Error("bad \\0 \\ud800");`;
    writeFileSync(
      join(folder, "a.node.ts"),
      `export default { start({ id }) { ${die} return () => 1; } };`,
    );
    const runner = start("runner", "--queue", url, "--threads", "1");
    const withoutTimes = (out: string, name: string): string =>
      JSON.stringify(recordOf(out, name).runs, (key, value: unknown) =>
        /^(elapsedMs|nsPerNodeRound|cpuMsPerNode|kernelMs)$/.test(key) ? undefined : value,
      );
    const runBoth = async (line: string): Promise<void> => {
      const sweep = `run ${line} --trials 1 --max-rounds 20`.split(" ");
      const alone = run(...sweep, "--out", "alone");
      const queued = await start(...sweep, "--out", "queued", "--queue", url).end;
      expect([alone.code, queued.code], queued.text).toEqual([0, 0]);
    };
    for (const subject of ["a.node.ts", "swim"]) await runBoth(`${subject} --nodes 4,6`);
    for (const name of ["a", "swim"])
      expect(withoutTimes("queued", name)).toBe(withoutTimes("alone", name));
    // This sweep also measures the load of each topology. Only a local one is timed.
    await runBoth("replica-sync --nodes 20 --network complete,ring");
    const [local, queued] = ["alone", "queued"].map((out) =>
      recordOf(out, "replica-[\\w-]+").runs.map(({ summary }) =>
        LOAD_MEASURES.map((name) => summary[name]?.mean),
      ),
    );
    expect(local![0]![0]).toBeTypeOf("number");
    expect(queued).toEqual(local);
    expect(withoutTimes("queued", "a")).toContain(String.raw`\u0000`);
    runner.child.kill();
    expect((await runner.end).code).toBe(130);
  });

  it("fails only the trial whose error is unexpected, or whose result is refused", async () => {
    const runner = start("runner", "--queue", url, "--threads", "1");
    await runner.printed("running trials");
    const [queue] = await query("SELECT name FROM hearsay_queue.queue WHERE name LIKE '%/256'");
    await query(
      `INSERT INTO hearsay_queue.job (name, data) VALUES ('${String(queue!["name"])}', '{"title": "odd", "key": "k"}')`,
    );
    await runner.printed("odd: ");
    await query(
      "ALTER TABLE hearsay_queue.job ADD CONSTRAINT small CHECK (length(output::text) < 500)",
    );
    const sweep = "run push --nodes 20,30 --trials 1 --no-report --queue".split(" ");
    expect((await start(...sweep, url).end).text).toContain("small");
    runner.child.kill();
    expect((await runner.end).code).toBe(130);
  });

  it("waits while a host name cannot be resolved, and replaces a silent connection", async () => {
    const notes: string[] = [];
    const database = await QueueDatabase.open(url, {
      name: "sender",
      engine: "9.9.9-00000000",
      note: (line) => notes.push(line),
      signal: new AbortController().signal,
    });
    const errors = [Object.assign(new Error("getaddrinfo"), { code: "EAI_AGAIN" })];
    await database.use(() =>
      errors.length > 0 ? Promise.reject(errors.pop()!) : Promise.resolve(),
    );
    let attempts = 0;
    await database.use(async (boss) => {
      if (++attempts > 1) return boss.getDb().executeSql("SELECT 1");
      const client = await (boss.getDb() as unknown as { pool: pg.Pool }).pool.connect();
      client.on("error", () => undefined);
      // The wait is shortened. The limit itself, and what follows it, are those of every connection.
      const socket = (client as unknown as pg.Client).connection.stream as Socket;
      expect(socket.timeout).toBe(30_000);
      socket.setTimeout(50);
      return client.query("SELECT pg_sleep(20)").finally(() => client.release(true));
    });
    await database[Symbol.asyncDispose]();
    expect(notes.filter((line) => line.startsWith("waiting"))).toEqual([
      "waiting for the queue's database: the host name cannot be resolved",
      "waiting for the queue's database: no server is responding at this host and port",
    ]);
  });

  it("shows the warnings of its runners' trials", async () => {
    const sweep = "run etcd --nodes 3,5 --crash learners@2s --trials 1 --no-report".split(" ");
    const runner = start("runner", "--queue", url, "--threads", "1");
    const { text } = await start(...sweep, "--queue", url).end;
    runner.child.kill();
    await runner.end;
    expect(text.match(/had\sthe\srole\slearners/g)).toHaveLength(1);
  });

  it("gives the results of one machine, even if a runner is killed and the database stops", async () => {
    writeFileSync(join(folder, "links.txt"), LINKS.join("\n"));
    const sweep = [
      "run",
      "push",
      "--network",
      "links.txt",
      "--set",
      "fanout=1..3",
      "--trials",
      "4",
    ];
    expect(run(...sweep, "--out", "alone", "--quiet")).toMatchObject({ code: 0 });
    const queued = start(...sweep, "--out", "queued", "--queue", url);
    const lost = start("runner", "--queue", url, "--threads", "1");
    await lost.printed("seed");
    lost.child.kill("SIGKILL");
    await lost.end;
    server.stop();
    await queued.printed("waiting for the queue's database");
    server.start();
    // Pretend that the runner's heartbeat has timed out.
    await query(
      "UPDATE hearsay_queue.job SET heartbeat_on = now() - interval '1 hour' WHERE state = 'active'",
    );
    const runner = start("runner", "--queue", url);
    const { code, text } = await queued.end;
    expect([code, text]).toEqual([0, expect.stringContaining("the queue is available again")]);
    runner.child.kill("SIGTERM");
    expect((await runner.end).code).toBe(130);
    const alone = recordOf("alone");
    const together = recordOf("queued");
    expect(together.runs.map(({ digest }) => digest)).toEqual(
      alone.runs.map(({ digest }) => digest),
    );
    expect(new Set(alone.runs.map(({ digest }) => digest)).size).toBe(3);
    const [counted] = await query(
      "SELECT count(*)::int AS jobs FROM hearsay_queue.job WHERE name LIKE '%/%'",
    );
    expect(counted).toEqual({ jobs: 12 });

    // No record, page, message or row contains a password.
    const files = readdirSync(join(folder, "queued")).map((name) =>
      readFileSync(join(folder, "queued", name), "utf8"),
    );
    const tables = await query(
      "SELECT format('%I.%I', schemaname, tablename) AS name FROM pg_tables WHERE schemaname = 'hearsay_queue'",
    );
    expect(tables.length).toBeGreaterThan(5);
    const rows: unknown[] = [];
    for (const { name } of tables) rows.push(await query(`SELECT * FROM ${String(name)}`));
    const all = [...files, text, JSON.stringify(rows)].join("\n");
    expect(all).not.toContain("127.0.0.1");
    expect(all).not.toContain(PASSWORD);
  });

  it("transfers each program once, including mixed-in programs", async (context) => {
    onlyInFull(context);
    const programs = join(import.meta.dirname, "../programs");
    const mix = `${join(programs, "faults.wasm")}:30%`;
    const sweep = ["run", join(programs, "watch.wasm"), "--mix", mix, "--set", "fanout=1,2"];
    const rest = ["--nodes", "20", "--trials", "2", "--max-rounds", "10", "--quiet"];
    expect(run(...sweep, ...rest, "--out", "alone")).toMatchObject({ code: 0, stderr: "" });
    const queued = start(...sweep, ...rest, "--out", "queued", "--queue", url);
    const runner = start("runner", "--queue", url);
    expect(await queued.end).toEqual({ code: 0, text: "" });
    runner.child.kill("SIGTERM");
    await runner.end;
    const runs = ["alone", "queued"].map((out) => recordOf(out, "watch-mixed").runs);
    const [alone, together] = runs.map((each) => each.map(({ digest }) => digest));
    expect(together).toEqual(alone);
    expect(new Set(alone).size).toBe(2);
    expect(await query("SELECT id FROM hearsay_queue.job WHERE name = 'parcels'")).toHaveLength(2);
  });

  const node = join(import.meta.dirname, "../../docs/nodes/starter.node.ts");
  const program = join(import.meta.dirname, "../workloads/programs/small.mjs");
  const workload = join(program, "../rising.workload.ts");
  it.for([
    [
      "a TypeScript node, also one that is mixed in,",
      "starter-mixed",
      [node, "--mix", `${node}@2s..4s`, "--set", "fanout=1,2", "--max-rounds", "6"],
    ],
    [
      "a program with its argument and its workload",
      "small",
      [program, "--arg", "counted", "--workload", workload, "--rate", "5,10"],
    ],
  ] as const)("transfers %s as a bundle", async ([, name, subject], context) => {
    onlyInFull(context);
    const sweep = ["run", ...subject];
    const rest = ["--nodes", "5", "--trials", "1", "--quiet"];
    expect(run(...sweep, ...rest, "--out", "alone")).toMatchObject({ code: 0, stderr: "" });
    const queued = start(...sweep, ...rest, "--out", "queued", "--queue", url);
    const runner = start("runner", "--queue", url);
    expect(await queued.end).toEqual({ code: 0, text: "" });
    runner.child.kill("SIGTERM");
    await runner.end;
    const runs = ["alone", "queued"].map((out) => recordOf(out, name).runs);
    const [alone, together] = runs.map((each) => each.map(({ digest }) => digest));
    expect(together).toEqual(alone);
    expect(new Set(alone).size).toBe(2);
  });

  it("refuses a runner of another version by name, and shows, cancels and retries", async (context) => {
    onlyInFull(context);
    const database = await QueueDatabase.open(url, {
      name: "sender",
      engine: "9.9.9-00000000",
      note: () => undefined,
      signal: new AbortController().signal,
    });
    const data = {
      key: "k",
      title: "a trial",
      settings: { protocol: "gone" },
      trial: 0,
      parcels: {},
    };
    await database.use((boss) => boss.insert("9.9.9-00000000/256", [{ data }]));
    expect(run("runner", "--queue", url)).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(
        /^hearsay: the runs in the queue are for version 9.9.9-00000000, but this runner is /,
      ),
    });
    expect(run("queue", "--queue", url, "--cancel").stdout).toMatch(
      /9\.9\.9-00000000 +0 +0 +0 +0 +1\n/,
    );
    expect(run("queue", "--queue", url, "--retry").stdout).toMatch(
      /9\.9\.9-00000000 +1 +0 +0 +0 +0\n/,
    );
    // The same for a runner of this version.
    const own = /this runner is version (\S+):/.exec(run("runner", "--queue", url).stderr)![1]!;
    await database.use((boss) => boss.insert(`${own}/256`, [{ data }]));
    expect(run("runner", "--queue", url, "--until-empty")).toMatchObject({ code: 0 });
    expect(run("queue", "--queue", url).stdout).toMatch(/\nfailed: a trial: .*"gone"/);
    await database[Symbol.asyncDispose]();
  });

  it("shows and retries the jobs that 1.10.0 stored, whose results are objects", async () => {
    const engine = "1.10.0-00000000";
    const user = { name: "sender", engine, note: () => undefined };
    const database = await QueueDatabase.open(url, {
      ...user,
      signal: new AbortController().signal,
    });
    const data = { key: "k", title: "old", settings: { protocol: "push" }, trial: 0, parcels: {} };
    await database.use(async (boss) => {
      await boss.insert(`${engine}/256`, [{ data }, { data }, { data }]);
      for (const output of [{ trial: { seed: 1 } }, { failure: "too large", isLimit: true }]) {
        const [job] = await boss.fetch(`${engine}/256`);
        await boss.complete(`${engine}/256`, job!.id, output);
      }
    });
    await database[Symbol.asyncDispose]();
    const show = async (...more: string[]) =>
      (await hearsayHere(["queue", "--queue", url, ...more])).stdout;
    expect(await show()).toMatch(/1\.10\.0-00000000 +1 +0 +1 +1 +0\n.*failed: old: too large/s);
    expect(await show("--retry")).toMatch(/1\.10\.0-00000000 +2 +0 +1 +0 +0\n/);
  });

  it("reports what it waits for, recreates a deleted queue, and ends when its trials are cancelled", async (context) => {
    onlyInFull(context);
    writeFileSync(join(folder, "links.txt"), LINKS.join("\n"));
    const sweep = ["run", "push", "--network", "links.txt", "--set", "fanout=1,2"];
    const queued = start(...sweep, "--queue", url);
    await queued.printed("waiting for a runner of this version");
    const [, place = "", name = ""] = /^(.*\/)(\w+)$/.exec(url)!;
    const admin = new pg.Client(`${place}postgres`);
    await admin.connect();
    await admin.query(`DROP DATABASE ${name} WITH (FORCE)`);
    await queued.printed("came back empty");
    // The first attempts to recreate the queue find no database.
    await delay(2500);
    await admin.query(`CREATE DATABASE ${name}`);
    await admin.end();
    await queued.printed("the queue is available again");
    // The trials are queued again.
    const waiting = () => run("queue", "--queue", url).stdout;
    await expect.poll(waiting).toMatch(/ 10 +0 +0 +0 +0\n/);
    expect(await query("SELECT id FROM hearsay_queue.job WHERE name = 'parcels'")).toHaveLength(1);
    expect(run("queue", "--queue", url, "--cancel").stderr).toBe("cancelled 10 trials\n");
    const { code, text } = await queued.end;
    expect([code, text]).toEqual([130, expect.stringContaining("cancelled in the queue")]);
  });

  it("puts back files that the queue has lost while their trials wait", async (context) => {
    onlyInFull(context);
    writeFileSync(join(folder, "links.txt"), LINKS.join("\n"));
    const queued = start(
      "run",
      "push",
      "--network",
      "links.txt",
      "--set",
      "fanout=1,2",
      "--queue",
      url,
    );
    const count = "SELECT count(*)::int AS jobs FROM hearsay_queue.job";
    await expect.poll(() => query(count).catch(() => [])).toEqual([{ jobs: 11 }]);
    await query("DELETE FROM hearsay_queue.job WHERE name = 'parcels'");
    start("runner", "--queue", url, "--threads", "1");
    expect((await queued.end).code).toBe(0);
  });

  it("is shown without a write, and does not change another program's schema", async () => {
    const show = (address = url, ...more: string[]) =>
      hearsayHere(["queue", "--queue", address, ...more]);
    const schemas = "SELECT nspname FROM pg_namespace WHERE nspname LIKE 'hearsay%'";
    expect((await show()).stdout).toBe("the queue is empty\nno runner is connected\n");
    expect(await query(schemas)).toEqual([]);
    expect((await show(url, "--retry")).code).toBe(0);
    const readOnly = `${url}?options=-c default_transaction_read_only=on`;
    expect(await show(readOnly)).toMatchObject({ code: 0, stderr: "" });
    const refusal = {
      code: 2,
      stderr:
        "hearsay: --queue: hearsay did not create the schema hearsay_queue: use another database\n",
    };
    await query("SELECT hearsay_queue.create_queue('mail/out', '{\"policy\": \"standard\"}')");
    expect(await show(url, "--cancel")).toMatchObject(refusal);
    await query(
      "DROP SCHEMA hearsay_queue CASCADE; CREATE SCHEMA hearsay_queue; " +
        "CREATE TABLE hearsay_queue.version AS SELECT 30 AS version",
    );
    expect(await show(url, "--cancel")).toMatchObject(refusal);
    expect(await query("SELECT * FROM hearsay_queue.version")).toEqual([{ version: 30 }]);
  });

  it("refuses a wrong use of --queue in one line", () => {
    const refused = (...args: string[]) => expect(run(...args).stderr);
    refused("run", "push", "--queue", url).toMatch(
      /^hearsay: --queue needs a setting with a range, such as /,
    );
    refused("queue", "--queue", "redis://u:secret@h/1").toBe(
      "hearsay: --queue must be postgres://USER@HOST/DATABASE\n",
    );
    refused("queue", "--queue", `postgres://u:secret@/x?host=${folder}`).toMatch(
      /^hearsay: --queue cannot be reached: there is no server socket in this folder\n$/,
    );
  });
});
