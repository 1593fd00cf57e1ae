/** A push that changes a benchmark's result must not hide its slowdown. */
import { expect, it } from "vitest";
import { benchOf, Repository, skipStages } from "../gate/repository.js";
import { filesOf } from "./team.js";
import { onlyInFull } from "../sample.js";

skipStages("usage", "check");

it.for([
  [8000, 1],
  [2000, 0],
] as const)(
  "a push with another result and %i turns in place of 2,000 exits with %i",
  async ([turns, exit], context) => {
    if (exit === 0) onlyInFull(context);
    const bench = {
      "a.bench.js": benchOf({ parse: "() => lib.parse(), { digest: (all) => all }" }),
    };
    const made = new Repository({ ...filesOf({ parse: { turns: 2000 } }), ...bench });
    const push = (before: string) =>
      made.hearsay("history", "measure", "--push", before, "--count", "--fail-on-slowdown");
    await push("0".repeat(40));
    made.commit({ ...filesOf({ parse: { turns, result: 2 } }), ...bench });
    const { code, stdout, stderr } = await push("HEAD~");
    expect(stderr).toContain("gives another result");
    expect([code, stdout.includes("This push is slower")]).toEqual([exit, exit === 1]);
  },
);

it.for([
  ["other", 4, []],
  ["a/parse", 0, []],
  ["other", 4, ["--push", "HEAD~"]],
  ["a/parse", 0, ["--push", "HEAD~"]],
] as const)(
  "another result than a named reference's, with an accept entry for %s, exits with %i (%j)",
  async ([benchmark, exit, push], context) => {
    onlyInFull(context);
    const bench = {
      "a.bench.js": benchOf({ parse: "() => lib.parse(), { digest: (all) => all }" }),
    };
    const made = new Repository({ ...filesOf({ parse: { turns: 2000 } }), ...bench });
    made.commit({
      ...filesOf({ parse: { turns: 2000, result: 2 } }),
      ...bench,
      "hearsay.accept.yaml": `accept: [{ benchmark: ${benchmark}, results: changed, reason: r }]`,
    });
    const flags = ["--reference", "HEAD~", "--count", ...push];
    const { code } = await made.hearsay("history", "measure", ...flags);
    expect(code).toBe(exit);
  },
);
