/**
 * Tests exact rows with built folders whose command lines are stubs: equal, changed, missing,
 * broken.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { timingRowSchema } from "../../../records/timing/record.js";
import { behaviourRows } from "./behaviour.js";
import { withVerdicts } from "../../verdicts/verdicts.js";
import { terminalOnly } from "../../../shared/terminal-only.js";

const root = mkdtempSync(join(tmpdir(), "hearsay-test-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** A folder whose command line lists protocols, and reports a given number of messages for each. */
function folder(
  name: string,
  messages: Readonly<Record<string, number>>,
  { end = "" } = {},
): string {
  const path = join(root, name);
  mkdirSync(join(path, "dist", "cli"), { recursive: true });
  writeFileSync(
    join(path, "dist", "cli", "main.js"),
    `const { readFileSync } = require("node:fs");
     const sent = ${JSON.stringify(messages)};
     const [command, suite] = process.argv.slice(2);
     if (command === "list") {
       console.log(JSON.stringify({ protocols: Object.keys(sent).map((name) => ({ name })) }));
     } else {
       ${end}
       const { scenarios } = JSON.parse(readFileSync(suite, "utf8"));
       // A change in the handling of failures must show.
       const isRough = ({ network, environment: { outages, partitions } }) =>
         network.lossRatio > 0 && outages.length > 0 && partitions.length > 0;
       if (!scenarios.every(isRough)) process.exit(9);
       console.log(JSON.stringify(scenarios.map(({ name, nodes, trials }) => ({
         scenario: { name },
         arms: [{ trials: Array.from({ length: trials }, (_, seed) => ({
           digest: "00000010ffffffff", rounds: 1,
           metrics: { messages: sent[name] * (seed + 1), bytes: nodes } })) }],
       }))));
     }`,
  );
  return path;
}

const linesOf = async (base: string, head: string, part = "protocol/"): Promise<string[]> =>
  (await behaviourRows({ base, head }, { only: [part] })).map(
    ({ id, metric, status, verdict, exact }) =>
      [id, metric, status, verdict.state, exact?.base, exact?.head].join(" "),
  );

describe("behaviourRows", () => {
  it("are equal or changed, by protocol and metric", async () => {
    const base = folder("a", { push: 5, pull: 7 });
    const head = folder("b", { push: 5, pull: 8 });
    expect(await linesOf(base, head)).toEqual([
      "protocol/push rounds measured same 1 1",
      "protocol/push messages measured same 5 5",
      "protocol/push bytes measured same 128 128",
      "protocol/push digest measured same 16 16",
      "protocol/pull rounds measured same 1 1",
      "protocol/pull messages measured behaviour-changed 7 8",
      "protocol/pull bytes measured same 128 128",
      "protocol/pull digest measured same 16 16",
    ]);
    for (const row of await behaviourRows({ base, head })) timingRowSchema.parse(row);
  });

  it("of changed protocols report the mean change over seeds, and the record reproduces it", async () => {
    const base = folder("h", { push: 5, pull: 7 });
    const head = folder("i", { push: 5, pull: 8 });
    const rows = await behaviourRows({ base, head });
    const averaged = rows.filter(({ rounds }) => rounds.length > 0);
    expect(averaged.map(({ id, metric }) => `${id} ${metric}`)).toEqual([
      "protocol/pull rounds",
      "protocol/pull messages",
      "protocol/pull bytes",
    ]);
    const { verdict, rounds } = averaged[1]!;
    expect(rounds).toHaveLength(30);
    expect(verdict.delta).toBeCloseTo(Math.log(8 / 7), 12);
    expect(verdict.ci95![0]).toBeCloseTo(Math.log(8 / 7), 6);
    expect(averaged[0]!.verdict).toMatchObject({ state: "same", delta: 0 });
    expect(withVerdicts(rows, { looks: [8], seed: 1 })).toEqual(rows);
  });

  it("are filtered by name, and are empty for a folder without a command line", async () => {
    const both = folder("c", { push: 5, pull: 7 });
    expect(await linesOf(both, both, "protocol/pull")).toHaveLength(4);
    expect(await linesOf(both, both, "random/")).toEqual([]);
    const bare = join(root, "bare");
    expect(await linesOf(bare, bare)).toEqual([]);
  });

  it("report which side lacks a protocol", async () => {
    const base = folder("d", { push: 5 });
    const head = folder("e", { pull: 7 });
    const rows = await linesOf(base, head);
    expect(rows[0]).toMatch(/^protocol\/push rounds missing-head inconclusive/);
    expect(rows[4]).toMatch(/^protocol\/pull rounds missing-base inconclusive/);
  });

  it("fail when the head's command line fails, and mark the base as missing when its command line fails", async () => {
    const works = folder("f", { push: 5 });
    const breaks = folder("g", { push: 5 }, { end: 'console.error("boom"); process.exit(4);' });
    const failed = await behaviourRows({ base: works, head: breaks });
    expect(failed.map(({ status }) => status)).toEqual(Array(4).fill("failed"));
    expect(failed[0]!.note).toBe(`its command line failed: ${terminalOnly("boom")}`);
    expect((await linesOf(breaks, works))[0]).toContain("missing-base");
    expect((await linesOf(breaks, breaks))[0]).toMatch(/^protocol\/none rounds failed/);
  });
});
