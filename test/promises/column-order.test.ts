/** A sweep's CSV begins with the columns that 1.6.0 wrote, in their order. Never edit column-order.json. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { columnRank } from "../../src/report/documents/sweep/titles.js";
import table from "../../src/report/documents/sweep/titles.json" with { type: "json" };
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import headers from "./column-order.json" with { type: "json" };

it.each(Object.entries(headers))("run %s", async (flags, header) => {
  const folder = emptyFolder();
  const { stdout } = await hearsayHere(
    `run ${flags} --trials 2 --backend wasm --json --no-report`.split(" "),
    folder,
  );
  writeFileSync(join(folder, "sweep.json"), stdout);
  const csv = await hearsayHere(["report", "sweep.json", "--csv"], folder);
  expect(csv.stdout.slice(0, header.length)).toBe(header);
});

it("puts the columns of later measures last, in the order of titles.json", () => {
  const run = { scenario: { protocol: "push", clock: { kind: "event" as const } } };
  const keys = [...Object.keys(table), "* second", "* third"];
  const rank = (name: string) => columnRank(run, { name, unit: "number", meaning: "" }, keys);
  expect(["third", "second", "busiestLoad", "timeTo100"].sort((a, b) => rank(a) - rank(b))).toEqual(
    ["busiestLoad", "timeTo100", "second", "third"],
  );
});
