/** PostgreSQL for a team: the same statements over the `pg` package, which its users install themselves. */
import type { Client } from "pg";
import { withoutPassword } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { Archive } from "./archive.js";
import type { Database, SqlRow, SqlValue } from "./database.js";

const CONNECT_MS = 10_000;

/** @param url postgres://user@host:port/database @throws InputError, one line without the password */
export async function openPostgres(url: string): Promise<Database> {
  const client = await connected(url);
  const query = async (sql: string, values: readonly SqlValue[] = []): Promise<SqlRow[]> => {
    let count = 0;
    const numbered = sql.replace(/\?/g, () => `$${++count}`);
    try {
      return (await client.query<Record<string, SqlValue>>(numbered, [...values])).rows;
    } catch (error) {
      throw new InputError(`--store ${withoutPassword(url)}: ${reasonOf(error)}`);
    }
  };
  return {
    floatType: "DOUBLE PRECISION",
    all: query,
    run: async (sql, values) => {
      await query(sql, values);
    },
    transaction: async (work) => {
      await query("BEGIN");
      try {
        await work();
        await query("COMMIT");
      } catch (error) {
        // A server that is gone has ended it already.
        await query("ROLLBACK").catch(() => undefined);
        throw error;
      }
    },
    close: () => client.end(),
  };
}

/** Records as rows of a table: what the folder of files is beside SQLite. */
export async function tableArchive(database: Database): Promise<Archive> {
  await database.run(
    "CREATE TABLE IF NOT EXISTS archive (key TEXT PRIMARY KEY NOT NULL, text TEXT NOT NULL)",
  );
  return {
    keys: async () => (await database.all("SELECT key FROM archive")).map(({ key }) => String(key)),
    put: (key, text) =>
      database.run("INSERT INTO archive (key, text) VALUES (?, ?) ON CONFLICT DO NOTHING", [
        key,
        text,
      ]),
    get: async (key) =>
      String((await database.all("SELECT text FROM archive WHERE key = ?", [key]))[0]?.["text"]),
  };
}

async function connected(url: string): Promise<Client> {
  const { default: pg } = await import("pg").catch(() => {
    throw new InputError("--store postgres:// needs the package pg: npm install pg");
  });
  const client = new pg.Client({ connectionString: url, connectionTimeoutMillis: CONNECT_MS });
  try {
    await client.connect();
  } catch (error) {
    throw new InputError(`--store ${withoutPassword(url)} cannot be reached: ${reasonOf(error)}`);
  }
  // A server that goes away says so at the next statement.
  client.on("error", () => undefined);
  return client;
}

/** Node puts several tries, one an address, into one error without a message. */
function reasonOf(error: unknown): string {
  const { message, code } = error as { message?: string; code?: string };
  return message !== undefined && message !== "" ? message : (code ?? "no answer");
}
