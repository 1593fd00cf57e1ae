/** Connects to PostgreSQL with the optional pg package. Connection strings are interpreted as psql does. */
import type { Client, ClientConfig } from "pg";
import { InputError } from "../errors.js";
import { urlOf } from "./address.js";
import { connectionFailure, NO_PASSWORD, NO_TLS } from "./failure.js";
import { storedPassword, type Login } from "./password-file.js";

const CONNECT_MS = 10_000;
const TLS_MODES = [
  "disable",
  "allow",
  "prefer",
  "require",
  "verify-ca",
  "verify-full",
  "no-verify",
];

export interface Connection {
  /** The caller closes it. */
  readonly client: Client;
  /** Settings that worked, for further connections. */
  readonly config: ClientConfig;
}

/**
 * @param flag the command-line flag that supplied the address; messages show it instead of the address
 * @throws InputError, one line without the address; no socket stays open
 */
export async function connect(flag: string, address: string): Promise<Connection> {
  const url = urlOf(address);
  if (url === undefined) throw new InputError(`${flag} must be postgres://USER@HOST/DATABASE`);
  const { default: pg } = await import("pg").catch(() => {
    throw new InputError(`${flag} postgres:// requires the pg package: npm install pg`);
  });
  const tls = withTls(flag, url);
  const config = configOf(flag, () => new pg.Client(tls.url));
  const attempt = async (settings: ClientConfig): Promise<Connection> => {
    const client = new pg.Client(settings);
    // A lost connection is reported by the next statement.
    client.on("error", () => undefined);
    try {
      await client.connect();
      if (tls.unchecked !== null && settings.ssl !== false) noteUnchecked(flag, tls.unchecked);
      return { client, config: settings };
    } catch (error) {
      client.connection.stream.destroy();
      if (tls.isOptional && (error as Error).message === NO_TLS) {
        return attempt({ ...settings, ssl: false });
      }
      throw new InputError(`${flag} cannot be reached: ${connectionFailure(error)}`);
    }
  };
  return attempt(config);
}

const shownWarnings = new Set<string>();

/** Warns once that the certificate is not verified. Version 0.1.0 verified it in these modes, so users may rely on that. */
function noteUnchecked(flag: string, mode: string): void {
  if (shownWarnings.has(`${flag} ${mode}`)) return;
  shownWarnings.add(`${flag} ${mode}`);
  process.stderr.write(
    `  ${flag}: sslmode=${mode} does not check the certificate; verify-full does\n`,
  );
}

interface Tls {
  /** The address, with any TLS parameters that pg needs appended. */
  readonly url: string;
  /** Whether to retry without TLS if the server does not support it. */
  readonly isOptional: boolean;
  /** The sslmode to warn about: one that skips certificate verification without its name saying so. */
  readonly unchecked: string | null;
}

/** Makes pg read sslmode as libpq does. By default it treats every mode as verify-full, and prints a warning. */
function withTls(flag: string, url: string): Tls {
  const query = new URLSearchParams(/\?(.*)/s.exec(url)?.[1]);
  const { PGSSLMODE, PGSSLROOTCERT } = process.env;
  const mode = query.get("sslmode") ?? (query.has("ssl") ? undefined : PGSSLMODE) ?? "";
  if (mode === "") return { url, isOptional: false, unchecked: null };
  if (!TLS_MODES.includes(mode)) {
    throw new InputError(`${flag}: sslmode must be one of ${TLS_MODES.join(", ")}`);
  }
  const caFile = query.get("sslrootcert") ?? PGSSLROOTCERT ?? "";
  const isOptional = mode === "allow" || mode === "prefer";
  // Without a user-supplied CA, any publicly signed certificate would pass, so the host name must be verified too.
  const needsFullVerification = mode === "verify-ca" && caFile === "";
  const strictMode = needsFullVerification ? "verify-full" : mode;
  // pg's "prefer" means TLS without verification. The fallback to no TLS is in `connect`.
  const added = new URLSearchParams({
    sslmode: isOptional || mode === "no-verify" ? "prefer" : strictMode,
    sslrootcert: caFile,
    uselibpqcompat: "true",
  });
  const unchecked = isOptional || (mode === "require" && caFile === "") ? mode : null;
  return {
    url: `${url}${url.includes("?") ? "&" : "?"}${added.toString()}`,
    isOptional,
    unchecked,
  };
}

/**
 * Builds the client settings. The password is looked up only when the server asks for it.
 * @param parse creates a throwaway client, so that pg resolves the address and environment variables
 */
function configOf(flag: string, parse: () => Client): ClientConfig {
  let parsed: Login & { readonly password: string | null };
  try {
    parsed = (parse() as unknown as { connectionParameters: typeof parsed }).connectionParameters;
  } catch (error) {
    const { syscall, code } = error as NodeJS.ErrnoException;
    throw new InputError(
      syscall === undefined
        ? `${flag} is not a valid address: put the password in PGPASSWORD, or escape # / ? % as %23 %2F %3F %25`
        : `${flag}: the sslcert, sslkey or sslrootcert file cannot be read (${code})`,
    );
  }
  const password = (): string => {
    const found = parsed.password ?? storedPassword(parsed);
    if (found === undefined) throw Object.assign(new Error("no password"), { code: NO_PASSWORD });
    return found;
  };
  return { ...parsed, password, connectionTimeoutMillis: CONNECT_MS };
}
