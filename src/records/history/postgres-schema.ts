/**
 * Finds, creates and migrates the history's tables in PostgreSQL. The table `archive` holds the records, and the others
 * an index of their results. Together they are a "store". No table is ever dropped.
 *
 * A store belongs in a schema that is reserved for it. An "old" store is one that an earlier version of hearsay put
 * beside the user's tables in the current schema. It is recognised by its columns and record hashes.
 */
import { InputError } from "../../shared/errors.js";
import { keyOf } from "./archive.js";
import type { Database } from "./database.js";
import {
  checkVersion,
  FIRST_TABLES,
  INDEX_TABLES,
  INDEX_VERSION,
  IndexTables,
} from "./index-tables.js";

export const STORE_NAME = "the history in PostgreSQL";

const SCHEMA = "hearsay_history";
/** PostgreSQL cuts longer names. */
const NAME_BYTES_MAX = 63;

const TABLES = new Map(
  Object.entries({
    archive: "key TEXT PRIMARY KEY NOT NULL, text TEXT NOT NULL",
    ...INDEX_TABLES,
  }).map(([table, columns]) => [table, columns.replaceAll("REAL", "DOUBLE PRECISION")]),
);

/** The tables that a reader uses. Each location is a table name prefix: a quoted schema and a dot. */
export interface Layout {
  /** There can be several, because an earlier version that is still in use adds its records to the old schema. */
  readonly archives: readonly string[];
  /** Undefined when there is no current index that this user may read. */
  readonly index: string | undefined;
}

interface Table {
  /** Whether it is hearsay's, in any schema: it has the columns and the key that hearsay gives a table of this name. */
  readonly isMadeByHearsay: boolean;
  readonly mayRead: boolean;
  readonly mayMove: boolean;
}

interface Schema {
  readonly name: string;
  /** The prefix of a table's name. */
  readonly prefix: string;
  /** The tables that have one of hearsay's names. */
  readonly tables: ReadonlyMap<string, Table>;
}

interface ExistingSchemas {
  /** The schema reserved for the history, which may not exist yet. */
  readonly reserved: Schema;
  /** The store of an earlier version. */
  readonly old: Schema | undefined;
  /** The first schema of the search path. */
  readonly current: string;
}

/**
 * Finds the tables that a reader uses, without creating or moving any.
 * @throws InputError for a store of a later version, and when the schema has tables of others
 */
export async function findLayout(database: Database): Promise<Layout> {
  let layout!: Layout;
  await database.transaction(async () => {
    // The lock keeps `prepareLayout` in another process from moving the tables between two queries.
    await database.all("SELECT pg_advisory_xact_lock_shared(hashtext(?))", [SCHEMA]);
    layout = await readLayout(database);
  });
  return layout;
}

async function readLayout(database: Database): Promise<Layout> {
  const { reserved, old } = await findSchemas(database);
  const stores = [reserved, old].filter((schema): schema is Schema =>
    hasHearsayTable(schema, "archive"),
  );
  // The index comes from one store only: the one in the reserved schema, or else the old one.
  const [indexStore] = stores;
  if (indexStore === undefined) return { archives: [], index: undefined };
  const hasUsableIndex =
    Object.keys(INDEX_TABLES).every((table) => hasReadableHearsayTable(indexStore, table)) &&
    (await new IndexTables(database, indexStore.prefix).version()) === INDEX_VERSION;
  return {
    archives: stores.map(({ prefix }) => prefix),
    index: hasUsableIndex ? indexStore.prefix : undefined,
  };
}

/**
 * Creates the store, or moves an old one, in one transaction. A user who may not move an old store writes to it in place.
 * @returns the prefix of all table names
 */
export async function prepareLayout(database: Database): Promise<string> {
  let prefix = "";
  await database.transaction(async () => {
    // The lock keeps two processes from creating the tables at the same time.
    await database.all("SELECT pg_advisory_xact_lock(hashtext(?))", [SCHEMA]);
    const found = await findSchemas(database);
    const schema = hasHearsayTable(found.reserved, "archive")
      ? found.reserved
      : await chooseSchema(database, found);
    prefix = schema.prefix;
    await createMissingTables(database, schema.name);
    // An old store remains if it could not be moved, or if an earlier version has recreated it. Copy its records.
    const { old } = await findSchemas(database);
    if (old !== undefined && old.prefix !== prefix) {
      await database.run(
        `INSERT INTO ${prefix}archive SELECT * FROM ${old.prefix}archive ` +
          `WHERE key NOT IN (SELECT key FROM ${prefix}archive) ON CONFLICT DO NOTHING`,
      );
    }
    await new IndexTables(database, prefix).upgrade();
  });
  return prefix;
}

/**
 * Prepares the first write: creates the reserved schema, and moves an old store there if the user may.
 * @returns the schema of the store from now on
 */
