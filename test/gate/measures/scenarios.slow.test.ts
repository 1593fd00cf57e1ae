/** A scenario file as a benchmark, with real commits and processes. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { Changes } from "../../../src/harness/sides/changes/suspects.js";
import { pathsNamedIn } from "../../../src/harness/project/simulated-files.js";
import { parseTimingRecord, type TimingRecord } from "../../../src/records/timing/record.js";
import { renderTimingComment } from "../../../src/report/documents/timing/comment.js";
import { pairedContent } from "../../../src/report/documents/timing/document.js";
import { countsWaits } from "../../../src/shared/running-clock.js";
import { onlyInFull, sample } from "../../sample.js";
import { Repository, type Files } from "../repository.js";

const ID = "scenario/round.bench.yaml";
const SCENARIO = `name: round
protocol: replica-sync
nodes: 500
parameters: { filter: ./filter.js, updates: 16, updatesPerRound: 4, filterBits: 256 }
`;
const FILTER = `import { BITS, SPINS } from "./settings.js";
export function addUnseen(rows, rowWords, nodes, ids, count, unseen) {
  for (let i = 0; i < count; i++) {
    for (let spin = 0; spin < SPINS; spin++) unseen[i] = Math.sin(spin + unseen[i]);
    const bit = ids[i] % BITS;
    const at = nodes[i] * rowWords + (bit >>> 5);
    unseen[i] = ~rows[at] >>> bit & 1;
    rows[at] |= 1 << bit;
  }
}`;
const settings = (bits: number, spins = 0): Files => ({
  "settings.js": `export const BITS = ${bits}, SPINS = ${spins};`,
});
/** It chooses only among this share of the nodes. */
const sampler = (share: number): Files => ({
  "round.bench.yaml": SCENARIO.replace("updates:", "sampling: ./sampler.js, $&"),
  "sampler.js": `let reach;
    export const create = (nodes) => void (reach = ${share} * nodes);
    export function peers(node, count) {
      const chosen = new Set([node]);
      while (chosen.size <= count) chosen.add(Math.floor(Math.random() * reach));
      return [...chosen].slice(1);
    }`,
});
const FILES = { "round.bench.yaml": SCENARIO, "filter.js": FILTER, ...settings(256) };

function edited(files: Files): Repository {
  const made = new Repository(FILES);
  made.write(files);
  return made;
}

const regressedIn = ({ rows }: TimingRecord): string[] =>
  rows.filter(({ verdict }) => verdict.state === "regressed").map(({ metric }) => metric);

it("the generated job passes a harmless commit, and fails each worse kernel", async () => {
  const made = new Repository({
    ...FILES,
    ...sampler(1),
    "compose.bench.yaml": "ports:\n  - protocol: tcp",
  });
  expect((await made.hearsay("new", "ci", "github")).stdout).not.toContain("no benchmarks");
  const job = readFileSync(join(made.folder, ".github", "workflows", "hearsay.yml"), "utf8");
  const flags = /hearsay gate (--base.*) \\/.exec(job)![1]!.replace('"$BASE"', made.commit({}));
  const gate = (files: Files) => {
    made.commit({ ...FILES, ...sampler(1), ...files });
    return made.gate(...flags.split(" "));
  };
  expect(await gate({ "README.md": "", "other.js": "1" })).toMatchObject({
    code: 0,
    rows: { "round.bench.yaml": { verdict: { reason: "same-code" } } },
  });
  const edits = {
    dedup: settings(256, 20),
    falsePositiveRate: settings(128),
    busiestLoad: sampler(0.5),
  };
  for (const [metric, files] of sample(Object.entries(edits), 1)) {
    const { code, record } = await gate(files);
    const row = record.rows.find((each) => each.metric === metric)!;
    // The whole round may be the first to prove the slowdown.
    expect(row.verdict.state === "regressed" || row.verdict.obstacle === "unconfirmed").toBe(true);
    expect(code).toBe(1);
  }
});

it("runs the head's scenario on both sides, so a lighter load hides nothing", async (context) => {
  onlyInFull(context);
  const lighter = { "round.bench.yaml": SCENARIO.replace("16", "8") };
  const { record } = await edited({ ...lighter, ...settings(128) }).gate("--rounds", "2");
  expect(regressedIn(record)).toContain("falsePositiveRate");
  expect(record.rows.find(({ id }) => id === ID)!.bench).toEqual({ shared: "round.bench.yaml" });
  expect(renderTimingComment([record])).toContain("both sides ran");
  expect(pairedContent([record]).facts).toContainEqual(
    expect.objectContaining({ name: `False positives when full: ${ID}`, verdict: "worse" }),
  );
});

it("fails a much slower filter with only three rounds", async (context) => {
  onlyInFull(context);
  const { code, record } = await edited(settings(256, 40)).gate("--rounds", "3");
  expect([code, regressedIn(record)]).toEqual([1, expect.arrayContaining(["dedup"])]);
  const clock = countsWaits ? "running" : undefined;
  expect(record.rows.find(({ metric }) => metric === "round")!.rounds[0]!.clock).toBe(clock);
});

