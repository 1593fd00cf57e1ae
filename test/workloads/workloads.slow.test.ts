/** Workloads through the command line: each kind of subject, planted bugs, mistakes in the protocol, and the report. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { HuntResult } from "../../src/optional/hunt/records/record.js";
import type { RunRecord } from "../../src/records/run/record.js";
import { isolatedEnv } from "../../src/shared/git-env.js";
import { words } from "../cli/examples.js";
import { hearsayHere } from "../cli/in-process.js";
import { countedRecordOf, recordOf, valuesOf } from "../nodes/project.js";
import { isFull, onlyInFull, sample } from "../sample.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-workloads-"));
cpSync(join(import.meta.dirname, "programs"), folder, { recursive: true });
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const hearsay = (line: string) => hearsayHere(words(line), folder);
const small = (program: string, workload: string): string =>
  `small.mjs --workload ${workload} --arg ${program}`;
const first = (record: RunRecord, name: string) => valuesOf(record, name)[0]!;

/** Short hunts end before a second thread pays for its start. */
const THREADS = isFull ? "" : "--workers 1";

async function hunt(line: string): Promise<HuntResult> {
  const { stdout, stderr } = await hearsay(
    `hunt ${line} --seed 1 --json --no-report ${THREADS}`.trim(),
  );
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout) as HuntResult;
}

await hearsay("new node gossip --from broadcast");
writeFileSync(join(folder, "deno.js"), 'import "https://example.com/lines.ts";');

