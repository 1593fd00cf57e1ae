/** The risk of a pause, stalls and zones in `hearsay advise`. Proofs and shortcuts are checked against plain trials. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { TrialPool } from "../../src/runs/side-by-side.js";
import { advise as findingsFor } from "../../src/optional/advice/study/advise.js";
import { valuesOf } from "../../src/optional/advice/study/read/configuration.js";
import { readConfiguration } from "../../src/optional/advice/study/read/index.js";
import type { ReadOptions } from "../../src/optional/advice/study/read/rules.js";
import { readStalls } from "../../src/optional/advice/study/stalls/stalls.js";
import { Study } from "../../src/optional/advice/study/study.js";
import { clusterOf, Trials } from "../../src/optional/advice/study/trials.js";
import { adviceRecordSchema } from "../../src/optional/advice/records/record.js";
import { adviceContent } from "../../src/optional/advice/report/document.js";
import { hearsayHere } from "../cli/in-process.js";
import { onlyInFull, sample } from "../sample.js";
import { clusterNodes, shardsOf } from "./cluster-nodes.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-risk-"));
const pool = new TrialPool();
afterAll(async () => {
  await pool.close();
  rmSync(folder, { recursive: true });
});

const ETCD = "heartbeat-interval: 100\nelection-timeout: 1000\n";
const redis = (timeout: number): string => `cluster-enabled yes\ncluster-node-timeout ${timeout}\n`;
const consul = (multiplier: number): string =>
  `server = true\nperformance {\n  raft_multiplier = ${multiplier}\n}\n`;

function studyOf(name: string, text: string, options: ReadOptions & { nodes: number }) {
  const configuration = readConfiguration([{ name, text }], options);
  const values = valuesOf(configuration);
  const trials = new Trials(
    pool,
    configuration,
    clusterOf(configuration, options.nodes, values),
    1,
  );
  const study = new Study(trials, { configuration, goals: [], seed: 1 }, values, "row");
  /** The trials with an alarm, of those with this pause. */
  const alarms = async (
    who: string,
    fromMs: number,
    ms: number,
    count: number,
  ): Promise<number> => {
    const pause = `${who}@${fromMs / 1000}s..${(fromMs + ms) / 1000}s`;
    const found = await trials.first(
      { pause, maxRounds: Math.ceil((fromMs + ms) / 1000) + 10 },
      count,
    );
    return found.filter(
      ({ metrics }) => (metrics["elections"] ?? 0) + (metrics["falseAlarms"] ?? 0) > 0,
    ).length;
  };
  return { study, alarms };
}

async function advise(name: string, text: string, ...flags: string[]) {
  writeFileSync(join(folder, name), text);
  const out = mkdtempSync(join(folder, "out-"));
  const { code, stdout, stderr } = await hearsayHere(
    ["advise", name, "--trials", "4", "--json", "-o", out, ...flags],
    folder,
  );
  const written = readdirSync(out).map((file) => readFileSync(join(out, file), "utf8"));
  expect([stdout, stderr, ...written].join()).not.toContain("madeup");
  const record = adviceRecordSchema.parse(JSON.parse(stdout));
  return { ...record, code, content: adviceContent([record]) };
}

it.each(
  sample<[string, string, ReadOptions & { nodes: number }, string]>(
    [
      ["etcd.yaml", ETCD, { nodes: 3 }, "leader"],
      [
        "etcd.yaml",
        "heartbeat-interval: 300\nelection-timeout: 1700\npre-vote: false\n",
        { nodes: 7 },
        "leader",
      ],
      ["server.hcl", consul(1), { nodes: 5, pool: "raft" }, "leader"],
      ["redis.conf", redis(550), { nodes: 12 }, "0"],
      ["agent.hcl", "gossip_lan { suspicion_mult = 1 }", { nodes: 8 }, "1"],
    ],
    2,
  ),
)("a safe pause causes no alarm: %s %j", async (name, text, options, who) => {
  const { study, alarms } = studyOf(name, text, options);
  expect(await alarms(who, 5250, study.safeMs, 80)).toBe(0);
  expect(await alarms(who, 5250, 3 * study.safeMs, 10)).toBeGreaterThan(0);
});

// The warm-up is 100 / 6 timeouts in Redis, and 2.75 timeouts in etcd.
it.each(
  sample(
    [
      ["redis.conf", redis(1500), 6, "0", 25_000],
      ["etcd.yaml", ETCD, 3, "leader", 2750],
    ],
    1,
  ),
)(
  "takes the alarms of %s from crashes, and finds those of plain pauses",
  async (name, text, nodes, who, fromMs) => {
    const { study, alarms } = studyOf(name, text, { nodes });
    const { points } = await study.curve();
    const rising = points.filter((point) => point.alarms > 0 && point.alarms < point.trials);
    expect(rising.length).toBeGreaterThan(1);
    for (const point of [rising[0]!, rising.at(-1)!]) {
      expect(await alarms(who, fromMs, point.ms, point.trials)).toBe(point.alarms);
    }
  },
);

