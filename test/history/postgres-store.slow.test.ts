/** The history in PostgreSQL: the laws of every store on a server of the test's own, where Debian's is installed. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { openStore } from "../../src/records/history/open.js";
import { emptyFolder, hearsay } from "../cli/hearsay.js";
import { drawnText } from "../cli/measured.js";
import { hasPostgres, postgresServer, type PostgresServer } from "../postgres.js";
import { storeLaws } from "./stores.js";

const isThere = hasPostgres("tests of the history in PostgreSQL");

describe.skipIf(!isThere)("the store in PostgreSQL", () => {
  let server: PostgresServer;
  let url = "";

  beforeAll(async () => {
    server = await postgresServer();
  }, 60_000);

  afterAll(() => server.remove());

  beforeEach(async () => {
    url = await server.database();
  });

  storeLaws(() => openStore(url, "write"));

  it("is what the command line keeps records in, without its password in any message", () => {
    const cwd = emptyFolder();
    const input = drawnText([{ id: "a/ts", percent: 5 }]);
    const file = join(cwd, "r.jsonl");
    execFileSync("tee", [file], { input, stdio: ["pipe", "ignore", "inherit"] });
    const run = (...args: string[]) => hearsay(["history", ...args, "--store", url], { cwd });
    expect(run("add", "r.jsonl")).toMatchObject({ code: 0, stderr: "" });
    expect(run("list").stdout).toContain("compare");
    expect(run("export").stdout).toBe(input);
    expect(run("rebuild").stdout).toBe("1 records indexed\n");
    const gone = run("show", "gone");
    expect(gone).toMatchObject({ code: 2, stdout: "" });
    expect(gone.stderr).toMatch(/^hearsay: "gone" means no record of .*tester:….*\n$/);
    const closed = hearsay(["history", "list", "--store", url.replace(/\w+$/, "none")], { cwd });
    expect(closed.code).toBe(2);
    expect(closed.stderr).toMatch(
      /^hearsay: --store postgres:\/\/tester:…@127.0.0.1:\d+\/none cannot be reached: .*\n$/,
    );
  });
});
