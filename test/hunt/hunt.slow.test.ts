/** `hearsay hunt` as a user sees it, on small nodes whose bugs are known. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import type { HuntResult } from "../../src/optional/hunt/records/record.js";
import { argumentsOf } from "../../src/report/command-text.js";
import { words } from "../cli/examples.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { onlyInFull, sample } from "../sample.js";

/** Each node greets all others twice a second. `starts` counts its starts, and `up` is its age in ms. */
const nodeWith = (laws: string, start = ""): string => `import { createSocket } from "node:dgram";
  export default { nodes: 4, within: 8, ${laws},
    start({ id, nodes, addressOf, disk, setting }, first = performance.now()) {
      const starts = (disk.get("starts") ?? 0) + 1, limit = setting("limit", 1);
      disk.set("starts", starts);
      const socket = createSocket("udp4").bind(1);
      setInterval(() => { for (let to = 0; to < nodes; to++) if (to !== id) socket.send("hi", 1, addressOf(to)); }, 500);
      ${start}
      return () => ({ id, starts, limit, up: performance.now() - first });
    } };`;

const FINE = 'always: { "all is fine": () => true }';

function project(text: string, file = "a.node.ts") {
  const cwd = emptyFolder();
  mkdirSync(dirname(join(cwd, file)), { recursive: true });
  writeFileSync(join(cwd, file), text);
  const run = (args: readonly string[], env = {}) => hearsayHere(args, cwd, env);
  const check = (line: string, env = {}) => run(words(line).toSpliced(1, 0, `./${file}`), env);
  const hunt = async (flags: string, env = {}) => {
    // A second thread takes longer to start than these hunts take.
    const usual = "hunt --seed 1 --json --no-report --workers 1";
    const { code, stdout } = await check(`${usual} ${flags}`, env);
    return { code, ...(JSON.parse(stdout) as HuntResult) };
  };
  return { cwd, run, check, hunt };
}

const withoutTimes = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (key, inner: unknown) => (key === "elapsedMs" ? 0 : inner)));

describe("a failure", () => {
  const restarts = 'always: { "few starts": (views) => views.every((v) => v.starts <= v.limit) }';

  it("is shrunk, put in words, and repeated by its command, with the user's flags and an odd path", async () => {
    const { run, check } = project(nodeWith(restarts), "my $dir/it's é.node.ts");
    const own = `--set limit=1.5 --network ring --degree 2 --loss 0.1 --latency lognormal:20:0.3 --with {"environment":{"uplinkKbps":900}}`;
    const first = await check(
      `hunt --seed 1 --cases 20 --fail-fast --no-report --faults crash,pause ${own}`,
    );
    expect(first.code).toBe(4);
    expect(first.stdout).toMatch(
      /1\. invariant "few starts" was violated\n {3}\d nodes start\.\n {3}At 1 s, node \d crashes\. It restarts at 2 s\.\n {3}At 2\.1 s, the invariant is false\.\n/,
    );
    const repeat = argumentsOf(/repeat: (.*)/.exec(first.stdout)![1]!);
    for (const word of words(own)) expect(repeat).toContain(word);
    const again = await run([...repeat, "--no-report"]);
    const story = (text: string): string => /1\. invariant[^]*node 1: .*/.exec(text)![0];
    expect([again.code, story(again.stdout)]).toEqual([4, story(first.stdout)]);
    expect((await run([...repeat, "--set", "limit=2", "--no-report"])).code).toBe(0);
  });

  it("is listed apart from others, in the same way for any number of workers", async () => {
    const dies =
      "setInterval(() => { if (Date.now() - last > 3000) throw new Error(`node ${id} slept`); last = Date.now(); }, 500); let last = Date.now();";
    const { hunt } = project(nodeWith(restarts, dies));
    const alone = await hunt("--cases 16 --faults crash,pause");
    const found = alone.failures.map(({ kind, case: { nodes, faults } }) => [
      kind,
      nodes,
      faults.map((each) => each.kind),
    ]);
    expect(found.sort()).toEqual([
      ["always", 2, ["crash"]],
      ["throws", 2, ["pause"]],
    ]);
    expect(alone.failures.find(({ kind }) => kind === "throws")!.stack![0]).toContain("a.node.ts:");
    expect(withoutTimes(await hunt("--cases 16 --faults crash,pause --workers 3"))).toEqual(
      withoutTimes(alone),
    );
  });

  it("of eventually is slow or stuck, and a law that holds now and then is neither", async () => {
    const { check } = project(
      nodeWith(`eventually: {
        late: (views) => views.every((v) => v.starts === 1 || v.up > 20_000),
        never: (views) => views.every((v) => v.starts === 1),
        blinks: ([{ up }]) => up % 5000 < 500,
      }`),
    );
    const { code, stdout } = await check(
      "replay --compare --nodes 2 --crash 1@1s..2s --json --no-report",
    );
    const { failures } = JSON.parse(stdout) as HuntResult;
    expect([code, ...failures.map(({ kind, law, at }) => `${kind} ${law} ${at}`)]).toEqual([
      4,
      "slow late 10000",
      "stuck never 10000",
    ]);
    expect(failures[0]!.waitedUntil).toBe(22_100);
    expect(failures[1]!.waitedUntil).toBeGreaterThanOrEqual(82_000);
  });

  it("is not called stuck by a hunt when it is only slow", async () => {
    const late =
      "eventually: { old: (views) => views.every((v) => v.starts === 1 || v.up > 20_000) }";
    const { failures } = await project(nodeWith(late)).hunt(
      "--cases 4 --faults crash --nodes 2 --fail-fast",
    );
    expect(failures).toMatchObject([{ kind: "slow", repeats: true, isSmallest: true }]);
    expect(failures[0]!.case.faults).toMatchObject([{ from: 1000, until: 2000 }]);
  });

  it("is the death of a node, and not a law that breaks because of it", async () => {
    const both =
      'always: { "node 0 is not alone": (views) => views.length > 1 || views[0].up < 2500 }';
    const { check } = project(
      nodeWith(both, 'if (starts > 1) setTimeout(() => { throw new Error("boom"); }, 100);'),
    );
    const { stdout } = await check("replay --compare --nodes 2 --crash 1@1s..2s --no-report");
    expect(stdout).toContain("1. a node dies: Error: boom");
  });

  it("does not shrink to a size at which the subject never works", async () => {
    const { hunt } = project(
      nodeWith(
        "eventually: { new: (views) => views.length > 2 && views.every((v) => v.starts === 1) }",
      ),
    );
    const { failures } = await hunt("--cases 10 --faults crash --fail-fast");
    expect(failures).toMatchObject([
      { kind: "stuck", case: { nodes: 3, faults: [{ kind: "crash" }] } },
    ]);
  });

  it("is also a start that never returns, which hides its node from always", async () => {
    const { hunt } = project(nodeWith(FINE, "if (starts > 1) return new Promise(() => {});"));
    const { failures } = await hunt("--cases 4 --faults crash --nodes 2 --fail-fast");
    expect(failures).toMatchObject([
      { kind: "stuck", law: "start() has returned", case: { faults: [{ kind: "crash" }] } },
    ]);
    expect(failures[0]!.views).toContain("(still in start)");
  });

  it("is also a view that is a promise", async () => {
    const { hunt } = project(nodeWith(FINE, "return async () => id;"));
    expect((await hunt("--cases 1 --nodes 2")).failures).toMatchObject([
      { kind: "error", message: expect.stringContaining("a view must not be a promise") },
    ]);
  });

  it("is also an endless loop", async (context) => {
    onlyInFull(context);
    const { hunt } = project(nodeWith(FINE, "if (starts > 1) for (;;);"));
    const { code, failures } = await hunt("--cases 20 --faults crash --nodes 2", {
      HEARSAY_CALL_SECONDS: "0.3",
    });
    expect([code, failures]).toMatchObject([
      4,
      [{ kind: "hangs", repeats: true, case: { faults: [{ kind: "crash" }] } }],
    ]);
  });
});

