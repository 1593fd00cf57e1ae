/**
 * What the store asks of a database: the few statements it uses are the same SQL for SQLite and PostgreSQL, with
 * `?` for values. Each engine is one small adapter.
 */

export type SqlValue = string | number | null;

export type SqlRow = Readonly<Record<string, SqlValue>>;

export interface Database {
  all(sql: string, values?: readonly SqlValue[]): Promise<readonly SqlRow[]>;
  run(sql: string, values?: readonly SqlValue[]): Promise<void>;
  /** All statements of `work` or none; when it returns, they are on the disk. Not nested. */
  transaction(work: () => Promise<void>): Promise<void>;
  close(): Promise<void>;
}
