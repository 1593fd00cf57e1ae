/**
 * The tables of the docs have the results that their commands give. One run checks one fast command, and
 * HEARSAY_FULL=1 checks all. HEARSAY_RENEW=1 writes the results into the pages; `-t "run raft"` chooses commands.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readRecords } from "../../src/cli/records/read.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { PAGES, words } from "../cli/examples.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { isFull, sample } from "../sample.js";
import { fillTables, findTables } from "./tables.js";

const isRenewing = process.env["HEARSAY_RENEW"] === "1";
const read = (page: string): string => readFileSync(join(packageRoot, page), "utf8");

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

it.each(isFull || isRenewing ? cases : sample(fast, 1))(
  "hearsay %s gives the table of %s",
  async (command, page) => {
    const folder = emptyFolder();
    const args = words(command);
    const flags = ["--backend", "wasm", "--no-observe", "--no-report", "--json", "--quiet"];
    const { code, stdout, stderr } = await hearsayHere([...args, ...flags], folder);
    expect(code, stderr).toBe(0);
    writeFileSync(join(folder, "all.json"), stdout);
    const filled = fillTables(read(page), command, await readRecords(join(folder, "all.json")));
    if (isRenewing) writeFileSync(join(packageRoot, page), filled);
    expect(read(page), "HEARSAY_RENEW=1 writes the new results").toBe(filled);
  },
  900_000,
);
