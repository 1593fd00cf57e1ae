/** Describes connection and statement errors without revealing any part of the address. */

/** The code of the error when the server asks for a password and there is none. */
export const NO_PASSWORD = "HEARSAY_NO_PASSWORD";
/** Matched by message, because pg gives this error no code. */
export const NO_TLS = "The server does not support SSL connections";

const NO_SERVER = "no server is responding at this host and port";
const NO_HOST = "the host name cannot be resolved";

/** Keyed by Node error code or SQLSTATE. The original messages would reveal the host, user or database. */
const REASONS: Readonly<Record<string, string>> = {
  [NO_PASSWORD]:
    "no password: set PGPASSWORD, or add the password to ~/.pgpass (the file must have mode 600)",
  ECONNREFUSED: NO_SERVER,
  ETIMEDOUT: NO_SERVER,
  EHOSTUNREACH: NO_SERVER,
  ENETUNREACH: NO_SERVER,
  ENOENT: "there is no server socket in this folder",
  ENOTFOUND: NO_HOST,
  EAI_AGAIN: NO_HOST,
  ECONNRESET: "the server closed the connection",
  ERR_SOCKET_BAD_PORT: "the port must be a number up to 65535",
  "28P01": "wrong user name or password",
  "28000": "the server rejected this user; if it requires TLS, use ?sslmode=require",
  "3D000": "the database does not exist",
  "53300": "the server has too many connections",
  "57P03": "the server is starting or stopping",
};

/** Whether the database does not answer, but may come back. */
export function isAway(error: unknown): boolean {
  const { code = "", message = "" } = error as { code?: string; message?: string };
  // Classes of SQLSTATE: 08 connection, 57P server shuts down or starts, 53 too many connections.
  // The others are system errors, such as ECONNREFUSED and EAI_AGAIN.
  if (code !== "") return /^(08|57P|53|E(?!RR_)[A-Z_]+$)/.test(code);
  return /terminated|timeout|closed|not opened|ended|not queryable/i.test(message);
}

/** Describes a failed statement. The server's own message is safe to show, because it names only tables. */
export function statementFailure(error: unknown): string {
  const { code = "", message = "", syscall } = error as Partial<NodeJS.ErrnoException>;
  const isServerMessage = syscall === undefined && message !== "" && !/CERT|TLS|SSL/.test(code);
  return REASONS[code] ?? (isServerMessage ? message : connectionFailure(error));
}

/**
 * The cause of a failed attempt, if psql would have connected.
 * @param host as pg has resolved it
 * @param wasTlsOptional whether the attempt used TLS, which sslmode did not require
 */
export function unlikePsql(
  error: unknown,
  { address, host, wasTlsOptional }: { address: string; host: string; wasTlsOptional: boolean },
): string | undefined {
  const { code, message } = error as Partial<NodeJS.ErrnoException>;
  if (message === NO_TLS && host.startsWith("/"))
    return "a socket has no TLS, but sslmode or PGSSLMODE requires it: use sslmode=disable";
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID" && /\bhostaddr\s*=/.test(address))
    return "the certificate is checked against hostaddr, not host: leave hostaddr out, or use sslmode=verify-ca";
  if (code === "28000" && wasTlsOptional)
    return "the server rejected this user over TLS; if it allows only connections without TLS, use sslmode=disable";
  return undefined;
}

/** Describes a failed connection attempt. */
export function connectionFailure(error: unknown): string {
  const { code = "", message = "" } = error as Partial<NodeJS.ErrnoException>;
  if (/CERT|SIGNATURE/.test(code)) {
    return `the server's certificate is not trusted (${code}): specify its CA with ?sslrootcert=FILE`;
  }
  if (message === NO_TLS)
    return "the server does not support TLS: use ?sslmode=prefer or ?sslmode=disable";
  // insufficient_privilege is not in REASONS, because for a statement it has other causes.
  if (code === "42501") return "this user may not connect to the database";
  if (code !== "") return REASONS[code] ?? `the connection failed (${code})`;
  return message.includes("timeout") ? NO_SERVER : "the server does not appear to be PostgreSQL";
}
