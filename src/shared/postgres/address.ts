/**
 * Recognises and parses PostgreSQL connection strings. A password can appear in many forms, and a typo can make part of
 * it parse as the host or database. Records, reports and messages therefore never include any part of an address.
 */

/** Replaces an address in messages and commands. */
export const HIDDEN_ADDRESS = "postgres://…";

const URL_FORM = /^\s*(postgres(ql)?:\/\/|pg:\/\/|socket:\/)/i;
const PAIRS_FORM = /^\s*(host|hostaddr|port|dbname|user|password|sslmode)\s*=/;

/** Whether the text is a PostgreSQL URL or a keyword/value string such as "host=db user=ci". */
export function isAddress(text: string): boolean {
  return URL_FORM.test(text) || PAIRS_FORM.test(text);
}

/** Whether the text might contain a password in a connection string, and so must never be printed. */
export function mayHavePassword(text: string): boolean {
  const scheme = text.indexOf("://");
  if (scheme >= 0 && text.includes("@", scheme)) return true;
  // `(?!…)` exempts HIDDEN_ADDRESS.
  return /\b(postgres(ql)?|pg):\/\/(?!…)|\bsocket:\/|password\s*=/i.test(text);
}

/** Whether a --store value appears to name a server, even if it is malformed, such as "ci:word@db/app". */
export function isServer(text: string): boolean {
  // The pattern matches any "://", or USER:PASSWORD@ unless it starts with a Windows drive such as "c:\".
  return (
    isAddress(text) || mayHavePassword(text) || /:\/\/|^(?![a-z]:[/\\])[^/\\]+:.*@/is.test(text)
  );
}

/**
 * Converts a connection string to a URL for the pg package.
 * @param address a URL, keyword/value pairs, or a socket folder and database such as "/run/postgresql app"
 * @returns undefined for any other text
 */
export function urlOf(address: string): string | undefined {
  if (URL_FORM.test(address)) return address.trim();
  if (address.startsWith("/")) {
    const [host = "", dbname = ""] = address.split(" ");
    return urlOfPairs({ host, dbname });
  }
  if (!PAIRS_FORM.test(address)) return undefined;
  // The syntax of libpq: a value is a word or is in single quotes, and a backslash escapes the next character.
  const pair = /\s*(\w+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|((?:\\.|[^\s'\\])(?:\\.|[^\s\\])*))/gsy;
  const found = [...address.matchAll(pair)];
  const isFullyParsed = found.map(([text]) => text).join("") === address.trimEnd();
  if (!isFullyParsed) return undefined;
  const pairs = found.map(([, key, quoted, word]) => [
    key,
    (quoted ?? word)!.replace(/\\(.)/gs, "$1"),
  ]);
  return urlOfPairs(Object.fromEntries(pairs) as Record<string, string>);
}

function urlOfPairs({ dbname = "", hostaddr, ...others }: Record<string, string>): string {
  const query = new URLSearchParams({ ...others, ...(hostaddr ? { host: hostaddr } : {}) });
  return `postgres:///${encodeURI(dbname)}?${query.toString()}`;
}
