/** A reader that leaves early, as `head` does, changes no exit code and loses no file. */
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder, startHearsay } from "./hearsay.js";

const MISSED_GOAL =
  "run push --nodes 100 --trials 5 --backend wasm --no-report --goal timeTo100<=1";

it.each([
  [MISSED_GOAL, ["stdout"], 1],
  [`${MISSED_GOAL} --json`, ["stdout", "stderr"], 1],
  ["run no-such-protocol", ["stderr"], 2],
] as const)("%s with closed %j exits with %d", async (line, streams, code) => {
  const cwd = emptyFolder();
  const child = startHearsay(line.split(" "), cwd);
  child.stdout!.resume();
  for (const name of streams) child[name]!.destroy();
  expect(await once(child, "exit")).toEqual([code, null]);
  if (code === 1) expect(readdirSync(join(cwd, "reports")).join()).toContain(".json");
});
