/** The way from a failure to its cause and to a test, as docs/optional/debugging.md describes it. */
import { spawn, type ChildProcess } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import type { Debugger } from "node:inspector";
import { SourceMap, type SourceMapPayload } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import type { HuntResult } from "../../src/optional/hunt/records/record.js";
import { parseRecording } from "../../src/optional/microscope/records/record.js";
import type { RunRecord } from "../../src/records/run/record.js";
import { argumentsOf } from "../../src/report/command-text.js";
import { artifact, packageRoot } from "../../src/shared/artifacts.js";
import { commandsOf, words } from "../cli/examples.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { onlyInFull, sample } from "../sample.js";

const GREET = `export function greeting(id: number, starts: number): string {
  const message = { type: "hello", from: id, starts };
  return JSON.stringify(message);
}
`;

/** Each node greets its neighbour once a second. `starts` counts its starts. */
const nodeWith = (keys: string, head = ""): string => `${head}
import { createSocket } from "node:dgram";
import { greeting } from "./greet.ts";
export default { nodes: 2, within: 3, ${keys},
  start({ id, nodes, address, addressOf, disk }) {
    const starts = (disk.get("starts") ?? 0) + 1;
    disk.set("starts", starts);
    console.log(address + ":7 starts, time " + starts);
    const socket = createSocket("udp4").bind(7);
    setInterval(() => socket.send(greeting(id, starts), 7, addressOf((id + 1) % nodes)), 1000);
    return () => ({ address, starts });
  } };`;

const ONCE = 'always: { "one start": (views) => views.every((v) => v.starts === 1) }';
const CASE = "--nodes 2 --crash 1@2s..3s";

function project(node: string) {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "a.node.ts"), node);
  writeFileSync(join(cwd, "greet.ts"), GREET);
  const run = (line: string | readonly string[]) =>
    hearsayHere(typeof line === "string" ? words(line) : line, cwd);
  const failures = async (flags = CASE) => {
    const { stdout } = await run(`replay ./a.node.ts ${flags} --json --no-report`);
    return (JSON.parse(stdout) as HuntResult).failures;
  };
  return { cwd, run, failures };
}

const repeatIn = (text: string): string[] => argumentsOf(/repeat: (.*)/.exec(text)![1]!);

function link(cwd: string, name: string): void {
  mkdirSync(join(cwd, "node_modules"), { recursive: true });
  const target = name === "hearsay" ? packageRoot : join(packageRoot, "node_modules", name);
  symlinkSync(target, join(cwd, "node_modules", name), "junction");
}

/**
 * Starts Node.
 * @returns all that it has printed so far
 */
function started(args: readonly string[], cwd: string, env = {}): [ChildProcess, () => string] {
  const own = Object.entries(process.env).filter(([name]) => !name.startsWith("VITEST"));
  const child = spawn(process.execPath, args, { cwd, env: { ...Object.fromEntries(own), ...env } });
  onTestFinished(() => void child.kill("SIGKILL"));
  let text = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (part) => (text += part));
  return [child, () => stripVTControlCharacters(text)];
}

it("docs/optional/debugging.md shows what its commands print, and its fix mends its case", async (context) => {
  onlyInFull(context);
  const cwd = emptyFolder();
  const commands = commandsOf("docs/optional/debugging.md");
  const run = (part: RegExp) => hearsayHere(words(commands.find((line) => part.test(line))!), cwd);
  await run(/^new node/);
  const page = readFileSync(join(packageRoot, "docs/optional/debugging.md"), "utf8");
  const shown = [...page.matchAll(/^```text\n(.*?)\n```$/gms)].flatMap(([, text]) =>
    text!.split("\n"),
  );
  expect((await run(/--trace/)).stdout.split("\n")).toEqual(expect.arrayContaining(shown));
  const file = join(cwd, "election.node.ts");
  const fixed = readFileSync(file, "utf8").replace(
    /(await save\(from\);[^]*?)(votedFor = from;)/,
    "$2\n$1",
  );
  writeFileSync(file, fixed);
  expect((await run(/--keep/)).code).toBe(0);
});

