/** A change to what users rely on shows in the diff of surface.txt. Renew it with `-u`. */
import { expect, it } from "vitest";
import { listedLines } from "./listed.js";
import { surface } from "./surface.js";

/** True for a line such as "list --json.scenarios[].name: string". outputs.ts checks these. */
const isOutputLine = (line: string): boolean => !line.startsWith("$ ") && line.includes(" --json");

/** TypeScript names a member such as [Symbol.hasInstance] "__@hasInstance@217". The number changes with the program. */
const withoutSymbolIds = (text: string): string => text.replace(/(__@\w+)@\d+/g, "$1");

it("offers exactly what surface.txt lists", async () => {
  const offered = new Set((await surface()).map(withoutSymbolIds));
  const listed = new Set(listedLines((line) => !isOutputLine(line), [...offered]));
  expect({
    removed: [...listed.difference(offered)],
    added: [...offered.difference(listed)],
  }).toEqual({ removed: [], added: [] });
});
