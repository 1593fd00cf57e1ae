/** A job measures the merge of a pull request. The command in its comment is run on the author's branch. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { argumentsOf } from "../../src/report/command-text.js";
import { benchOf, Repository, skipStages } from "./repository.js";

skipStages("usage", "check");

const libOf = (turns: number): string =>
  `export function sum() { let total = 0; for (let at = 0; at < ${turns}; at++) total += at; return total; }`;

it("finds the same slowdown there, although it is not the last commit and main has moved", async () => {
  const repository = new Repository({
    "a.bench.js": benchOf({ sum: "lib.sum" }),
    "lib.js": libOf(100),
  });
  const fork = repository.git("rev-parse", "HEAD");
  repository.commit({ "lib.js": libOf(2000) });
  const branch = repository.commit({ "notes.md": "" });
  repository.git("checkout", "--quiet", fork);
  repository.commit({ "main.md": "" });
  repository.git("merge", "--quiet", "--no-gpg-sign", "-m", "merge", branch);
  expect((await repository.gate("--base=HEAD^1", "--count", "--markdown=a.md")).code).toBe(1);

  const comment = readFileSync(join(repository.folder, "a.md"), "utf8");
  repository.git("checkout", "--quiet", branch);
  const { code, stdout } = await repository.hearsay(
    ...argumentsOf(/hearsay gate .*(?=\n```)/.exec(comment)![0]),
  );
  expect(code).toBe(1);
  expect(stdout).toContain(`"base":"${fork}"`);
});
