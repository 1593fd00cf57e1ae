/** Connects to PostgreSQL with the optional pg package. Connection strings are interpreted as psql does. */
import { Socket } from "node:net";
import type { Client, ClientConfig } from "pg";
import { InputError } from "../errors.js";
import { hasSeveralHosts, urlOf } from "./address.js";
import { connectionFailure, NO_PASSWORD, NO_TLS, unlikePsql } from "./failure.js";

const CONNECT_MS = 10_000;
/** A connection without traffic for this long counts as lost. A limit per statement would also end a slow upload. */
const SILENCE_MS = 30_000;
/**
 * The values of `sslmode`:
 *
 *     disable         no TLS
 *     allow, prefer   TLS if the server supports it; the certificate is not checked
 *     require         TLS; like verify-ca if a CA file is given, and otherwise the certificate is not checked
 *     verify-ca       TLS with a certificate that the CA has signed
 *     verify-full     like verify-ca, and the certificate must name the host
 *     no-verify       TLS; the certificate is not checked
 */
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
  if (hasSeveralHosts(url)) throw new InputError(`${flag} must name one host, got several`);
  const { default: pg } = await import("pg").catch(() => {
    throw new InputError(`${flag} postgres:// requires the pg package: npm install pg`);
  });
  const tls = planTls(flag, url);
  const config = configOf(flag, () => new pg.Client(tls.url));
  return open({ flag, address }, pg.Client, config, tls);
}

/** Opens the connection. If TLS is optional and the server lacks it, tries again without. */
async function open(
  { flag, address }: { readonly flag: string; readonly address: string },
  PgClient: typeof Client,
  config: ClientConfig,
  tls: TlsPlan,
): Promise<Connection> {
  const client = new PgClient(config);
  // A lost connection is reported by the next statement.
  client.on("error", () => undefined);
  try {
    await client.connect();
    if (tls.modeToWarnOf !== null && config.ssl !== false) warnUnchecked(flag, tls.modeToWarnOf);
    return { client, config };
  } catch (error) {
    client.connection.stream.destroy();
    if (tls.isOptional && (error as Error).message === NO_TLS) {
      return open({ flag, address }, PgClient, { ...config, ssl: false }, tls);
    }
    const wasTlsOptional = tls.isOptional && config.ssl !== false;
    const cause = unlikePsql(error, { address, host: client.host, wasTlsOptional });
    throw new InputError(`${flag} cannot be reached: ${cause ?? connectionFailure(error)}`);
  }
}

const shownWarnings = new Set<string>();

/** Warns once per flag and mode that the certificate is not checked, because users may expect that it is. */
function warnUnchecked(flag: string, mode: string): void {
  if (shownWarnings.has(`${flag} ${mode}`)) return;
  shownWarnings.add(`${flag} ${mode}`);
  process.stderr.write(
    `  ${flag}: sslmode=${mode} does not check the certificate; verify-full does\n`,
  );
}

interface TlsPlan {
  /** The address, with any TLS parameters that pg needs appended. */
  readonly url: string;
  /** Whether to retry without TLS if the server does not support it. */
  readonly isOptional: boolean;
  /** The sslmode, if it skips the check of the certificate without its name saying so. */
  readonly modeToWarnOf: string | null;
}

/**
 * Works out how to give sslmode the meaning that it has in libpq, the library behind psql. Left to itself, pg treats
 * prefer, require and verify-ca as verify-full, and prints a warning.
 */
function planTls(flag: string, url: string): TlsPlan {
  const query = new URLSearchParams(/\?(.*)/s.exec(url)?.[1]);
  const { PGSSLMODE, PGSSLROOTCERT } = process.env;
  // pg's own parameter `ssl` in the address overrides the environment.
  const defaultMode = query.has("ssl") ? undefined : PGSSLMODE;
  const mode = query.get("sslmode") ?? defaultMode;
  if (mode === undefined || mode === "") return { url, isOptional: false, modeToWarnOf: null };
  if (!TLS_MODES.includes(mode)) {
    throw new InputError(`${flag}: sslmode must be one of ${TLS_MODES.join(", ")}`);
  }
  const caFile = query.get("sslrootcert") ?? PGSSLROOTCERT ?? "";
  const isOptional = mode === "allow" || mode === "prefer";
  const hasCaFile = caFile !== "";
  // These are appended to the URL, where they override earlier parameters of the same name.
  const overrides = new URLSearchParams({
    sslmode: modeForPg(mode, hasCaFile),
    sslrootcert: caFile,
    uselibpqcompat: "true",
  });
  const needsWarning = isOptional || (mode === "require" && !hasCaFile);
  return {
    url: `${url}${url.includes("?") ? "&" : "?"}${overrides.toString()}`,
    isOptional,
    modeToWarnOf: needsWarning ? mode : null,
  };
}

function modeForPg(mode: string, hasCaFile: boolean): string {
  // To pg, "prefer" means TLS without a check of the certificate. The fallback to no TLS is in `open`.
  if (mode === "allow" || mode === "prefer" || mode === "no-verify") return "prefer";
  // Without a user-supplied CA, any publicly signed certificate would pass, so the host name must be verified too.
  if (mode === "verify-ca" && !hasCaFile) return "verify-full";
  return mode;
}

interface Login {
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly user: string;
}

/** Looks in ~/.pgpass, where "localhost" stands for a socket. pg's own support prints a deprecation warning. */
async function storedPassword(login: Login): Promise<string | undefined> {
  const { default: pgpass } = await import("pgpass");
  const host = login.host.startsWith("/") ? "localhost" : login.host;
  return new Promise((resolve) => pgpass({ ...login, host }, resolve));
}

function watchedSocket(): Socket {
  const socket = new Socket();
  return socket.setTimeout(SILENCE_MS, () =>
    socket.destroy(Object.assign(new Error("no answer"), { code: "ETIMEDOUT" })),
  );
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
    // Only an error from reading a file has a `syscall`.
    const { syscall, code } = error as NodeJS.ErrnoException;
    throw new InputError(
      syscall === undefined
        ? `${flag} is not a valid address: put the password in PGPASSWORD, or escape # / ? % as %23 %2F %3F %25`
        : `${flag}: the sslcert, sslkey or sslrootcert file cannot be read (${code})`,
    );
  }
  const password = async (): Promise<string> => {
    const found = parsed.password ?? (await storedPassword(parsed));
    if (found === undefined) throw Object.assign(new Error("no password"), { code: NO_PASSWORD });
    return found;
  };
  return { ...parsed, password, stream: watchedSocket, connectionTimeoutMillis: CONNECT_MS };
}
