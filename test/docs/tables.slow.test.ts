/**
 * The tables of the docs have the results that their commands give. One run checks one fast command, and
 * HEARSAY_FULL=1 checks all.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readRecords } from "../../src/cli/records/read.js";
import { PAGES, words } from "../cli/examples.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { isFull, sample } from "../sample.js";
import { expectGenerated, read } from "./generated.js";
import { fillTables, findTables } from "./tables.js";

const cases = PAGES.flatMap((page) =>
  [...Map.groupBy(findTables(read(page)), ({ command }) => command)].map(
    ([command, tables]) => [command, page, tables.some(({ isSlow }) => isSlow)] as const,
  ),
);
const fast = cases.filter(([, , isSlow]) => !isSlow);

it("shows the reader the command of each table", () => {
  expect(fast.length).toBeGreaterThan(5);
  for (const [command, page] of cases) expect(read(page), page).toContain(`hearsay ${command}`);
});

it.each(isFull ? cases : sample(fast, 1))(
  "hearsay %s gives the table of %s",
  async (command, page) => {
    const folder = emptyFolder();
    const args = words(command);
    const flags = ["--backend", "wasm", "--no-observe", "--no-report", "--json", "--quiet"];
    const { code, stdout, stderr } = await hearsayHere([...args, ...flags], folder);
    expect(code, stderr).toBe(0);
    writeFileSync(join(folder, "all.json"), stdout);
    const records = await readRecords(join(folder, "all.json"));
    expectGenerated(page, (old) => fillTables(old, command, records));
  },
);
