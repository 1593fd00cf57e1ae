/** The schema of the queue. pg-boss migrates tables and deletes old jobs in it, so it must be hearsay's own. */
import type { Client } from "pg";
import { InputError } from "../../shared/errors.js";
import { PARCEL_QUEUE, SIZES_MIB } from "./jobs.js";

export const SCHEMA = "hearsay_queue";

/** Columns that every version of pg-boss has. */
const PG_BOSS_COLUMNS = ["version.cron_on", "queue.policy", "job.singleton_key"];

/**
 * Checks, without writing, whether the database contains hearsay's queue.
 * @returns false when there is no queue yet
 * @throws InputError when the schema has tables or queues that hearsay did not make
 */
export async function hasQueue(client: Client): Promise<boolean> {
  const names = async (sql: string): Promise<string[]> =>
    (await client.query<{ name: string }>(sql)).rows.map(({ name }) => name);
  const columns = await names(
    `SELECT relname || '.' || attname AS name FROM pg_attribute
     JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = '${SCHEMA}'`,
  );
  if (columns.length === 0) return false;
  const isOwn = (queue: string): boolean =>
    queue === PARCEL_QUEUE ||
    queue.startsWith("__pgboss__") ||
    SIZES_MIB.some((size) => queue.endsWith(`/${size}`));
  if (
    PG_BOSS_COLUMNS.every((column) => columns.includes(column)) &&
    (await names(`SELECT name FROM ${SCHEMA}.queue`)).every(isOwn)
  ) {
    return true;
  }
  throw new InputError(
    `--queue: hearsay did not create the schema ${SCHEMA}: use another database`,
  );
}
