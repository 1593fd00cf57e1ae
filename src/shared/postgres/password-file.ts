/** Reads PostgreSQL's password file (.pgpass). pg's own support for it prints a deprecation warning. */
import { readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

/** The file mode's permission bits for the group and for others. */
const SHARED_ACCESS_BITS = 0o077;

export interface Login {
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly user: string;
}

/**
 * The password of the first line HOST:PORT:DATABASE:USER:PASSWORD that matches; `*` matches anything.
 * @returns undefined if no line matches or the file is missing. Like psql, ignores a file that others can access.
 */
export function storedPassword({ host, port, database, user }: Login): string | undefined {
  // The accepted values of the first four fields. "localhost" also matches a socket folder.
  const acceptedByField = [
    [host, ...(host.startsWith("/") ? ["localhost"] : [])],
    [`${port}`],
    [database],
    [user],
  ];
  for (const line of readPasswordFile().split(/\r?\n/)) {
    if (line.startsWith("#")) continue;
    // Split at each colon that no backslash escapes.
    const fields = [...`${line}:`.matchAll(/((?:\\.|[^:\\])*):/gy)].map(([, field]) => field!);
    const isMatch =
      fields.length >= 5 &&
      acceptedByField.every(
        (names, at) => fields[at] === "*" || names.includes(unescapeField(fields[at]!)),
      );
    if (isMatch) return unescapeField(fields[4]!);
  }
  return undefined;
}

const unescapeField = (field: string): string => field.replace(/\\(.)/g, "$1");

function readPasswordFile(): string {
  const isWindows = process.platform === "win32";
  const { PGPASSFILE, APPDATA = "" } = process.env;
  try {
    const file =
      PGPASSFILE ??
      (isWindows ? join(APPDATA, "postgresql", "pgpass.conf") : join(homedir(), ".pgpass"));
    const isPrivate = isWindows || (statSync(file).mode & SHARED_ACCESS_BITS) === 0;
    return isPrivate ? readFileSync(file, "utf8") : "";
  } catch {
    // Most users have no such file. A server that needs a password asks for one.
    return "";
  }
}