describe("run", () => {
  it("measures a broadcast as its topology and latency demand", async () => {
    const line = `${small("send-once", "broadcast")} --rate 500 --time-limit 2 --latency 100 --trials 1`;
    const record = await recordOf(folder, line);
    expect(Math.abs(first(record, "operations") - 1005)).toBeLessThan(60);
    // Half of the operations send to the four other nodes.
    expect(first(record, "messagesPerOperation")).toBeCloseTo(2, 0);
    expect(first(record, "stableMsMax")).toBe(99);
    expect(first(record, "stableMsP50")).toBeGreaterThan(90);
    expect(first(record, "availability")).toBe(1);
  });

  it("repeats a seed, with and without the log", async () => {
    const line = "raft.mjs --workload lin-kv --time-limit 5 --latency uniform:5:50 --trials 2";
    const digests = async (more: string) =>
      (await recordOf(folder, line + more)).arms[0]!.trials.map(({ digest }) => digest);
    const plain = await digests("");
    expect(new Set(plain).size).toBe(2);
    expect(await digests(" --log")).toEqual(plain);
  });

  it("reads once more when the faults have ended, and leads with the verdict", async () => {
    const { code, stdout } = await hearsay(
      "run gossip.mjs --workload broadcast --time-limit 3 --partition 0..1@3s..40s --trials 1",
    );
    expect([code, stdout]).toEqual([0, expect.stringContaining("Valid under broadcast.")]);
    const page = readFileSync(join(folder, "reports", "gossip.html"), "utf8");
    expect(/"id":"over-time-spreadMsMax.*?"shades":\[\{"from":3000/.test(page)).toBe(true);
    expect(stdout).toMatch(/Longest time until a value is everywhere +3[789]/);
  });

  it.each(
    sample(
      [
        ["3s..40s", 0, "Valid under broadcast."],
        ["3s", 3, "Undecided under"],
      ],
      1,
    ),
  )("does not blame a correct node for a burst of loss at %s", async (span, exitCode, verdict) => {
    const { code, stdout } = await hearsay(
      `run gossip.mjs --workload broadcast --time-limit 3 --lossy 99%@${span} --trials 1 --no-report`,
    );
    expect([code, stdout]).toEqual([exitCode, expect.stringContaining(verdict)]);
  });

  it("names the subject of a table that breaks a law", async (context) => {
    onlyInFull(context);
    const { code, stdout, stderr } = await hearsay(
      "run gossip.mjs,small.mjs --workload broadcast --arg send-once --partition 0@3s..5s --trials 1",
    );
    expect(code).toBe(4);
    expect(stdout).toContain("1 of 2 is invalid under broadcast.");
    expect(stderr).toMatch(/broadcast message=\d+ → ok\n.*read → ok/);
  });

  it.each(
    sample(
      [
        [`${small("send-once", "broadcast")} --partition 0@3s`, "but one of the faults never ends"],
        [small("refuses", "lin-kv"), "no read succeeded"],
        [`${small("echo", "echo")} --max-rounds 5`, "raise --max-rounds"],
      ],
      1,
    ),
  )("is undecided for %s", async (line, reason) => {
    const { code, stdout } = await hearsay(`run ${line} --trials 1 --no-report`);
    expect(stdout.replace(/\s+/g, " ")).toContain(reason);
    expect([code, stdout]).toEqual([3, expect.stringContaining("Undecided under")]);
  });

  it("counts the requests to a node that is down or paused", async (context) => {
    onlyInFull(context);
    const line = "counter.node.ts --workload pn-counter --rate 100 --time-limit 8 --trials 1";
    const crashed = await recordOf(folder, `${line} --crash 1@2s..6s`);
    expect(first(crashed, "availability")).toBeCloseTo(1 - 1 / 8, 1);
    const paused = await recordOf(folder, `${line} --pause 1@2s..9s`);
    expect(first(paused, "answerMsMax")).toBe(5000);
    expect(paused.arms[0]!.trials[0]!.lowerBounds).toEqual(["answerMsMax"]);
  });

  it("begins the load when all nodes are set up", async (context) => {
    onlyInFull(context);
    const load = "--time-limit 2 --trials 1";
    const slow = await recordOf(folder, `${small("slow-init", "echo")} ${load}`);
    const quick = await recordOf(folder, `${small("echo", "echo")} ${load}`);
    expect(first(slow, "availability")).toBe(1);
    expect(first(slow, "operations")).toBe(first(quick, "operations"));
    // A value that came before its topology would never leave node 2.
    const line = `run gossip.mjs --workload broadcast --topology line ${load} --no-report`;
    for (const span of sample(["0s..5s", "1.2s..5s"], 1))
      expect((await hearsay(`${line} --pause 2@${span}`)).code).toBe(0);
    expect((await hearsay(`${line} --pause 2@0s`)).code).toBe(3);
  });

  it("fails an echo that stops after its first reply", async () => {
    const line = `run ${small("tires", "echo")} --time-limit 2 --trials 1 --no-report`;
    const { code, stderr } = await hearsay(line);
    expect([code, stderr]).toEqual([4, expect.stringContaining("every node answers in the end")]);
  });

  it("fails ids from the clock, however low the rate is", async () => {
    const line = `run ${small("clocked", "unique-ids")} --rate 1 --time-limit 2 --trials 1 --no-report`;
    const { code, stderr } = await hearsay(line);
    expect([code, stderr]).toEqual([4, expect.stringContaining("no id comes twice")]);
  });

  it.for([
    ["refused final ids, and ids from the process or the message", small("busy", "unique-ids")],
    ["a final request that succeeds when it is repeated", small("flaky", "echo")],
  ] as const)("passes %s", async ([, line], context) => {
    onlyInFull(context);
    const { code, stderr } = await hearsay(`run ${line} --time-limit 1 --trials 1 --no-report`);
    expect(code, stderr).toBe(0);
  });

  it("does not pass a sweep without a verdict", async () => {
    const line = `run ${small("refuses", "lin-kv")} --rate 5,6 --trials 1 --no-report`;
    const { code, stderr } = await hearsay(line);
    expect([code, stderr]).toEqual([
      3,
      expect.stringContaining("no verdict for 2 of the combinations"),
    ]);
  });

  it("sweeps the load, and judges goals", async (context) => {
    onlyInFull(context);
    const line = `run ${small("echo", "echo")} --rate 5,50 --time-limit 2 --trials 2 --no-report`;
    expect((await hearsay(`${line} --goal "operations >= 5"`)).code).toBe(0);
    expect((await hearsay(`${line} --goal "operations >= 500"`)).code).toBe(1);
  });

  it.each(
    sample(
      [
        [small("synced", "g-counter"), 0],
        [small("unsynced", "g-counter"), 4],
        [`${small("proxy", "lin-kv")} --arg lin-kv`, 0],
        [`${small("proxy", "lin-kv")} --arg seq-kv`, 4],
        [`${small("proxy", "lin-kv")} --arg lww-kv`, 4],
        [small("snowflake", "unique-ids"), 0],
        [small("counted", "./rising.workload.ts"), 0],
        [`${small("counted", "./rising.workload.ts")} --crash 1@8s..9s`, 4],
      ],
      1,
    ),
  )("%s exits with %d", async (line, expected) => {
    const { code, stderr } = await hearsay(`run ${line} --latency 5 --trials 2 --no-report`);
    expect(code, stderr).toBe(expected);
  });

  it.each(
    sample(
      [
        ["chatty", /node \d printed a line that is not JSON.*\n +the line: got an echo/],
        ["lost", /node \d printed a message whose "dest" is unknown.*\n +the line: .*"n9"/],
        [
          "shapeless",
          /node \d sent an invalid reply: "echo" of echo_ok must be present\n +the line: .*"text"/,
        ],
        ["unlinked", /node \d sent a reply whose "in_reply_to" is not the msg_id.*\n +the line: /],
        ["silent", /node \d did not reply to init within 10 s/],
        ["dies", /node \d dies after .*SyntaxError.* at small.mjs:\d+/],
      ],
      1,
    ),
  )("names the mistake of %s", async (program, message) => {
    const { code, stderr } = await hearsay(`run ${small(program, "echo")} --no-report`);
    expect([code, stderr]).toEqual([4, expect.stringMatching(message)]);
  });

  it.each(
    sample(
      [
        ["gossip.mjs --workload kafka", "Maelstrom's kafka workload is not supported"],
        ["push --workload echo", "push is a model"],
        ["counter.node.ts --workload echo", "serve() needs a handler for echo"],
        ["deno.js --workload echo", "deno.js:1:8: Node cannot import a URL"],
        ["go/go.mod --workload echo", "JavaScript, TypeScript and Go"],
        ["gossip.mjs --workload echo --rate 1e5", "at most 1000000 operations"],
        ["gossip.mjs --workload broadcast --rate 1e4", "at most 100000 operations"],
      ],
      3,
    ),
  )("refuses %s", async (line, message) => {
    const { code, stderr } = await hearsay(`run ${line} --no-report`);
    expect([code === 0, stderr]).toEqual([false, expect.stringContaining(message)]);
  });
});

describe("the time of spreading", () => {
  const line = (program: string, more = ""): string =>
    `${small(program, "broadcast")} --time-limit 3 --set recovery=2 --latency 100 --trials 1 ${more}`.trim();

  it.each(
    sample(
      [
        ["straggler", "--nodes 25", "spreadMsP50", 1100, 1122],
        ["by-clock", "", "spreadMsP50", 400, 433],
        ["direct", "--crash 1@0s", "spreadMsMax", 100, 103],
        // The node loses the values of 2 s, and has them again soon after 4 s.
        ["direct", "--rate 100 --crash 1@3.9s..4s", "spreadMsMax", 2000, 2300],
      ] as const,
      1,
    ),
  )("is the true one for %s %s", async (program, more, name, least, most) => {
    const record = await recordOf(folder, line(program, more));
    expect(first(record, "withoutProbes")).toBe(0);
    expect(first(record, name)).toBeGreaterThanOrEqual(least);
    expect(first(record, name)).toBeLessThanOrEqual(most);
  });

  it("has no value while a node is cut off", async () => {
    const { stdout } = await hearsay(
      `run ${line("direct", "--partition 1@0s --json --no-report")}`,
    );
    expect(first(JSON.parse(stdout) as RunRecord, "spreadMsP50")).toBeNull();
  });

  it.each(
    sample(
      [
        ["read-repair", "probe reads changed the behaviour"],
        ["remote-read", "did not answer a probe read immediately"],
      ],
      1,
    ),
  )("is a lower bound for %s, and meets no goal", async (program, reason) => {
    const { stdout } = await hearsay(`run ${line(program)} --goal "spreadMsP50 < 9s" --no-report`);
    const text = stdout.replace(/\s+/g, " ");
    expect(text).toContain("everywhere at least");
    expect(text).toContain("A lower bound cannot decide");
    expect(text).toContain(reason);
  });

  it.for(["read-repair", "direct"])("changes no count of %s", (program, context) => {
    onlyInFull(context);
    const counts = (more: string) => {
      const record = countedRecordOf(folder, line(program, more));
      expect(first(record, "workPerNode")).toBeGreaterThan(0);
      const names = ["operations", "bytesPerOperation", "workPerNode"];
      return [record.arms[0]!.trials[0]!.digest, ...names.map((name) => first(record, name))];
    };
    expect(counts("")).toEqual(counts("--set probeReads=off"));
  });
});

describe("hunt", () => {
  it("runs a kept failure under its own workload and arguments", async () => {
    // Other tests hunt in small.mjs. This name also has an extension in capitals.
    cpSync(join(folder, "small.mjs"), join(folder, "kept.MJS"));
    const own = "kept.MJS --workload broadcast --arg=send-once";
    const faults = "--topology line --nodes 3 --partition 1@2s..4s --time-limit 2";
    await hearsay(`replay ${own} ${faults} --keep --no-report`);
    const { kept, failures } = await hunt("kept.MJS --workload echo --arg echo --cases 0");
    expect(kept).toEqual([{ outcome: "fails", failure: 0 }]);
    expect(failures[0]!.law).toBe("no value is lost");
    expect(failures[0]!.repeat.join(" ")).toContain(own);
  });

  it.for([
    ["a lost write", small("send-once", "broadcast"), "no value is lost"],
    ["a stale read", "raft.mjs --workload lin-kv --arg stale", "each key is linearizable"],
    ["a duplicate id", `${small("counted", "unique-ids")} --faults crash`, "no id comes twice"],
  ] as const)("finds %s, shrinks it, and repeats it", async ([, line, law], context) => {
    onlyInFull(context);
    const [failure] = (await hunt(`${line} --cases 200 --fail-fast`)).failures;
    expect(failure).toMatchObject({ law, repeats: true, isSmallest: true });
    const { faults, settings } = failure!.case;
    const { rate, timeLimit } = settings["parameters"] as Record<string, number>;
    expect([faults.length, rate! * timeLimit! < 400]).toEqual([1, true]);
    expect(failure!.proof!.length).toBeLessThan(7);
    const again = await hearsayHere([...failure!.repeat, "--json", "--no-report"], folder);
    expect((JSON.parse(again.stdout) as HuntResult).failures[0]!.proof).toEqual(failure!.proof);
  });

  it.each(
    sample(
      [
        ["raft.mjs --workload lin-kv", isFull ? 1000 : 12],
        ["gossip.mjs --workload broadcast", isFull ? 200 : 8],
        ["counter.node.ts --workload pn-counter", isFull ? 200 : 12],
        [small("counted", "unique-ids"), 12],
      ],
      1,
    ),
  )("passes %s", async (line, cases) => {
    const result = await hunt(`${line} --cases ${cases}`);
    expect(result).toMatchObject({ verdict: "passed", tried: { cases }, failures: [], doubts: [] });
  });

  it("passes a small case, although no request of some type succeeds in it", async () => {
    const line = "replay raft.mjs --workload lin-kv --nodes 3 --rate 1 --time-limit 8 --no-report";
    expect((await hearsay(line.replace("replay", "run"))).code).toBe(3);
    expect((await hearsay(line)).code).toBe(0);
  });

  it("does not pass nodes that refuse all requests", async () => {
    const { doubts } = await hunt(`${small("refuses", "lin-kv")} --cases 3`);
    expect(doubts).toContainEqual({ kind: "unjudged", cases: 3, reason: "no read succeeded" });
  });
});

it("takes a line of Maelstrom", async (context) => {
  onlyInFull(context);
  const test =
    "maelstrom test -w echo --bin small.mjs --node-count 1 --time-limit 3 --availability total";
  const { code, stderr } = await hearsay(`${test} echo`);
  expect([code, stderr]).toEqual([
    0,
    expect.stringContaining("hearsay run small.mjs --workload echo"),
  ]);
  const lossy =
    "-w broadcast --bin node --nemesis partition --latency 9 --latency-dist exponential";
  expect((await hearsay(`maelstrom test ${lossy} small.mjs send-once`)).code).toBe(4);
  expect((await hearsay(`maelstrom test ${lossy} gossip.mjs`)).code).toBe(0);
});

it.each(
  sample(
    [
      [
        "verbose --log-stderr",
        4,
        /received echo[^]*must not have the field "extra"[^]*repeat: .*strictReplies=on/,
      ],
      ["skips-one", 4, /did not answer every echo/],
      ["not-n0", 0, /"node 0" is n1/],
    ] as const,
    1,
  ),
)("judges %s as Maelstrom does", async (more, expected, message) => {
  const line = `maelstrom test -w echo --bin small.mjs --time-limit 3 --no-report ${more}`;
  const { code, stderr } = await hearsay(line);
  expect([code, stderr]).toEqual([expected, expect.stringMatching(message)]);
});

it.each(sample(["run --trials 1", "hunt --cases 3 --seed 1"], 1))(
  "%s warns once of an extra field",
  async (command) => {
    const { code, stderr } = await hearsay(`${command} ${small("verbose", "echo")} --no-report`);
    expect(code).not.toBe(4);
    expect(stderr.match(/Maelstrom would reject/g)).toHaveLength(1);
  },
);

it("refuses a node whose setting is named like a parameter of the workload", async () => {
  const node = `export default { start({ setting, serve }) {
    setting("probeReads", 0);
    serve(() => import("./gossip.mjs"));
  } };`;
  writeFileSync(join(folder, "clash.node.mjs"), node);
  const { code, stderr } = await hearsay("run clash.node.mjs --workload broadcast --nodes 2");
  expect(code).toBe(2);
  expect(stderr).toMatch(/probeReads is a parameter of the\sworkload/);
});

it("draws new partitions for each test of Maelstrom", async () => {
  const line = "-w echo --bin small.mjs echo --time-limit 20 --nemesis partition --test-count 2";
  const { stderr } = await hearsay(`maelstrom test ${line} --no-report`);
  expect(new Set(stderr.match(/--partition .* --trials/g)).size).toBe(2);
  expect(stderr).toContain("2 of 2 tests passed");
});

it("gate sees more messages for an operation", async (context) => {
  onlyInFull(context);
  const git = (line: string) =>
    execFileSync("git", words(line), { cwd: folder, env: isolatedEnv() });
  const commit = () =>
    git("-c user.name=a -c user.email=a@example.com commit -qm change gossip.mjs");
  git("init -q");
  git("add gossip.mjs");
  commit();
  const file = join(folder, "gossip.mjs");
  writeFileSync(file, readFileSync(file, "utf8").replace("RETRY_MS = 1000", "RETRY_MS = 10"));
  commit();
  const { code, stdout, stderr } = await hearsay(
    "gate --base HEAD~1 --suite gossip.mjs --workload broadcast --time-limit 3 --nodes 4 --no-report",
  );
  expect([code, stdout], stderr).toEqual([1, expect.stringContaining("messagesPerOperation")]);
});

it("builds and runs a program in Go, and runs its plain module", async ({ skip }) => {
  skip(spawnSync("go", ["version"]).status !== 0, "go is not on the PATH");
  const env = { ...process.env, GOOS: "js", GOARCH: "wasm" };
  execFileSync("go", ["build", "-trimpath", "-o", "../plain.wasm", "."], {
    cwd: join(folder, "go"),
    env,
  });
  for (const subject of ["./go", "plain.wasm"]) {
    const line = `${subject} --workload broadcast --nodes 3 --time-limit 3 --latency 10 --trials 1`;
    const record = await recordOf(folder, line);
    expect(first(record, "stableMsMax")).toBeGreaterThan(300);
    expect(first(record, "stableMsMax")).toBeLessThan(512);
    expect(first(record, "withoutProbes")).toBe(0);
    expect((await hearsay(`run ${line} --arg x`)).stderr).toContain("cannot start with [x]");
  }
  const ids = "run plain.wasm --workload unique-ids --time-limit 1 --trials 1 --no-report";
  expect(await hearsay(ids)).toMatchObject({ code: 0 });
});