describe("a hunt without a failure", () => {
  it("says what it tried, with every kind of fault", async (context) => {
    onlyInFull(context);
    const { hunt } = project(
      nodeWith(`${FINE}, sometimes: { restarts: (views) => views.some((v) => v.starts > 1) }`),
    );
    const { code, verdict, tried, laws } = await hunt("--cases 60 --faults all --seed 3");
    expect([code, verdict, tried.cases, tried.refused]).toEqual([0, "passed", 60, 0]);
    expect(Object.values(tried.faults).filter((count) => count > 0)).toHaveLength(15);
    expect(tried.simulated).toBeGreaterThan(60 * 2000);
    expect(laws.sometimes[0]!.cases).toBeGreaterThan(0);
  });

  it.each(
    sample(
      [
        ["always: {}", "No properties were found"],
        [
          `${FINE}, sometimes: { "pigs fly": () => false }`,
          '"pigs fly" should happen sometimes, but never did',
        ],
      ],
      1,
    ),
  )("is undecided with %s", async (laws, doubt) => {
    const { code, stdout } = await project(nodeWith(laws)).check(
      "hunt --cases 5 --seed 1 --no-report",
    );
    expect([code, stdout]).toEqual([3, expect.stringContaining(doubt)]);
  });

  it("is undecided when no fault had an effect, or no node sent a message", async () => {
    const { hunt } = project(nodeWith(FINE));
    const idle = { tried: { idle: [{ kind: "skew" }] } };
    expect(await hunt("--cases 4 --faults skew")).toMatchObject({
      code: 3,
      doubts: [{ kind: "no effect" }],
      ...idle,
    });
    expect(await hunt("--cases 12 --faults skew,crash")).toMatchObject({ code: 0, ...idle });
    const reads = project(nodeWith(FINE, "setInterval(() => Date.now(), 10);"));
    expect(await reads.hunt("--cases 6 --faults skew")).toMatchObject({
      code: 0,
      tried: { idle: [] },
    });
    const mute = project(`export default { nodes: 3, within: 2, ${FINE}, start() {} };`);
    expect((await mute.hunt("--cases 4 --faults crash")).doubts).toEqual([{ kind: "no message" }]);
  });

  it.each(sample(["raft-gossip", "push --clock round --faults crash,partition"], 1))(
    "runs the model %s",
    async (flags) => {
      const line = `hunt ${flags} --cases 8 --seed 1 --json --no-report`;
      const { tried, failures } = JSON.parse(
        (await hearsayHere(words(line), emptyFolder())).stdout,
      ) as HuntResult;
      expect([tried.cases, tried.unit, failures]).toEqual([
        8,
        flags === "raft-gossip" ? "ms" : "rounds",
        [],
      ]);
    },
  );
});

it.each([
  ["check --budget 1m", "unknown option '--budget'"],
  ["hunt --crash 1@2s", "--crash only applies to hearsay replay"],
  ["hunt --faults crush", '"crush"'],
  ["hunt --faults wipe", "--faults wipe requires a TypeScript node, got push"],
  ["hunt --set fanout=1..3", "--set fanout must have one value"],
  ["hunt --with [", "--with must be JSON"],
  ["replay", "replay requires --nodes"],
  ["replay --nodes 3 --crash 7@1", "--crash 7@1"],
])("%s is refused for push", async (line, message) => {
  const { code, stderr } = await hearsayHere(words(`${line} push`), emptyFolder());
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});
