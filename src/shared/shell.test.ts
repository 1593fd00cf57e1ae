/** Quoting for each system. The Windows forms follow PowerShell's about_Quoting_Rules; no test runs PowerShell. */
import { fc, test } from "@fast-check/vitest";
import { expect, it } from "vitest";
import { shellWord, shellWords } from "./shell.js";

it.each([
  ["fanout=1..8", "fanout=1..8", "fanout=1..8"],
  ["C:\\data\\edges.csv", "'C:\\data\\edges.csv'", "C:\\data\\edges.csv"],
  ["allKnow <= 20 s", "'allKnow <= 20 s'", '"allKnow <= 20 s"'],
  ["0,0.1", "0,0.1", '"0,0.1"'],
  ["it's $5", "'it'\\''s $5'", "'it''s $5'"],
])("quotes %s", (text, posix, windows) => {
  expect([shellWord(text, "darwin"), shellWord(text, "win32")]).toEqual([posix, windows]);
});

const word = fc.string({ unit: fc.constantFrom(..."a '\"\\$,\n") });

test.prop([fc.array(word), fc.constantFrom("linux", "win32")])(
  "reads back what it quoted",
  (args, platform) => {
    expect(shellWords(args.map((arg) => shellWord(arg, platform)).join(" "))).toEqual(args);
  },
);