it("proves an advised timeout with a margin, on new seeds, at the same traffic", async (context) => {
  onlyInFull(context);
  const { answers, change, content } = await advise(
    "etcd.yaml",
    ETCD,
    "--nodes",
    "3",
    "--longest-pause",
    "3s",
  );
  // 3.3 s, a heartbeat, a tick and a delay.
  expect(change).toMatchObject({
    keys: [{ to: "3600" }],
    margin: 0.1,
    answers: { pause: { safeMs: 3390, asked: null } },
  });
  expect(change!.answers.seed).toBeGreaterThan(1000);
  expect(change!.answers.bytesPerNodeSecond / answers.bytesPerNodeSecond).toBeCloseTo(1, 2);
  expect(answers.alarms[0]!.hours).toBeGreaterThanOrEqual(1);
  expect(content.chart?.model.id).toBe("pauses");
});

it("misses a pause that causes an alarm in a few of a hundred trials", async (context) => {
  onlyInFull(context);
  const flags = ["--nodes", "3", "--longest-pause", "900ms", "--check"];
  const { code, answers, content } = await advise("etcd.yaml", ETCD, ...flags);
  expect(code).toBe(1);
  expect(answers.longestPauseMs).toBeLessThan(900);
  expect(answers.times[1]!.ms.min).toBeGreaterThan(900);
  expect(content.goals[0]!.at).toMatch(/^\d+ alarms? in \d+ pauses$/);
});

it("weighs needless elections against the time of a real one", async (context) => {
  onlyInFull(context);
  writeFileSync(
    join(folder, "madeup.csv"),
    "host,pause_ms\nmadeup-1,300\nmadeup-1,2500\nmadeup-2,2600\n",
  );
  const flags = ["--nodes", "3", "--stalls", "madeup.csv", "--stalls-over", "1d"];
  const { code, answers, change, tradeOff, content } = await advise("etcd.yaml", ETCD, ...flags);
  // Each of two nodes had one stall in a day that is longer than any timeout.
  expect([code, answers.needless!.perWeek, change!.answers.needless!.high]).toEqual([0, 7, 0]);
  const { points } = tradeOff!;
  expect(points.map(({ role }) => role).filter((role) => role !== "other")).toEqual([
    "today",
    "advised",
  ]);
  expect(points.at(-1)!.ms).toBeGreaterThan(2 * points[0]!.ms!);
  expect(content.chart?.model.id).toBe("trade-off");
});

it("gives no value for stalls whose length a histogram does not show", async (context) => {
  onlyInFull(context);
  writeFileSync(
    join(folder, "metrics"),
    'a_seconds_bucket{le="0.5"} 90\na_seconds_bucket{le="+Inf"} 92\n',
  );
  const flags = ["--nodes", "3", "--stalls", "metrics", "--stalls-over", "7d"];
  expect(await advise("etcd.yaml", ETCD, ...flags)).toMatchObject({
    code: 3,
    undecidedBy: "stalls",
    change: null,
  });
});

it("does not blame the budget for a goal that lacks only trials", async (context) => {
  onlyInFull(context);
  const question = {
    configuration: readConfiguration([{ name: "etcd.yaml", text: ETCD }], { nodes: 3 }),
    goals: ["p99(leaderlessMs) <= 60 s"],
    stalls: readStalls("stalls.csv", "pause_ms\n30\n40\n", 30 * 86_400_000),
    trials: 4,
    seed: 1,
  };
  const { signal } = new AbortController();
  const options = { searches: true, grows: false, budgetMs: 0, signal };
  const { outcome, undecidedBy, tradeOff } = await findingsFor(question, options);
  expect([outcome, undecidedBy, tradeOff]).toEqual(["undecided", undefined, undefined]);
});

it("changes raft_multiplier for a goal on Consul's leader, and names the cause of a lost zone", async (context) => {
  onlyInFull(context);
  const flags = ["--nodes", "3", "--zones", "2", "--goal", "leaderlessMs <= 5 s"];
  const { change, content } = await advise("madeup.hcl", consul(5), ...flags);
  expect(change!.keys).toEqual([
    { key: "performance.raft_multiplier", from: "5", to: expect.stringMatching(/^[12]$/) },
  ]);
  expect(content.notes).toContain(
    "Loss of a zone with 2 nodes. No failover: only 1 of 3 voters is up, which is not a majority.",
  );
});

