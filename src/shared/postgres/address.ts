/**
 * Recognises and parses PostgreSQL connection strings. A password can appear in many forms, and a typo can make part of
 * it parse as the host or database. Records, reports and messages therefore never include any part of an address.
 */
import { InputError } from "../errors.js";

/** Replaces an address in messages and commands. */
export const HIDDEN_ADDRESS = "postgres://…";

const URL_FORM = /^\s*(postgres(ql)?:\/\/|pg:\/\/|socket:\/)/i;
const PAIRS_FORM = /^\s*(host|hostaddr|port|dbname|user|password|sslmode)\s*=/;
/** A text that starts with USER:PASSWORD@. The lookahead rules out a Windows drive such as "c:\". */
const STARTS_WITH_LOGIN = /^(?![a-z]:[/\\])[^/\\]+:.*@/is;

// The keyword/value syntax of libpq, PostgreSQL's client library, as in: host=db password='it\'s mine'
// A value is either in single quotes or has no spaces. In both, a backslash escapes the next character.
const QUOTED_VALUE = /'(?<quoted>(?:\\.|[^'\\])*)'/.source;
const BARE_VALUE = /(?<bare>(?:\\.|[^\s'\\])(?:\\.|[^\s\\])*)/.source;
const PAIR = new RegExp(String.raw`\s*(?<key>\w+)\s*=\s*(?:${QUOTED_VALUE}|${BARE_VALUE})`, "gsy");

/** Whether the text is a PostgreSQL URL or a keyword/value string such as "host=db user=ci". */
export function isAddress(text: string): boolean {
  return URL_FORM.test(text) || PAIRS_FORM.test(text);
}

/** Whether the text might contain a password in a connection string, and so must never be printed. */
export function mayHavePassword(text: string): boolean {
  const schemeEnd = text.indexOf("://");
  const hasUrlWithLogin = schemeEnd >= 0 && text.includes("@", schemeEnd);
  if (hasUrlWithLogin) return true;
  // Any PostgreSQL URL, socket URL or "password=". The "…" is a literal character, which exempts HIDDEN_ADDRESS.
  return /\b(postgres(ql)?|pg):\/\/(?!…)|\bsocket:\/|password\s*=/i.test(text);
}

/** Whether a --store value appears to name a server, even if it is malformed, such as "ci:word@db/app". */
export function isServer(text: string): boolean {
  return (
    isAddress(text) || mayHavePassword(text) || text.includes("://") || STARTS_WITH_LOGIN.test(text)
  );
}

/**
 * Converts a connection string to a URL for the pg package.
 * @param address a URL, keyword/value pairs, or a socket folder and database such as "/run/postgresql app"
 * @returns undefined for any other text
 * @throws InputError for a database name that a URL cannot hold
 */
export function urlOf(address: string): string | undefined {
  if (URL_FORM.test(address)) return address.trim();
  if (address.startsWith("/")) {
    const [host = "", dbname = ""] = address.split(" ");
    return urlOfPairs({ host, dbname });
  }
  if (!PAIRS_FORM.test(address)) return undefined;
  const pairs = parsePairs(address);
  return pairs === undefined ? undefined : urlOfPairs(pairs);
}

/** Whether a URL lists hosts, as in postgres://a:5432,b:5432/app or postgres:///app?host=a,b. pg takes only one. */
export function hasSeveralHosts(url: string): boolean {
  const inQuery = new URLSearchParams(/\?(.*)/s.exec(url)?.[1]).get("host");
  const inAuthority = /^\w+:\/\/(?:[^/]*@)?([^/?]*)/.exec(url)?.[1];
  return (inQuery || inAuthority || process.env["PGHOST"] || "").includes(",");
}

/** The unescaped value of each keyword; undefined unless the whole text consists of pairs. */
function parsePairs(address: string): Record<string, string> | undefined {
  const matches = [...address.matchAll(PAIR)];
  const matchedText = matches.map(([text]) => text).join("");
  if (matchedText !== address.trimEnd()) return undefined;
  const entries = matches.map((match) => {
    const { key, quoted, bare } = match.groups!;
    const escapedValue = (quoted ?? bare)!;
    return [key!, escapedValue.replace(/\\(.)/gs, "$1")] as const;
  });
  return Object.fromEntries(entries);
}

/** For example, postgres:///app?host=db&user=ci. `hostaddr`, a numeric address, takes the place of `host`. */
function urlOfPairs({ dbname = "", hostaddr, ...others }: Record<string, string>): string {
  // These characters would end the URL's path, and pg does not decode their escapes.
  if (/[#?]/.test(dbname)) throw new InputError("a database name must not contain # or ?");
  const query = new URLSearchParams({ ...others, ...(hostaddr ? { host: hostaddr } : {}) });
  return `postgres:///${encodeURI(dbname)}?${query.toString()}`;
}
