/**
 * Tests that every form of database URL connects to a server that checks passwords, and that none
 * reaches a record, a page or a message.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { chownSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connect } from "../../src/shared/postgres/connect.js";
import { emptyFolder, hearsay, startHearsay } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import {
  CHECKED_USER,
  hasPostgres,
  postgresServer,
  query,
  type PostgresServer,
} from "./postgres.js";

const WORD = "a SECRET:@x";

describe.skipIf(!hasPostgres("tests of addresses"))("an address", () => {
  let server: PostgresServer;
  let admin = "";
  let port = "";
  /** The URL without a password. */
  let bare = "";

  beforeAll(async () => {
    server = await postgresServer();
    admin = await server.database();
    await query(admin, `CREATE ROLE "${CHECKED_USER}" SUPERUSER LOGIN PASSWORD '${WORD}'`);
    port = new URL(admin).port;
    bare = `postgres://${CHECKED_USER}@127.0.0.1:${port}/test1`;
  });
  afterAll(() => server.remove());

  const withWord = (word: string): string => bare.replace("@127", `:${word}@127`);
  const list = (address: string, env: Record<string, string> = {}) =>
    hearsayHere(["history", "list", "--store", address], undefined, env);
  const FINE = { code: 0, stdout: "no records yet\n", stderr: "" };

  it("connects in every form", async () => {
    for (const address of [
      withWord(WORD),
      withWord(encodeURIComponent(WORD)).replace("postgres:", "POSTGRESQL:"),
      `${bare}?password=${encodeURIComponent(WORD)}&sslmode=prefer`,
      `host=127.0.0.1 port = ${port} dbname=test1 user=${CHECKED_USER} password='${WORD}'`,
      `socket:${server.folder}?db=test1&user=tester&port=${port}&password=SECRET`,
      `postgres://tester:SECRET@/test1?host=${server.folder}&port=${port}`,
    ]) {
      expect(await list(address), address).toEqual(FINE);
    }
    expect(await list(bare, { PGPASSWORD: WORD, PGSSLMODE: "prefer" })).toEqual(FINE);
    const env = { PGUSER: "tester", PGPORT: port };
    const shown = await hearsayHere(["queue", "--queue", `${server.folder} test1`], undefined, env);
    expect(shown).toMatchObject({ code: 0, stderr: "" });
  });

  it("reads the password from a file, without a warning", () => {
    const cwd = emptyFolder();
    const lines = ["# a note", "other:*:*:*:no", `127.0.0.1:*:test1:${CHECKED_USER}:a SECRET\\:@x`];
    writeFileSync(join(cwd, ".pgpass"), lines.join("\n"), { mode: 0o600 });
    const args = ["history", "list", "--store", `${bare}?sslmode=prefer`];
    expect(hearsay(args, { cwd, env: { HOME: cwd } })).toEqual(FINE);
  });

  it("ends the process with the cause in one line", async () => {
    const cwd = emptyFolder();
    expect(hearsay(["runner", "--queue", bare], { cwd, env: { HOME: cwd } })).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(
        /^hearsay: --queue cannot be reached: no password: set PGPASSWORD.*\n$/,
      ),
    });
    for (const [address, cause] of [
      [withWord("SECRET"), "wrong user name or password"],
      [admin.replace("test1", "SECRET"), "the database does not exist"],
      [
        `${admin}?sslmode=require`,
        "the server does not support TLS: use ?sslmode=prefer or ?sslmode=disable",
      ],
      [`postgres:///d?host=${cwd}`, "there is no server socket in this folder"],
    ] as const) {
      expect((await list(address)).stderr).toBe(`hearsay: --store cannot be reached: ${cause}\n`);
    }
  });

  it("names what psql supports, and hearsay does not", async () => {
    for (const address of [
      admin.replace(port, `${port},127.0.0.1:${port}`),
      `host=127.0.0.1,127.0.0.1 port=${port}`,
    ]) {
      expect((await list(address)).stderr).toContain("must name one host");
    }
    const socket = `postgres://tester@/test1?host=${server.folder}&port=${port}`;
    expect((await list(socket, { PGSSLMODE: "require" })).stderr).toContain("a socket has no TLS");
  });

  it("appears in no record, page or command of a sweep or a search", async () => {
    const cwd = emptyFolder();
    startHearsay(["runner", "--queue", bare, "--threads", "1"], cwd, { PGPASSWORD: WORD });
    const small = ["push", "--nodes", "20", "--trials", "2", "--set", "fanout=1,2", "--json"];
    const outcomes = [
      await hearsayHere(["run", ...small, "--queue", withWord(WORD)], cwd),
      await hearsayHere(
        ["tune", ...small, "--least", "bytesPerNode", "--goal", "coverage>0", `--queue=${bare}`],
        cwd,
        { PGPASSWORD: WORD },
      ),
    ];
    expect(outcomes.map(({ code }) => code)).toEqual([0, 0]);
    const files = readdirSync(join(cwd, "reports")).map((name) =>
      readFileSync(join(cwd, "reports", name), "utf8"),
    );
    expect(files).toHaveLength(5);
    const rows = await query(admin, "SELECT * FROM hearsay_queue.instance");
    expect(/SECRET|--queue/.exec(JSON.stringify([outcomes, files, rows]))).toBeNull();
  });

  const hasOpenssl = spawnSync("openssl", ["version"]).status === 0;
  if (!hasOpenssl) console.warn("the test of TLS is skipped: apt-get install openssl");

  it.skipIf(!hasOpenssl)("means the same TLS as in psql", async () => {
    const [key, certificate] = ["key", "crt"].map((end) =>
      join(server.folder, "data", `server.${end}`),
    ) as [string, string];
    const request = "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=db";
    execFileSync("openssl", [...request.split(" "), "-keyout", key, "-out", certificate], {
      stdio: "ignore",
    });
    const { uid, gid } = statSync(server.folder);
    chownSync(key, uid, gid);
    await query(admin, "ALTER SYSTEM SET ssl = on");
    const rules = join(server.folder, "data", "pg_hba.conf");
    writeFileSync(rules, `hostssl all plain all reject\n${readFileSync(rules, "utf8")}`);
    server.stop();
    server.start();
    const tlsOf = async (settings: string): Promise<unknown> => {
      const { client } = await connect("--store", `${admin}?sslmode=${settings}`);
      const { rows } = await client.query<{ ssl: boolean }>(
        "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()",
      );
      await client.end();
      return rows[0]!.ssl;
    };
    const noteOf = async (mode: string): Promise<string> =>
      (await list(`${admin}?sslmode=${mode}`)).stderr;
    expect(await noteOf("require")).toMatch(
      /^ +--store: sslmode=require does not check .*verify-full.*\n$/,
    );
    for (const mode of ["disable", "no-verify"]) expect(await noteOf(mode)).toBe("");
    const plain = await list(`${admin.replace("tester", "plain")}?sslmode=prefer`);
    expect(plain.stderr).toContain("rejected this user over TLS");
    const numeric = `host=db hostaddr=127.0.0.1 port=${port} sslmode=verify-full sslrootcert=${certificate}`;
    expect((await list(numeric)).stderr).toContain("checked against hostaddr");
    expect(await tlsOf("disable")).toBe(false);
    for (const mode of ["prefer", "require", `verify-ca&sslrootcert=${certificate}`]) {
      expect(await tlsOf(mode), mode).toBe(true);
    }
    for (const mode of ["verify-ca", "verify-full", `verify-full&sslrootcert=${certificate}`]) {
      await expect(tlsOf(mode), mode).rejects.toThrow("the server's certificate is not trusted");
    }
  });
});
