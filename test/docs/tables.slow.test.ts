/**
 * The tables of the docs have the results that their commands give. The author writes a table's head, below a comment with
 * the command and the measure of each column:
 *
 *     <!-- generated: table run push,pull | timeTo99 messagesPerNode -->
 */
import { expect, it } from "vitest";
import { partOf, partsOf, withPart } from "../../tools/docs/generated.ts";
import { PAGES } from "../cli/examples.js";
import { expectGenerated, read } from "./generated.js";
import { formatRows, recordsOf } from "./tables.js";

const tables = PAGES.flatMap((page) =>
  partsOf(read(page)).flatMap(([name]) => (name.startsWith("table ") ? [{ page, name }] : [])),
);

it.each(tables)("$page has the $name", async ({ page, name }) => {
  const [command = "", columns = ""] = name.slice("table ".length).split(" | ");
  expect(read(page)).toContain(`hearsay ${command}`);
  const rows = formatRows({ command, measures: columns.split(" ") }, await recordsOf(command));
  expectGenerated(page, (old) =>
    withPart(old, name, [...partOf(old, name).split("\n", 2), rows].join("\n")),
  );
});