describe("a replay", () => {
  it("prints the log or all events, with names for addresses, and keeps its case once", async (context) => {
    onlyInFull(context);
    const { cwd, run } = project(nodeWith(ONCE));
    const first = await run(`replay ./a.node.ts ${CASE} --log --keep --microscope`);
    expect(first.code).toBe(4);
    expect(first.stdout).toContain("3.000 s node 1: node-1:7 starts, time 2\n");
    expect(first.stdout).toContain("node 1: { address: 'node-1', starts: 2 }");
    expect(first.stdout).toContain("Added the case to a.node.failures.json");
    const file = readdirSync(join(cwd, "reports")).find((name) => name.endsWith(".jsonl"))!;
    const { events } = parseRecording(file, readFileSync(join(cwd, "reports", file), "utf8"));
    const json = { type: "hello", from: 0, starts: 1 };
    expect(events.filter((event) => "message" in event && event.from === 0)).toMatchObject([
      { at: 1000, kind: "hello", port: 7, bytes: 36, json },
      { at: 2000, json, lost: "at its receiver" },
      { at: 3000, json },
    ]);
    const second = await run(`replay ./a.node.ts ${CASE} --trace --keep --no-report`);
    expect(second.stdout).toContain(`ms  node 1 gets from 0: ${JSON.stringify(json)}\n`);
    expect(second.stdout).toContain("2,000 ms  fault: node 1 crashes. It restarts at 3 s\n");
    expect(second.stdout).toContain("already contains this case");
    const hunted = await run("hunt ./a.node.ts --fail-fast --no-report");
    expect(hunted.stdout).toContain("has 1 failure in 1 kept case");
  });

  it("traces a datagram as often as its node reads it", async () => {
    const { run } = project(`import { createSocket } from "node:dgram";
      export default { nodes: 2, within: 2, always: { any: () => true },
        start({ id }) {
          const socket = createSocket("udp4").bind(7);
          socket.on("message", (bytes) => console.log(String(bytes)));
          for (const [text, port, at] of id === 0 ? [["early", 7, 1], ["stray", 8, 1200], ["add", 7, 1500]] : [])
            setTimeout(() => socket.send(text, port, "node-1"), at);
        } };`);
    const { stdout } = await run(
      "replay ./a.node.ts --nodes 2 --latency 10ms --duplicate 99%@1s..2s --trace --no-report",
    );
    expect(stdout.match(/node \d (sends|gets|prints).*/g)).toEqual([
      "node 0 sends to 1 (lost, port 7 is closed): early",
      "node 0 sends to 1 (lost, port 8 is closed): stray",
      "node 0 sends to 1: add",
      "node 1 gets from 0: add",
      "node 1 gets from 0 (duplicate): add",
      "node 1 prints: add",
      "node 1 prints: add",
    ]);
  });

  it("tells a refused connection from a lost one", async () => {
    const { run } = project(`import { connect, createServer } from "node:net";
      export default { nodes: 4, within: 2, always: { any: () => true },
        start({ id }) {
          if (id !== 3) createServer().listen(80);
          for (const peer of id === 0 ? [1, 2, 3] : [])
            setTimeout(() => connect(80, "node-" + peer).on("error", () => {}), 2500 + peer);
        } };`);
    const { stdout } = await run(
      "replay ./a.node.ts --nodes 4 --kill 1@2s..3s --crash 2@2s..3s --trace --no-report",
    );
    expect(stdout.match(/node 0 sends.*/g)!.slice(0, 3)).toEqual([
      "node 0 sends to 1 on connection 1 (refused, port 80 is closed): TCP open",
      "node 0 sends to 2 on connection 2 (lost): TCP open",
      "node 0 sends to 3 on connection 3: TCP open",
    ]);
    expect(stdout).toContain("node 0 gets from 3 on connection 3: TCP reset");
  });

  it("through check has the content of a message that is lost as it leaves", async () => {
    const { run } = project(nodeWith(ONCE));
    const { stdout } = await run(
      "replay ./a.node.ts --compare --nodes 2 --crash 1@2s..3s --partition 0@1s..2s --trace --no-report",
    );
    expect(stdout).toContain('node 0 sends to 1 (lost): {"type":"hello","from":0,"starts":1}');
  });
});

