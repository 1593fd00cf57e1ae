import { expect, test } from "vitest";
import { benchOf, Repository, skipStages } from "../repository.js";
import { onlyInFull } from "../../sample.js";

skipStages("check");

const lib = (passes: number): string => `import { size } from "./bench/size.js";
export function spin() { let n = 0; for (let i = 0; i < ${passes} * size; i++) n ^= i; return n; }`;
const input = (size: number) => ({ "bench/size.js": `export const size = ${size};` });

test("a trend blames the commit that changed the code, and not those that enlarged the input", async (context) => {
  onlyInFull(context);
  const repository = new Repository({
    "lib.js": lib(1),
    "a.bench.js": benchOf({ spin: "lib.spin" }),
    ...input(1000),
  });
  const [larger, slower, largest] = [input(5000), { "lib.js": lib(3) }, input(20_000)].map(
    (files) => repository.commit(files),
  );
  const { stdout } = await repository.hearsay(
    "history",
    "measure",
    "HEAD~3..HEAD",
    "--count",
    "--no-report",
  );
  expect(stdout.replace(/\s+/g, " ")).toMatch(
    new RegExp(`3 times as much work as at \\w+, starting at ${slower!.slice(0, 7)}`),
  );
  expect(JSON.parse((await repository.hearsay("history", "trend", "--json")).stdout)).toMatchObject(
    {
      inputChanges: [larger, largest].map((to) => ({ to, files: ["bench/size.js"] })),
    },
  );
});
