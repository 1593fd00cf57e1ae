/** A selection that runs none of the changed code says so. */
import { expect, it } from "vitest";
import { unmeasuredWords } from "../../../src/report/documents/timing/unmeasured.js";
import { benchOf, Repository, skipStages } from "../repository.js";
import { onlyInFull } from "../../sample.js";

skipStages("usage", "check");

const lib = (passes: number, text = "a"): string => `export const text = "${text}";
export function edited() { let n = 0; for (let i = 0; i < ${passes}; i++) n ^= i; return n; }
export function other() { return text.length; }`;

function gateOf(edit: string) {
  const made = new Repository({
    "lib.js": lib(100),
    "a.bench.js": benchOf({ edited: "lib.edited" }),
    "b.bench.js": benchOf({ other: "lib.other" }),
  });
  made.write({ "lib.js": edit });
  return (...flags: string[]) => made.gate("--count", ...flags);
}

it.each([
  ["--only=other", lib(200, "b"), 0, true],
  ["--suite=b.bench.js", lib(200), 0, true],
  ["--only=edited", lib(200), 1, false],
  // The benchmark works on the changed text.
  ["--suite=b.bench.js", lib(100, "b"), 0, false],
])("%s, case %#", async (flag, edit, exit, isNamed) => {
  const { code, record } = await gateOf(edit)(flag);
  const words: unknown = isNamed ? expect.stringContaining("lib.js") : null;
  expect([code, unmeasuredWords([record])]).toEqual([exit, words]);
});

it("names the edit in the shard that misses it, but not for both shards", async (context) => {
  onlyInFull(context);
  const gate = gateOf(lib(200));
  const shards = [await gate("--shard=1/2"), await gate("--shard=2/2")];
  const missing = shards.filter(({ record }) => unmeasuredWords([record])?.includes("lib.js"));
  expect(missing.map(({ code, rows }) => [code, Object.keys(rows)])).toEqual([[0, ["other"]]]);
  expect(unmeasuredWords(shards.map(({ record }) => record))).toBeNull();
});

it("takes every value of a repeated --only, and refuses one that matches nothing", async (context) => {
  onlyInFull(context);
  const gate = gateOf(lib(200));
  const { code, rows } = await gate("--only=edited", "--only=other");
  expect([code, Object.keys(rows)]).toEqual([1, ["edited", "other"]]);
  await expect(gate("--only=absent", "--only=other")).rejects.toThrow('"absent" matches no');
});
