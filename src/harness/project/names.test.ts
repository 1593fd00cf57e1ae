import { expect, it } from "vitest";
import { withoutLogin } from "./names.js";

it.for([
  ["redis://:a@cache:6379/0", "redis://…@cache:6379/0"],
  ["get https://t0ken@host/a.git", "get https://…@host/a.git"],
  ["'mysql://app:p/w@1@db/app' and a@b", "'mysql://…@db/app' and a@b"],
  ["amqp://me@corp:1@queue", "amqp://…@queue"],
  ["postgres://db/a?password=a%20b&user=me", "postgres://db/a?password=…&user=me"],
])("takes the login out of the name %s", ([name, expected]) => {
  expect(withoutLogin(name!)).toBe(expected);
});

it.for([
  "file:///app/node_modules/@scope/a/index.js",
  "file:///C:/app/node_modules/@scope/a/index.js",
  "http://mirror.example:4873/@scope/a",
  "http://[::2]:4873/@scope/a",
  "https://example.com/a@1.2.3",
  '{"url":"http://localhost:3000","status":500,"user":"ann@example.com"}',
])("leaves the name %s", (name) => {
  expect(withoutLogin(name)).toBe(name);
});
