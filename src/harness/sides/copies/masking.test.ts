import { afterEach, expect, it, vi } from "vitest";
import { maskOf } from "./masking.js";
import { withShownMessages } from "./origins.js";

afterEach(() => vi.unstubAllEnvs());

it.for([
  ["redis://:a@cache:6379/0", "redis://…@cache:6379/0"],
  ["https://t0ken@host/a.git failed", "https://…@host/a.git failed"],
  ["'mysql://app:p/w@1@db/app' and a@b", "'mysql://…@db/app' and a@b"],
  ["amqp://me@corp:1@queue", "amqp://…@queue"],
  ["postgres://db/a?password=a%20b&user=me", "postgres://db/a?password=…&user=me"],
  ["https://host/a?v=1&access_token=abc failed", "https://host/a?v=1&access_token=… failed"],
  ["host=db password='a b' port=1", "host=db password=… port=1"],
  ["Server=db;Pwd=abc;Uid=me", "Server=db;Pwd=…;Uid=me"],
])("hides the login of %s", ([text, expected]) => {
  expect(maskOf()(text!)).toBe(expected);
});

it.for([
  "file:///app/node_modules/@scope/a/index.js",
  "file:///C:/app/node_modules/@scope/a/index.js",
  "http://mirror.example:4873/@scope/a",
  "http://[::2]:4873/@scope/a",
  "https://example.com/a@1.2.3",
  "unexpected token=comma at /a?key=id",
])("leaves %s", (text) => {
  expect(maskOf()(text)).toBe(text);
});

it("hides a variable's value in each form, and leaves names, hashes, paths and short values", () => {
  const variables = {
    DB: "postgres://app:open%20sesame@db/app",
    KEY: "first line of a key\nsecond line of a key",
    WORD: 'quoted "word"/1',
    WORD_START: 'quoted "word"',
    PORT: "5432",
    FOLDER: import.meta.dirname,
    GITHUB_JOB: "benchmark",
    GITHUB_SHA: "0123456789abcdef",
    NODE_ENV: "production",
  };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  const { DB, WORD, FOLDER } = variables;
  const forms = [DB, "open sesame", "second line of a key", WORD, JSON.stringify(WORD)];
  expect([...forms, encodeURIComponent(WORD)].map(maskOf())).toEqual([
    "$DB",
    "$DB",
    "$KEY",
    "$WORD",
    '"$WORD"',
    "$WORD",
  ]);
  const harmless = `benchmark 0123456789abcdef production 5432 ${FOLDER}`;
  expect(maskOf()(harmless)).toBe(harmless);
});

it.for([
  ["PGPASSWORD", "Zq7s", "login appZq7s failed", "login app$PGPASSWORD failed"],
  ["DB_PW", "src", "bad password src", "bad password $DB_PW"],
  ["API_KEY", "e", "mysql -pe: denied for 'e'", "mysql -p$API_KEY: denied for '$API_KEY'"],
  ["DB", "redis://:ab@cache", "AUTH ab: abort", "AUTH $DB: abort"],
  ["DSN", "host=db password=Zq7s", "login Zq7s failed", "login $DSN failed"],
  ["USE_AUTH", "1", "exit 1", "exit 1"],
  ["MAX_TOKENS", "100", "100 calls", "100 calls"],
] as const)("masks a short value only if it is a secret: %s=%s", ([name, value, text, masked]) => {
  vi.stubEnv(name, value);
  expect(maskOf()(text)).toBe(masked);
});

const replyWith = (text: string) => ({
  failure: text,
  warnings: { key: text },
  task: { name: "t0ken-of-the-job", notes: [text] },
  value: [{ reason: text, digest: null }],
});

it("masks the messages of a reply, and not its names", () => {
  vi.stubEnv("TOKEN", "t0ken-of-the-job");
  expect(withShownMessages(replyWith("t0ken-of-the-job"))).toEqual(replyWith("$TOKEN"));
});
