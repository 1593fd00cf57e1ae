import { expect, it } from "vitest";
import { contentOf } from "./content.js";

const of = (...parts: (string | number[])[]) =>
  contentOf({ body: Buffer.concat(parts.map((part) => Buffer.from(part as string))) });

it.each([
  ['{"term":4,"type":"vote"}\n', "vote"],
  ['{"entries":[{"type":"put"}],"kind":"append"}', "append"],
  ['{"src":"n1","body":{"type":"read"}}', "read"],
  ['{"type":"a"}\n{"type":"b"}\n', "a"],
  ['{"type":3}', "type 3"],
  ['["ping",1]', "ping"],
  ['{"a":1}', "message"],
  [`{"type":"sync","data":"${"x".repeat(70_000)}"}`, "sync"],
  ["POST /append?id=7 HTTP/1.1\r\nHost: a\r\n\r\n", "POST /append"],
  ["HTTP/1.1 404 Not Found\r\n", "HTTP 404"],
  ["PING 12", "PING"],
  ["12 13", "message"],
  [`{"type":"${"x".repeat(50)}"}`, `${"x".repeat(31)}…`],
])("names message %#", (text, kind) => expect(of(text).kind).toBe(kind));

it("keeps JSON as JSON only where that loses nothing", () => {
  expect(of('{"type":"vote"}')).toEqual({ kind: "vote", bytes: 15, json: { type: "vote" } });
  expect(of('{"id":9007199254740993}').text).toBe('{"id":9007199254740993}');
});

it("cuts text between characters, and binary bytes after 64", () => {
  expect(of(`a${"é".repeat(300)}`)).toMatchObject({ bytes: 601, text: `a${"é".repeat(199)}` });
  expect(of(Array<number>(100).fill(255))).toEqual({
    kind: "message",
    bytes: 100,
    hex: "ff".repeat(64),
  });
  expect(of([1, 0, 97, 0])).toEqual({ kind: "message", bytes: 4, hex: "01006100" });
});

it("reads the text behind the length of a frame", () => {
  const json = { type: "append", data: "x".repeat(40) };
  const text = JSON.stringify(json);
  expect(of([0, 0, 0, text.length], text)).toMatchObject({ kind: "append", hex: "00000043", json });
});

it("names the packets of a connection that have no data", () => {
  const packet = { body: new Uint8Array(), port: 80, signal: "open" };
  expect(contentOf(packet)).toEqual({ kind: "TCP open", port: 80, bytes: 0 });
});
