/** The bugs of bench/hunt are real, the nodes are sound without them, and a hunt finds them. */
import { expect, it } from "vitest";
import { BUGS, CRDT, PROOF_FLAGS, RAFT, SWIM } from "../../bench/hunt/bugs.js";
import type { HuntResult } from "../../src/optional/hunt/records/record.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { onlyInFull, testSeed } from "../sample.js";

/** @param line a command and its flags */
async function check(file: string, line: string): Promise<HuntResult> {
  const args = [...line.split(" "), file, "--json", "--out", emptyFolder()];
  const { stdout, stderr } = await hearsayHere(args, packageRoot);
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout) as HuntResult;
}

const lawsOf = ({ failures }: HuntResult): string[] => failures.map(({ law }) => law);

it.for(BUGS)(
  "$name breaks its law, and needs both its switch and its faults",
  async ({ file, name, law, schedule }, context) => {
    onlyInFull(context);
    const replay = `replay ${PROOF_FLAGS} ${schedule}`;
    expect(lawsOf(await check(file, `${replay} --set ${name}=1`))).toEqual([law]);
    expect(lawsOf(await check(file, replay))).toEqual([]);
    const calm = `replay --nodes 4 --seed ${testSeed} --latency uniform:5:50 --set ${name}=1`;
    expect(lawsOf(await check(file, calm))).toEqual([]);
  },
);

it.for([RAFT, SWIM, CRDT])("%s keeps its laws without a switch", async (file, context) => {
  onlyInFull(context);
  const result = await check(file, "hunt --cases 18 --seed 1");
  expect(lawsOf(result)).toEqual([]);
  expect(result.tried.cases).toBe(18);
});

/** A hunt finds each of these within a few cases. */
const EASY = ["deadNotContacted", "oldTimerKills", "gapSkipped"];

it.for(EASY)("a hunt finds %s", async (name, context) => {
  onlyInFull(context);
  const { file } = BUGS.find((bug) => bug.name === name)!;
  const result = await check(file, `hunt --cases 300 --seed 1 --fail-fast --set ${name}=1`);
  expect(result.failures).toMatchObject([{ repeats: true, isSmallest: true }]);
  expect(result.failures[0]!.case.faults.length).toBeGreaterThan(0);
});
