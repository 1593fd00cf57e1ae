/** What a user of TypeScript nodes sees: the starter, laws, measures and flags. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import type { SweepRecord } from "../../src/records/sweep/record.js";
import { words } from "../cli/examples.js";
import { emptyFolder, type Outcome } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { countedRecordOf, recordOf, valuesOf } from "./project.js";
import { onlyInFull, sample } from "../sample.js";

function folderWith(files: Readonly<Record<string, string>>): string {
  const cwd = emptyFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  return cwd;
}

/** A node whose view is the simulated time since its start. It sends nothing. */
const clockNode = (rest: string): string => `
  export default { nodes: 3, within: 10, start: ({ id }, first = Date.now()) => () => ({ id, ms: Date.now() - first }), ${rest} };`;

function outcomeOf(text: string, flags = ""): Promise<Outcome> {
  const cwd = folderWith({ "a.node.ts": text });
  return hearsayHere(words(`run ./a.node.ts --trials 1 --no-report ${flags}`), cwd);
}

/** The origin sends the rumor to all others. Each of them has it after the latency. */
const rumorNode = (rest = ""): string => `import { createSocket } from "node:dgram";
  export default { nodes: 5, rumorAt: 3, ${rest}
    start({ id, nodes, addressOf, report, onRumor, setting }, first = Date.now()) {
      const socket = createSocket("udp4", () => report.informed()).bind(1);
      const bytes = Buffer.alloc(setting("bytes", 72));
      onRumor(() => { for (let to = 0; to < nodes; to++) if (to !== id) socket.send(bytes, 1, addressOf(to)); });
      return () => Date.now() - first;
    } };`;

it("the starter runs by the command that `new node` prints, and is never overwritten", async () => {
  const cwd = emptyFolder();
  const { stdout } = await hearsayHere(["new", "node", "mine"], cwd);
  const line = /^Benchmark it: hearsay run (.*)$/m.exec(stdout)![1]!;
  const record = await recordOf(cwd, `${line} --nodes 20 --trials 2`);
  expect(record.scenario.answer[0]).toBe("allNodesKnowAllCountsAfterFault");
  for (const ms of valuesOf(record, "allNodesKnowAllCountsAfterFault"))
    expect(ms).toBeGreaterThan(1000);
  expect(record.arms[0]!.summary["cpuMsPerNode"]!.mean).toBeGreaterThan(0);
  // It reports no members, so it cannot be without false alarms.
  expect(Object.keys(record.measures!)).not.toContain("falseAlarmsPerNodeHour");
  writeFileSync(join(cwd, "mine.node.ts"), "mine");
  expect((await hearsayHere(["new", "node", "mine.node.ts"], cwd)).code).toBe(2);
  expect(readFileSync(join(cwd, "mine.node.ts"), "utf8")).toBe("mine");
});

describe("conditions", () => {
  it("are measured as times, and never hold while a node starts", async () => {
    const cwd = folderWith({
      "a.node.ts": `export default { nodes: 3, within: 10,
        async start({ id }, first = Date.now()) {
          if (id === 0) await new Promise((resolve) => setTimeout(resolve, 2050));
          return () => Date.now() - first;
        },
        eventually: {
          "at once": () => true,
          "all know": (views, ids) => views[ids.indexOf(0)] > 4050,
          "for a while": ([ms]) => ms < 5000,
          "никогда": () => false,
        } };`,
    });
    const { metrics } = (await recordOf(cwd, "./a.node.ts --trials 1 --max-rounds 10")).arms[0]!
      .trials[0]!;
    // allKnow is a measure of failure detectors.
    expect(metrics).toMatchObject({ atOnce: 2100, allKnow2: 4100, condition: null });
    expect(metrics).toMatchObject({ forAWhile: 2100, forAWhileLasting: null, forAWhileLost: 1 });
  });

  it("see only the nodes that are up, and can be goals", async () => {
    const node = clockNode('eventually: { "one is gone": (_, ids) => String(ids) === "0,2" }');
    const goals = '--goal "min(oneIsGone) <= 4200 ms" --goal "oneIsGone <= 3900 ms"';
    const { code, stdout } = await outcomeOf(node, `--crash 1@4s --trials 3 --json ${goals}`);
    expect((JSON.parse(stdout) as RunRecord).goals!.map(({ state }) => state)).toEqual([
      "met",
      "missed",
    ]);
    expect(code).toBe(1);
  });

  it("of `always` end the run with their name, the time and the views", async () => {
    const { code, stderr } = await outcomeOf(
      clockNode('always: { "is early": ([{ ms }]) => ms < 3050 }'),
    );
    expect(code).toBe(4);
    expect(stderr).toMatch(
      /invariant "is early" was violated after 3\.1 s \(seed 1\).*node 0: \{ id: 0, ms: 3099 \}/,
    );
  });

  it.each(
    sample(
      [
        [
          "always: { a: (views) => { views.length; } }",
          'always "a" must return true or false, or call assert or expect; got nothing',
        ],
        ["eventually: { a: async () => true }", "got an instance of Promise"],
        ["always: { a: ([view]) => view.no.such }", "a.node.ts:2:"],
      ],
      1,
    ),
  )("that give no answer are errors: %s", async (laws, message) => {
    const { code, stderr } = await outcomeOf(clockNode(laws));
    expect(stderr).toContain(message);
    expect(code).toBe(4);
  });
});

