/** A history in PostgreSQL. postgres-schema.ts finds, creates and migrates its tables. */
import { InputError } from "../../shared/errors.js";
import { connect } from "../../shared/postgres/connect.js";
import { isAway, statementFailure } from "../../shared/postgres/failure.js";
import { checkedText, type Archive } from "./archive.js";
import type { Database, SqlRow, SqlValue } from "./database.js";
import { IndexTables } from "./index-tables.js";
import { findLayout, prepareLayout, STORE_NAME, type Layout } from "./postgres-schema.js";
import type { HistoryStorage } from "./store.js";

/** @throws InputError with a message that omits the address, which may contain a password */
export async function postgresStorage(address: string): Promise<HistoryStorage> {
  const database = await openDatabase(address);
  // Which schemas hold the records, and which holds the index. Each is given as a prefix for table names, such as
  // `"hearsay_history".`. Earlier versions of hearsay use another schema, so records can be in two until `prepare`.
  let layout: Layout;
  try {
    layout = await findLayout(database);
  } catch (error) {
    await database.close();
    throw error;
  }
  return {
    name: STORE_NAME,
    archive: tableArchive(database, () => layout.archives),
    indexed: async () =>
      layout.index === undefined ? [] : new IndexTables(database, layout.index).all(),
    prepare: async () => {
      const prefix = await prepareLayout(database);
      layout = { archives: [prefix], index: prefix };
      return new IndexTables(database, prefix);
    },
    close: () => database.close(),
  };
}

/** A measurement may outlast its connection. Outside a transaction every statement can be repeated, on a new one. */
async function openDatabase(address: string): Promise<Database> {
  let { client } = await connect("--store", address);
  let isInTransaction = false;
  const query = async (sql: string, values: readonly SqlValue[] = []): Promise<SqlRow[]> => {
    let count = 0;
    // Turn `?` placeholders into $1, $2 and so on, except inside quoted names.
    const numbered = sql.replace(/"[^"]*"|\?/g, (found) => (found === "?" ? `$${++count}` : found));
    const send = () => client.query<Record<string, SqlValue>>(numbered, [...values]);
    try {
      const { rows } = await send().catch(async (error: unknown) => {
        if (isInTransaction || !isAway(error)) throw error;
        await client.end();
        ({ client } = await connect("--store", address));
        return send();
      });
      return rows;
    } catch (error) {
      if (error instanceof InputError) throw error;
      throw new InputError(`--store: ${statementFailure(error)}`);
    }
  };
  return {
    all: query,
    run: async (sql, values) => {
      await query(sql, values);
    },
    transaction: async (work) => {
      await query("BEGIN");
      isInTransaction = true;
      try {
        await work();
        await query("COMMIT");
      } catch (error) {
        // A server that is gone has aborted the transaction already.
        await query("ROLLBACK").catch(() => undefined);
        throw error;
      } finally {
        isInTransaction = false;
      }
    },
    close: () => client.end(),
  };
}

/**
 * Stores records as rows of the `archive` table.
 * @param schemaPrefixes the schemas to read from; after `prepare` there is only one, which is also written to
 */
function tableArchive(database: Database, schemaPrefixes: () => readonly string[]): Archive {
  const selectFromAllSchemas = async (
    column: string,
    where = "",
    ...values: string[]
  ): Promise<string[]> => {
    const cells: string[] = [];
    for (const prefix of schemaPrefixes()) {
      const rows = await database.all(`SELECT ${column} FROM ${prefix}archive ${where}`, values);
      for (const row of rows) cells.push(String(row[column]));
    }
    return cells;
  };
  return {
    keys: async () => [...new Set(await selectFromAllSchemas("key"))],
    put: (key, text) =>
      database.run(
        `INSERT INTO ${schemaPrefixes()[0]!}archive VALUES (?, ?) ON CONFLICT DO NOTHING`,
        [key, text],
      ),
    get: async (key) => {
      // A key is the hash of its text, which `checkedText` verifies. A missing record fails that check too.
      const [text = ""] = await selectFromAllSchemas("text", "WHERE key = ?", key);
      return checkedText(`record ${key} of ${STORE_NAME}`, key, text);
    },
  };
}
