import { expect, it } from "vitest";
import { plain, runOf, sweptOf } from "../../../../../test/answers/inline.js";
import type { ReportContent } from "../../../content.js";

const push = { protocol: "push", nodes: 100 };
const noteOf = ({ notes = [] }: ReportContent) =>
  notes.map(plain).find((note) => note.includes("period is"));

it("names the period of each preset", async () => {
  expect(noteOf(await runOf({ ...push, preset: "cassandra" }))).toContain("is 1 s.");
  const sweep = await sweptOf({ ...push, preset: ["multi-dc", "cassandra"] });
  expect(noteOf(sweep)).toMatch(/200 ms with .*multi-dc.* 1 s with .*cassandra/);
});

it("names none for an answer in rounds, or for nodes that forward at once", async () => {
  const flood = { protocol: "flood", preset: "cassandra", network: { topology: "k-out" } } as const;
  for (const settings of [push, { ...push, ...flood }])
    expect(noteOf(await runOf(settings))).toBeUndefined();
});