it("finds the zone with two of four masters, though it is not the first", async (context) => {
  onlyInFull(context);
  const { content } = await advise("redis.conf", redis(1000), "--nodes", "8");
  expect(content.notes.join()).toContain("only 2 of 4 masters are up, which is not a majority");
  expect(content.facts!.find(({ name }) => name.startsWith("Loss"))).not.toHaveProperty("note");
});

it.for([
  ["12 23 31", 0, undefined],
  ["13 12 32", 1, "only 1 of 3 masters is up, which is not a majority"],
  ["11 23 32", 1, "a master and all its replicas are down"],
  ["123 2 31", 1, "a master and all its replicas are down"],
] as const)("simulates the worst host of the layout %s", async ([shards, exit, cause], context) => {
  onlyInFull(context);
  const text = clusterNodes(shardsOf(shards));
  const found = await advise("nodes.txt", text, "--check", "--hosts", "3");
  const [loss, ...others] = found.answers.losses!;
  expect([found.code, loss!.isRead, loss!.causes[0]?.text, others]).toEqual([
    exit,
    true,
    cause,
    [],
  ]);
  expect(JSON.stringify(found)).not.toContain("192.0.2.");
  // One to one and a half timeouts of 3 s, and an election. Real servers took 4.7 s.
  const ms = (found.hosts!.fix?.loss ?? loss!).ms.mean ?? 0;
  expect(ms > 3500 && ms < 6500).toBe(cause === undefined || cause.endsWith("majority"));
});

it("names the host and the failover in the terminal, and exits with 0 without --check", async (context) => {
  onlyInFull(context);
  writeFileSync(join(folder, "nodes.txt"), clusterNodes(shardsOf("13 12 32")));
  const flags = ["--trials", "2", "--zones", "3", "-o", join(folder, "out")];
  const { code, stdout } = await hearsayHere(["advise", "nodes.txt", ...flags], folder);
  expect(code).toBe(0);
  expect(stdout).toContain(
    "Do not lose host 192.0.2.1 (nodes.txt:3): 1 of 3 masters would be left",
  );
  expect(stdout).toContain("\n  redis-cli -h 192.0.2.2 -p 7011 CLUSTER FAILOVER\n");
  expect(stdout).toContain("Loss of 1 of 3 zones (assumed layout)");
  expect(stdout).not.toMatch(/larger clusters|False alarms|hearsay run/);
  expect(stdout.split("\n").length).toBeLessThan(33);
});

it("lets a master stop at any phase of the waves of pings", async () => {
  const { study } = studyOf("redis.conf", redis(2000), { nodes: 36 });
  const { min, max } = (await study.times()).find(({ measure }) => measure === "firstKnows")!.ms;
  expect(max! - min!).toBeGreaterThanOrEqual(700);
});

it("finds no timer that replaces a master without replicas", async (context) => {
  onlyInFull(context);
  const flags = ["--nodes", "6", "--replicas", "0", "--goal", "promotedFirst <= 10 s"];
  const { code, searched, content, words } = await advise("redis.conf", redis(1000), ...flags);
  expect(words.needless).toBe("false alarms");
  expect([code, searched, content.answer]).toEqual([
    1,
    [],
    "No failover: the masters have no replicas.",
  ]);
});

it.each([
  [["--stalls", "metrics"], "--stalls-over 7d"],
  [["--stalls-over", "7d"], "requires --stalls"],
  [["--goal", "needlessPerWeek <= 1"], "requires --stalls"],
  [["--goal", "needlessFailovers >= 1"], '"needlessPerWeek <= 1"'],
  [["--zones", "4"], "must not exceed the number of nodes (3)"],
  [["--zones", "2", "--hosts", "3"], "a multiple of the number of zones (2)"],
  [["--placement", "together"], "only for Redis"],
])("refuses %j", async (flags, reason) => {
  writeFileSync(join(folder, "etcd.yaml"), ETCD);
  const { code, stderr } = await hearsayHere(
    ["advise", "etcd.yaml", "--nodes", "3", ...flags],
    folder,
  );
  expect([code, stderr]).toEqual([2, expect.stringContaining(reason)]);
});

it("keeps the warnings of its trials", async () => {
  const configuration = readConfiguration([{ name: "etcd.yaml", text: ETCD }], { nodes: 3 });
  const trials = new Trials(
    pool,
    configuration,
    clusterOf(configuration, 3, valuesOf(configuration)),
    1,
  );
  await trials.first({ crash: "learners@2s" }, 2);
  expect(trials.warnings().map(({ kind }) => kind)).toEqual(["vacantRoles"]);
});