it("the microscope names the arrows of HTTP, and knows the request that changed a view", async () => {
  const { cwd, run } = project(`import { createServer } from "node:http";
    export default { nodes: 2, within: 3, always: { calm: (views) => views.every((v) => v.calls === 0) },
      start({ id, addressOf }, calls = 0) {
        createServer((_, response) => response.end(String(++calls))).listen(80);
        if (id === 0) setTimeout(() => fetch("http://" + addressOf(1) + "/<b>?x=1", { method: "PUT" }), 1500);
        return () => ({ calls });
      } };`);
  await run("replay ./a.node.ts --nodes 2 --latency 10ms --microscope --no-report");
  const [file = ""] = readdirSync(join(cwd, "reports"));
  const { events } = parseRecording(file, readFileSync(join(cwd, "reports", file), "utf8"));
  const messages = events.filter((event) => "message" in event);
  const request = messages.find(({ kind }) => kind === "PUT /%3Cb%3E")!;
  expect(messages[0]).toMatchObject({ kind: "TCP open", port: 80 });
  expect(messages.find(({ kind }) => kind === "HTTP 200")!.after).toBe(request.message);
  expect(events.findLast((event) => "knows" in event)).toMatchObject({
    knows: { calls: 1 },
    after: request.message,
  });
});

describe("a law that asserts", () => {
  const deep = "views.map((v) => v.starts), views.map(() => 1)";

  it.each(
    sample(
      [
        [
          'import assert from "node:assert/strict";',
          `{ assert.deepEqual(${deep}); }`,
          "Expected values",
        ],
        ['import { deepEqual } from "node:assert";', `deepEqual(${deep}, "again")`, "again"],
        [
          'import { expect } from "vitest";',
          "expect(views.map((v) => v.starts)).toEqual(views.map(() => 1))",
          "expected [ 1, 2 ]",
        ],
      ],
      1,
    ),
  )("keeps its name, message, diff and views: %s", async (head, body, message) => {
    const { cwd, failures } = project(nodeWith(`always: { once: (views) => ${body} }`, head));
    link(cwd, "vitest");
    const [failure] = await failures();
    expect(failure).toMatchObject({ kind: "always", law: "once", at: 3100 });
    expect(failure!.views![1]).toContain("starts: 2");
    expect(failure!.assertion![0]).toContain(message);
    expect(failure!.assertion!.join("\n")).toMatch(/\n\+ +2\n- +1\n[^]*\nat a\.node\.ts:4:\d+$/);
  });

  it("takes each node's copy of a class for the same class", async () => {
    const node = `import assert from "node:assert/strict";
      import { isDeepStrictEqual } from "node:util";
      class Entry { term = 1; self = this; }
      class Other { term = 1; self = this; }
      export default {
        start({ id }) {
          const view = { log: [new Entry()], byKey: new Map([["a", new Set([new Entry()])]]), url: new URL("http://a") };
          if (id === 1) setTimeout(() => (view.url.port = "1"), 3000 - (Date.now() % 1000));
          return () => view;
        },
        always: {
          own: ([{ log }]) => { assert.deepEqual(log, [new Entry()]); assert.notDeepEqual(log, [new Other()]); },
          logs: (views) => views.every(({ log }) => isDeepStrictEqual(log, views[0].log)),
          same: (views) => views.forEach((view) => assert.deepEqual(view, views[0])),
        } };`;
    expect(await project(node).failures("--nodes 2")).toMatchObject([{ law: "same", at: 3100 }]);
  });

  it("reads the true time, also while the clock of node 0 is wrong", async () => {
    const node = `export default { start: () => () => Date.now(),
      always: { ahead: ([own]) => own - Date.now() !== 7000 } };`;
    expect(await project(node).failures("--nodes 2 --skew 0:+7s@1s..2s")).toMatchObject([
      { law: "ahead", at: 1100 },
    ]);
  });

  it("is only false in eventually, and a law that returns nothing is no pass", async (context) => {
    onlyInFull(context);
    const head = 'import assert from "node:assert";';
    const late = 'eventually: { once(views) { assert.ok(views[1]?.starts === 1, "twice"); } }';
    expect(await project(nodeWith(late, head)).failures()).toMatchObject([
      { kind: "stuck", law: "once", assertion: ["twice", expect.stringContaining("a.node.ts")] },
    ]);
    const forgetful = "always: { once: (views) => { views.every((v) => v.starts === 1); } }";
    expect(await project(nodeWith(forgetful, head)).failures()).toMatchObject([
      { kind: "error", law: expect.stringContaining('always "once" must return true or false') },
    ]);
  });
});

