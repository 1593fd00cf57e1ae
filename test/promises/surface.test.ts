/** What users rely on stays: releases/ lists all that the releases offered. Adding is allowed, removing fails. */
import { expect, it } from "vitest";
import { isOutputLine, promisedLines, recordRelease, withoutSymbolIds } from "./releases.js";
import { surface } from "./surface.js";

const isDemand = (line: string): boolean => line.includes(" needs ");

it("offers all that the releases offered, and requires no more arguments or fields", async () => {
  const offered = new Set((await surface()).map(withoutSymbolIds));
  const promised = promisedLines();
  expect(promised.size).toBeGreaterThan(2000);
  const gone = [...promised].filter(
    (line) => !isDemand(line) && !isOutputLine(line) && !offered.has(line),
  );
  expect.soft(gone, "taken away").toEqual([]);
  const added = [...offered].filter((line) => isDemand(line) && !promised.has(line));
  // New exports and commands may have any requirements.
  const asked = added.filter((line) => promised.has(line.slice(0, line.indexOf(" needs "))));
  expect.soft(asked, "asked for beside what was enough").toEqual([]);
  recordRelease(offered);
});
