/**
 * Tests the history in PostgreSQL: the rules of every store, tables of other programs, and stores
 * of earlier versions.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { openStore } from "../../src/records/history/open.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { randomRecord, randomText } from "../cli/measured.js";
import { hasPostgres, postgresServer, query, type PostgresServer } from "../queue/postgres.js";
import { OLD, storeLaws } from "./stores.js";

const ARCHIVE = "CREATE TABLE archive (key TEXT PRIMARY KEY NOT NULL, text TEXT NOT NULL);";
const OLD_ARCHIVE = `${ARCHIVE} INSERT INTO archive VALUES ('${OLD.key}', $$${OLD.text}$$);`;
const OTHERS = `CREATE TABLE records (key text, owner text); INSERT INTO records VALUES ('a', 'x'), ('b', 'y'), ('c', 'z');
  CREATE TABLE points (x int, y int); INSERT INTO points VALUES (1, 2), (3, 4);`;
const OWN = ["archive", "figures", "points", "records", "versions"].map(
  (name) => `hearsay_history.${name}`,
);

/** What an earlier version wrote into the current schema. */
const oldStore = (version: number): string =>
  OLD_ARCHIVE + OLD.index(version).replaceAll(" STRICT", "").replaceAll("REAL", "DOUBLE PRECISION");

let server: PostgresServer;
let url = "";
const as = (user: string): string => url.replace("tester", user);

/** The rows of every table. */
async function content(): Promise<Record<string, unknown[]>> {
  const names = await query(
    url,
    "SELECT schemaname || '.' || tablename AS name FROM pg_tables WHERE schemaname !~ '^(pg_|information)' ORDER BY 1",
  );
  const tables: Record<string, unknown[]> = {};
  for (const { name } of names)
    tables[String(name)] = await query(url, `SELECT * FROM ${String(name)}`);
  return tables;
}

async function read(address = url) {
  const store = await openStore(address, "read");
  try {
    return { keys: (await store.entries()).map(({ key }) => key), points: await store.points() };
  } finally {
    await store.close();
  }
}

async function add(address = url, id = "new"): Promise<void> {
  const store = await openStore(address, "read");
  await store.add(randomRecord([{ id: "a/ts", percent: 5 }], { id })).finally(() => store.close());
}

