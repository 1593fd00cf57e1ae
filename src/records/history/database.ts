/**
 * The database interface of the store. Its few statements are the same SQL for SQLite and PostgreSQL, with `?` for
 * values. Each engine is one small adapter.
 */

export type SqlValue = string | number | null;

export type SqlRow = Readonly<Record<string, SqlValue>>;

export interface Database {
  all(sql: string, values?: readonly SqlValue[]): Promise<readonly SqlRow[]>;
  run(sql: string, values?: readonly SqlValue[]): Promise<void>;
  /** Runs all statements of `work`, or none. When it returns, they are on the disk. Calls must not be nested. */
  transaction(work: () => Promise<void>): Promise<void>;
  close(): Promise<void>;
}
