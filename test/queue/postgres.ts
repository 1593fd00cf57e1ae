/** A temporary PostgreSQL server on loopback, from Debian's package. */
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pg from "pg";

const INSTALLED = "/usr/lib/postgresql";
/** The server refuses to run as root. Debian's user nobody has no rights. */
const NOBODY = 65_534;

const programs = existsSync(INSTALLED)
  ? readdirSync(INSTALLED)
      .map((version) => join(INSTALLED, version, "bin"))
      .find((folder) => existsSync(join(folder, "initdb")))
  : undefined;

/**
 * @param what the name that is printed as skipped when no server is installed
 * @returns whether a server is installed
 */
export function hasPostgres(what: string): boolean {
  if (programs === undefined) console.warn(`${what} skipped: apt-get install postgresql`);
  return programs !== undefined;
}

export interface PostgresServer {
  /**
   * A new empty database.
   * @returns its address, with a password that nothing may print
   */
  database(): Promise<string>;
  /** Folder of its socket and its data. */
  readonly folder: string;
  start(): void;
  /** Stops at once, like a machine that fails. */
  stop(): void;
  remove(): void;
}

export const PASSWORD = "secret";
/** The only user whose password the server checks. A test creates it. */
export const CHECKED_USER = "ci@team";

/**
 * Runs statements on a connection of their own.
 * @returns the rows of a single statement
 */
export async function query(url: string, sql: string): Promise<Record<string, unknown>[]> {
  const client = new pg.Client(url);
  await client.connect();
  try {
    return (await client.query<Record<string, unknown>>(sql)).rows;
  } finally {
    await client.end();
  }
}

export async function postgresServer(): Promise<PostgresServer> {
  const isRoot = process.getuid?.() === 0;
  const folder = mkdtempSync(join(tmpdir(), "hearsay-pg-"));
  chmodSync(folder, 0o700);
  if (isRoot) chownSync(folder, NOBODY, NOBODY);
  const data = join(folder, "data");
  const run = (program: string, ...args: string[]): void => {
    execFileSync(join(programs!, program), args, {
      cwd: folder,
      stdio: "ignore",
      env: { ...process.env, LC_ALL: "C" },
      ...(isRoot ? { uid: NOBODY, gid: NOBODY } : {}),
    });
  };
  run("initdb", "-D", data, "-U", "tester", "--auth=trust", "--no-sync");
  const rules = [
    `host all "${CHECKED_USER}" 127.0.0.1/32 scram-sha-256`,
    "host all all 127.0.0.1/32 trust",
    "local all all trust",
  ];
  writeFileSync(join(data, "pg_hba.conf"), `${rules.join("\n")}\n`);
  const port = await freePort();
  const server = `postgres://tester:${PASSWORD}@127.0.0.1:${port}`;
  const options = `-p ${port} -c listen_addresses=127.0.0.1 -c unix_socket_directories='${folder}' -c fsync=off`;
  const start = (): void =>
    run("pg_ctl", "-D", data, "-w", "-o", options, "-l", join(folder, "log"), "start");
  const stop = (): void => run("pg_ctl", "-D", data, "-m", "immediate", "stop");
  start();
  let count = 0;
  return {
    async database() {
      await query(`${server}/postgres`, `CREATE DATABASE test${++count}`);
      return `${server}/test${count}`;
    },
    folder,
    start,
    stop,
    remove() {
      stop();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address() as { port: number };
      server.close(() => resolve(port));
    });
  });
}