describe.skipIf(!hasPostgres("tests of the history in PostgreSQL"))("in PostgreSQL", () => {
  beforeAll(async () => {
    server = await postgresServer();
    await query(await server.database(), "CREATE ROLE reader LOGIN; CREATE ROLE writer LOGIN");
  });
  afterAll(() => server.remove());
  beforeEach(async () => {
    url = await server.database();
  });

  describe("the store", () => {
    storeLaws(() => openStore(url, "write"));

    it("stores a record after the server has ended its idle connection", async () => {
      const store = await openStore(`${url}?options=-c idle_session_timeout=300`, "write");
      const others = "SELECT pid FROM pg_stat_activity WHERE datname = current_database()";
      await expect.poll(() => query(url, others)).toHaveLength(1);
      const { entry } = await store.add(randomRecord([{ id: "a/ts", percent: 5 }]));
      await store.close();
      expect((await read()).keys).toEqual([entry.key]);
    });

    it("keeps the records of the command line", async () => {
      const cwd = emptyFolder();
      const input = randomText([{ id: "a/ts", percent: 5 }]);
      writeFileSync(join(cwd, "r.jsonl"), input);
      const run = (...args: string[]) => hearsayHere(["history", ...args, "--store", url], cwd);
      expect(await run("add", "r.jsonl")).toMatchObject({ code: 0, stderr: "" });
      expect((await run("list")).stdout).toContain("compare");
      expect((await run("export")).stdout).toBe(input);
      expect((await run("rebuild")).stdout).toMatch(/^1 records? indexed\n$/);
      expect(await run("show", "gone")).toMatchObject({
        code: 2,
        stderr: 'hearsay: "gone" matches no record in the history in PostgreSQL\n',
      });
    });

    it("is separate for each search path", async () => {
      await query(url, `CREATE SCHEMA "Team?"; SET search_path = "Team?"; ${oldStore(2)}`);
      const team = `${url}?options=${encodeURIComponent('-c search_path="Team?"')}`;
      await add(team);
      await add(url, "other");
      expect([(await read(team)).keys.length, (await read()).keys.length]).toEqual([2, 1]);
    });

    it("reports what an owner must do for a user who may not create it", async () => {
      await expect(add(as("writer"))).rejects.toThrow(
        'CREATE SCHEMA "hearsay_history" AUTHORIZATION',
      );
      await query(url, "CREATE SCHEMA hearsay_history AUTHORIZATION writer");
      await add(as("writer"));
      expect((await read(as("writer"))).keys).toHaveLength(1);
    });
  });

  describe("tables of others", () => {
    it.each([
      ["with the names of the index", OTHERS],
      ["with the columns of the archive", `${ARCHIVE} INSERT INTO archive VALUES ('a', 'a note')`],
      [
        "with the columns of the whole index",
        OLD.index(2).replaceAll(" STRICT", "").replaceAll("REAL", "float8"),
      ],
    ])("%s are neither read nor changed", async (_, sql) => {
      await query(url, sql);
      const before = await content();
      expect((await read()).keys).toEqual([]);
      expect(await content()).toEqual(before);
      await add();
      await (await openStore(url, "rebuild")).close();
      const after = await content();
      expect(after).toMatchObject(before);
      expect(Object.keys(after)).toEqual([...OWN, ...Object.keys(before)]);
    });

    it("in a schema with hearsay's name are refused", async () => {
      await query(
        url,
        `CREATE SCHEMA hearsay_history; SET search_path = hearsay_history; ${OTHERS}`,
      );
      const before = await content();
      await expect(openStore(url, "rebuild")).rejects.toThrow(
        /hearsay did not create hearsay_history\./,
      );
      expect(await content()).toEqual(before);
    });

    it("stay when an old archive beside them is moved", async () => {
      await query(url, OTHERS + OLD_ARCHIVE);
      const { "public.archive": _, ...others } = await content();
      await add();
      expect(await content()).toMatchObject(others);
      expect((await read()).keys).toContain(OLD.key);
    });
  });

  describe.each([1, 2])("a store with an index of version %i", (version) => {
    it("is read in place, and moved by the first write with the rights of its users", async () => {
      await query(
        url,
        `${oldStore(version)} GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader`,
      );
      const before = await content();
      const old = await read(as("reader"));
      expect(old).toMatchObject({ keys: [OLD.key], points: [{ delta: -0.5962715 }] });
      expect(await read()).toEqual(old);
      await expect(add(as("reader"))).rejects.toThrow(/permission denied/);
      expect(await content()).toEqual(before);
      await Promise.all(["a", "b", "c"].map((id) => add(url, id)));
      expect(Object.keys(await content())).toEqual(OWN);
      const moved = await read(as("reader"));
      expect(moved.keys).toHaveLength(4);
      expect(moved.points.filter(({ key }) => key === OLD.key)).toEqual(old.points);
    });

    it("stays in place for a user who may not create a schema", async () => {
      await query(url, "GRANT CREATE ON SCHEMA public TO writer");
      await query(as("writer"), oldStore(version));
      await add(as("writer"));
      expect(Object.keys(await content())).toEqual(
        OWN.map((name) => name.replace(/^\w+/, "public")),
      );
      await add(url, "by the owner");
      await add(as("writer"), "after the move");
      expect((await read(as("writer"))).keys).toHaveLength(4);
    });

    it("is found when an earlier version writes it after the move", async () => {
      await add();
      await query(url, oldStore(version));
      expect((await read()).keys).toHaveLength(2);
      await add(url, "later");
      expect((await content())["hearsay_history.archive"]).toHaveLength(3);
    });
  });
});