async function chooseSchema(
  database: Database,
  { reserved, old, current }: ExistingSchemas,
): Promise<Schema> {
  const rights = await rightsIn(database, reserved.name);
  const tables = [...(old?.tables.values() ?? [])];
  // Only hearsay's tables are moved, so the user needs no rights on the others.
  const mayMoveStore =
    rights.mayCreate && tables.every((table) => !table.isMadeByHearsay || table.mayMove);
  // An old store that cannot be moved stays in use, unless somebody else's table has one of the names that it needs.
  if (old !== undefined && !mayMoveStore && tables.every(({ isMadeByHearsay }) => isMadeByHearsay))
    return old;
  await createSchema(database, reserved.name, current, rights);
  if (old !== undefined && mayMoveStore) await moveTables(database, old, reserved);
  return reserved;
}

async function findSchemas(database: Database): Promise<ExistingSchemas> {
  const [row] = await database.all("SELECT coalesce(current_schema(), 'public') AS name");
  const current = String(row!["name"]);
  const reserved = await inspectSchema(database, historySchemaName(current));
  if (hasReadableHearsayTable(reserved, "versions")) {
    checkVersion(STORE_NAME, await new IndexTables(database, reserved.prefix).version());
  }
  const foreignTable = [...reserved.tables].find(([, { isMadeByHearsay }]) => !isMadeByHearsay);
  if (foreignTable !== undefined) {
    throw new InputError(
      `--store: hearsay did not create ${reserved.name}.${foreignTable[0]}, but needs that name for its history: use another database`,
    );
  }
  const old =
    reserved.name === current
      ? undefined
      : await findOldStore(database, await inspectSchema(database, current));
  return { reserved, old, current };
}

/**
 * The name of the reserved schema. Each current schema has a separate history: "public" has "hearsay_history", and
 * "team" has "hearsay_history_team". If the name would be too long, a hash replaces "team".
 */
function historySchemaName(current: string): string {
  if (current === "public") return SCHEMA;
  if (current.startsWith(SCHEMA)) return current;
  const name = `${SCHEMA}_${current}`;
  return Buffer.byteLength(name) <= NAME_BYTES_MAX ? name : `${SCHEMA}_${keyOf(current)}`;
}

/** @returns undefined unless an earlier version has made the archive in this schema */
async function findOldStore(database: Database, schema: Schema): Promise<Schema | undefined> {
  if (!hasHearsayTable(schema, "archive")) return undefined;
  const hasIndex = FIRST_TABLES.every((table) => hasHearsayTable(schema, table));
  if (!hasIndex && !schema.tables.get("archive")!.mayRead) return undefined;
  // In hearsay's archive, each key is the hash of its text. Check a few records, because one may be damaged.
  const rows = await database.all(`SELECT key, text FROM ${schema.prefix}archive LIMIT 3`);
  const isOurs =
    rows.length === 0 ? hasIndex : rows.some(({ key, text }) => keyOf(String(text)) === key);
  return isOurs ? recheckVersionsTable(database, schema) : undefined;
}

/**
 * Returns the schema with `isMadeByHearsay` of its `versions` table decided by the table's content. A user's table could have the
 * same single column of numbers, but an old store has only the values 1 and 2 in it.
 */
async function recheckVersionsTable(database: Database, schema: Schema): Promise<Schema> {
  const versions = schema.tables.get("versions");
  if (versions?.isMadeByHearsay !== true || !versions.mayRead) return schema;
  const unknownVersions = await database.all(
    `SELECT 1 FROM ${schema.prefix}versions WHERE version NOT IN (1, 2)`,
  );
  const tables = new Map(schema.tables).set("versions", {
    ...versions,
    isMadeByHearsay: unknownVersions.length === 0,
  });
  return { ...schema, tables };
}

/**
 * Describes tables, views and other relations, one per row. Its parameters are a schema and comma-separated names.
 * - hasKey: it is an ordinary table with hearsay's primary key, which is the first two columns of `points` and
 *   `figures`, and the first column of the others.
 * - mayMove: the user has the rights of its owner.
 * - columns: as in CREATE TABLE, but without the primary key, such as "key TEXT NOT NULL, text TEXT NOT NULL".
 */
const RELATIONS = `
  SELECT c.relname AS name, c.relkind = 'r' AND k.conkey = CASE WHEN c.relname IN ('points', 'figures')
      THEN '{1,2}'::int2[] ELSE '{1}'::int2[] END AS "hasKey",
    has_table_privilege(c.oid, 'SELECT') AS "mayRead", pg_has_role(c.relowner, 'USAGE') AS "mayMove",
    (SELECT string_agg(attname || ' ' || upper(format_type(atttypid, atttypmod)) ||
        CASE WHEN attnotnull THEN ' NOT NULL' ELSE '' END, ', ' ORDER BY attnum)
      FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) AS columns
  FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    LEFT JOIN pg_constraint k ON k.conrelid = c.oid AND k.contype = 'p'
  WHERE n.nspname = ? AND c.relname = ANY (string_to_array(?, ','))`;