describe("a rumor", () => {
  it.each(sample(["", "always: { fine: () => true },"], 1))(
    "is timed from its start (%s)",
    async (laws) => {
      const record = await recordOf(
        folderWith({ "a.node.ts": rumorNode(laws) }),
        "./a.node.ts --latency 30 --trials 2",
      );
      expect(valuesOf(record, "timeTo100")).toEqual([30, 30]);
      expect(valuesOf(record, "bytes")).toEqual([400, 400]);
    },
  );

  it("does not end the trial before the conditions hold", async () => {
    const cwd = folderWith({
      "a.node.ts": rumorNode("eventually: { late: ([ms]) => ms > 8050 },"),
    });
    expect(valuesOf(await recordOf(cwd, "./a.node.ts --trials 1"), "late")).toEqual([8100]);
  });

  it("can be swept over a setting, and mixed with another version", async () => {
    const cwd = folderWith({
      "a.node.ts": rumorNode(),
      "b.node.ts": rumorNode().replace("alloc(", "alloc(100 + "),
    });
    const { runs } = await recordOf<SweepRecord>(
      cwd,
      "./a.node.ts --set bytes=22,72 --trials 1 --mix ./b.node.ts:100%",
    );
    expect(runs.map(({ summary }) => summary["bytes"]!.mean)).toEqual([600, 800]);
  });
});

it("a scenario file with the ending of a node is told to change its name", async () => {
  const { stderr } = await outcomeOf('export default { name: "a", protocol: "push", nodes: 8 };');
  expect(stderr).toContain('remove ".node" from its name');
});

describe("a mistake in the file", () => {
  it.each(
    sample(
      [
        ["export default { start() {}, allways: {} };", /a\.node\.ts: .*did you mean always\?/],
        ["export const start = () => {};", /a\.node\.ts: the default export must be an object/],
        [
          "export default { start({ report }) { report.down(1); } };",
          /require reportsMembers: true/,
        ],
        ["export default { start({ report }) { report.informed(); } };", /requires rumorAt/],
      ],
      2,
    ),
  )("is named before the run: %s", async (text, message) => {
    const { code, stderr } = await outcomeOf(text);
    expect(stderr).toMatch(message);
    expect(code).toBe(2);
  });

  it("such as a default that depends on the size does not pass in silence", async () => {
    const { stderr } = await outcomeOf(
      'export default { start: ({ setting, nodes }) => void setting("k", nodes) };',
      "--nodes 9",
    );
    expect(stderr).toContain('setting "k" must have one constant default');
  });
});

describe("the work of the code", () => {
  const busy = (times: number): string => `function spin(count) {
      let sum = 0;
      for (let at = 0; at < count; at++) sum = (sum * 31 + at) % 1009;
      return sum;
    }
    export default { nodes: 2, within: 2, start() { globalThis.sum = spin(${times}); } };`;

  it("is counted exactly, in each trial of a thread", (context) => {
    onlyInFull(context);
    const cwd = folderWith({ "a.node.ts": busy(100_000), "b.node.ts": busy(300_000) });
    const [few, many] = ["a", "b"].map((name) =>
      valuesOf(countedRecordOf(cwd, `./${name}.node.ts --trials 3`), "workPerNode"),
    );
    expect(new Set(few).size).toBe(1);
    expect(many).toEqual(few!.map((count) => count! + 200_000));
  });

  it("is profiled by the functions of the user's files", async (context) => {
    onlyInFull(context);
    const record = await recordOf(
      folderWith({ "a.node.ts": busy(1e7) }),
      "./a.node.ts --profile --trials 1",
    );
    const own = record.arms[0]!.trials[0]!.profile!.find(({ place }) => place !== "");
    expect(own).toMatchObject({ name: "spin", place: "a.node.ts:1" });
  });
});
