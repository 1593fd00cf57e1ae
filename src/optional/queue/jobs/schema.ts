/**
 * The PostgreSQL schema in which the job library pg-boss keeps hearsay's queues. pg-boss migrates the tables in that
 * schema and deletes old jobs, so hearsay must never use a schema that another application has created.
 */
import type { Client } from "pg";
import { InputError } from "../../../shared/errors.js";
import { PARCEL_QUEUE, SIZES_MIB } from "./jobs.js";

export const SCHEMA = "hearsay_queue";

/** Columns that every version of pg-boss has, as "table.column". */
const PG_BOSS_COLUMNS = ["version.cron_on", "queue.policy", "job.singleton_key"];

/**
 * Checks, without writing, whether the database contains hearsay's schema.
 * @returns false when the schema is missing or empty
 * @throws InputError when the schema has tables or queues that hearsay did not make
 */
export async function hasQueue(client: Client): Promise<boolean> {
  const columns = await queryNames(
    client,
    `SELECT relname || '.' || attname AS name FROM pg_attribute
     JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = '${SCHEMA}'`,
  );
  if (columns.length === 0) return false;
  const hasPgBossTables = PG_BOSS_COLUMNS.every((column) => columns.includes(column));
  if (hasPgBossTables) {
    const queues = await queryNames(client, `SELECT name FROM ${SCHEMA}.queue`);
    if (queues.every(isHearsayQueue)) return true;
  }
  throw new InputError(
    `--queue: hearsay did not create the schema ${SCHEMA}: use another database`,
  );
}

function isHearsayQueue(name: string): boolean {
  const holdsInputFiles = name === PARCEL_QUEUE;
  const isInternalToPgBoss = name.startsWith("__pgboss__");
  // A queue of trials is named after a build of hearsay and a memory size: "BUILD/256".
  const holdsTrials = SIZES_MIB.some((size) => name.endsWith(`/${size}`));
  return holdsInputFiles || isInternalToPgBoss || holdsTrials;
}

/** Runs a query, and returns its column `name`. */
async function queryNames(client: Client, sql: string): Promise<string[]> {
  const { rows } = await client.query<{ name: string }>(sql);
  return rows.map(({ name }) => name);
}