async function inspectSchema(database: Database, name: string): Promise<Schema> {
  const rows = await database.all(RELATIONS, [name, [...TABLES.keys()].join()]);
  const tables = rows.map((row): [string, Table] => {
    const table = String(row["name"]);
    const expectedColumns = TABLES.get(table)!.replace(/, PRIMARY KEY \(.*\)| PRIMARY KEY/, "");
    const isMadeByHearsay = Boolean(row["hasKey"]) && row["columns"] === expectedColumns;
    return [
      table,
      { isMadeByHearsay, mayRead: Boolean(row["mayRead"]), mayMove: Boolean(row["mayMove"]) },
    ];
  });
  return { name, prefix: `${quoted(name)}.`, tables: new Map(tables) };
}

interface Rights {
  readonly exists: boolean;
  /** Whether the user may create the schema, or tables in it if it exists. */
  readonly mayCreate: boolean;
}

async function rightsIn(database: Database, schema: string): Promise<Rights> {
  const [row] = await database.all(
    "SELECT (SELECT has_schema_privilege(oid, 'CREATE') FROM pg_namespace WHERE nspname = ?) AS inside, " +
      "has_database_privilege(current_database(), 'CREATE') AS beside",
    [schema],
  );
  const { inside: mayCreateTables, beside: mayCreateSchema } = row!;
  // The subquery gives null if the schema does not exist.
  const exists = mayCreateTables !== null;
  return { exists, mayCreate: Boolean(mayCreateTables ?? mayCreateSchema) };
}

/** Every user who may use the current schema may use the new one. The rights on the tables decide what they can read. */
async function createSchema(
  database: Database,
  name: string,
  current: string,
  rights: Rights,
): Promise<void> {
  if (!rights.mayCreate) {
    throw new InputError(
      `--store: this database user lacks permission to create the history; an owner of the database can allow it with ` +
        (rights.exists
          ? `GRANT ALL ON SCHEMA ${quoted(name)} TO`
          : `CREATE SCHEMA ${quoted(name)} AUTHORIZATION`) +
        " the user",
    );
  }
  if (!rights.exists) await database.run(`CREATE SCHEMA ${quoted(name)}`);
  const acl =
    "SELECT coalesce(nspacl, acldefault('n', nspowner)) FROM pg_namespace WHERE nspname = ?";
  for (const { right, role } of await listGrants(database, acl, current)) {
    if (right === "USAGE") await database.run(`GRANT USAGE ON SCHEMA ${quoted(name)} TO ${role}`);
  }
}

/** Moves the tables to the new schema. Each keeps its rows, its privileges and the views on it. */
async function moveTables(database: Database, old: Schema, reserved: Schema): Promise<void> {
  for (const [table, { isMadeByHearsay }] of old.tables) {
    if (isMadeByHearsay && !reserved.tables.has(table)) {
      await database.run(`ALTER TABLE ${old.prefix}${table} SET SCHEMA ${quoted(reserved.name)}`);
    }
  }
}

/** Creates the missing tables, with the same privileges that users have on the archive. */
async function createMissingTables(database: Database, schema: string): Promise<void> {
  const { prefix, tables } = await inspectSchema(database, schema);
  const acl =
    "SELECT coalesce(relacl, acldefault('r', relowner)) FROM pg_class WHERE oid = ?::regclass";
  for (const [table, columns] of TABLES) {
    if (tables.has(table)) continue;
    await database.run(`CREATE TABLE ${prefix}${table} (${columns})`);
    for (const { right, role } of await listGrants(database, acl, `${prefix}archive`)) {
      await database.run(`GRANT ${right} ON ${prefix}${table} TO ${role}`);
    }
  }
}

/**
 * Lists the privileges in an access control list, and the roles that hold them.
 * @param acl a query that selects the list; `value` fills its one placeholder
 */
async function listGrants(
  database: Database,
  acl: string,
  value: string,
): Promise<{ right: string; role: string }[]> {
  const rows = await database.all(
    "SELECT privilege_type, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role " +
      `FROM aclexplode((${acl}))`,
    [value],
  );
  return rows.map((row) => ({ right: String(row["privilege_type"]), role: String(row["role"]) }));
}

function hasHearsayTable(schema: Schema | undefined, table: string): boolean {
  return schema?.tables.get(table)?.isMadeByHearsay === true;
}

function hasReadableHearsayTable(schema: Schema, table: string): boolean {
  return hasHearsayTable(schema, table) && schema.tables.get(table)!.mayRead;
}

function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
