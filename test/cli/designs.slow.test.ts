/** A verdict on designs names what the best one costs, and a filter that forgets too early. */
import { describe, expect, it } from "vitest";
import { sweepRecordSchema } from "../../src/records/sweep/record.js";
import { upgradeSweep } from "../../src/records/upgrade/sweep.js";
import { sweepContent } from "../../src/report/documents/sweep/document.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";

describe.each([
  "replica-sync --set updates=32 --set updatesPerRound=4",
  "rumor-stream --set rumors=32 --set rumorsPerRound=4",
])("rotating filters of %s", (model) => {
  const run = async (rounds: string): Promise<string> => {
    const filter = `--set filter=rotating --set filterBits=4096 --set rotateRounds=${rounds}`;
    const line = `run ${model} ${filter} --nodes 100 --trials 5 --backend wasm --no-report`;
    return (await hearsayHere(line.split(" "), emptyFolder())).stdout;
  };

  it("are compared by their traffic too, and one that forgets is named and not better", async () => {
    const record = upgradeSweep(sweepRecordSchema.parse(JSON.parse(await run("2,30 --json"))));
    const { answer, facts = [], notes } = sweepContent([record]);
    expect(answer).toMatch(/ cuts .*\. It costs .*traffic/);
    expect(facts.find(({ measure }) => measure === "bytesPerNode")?.verdict).toBe("worse");
    expect(facts.map(({ verdict }) => verdict)).not.toContain("better");
    expect(facts[0]).toMatchObject({ verdict: "changed", isGain: true });
    expect(notes.join(" ")).toMatch(/With rotateRounds\s2, the filter forgets too early/);
  });

  it("get the note in a single run too, but only if they forget", async () => {
    expect(await run("2")).toMatch(/forgets\stoo\searly/);
    expect(await run("30")).not.toContain("forgets");
  });
});