describe("a failure outside a hunt", () => {
  it("of run has its own log, and a line that repeats it", async (context) => {
    onlyInFull(context);
    const { run } = project(nodeWith(ONCE));
    const { code, stderr } = await run(
      `run ./a.node.ts ${CASE} --seed 8 --preset lan-dc --log --no-report`,
    );
    expect(code).toBe(4);
    expect(stderr).toContain("seed 8: 3.000 s node 1: node-1:7 starts, time 2\nhearsay: invariant");
    expect(stderr).not.toMatch(/seed 9|wasm/);
    const again = await run([...repeatIn(stderr), "--no-report", "--log"]);
    const log = (text: string) => text.match(/\d\.\d{3} s node .*/g);
    expect([again.code, log(again.stdout)]).toEqual([4, log(stderr)]);
  });

  it.for([
    "run ./a.node.ts --max-rounds 20 --trials 1",
    "run ./a.node.ts --max-rounds 20 --nodes 2,3",
    "check ./a.node.ts --seed 1 --cases 1",
  ])("is repeated later than a hunt would look: %s", async (line, context) => {
    onlyInFull(context);
    const { run } = project(nodeWith("always: { young: () => performance.now() < 15_000 }"));
    const { stderr } = await run(`${line} --no-report`);
    const repeat = repeatIn(stderr);
    expect(repeat[0]).toBe("replay");
    expect((await run([...repeat, "--no-report"])).stdout).toContain(
      'invariant "young" was violated',
    );
  });
});

it("a run plots the gauges of a node, and its conditions are no share of the nodes", async () => {
  const keys = `gauges: { "starts of all": (views) => views.reduce((sum, v) => sum + v.starts, 0) },
    eventually: { two: (views) => views.length === 2 }`;
  const { cwd, run } = project(nodeWith(keys));
  const { stdout } = await run(`run ./a.node.ts ${CASE} --trials 2 --json --quiet`);
  const { metrics, series } = (JSON.parse(stdout) as RunRecord).arms[0]!.trials[0]!;
  expect(metrics["startsOfAll"]).toBe(3);
  expect(JSON.stringify(series)).toMatch(/"startsOfAll":\[[^\]]*2,1,[^\]]*1,3,/);
  const page = readFileSync(
    join(
      cwd,
      "reports",
      readdirSync(join(cwd, "reports")).find((name) => /^a.*html$/.test(name))!,
    ),
    "utf8",
  );
  expect(page).toContain("Starts of all, by simulated time");
  expect(page).toContain("Trials in which two");
  expect(page).not.toMatch(/odes where|--backend both|one backend/);
});

/** An answer or an event of the inspector's protocol. */
interface Received {
  readonly id?: number;
  readonly result: unknown;
  readonly method?: string;
  readonly params: Debugger.ScriptParsedEventDataType & Debugger.PausedEventDataType;
}