it("compares the two files if the scenario switches to one that the base has too", async (context) => {
  onlyInFull(context);
  const made = new Repository({ ...FILES, "leaky.js": FILTER.replace("% BITS", "% 64") });
  made.write({ "round.bench.yaml": SCENARIO.replace("filter.js", "leaky.js") });
  expect(regressedIn((await made.gate("--rounds", "2")).record)).toContain("falsePositiveRate");
});

it("fails a sampler that only recovers more slowly from a fault", async (context) => {
  onlyInFull(context);
  const waiting = (calls: number): Files => ({
    "sampler.js": `let waits;
      export const create = (nodes) => void (waits = Array(nodes).fill(0));
      export const clear = (node) => void (waits[node] = ${calls});
      export function peers(node, count) {
        return Array.from({ length: waits[node]-- > 0 ? 0 : count }, () => Math.floor(Math.random() * waits.length));
      }`,
  });
  const scenario = `{ name: a, protocol: replica-sync, nodes: 100, parameters: { sampling: ./sampler.js },
    environment: { outages: [{ from: 60, until: 65, share: 0.05, state: lost }] } }`;
  const made = new Repository({ "round.bench.yaml": scenario, ...waiting(0) });
  made.write(waiting(5));
  const regressed = regressedIn((await made.gate("--rounds", "2")).record);
  const times = regressed.filter((name) => name.startsWith("timeTo"));
  expect(times).toEqual(["timeToEqualLasting", "timeToEqualAfterFault"]);
});

it("compares the load of a new sampler with that of the built-in selection", async (context) => {
  onlyInFull(context);
  const { record } = await edited(sampler(0.5)).gate("--rounds", "2");
  expect(regressedIn(record)).toContain("busiestLoad");
});

it.each([
  [2, /nodes has several values/, { "round.bench.yaml": SCENARIO.replace("500", "[50, 60]") }],
  [
    4,
    /filter\.js.*late/s,
    { "filter.js": FILTER.replace("const bit", 'if (nodes[i] > 400) throw new Error("late"); $&') },
  ],
])("exits with %i and %s", async (exit, message, files) => {
  const { code, stdout, stderr } = await edited(files).hearsay("gate", "--no-report");
  expect([code, stdout + stderr]).toEqual([exit, expect.stringMatching(message)]);
});

it("suspects imports, packages, modules and data, but not documents and other scripts", async () => {
  const suspects = ["edges.txt", "hash.wasm", "package-lock.json", "settings.js"];
  const files = [...suspects, "notes.md", "other.ts"].map((file) => [file, "{}"]);
  const { folder } = edited(Object.fromEntries(files) as Files);
  const changes = await Changes.between(edited({}).folder, folder);
  const named = pathsNamedIn(join(folder, "round.bench.yaml"));
  expect(changes.reachedFrom(named).suspects).toEqual(suspects);
});

it("the trend shows the step of an outcome, and bisect finds it", async (context) => {
  onlyInFull(context);
  const made = new Repository(FILES);
  made.commit({ "README.md": "" });
  const leaky = made.commit(settings(128));
  const row = `${ID} falsePositiveRate`;
  const trend = await made.hearsay("history", "measure", "HEAD~2..", "--rounds", "2", "--json");
  expect(JSON.parse(trend.stdout)).toMatchObject({
    series: expect.arrayContaining([expect.objectContaining({ row: `${ID} dedup` })]) as unknown,
    figures: expect.arrayContaining([expect.objectContaining({ row, changes: [2] })]) as unknown,
  });
  const found = await made.hearsay("bisect", row, "--good", "HEAD~2", "--bad", "HEAD", "--json");
  expect(JSON.parse(found.stdout)).toMatchObject({ status: "found", suspects: [leaky] });
});

it("shards share the scenarios, and one without a user's code is judged by its settings", async (context) => {
  onlyInFull(context);
  const push = (bytes: number): Files => ({
    "push.bench.yaml": `{ name: a, protocol: push, nodes: 500, parameters: { payloadBytes: ${bytes} } }`,
  });
  const made = new Repository({ ...FILES, ...push(100) });
  made.commit(push(1000));
  const parts: string[] = [];
  for (const shard of ["1/2", "2/2"]) {
    const { record } = await made.gate("--base", "HEAD~1", "--rounds", "2", "--shard", shard);
    parts.push(join("reports", `gate-${record.header.id}.jsonl`));
  }
  expect(await made.hearsay("merge", ...parts, "-o", "all.jsonl")).toMatchObject({ code: 1 });
  const text = readFileSync(join(made.folder, "all.jsonl"), "utf8");
  expect(regressedIn(parseTimingRecord("merged", text))).toEqual(["bytesPerNode"]);
});

it("a fairer sampler is not blamed for fuller filters, and an idle timer is named", async (context) => {
  onlyInFull(context);
  const inFolder = (files: Files): Files =>
    Object.fromEntries(Object.entries(files).map(([name, text]) => [`own/${name}`, text]));
  const filter = { "filter.js": `${FILTER} setInterval(() => {}, 1e6);` };
  const made = new Repository(inFolder({ ...FILES, ...filter, ...sampler(0.8) }));
  made.write(inFolder(sampler(1)));
  const { record } = await made.gate("--rounds", "2");
  const rate = record.rows.find(({ metric }) => metric === "falsePositiveRate")!;
  expect(rate.verdict).toMatchObject({ state: "advisory", note: "only the sampler changed" });
  expect(renderTimingComment([record])).toContain("never fired");
});