it("a breakpoint binds in the node's own file, once for each call, and time stands still", async (context) => {
  onlyInFull(context);
  const { cwd } = project(nodeWith(ONCE));
  const args = ["--inspect-brk=127.0.0.1:0", artifact("cli", "main.js"), "replay", "./a.node.ts"];
  const [child, printed] = started([...args, ...words(CASE)], cwd, { HEARSAY_CALL_SECONDS: "0.2" });
  await expect.poll(printed).toMatch(/ws:\S+\s/);
  const socket = new WebSocket(/ws:\S+/.exec(printed())![0]);
  await new Promise((resolve) => (socket.onopen = resolve));
  const answers: ((result: never) => void)[] = [];
  const ask = <T>(method: string, params = {}) =>
    new Promise<T>((resolve) =>
      socket.send(JSON.stringify({ id: answers.push(resolve), method, params })),
    );
  const source = pathToFileURL(join(cwd, "greet.ts")).href;
  const stops: string[] = [];
  let script: Pick<Debugger.ScriptParsedEventDataType, "scriptId" | "sourceMapURL"> = {
    scriptId: "",
  };

  /** What a debugger does before a script with a source map runs. */
  async function bind(): Promise<void> {
    const payload = JSON.parse(atob(script.sourceMapURL!.split(",")[1]!)) as SourceMapPayload;
    expect(payload.sourcesContent[payload.sources.indexOf(source)]).toBe(GREET);
    const map = new SourceMap(payload);
    const lineNumber = Array.from({ length: 500 }, (_, line) => line).find((line) => {
      const entry = map.findEntry(line, 2);
      return "originalLine" in entry && entry.originalSource === source && entry.originalLine === 2;
    });
    await ask("Debugger.setBreakpoint", { location: { scriptId: script.scriptId, lineNumber } });
  }

  async function stop(callFrameId: string): Promise<void> {
    const read = async (expression: string) =>
      (
        await ask<{ result: { value: unknown } }>("Debugger.evaluateOnCallFrame", {
          callFrameId,
          expression,
        })
      ).result.value;
    const before = await read("Date.now()");
    // Longer than a call may take.
    if (stops.length === 0) await new Promise((resolve) => setTimeout(resolve, 500));
    stops.push(`${String(await read("message.from"))} ${(await read("Date.now()")) === before}`);
  }

  let isBound = false;
  socket.onmessage = async ({ data }) => {
    const { id, result, method, params } = JSON.parse(String(data)) as Received;
    if (id !== undefined) answers[id - 1]!(result as never);
    if (method === "Debugger.scriptParsed" && params.sourceMapURL!.startsWith("data:"))
      script = params;
    if (method !== "Debugger.paused") return;
    if (params.hitBreakpoints?.[0] !== undefined) await stop(params.callFrames[0]!.callFrameId);
    else if (script.scriptId !== "" && !isBound) {
      isBound = true;
      await bind();
    }
    await ask("Debugger.resume");
  };
  await ask("Debugger.enable");
  await ask("Debugger.setInstrumentationBreakpoint", {
    instrumentation: "beforeScriptWithSourceMapExecution",
  });
  await ask("Runtime.runIfWaitingForDebugger");
  await expect.poll(printed).toContain("Waiting for the debugger to disconnect");
  socket.close();
  await expect.poll(() => child.exitCode).toBe(4);
  expect(printed()).toContain('invariant "one start" was violated');
  // Node 0 greets at 1, 2 and 3 s. Node 1 does once before its crash.
  expect(stops).toEqual(["0 true", "1 true", "0 true", "0 true"]);
});

it("the test of `new node` runs again in watch mode after an edit of a file that the node imports", async (context) => {
  onlyInFull(context);
  const cwd = emptyFolder();
  for (const name of ["hearsay", "vitest"]) link(cwd, name);
  await hearsayHere(["new", "node", "a"], cwd);
  // The starter's own test, for a node whose second file is loaded only when it starts.
  writeFileSync(join(cwd, "limit.ts"), "export const limit = 99;");
  writeFileSync(join(cwd, "main.ts"), 'export * from "./limit.ts";');
  writeFileSync(
    join(cwd, "a.node.ts"),
    `import { createSocket } from "node:dgram";
    export default { nodes: 2, within: 1, always: { small: (views) => views.every(Boolean) },
      async start({ id, addressOf }) {
        const { limit } = await import("./main.ts");
        const socket = createSocket("udp4").bind(1);
        setInterval(() => socket.send("hi", 1, addressOf(1 - id)), 500);
        return () => id < limit;
      } };`,
  );
  const [, printed] = started(
    [join(packageRoot, "node_modules/vitest/vitest.mjs"), "--watch"],
    cwd,
  );
  await expect.poll(printed).toMatch(/1 passed[^]*Waiting for file changes/);
  writeFileSync(join(cwd, "limit.ts"), "export const limit = 1;");
  await expect.poll(printed).toMatch(/RERUN[^]*invariant "small" was violated/);
});
