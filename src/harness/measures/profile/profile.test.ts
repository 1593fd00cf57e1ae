/** From V8's samples to phases, call trees and places in the source. */
import { once } from "node:events";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { Session } from "node:inspector/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { Worker } from "node:worker_threads";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { artifact, packageRoot } from "../../../shared/artifacts.js";
import { WasmModule } from "../../../shared/wasm/module.js";
import { BuildSources } from "./build-sources.js";
import { sideBySide } from "./files.js";
import { trialSamples } from "./phases.js";
import { taskProfile } from "./side.js";
import { orHarness } from "./sources.js";
import { selfShares, type Locate } from "./stacks.js";
import { ThreadSampler } from "./threads.js";
import { sampleTrials, trialProfile } from "./trial.js";

const frameAt = (functionName: string, url: string, lineNumber = 0, columnNumber = 0) => ({
  functionName,
  url,
  lineNumber,
  columnNumber,
  scriptId: "1",
});

/** A profile of samples such as ["a b@team", 500]: a stack, with each function's file in the engine, and its µs. */
function profileOf(samples: readonly (readonly [string, number])[]): Profiler.Profile {
  const nodes = [{ id: 0, callFrame: frameAt("(root)", ""), children: [] as number[] }];
  const ids = samples.map(([stack]) =>
    stack.split(" ").reduce((parent, frame) => {
      const [name, file] = frame.split("@");
      const callFrame = frameAt(name!, file === undefined ? "" : `src/simulator/engine/${file}.ts`);
      nodes[parent]!.children.push(nodes.length);
      return nodes.push({ id: nodes.length, callFrame, children: [] }) - 1;
    }, 0),
  );
  return { nodes, startTime: 0, endTime: 0, samples: ids, timeDeltas: samples.map(([, us]) => us) };
}
const asGiven: Locate = ({ functionName: name, url }) => ({ name, file: url, line: null, url });

describe("the profile of a trial", () => {
  const lead = profileOf([
    ["(idle)", 9000],
    ["(program)", 9000],
    ["lead@team runTicks@ticks prepareMemory@ticks @team clearState@a", 100],
    ["lead@team runTicks@ticks #runWithHelpers@team @ticks runShards@a merkleUpdate", 300],
    ["(gc)", 100],
    ["lead@team runTicks@ticks #runWithHelpers@team #waitForChange@team", 200],
    ["lead@team runTicks@ticks finishTrial@ticks digest@trial-run", 50],
    ["(idle)", 9000],
  ]);
  const helper = profileOf([
    ["serve@team help@team @bit-rounds clear@trial-run", 100],
    ["serve@team help@team @ticks runShards@a merkleUpdate", 600],
    ["serve@team #waitForChange@team", 50],
  ]);
  const threads = [helper, lead, profileOf([["(idle)", 1]])];
  const profile = trialProfile([threads.map((each) => trialSamples(each, asGiven))]);

  it("has the shares of the rounds alone, and no time", () => {
    expect(profile.functions).toMatchObject([
      { name: "merkleUpdate", share: expect.closeTo(0.9) as number },
      { name: "(gc)", share: 0.1 },
    ]);
    expect(profile).not.toHaveProperty("callNs");
  });

  it("starts each stack with its phase, and puts the leading thread first", () => {
    const texts = profile.threads.map((stacks) =>
      stacks.map(({ frames, weight }) => `${frames.map(({ name }) => name).join(" ")} ${weight}`),
    );
    expect(texts).toEqual([
      [
        "(set-up) clearState 0.1",
        "(rounds) runShards merkleUpdate 0.3",
        "(rounds) (gc) 0.1",
        "(waiting) #waitForChange 0.2",
        "(digest) runTicks finishTrial digest 0.05",
      ],
      [
        "(set-up) clear 0.1",
        "(rounds) runShards merkleUpdate 0.6",
        "(waiting) #waitForChange 0.05",
      ],
    ]);
  });

  it("gives a sample in the file the time until the next one", () => {
    const { nodes, samples, timeDeltas, endTime } = profile.cpuProfiles[1]!;
    const names = samples!.map(
      (id) => nodes.find((node) => node.id === id)!.callFrame.functionName,
    );
    expect(names).toEqual(["clear", "merkleUpdate", "#waitForChange"]);
    expect([timeDeltas, endTime]).toEqual([[0, 100, 600], 750]);
  });
});

it.each([
  ["#addAndWake@team", "(waiting)"],
  ["read@results/inspection meanRate", "(set-up)"],
])("keeps %s out of the rounds", (stack, phase) => {
  const [taken] = trialSamples(profileOf([[`runTicks@ticks ${stack}`, 1]]), asGiven);
  expect(taken!.frames[0]!.name).toBe(phase);
});

it("gets a thread's profile also if it arrives while the request is still being sent", async () => {
  const worker = new Worker("setInterval(() => {}, 1000)", { eval: true });
  const sampler = new ThreadSampler();
  onTestFinished(async () => {
    vi.restoreAllMocks();
    sampler.close();
    await worker.terminate();
  });
  await once(worker, "online");
  await sampler.start();
  const post = Reflect.get(Session.prototype, "post") as (...args: unknown[]) => Promise<never>;
  // This thread loses its core after each request.
  vi.spyOn(Session.prototype, "post").mockImplementation(function (this: Session, ...args) {
    const posted = post.apply(this, args);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
    return posted;
  });
  expect(await sampler.stop()).not.toEqual([]);
});

it("joins base and head by file and name, in the times that were measured", () => {
  const side = (line: number, shares: Record<string, number>) => {
    const stacks = Object.entries(shares).map(([path, weight]) => ({
      frames: path.split(" ").map((name) => ({ name, file: "a.js", line })),
      weight,
    }));
    return {
      threads: [stacks],
      functions: selfShares(stacks),
      sampleCount: 9,
      files: ["f"],
      callNs: 7,
    };
  };
  const base = side(1, { "run old": 0.5, run: 0.4999, "run tiny": 0.0001 });
  const head = side(2, { "run added": 0.75, run: 0.25 });
  const { calls, functions } = sideBySide({ base, head }, { base: 100, head: 200 });
  expect(calls).toMatchObject([
    { name: "run", line: 2, parent: -1, totals: [100, 200] },
    { name: "added", parent: 0, totals: [0, 150] },
    { name: "old", parent: 0, totals: [50, 0] },
  ]);
  expect(functions[0]).toMatchObject({ name: "added", base: 0, head: 150 });
});

describe("the profile of a task", () => {
  const samples = (counts: Record<string, number>) =>
    Object.entries(counts).flatMap(([name, count]) => {
      const frames = [{ name, file: name.startsWith("(") ? "" : "a.js", line: null, url: "" }];
      return Array.from({ length: count }, () => ({ frames, weight: 200 }));
    });
  const main = samples({ prepare: 10, "(idle)": 90 });
  const waiting = "(waiting, or in other threads)";

  it.each([
    ["no worker", [], { [waiting]: 90, prepare: 10 }],
    ["an idle worker", [{ "(idle)": 5, "(program)": 5 }], { [waiting]: 90, prepare: 10 }],
    ["one worker", [{ a: 30, hearsay$wait: 20 }], { a: 60, [waiting]: 30, prepare: 10 }],
    ["workers in parallel", [{ a: 9 }, { b: 5, "(idle)": 5 }], { a: 60, b: 30, prepare: 10 }],
  ])("accounts for the whole call with %s", (_, workers, shares) => {
    const { functions } = taskProfile(main, workers.map(samples));
    const found = functions.map(({ name, share }) => [name, Math.round(100 * share)]);
    expect(found).toEqual(Object.entries(shares));
  });

  it("is doubted if the task waits and the sampler fell behind", () => {
    const late = (all: typeof main) => all.map((sample) => ({ ...sample, weight: 600 }));
    const profiles = [main, late(main), late(samples({ prepare: 10 }))];
    expect(profiles.map((each) => taskProfile(each, []).missesShortRuns)).toEqual([
      false,
      true,
      false,
    ]);
  });
});

describe("the functions of a build", () => {
  it("have their own names and lines in the TypeScript backend, also where there are no sources", () => {
    const bare = mkdtempSync(join(tmpdir(), "hearsay-"));
    onTestFinished(() => rmSync(bare, { recursive: true }));
    mkdirSync(join(bare, "dist"));
    for (const file of ["backend-ts.js", "backend-ts.js.map"])
      copyFileSync(artifact(file), join(bare, "dist", file));
    const lines = readFileSync(artifact("backend-ts.js"), "utf8").split("\n");
    // Many models have this function, so the bundler has numbered it.
    const at = lines.findIndex((text) => /^function onTurn\d+\(/.test(text));
    const column = lines[at]!.indexOf("(");
    const [inClone, inPackage] = [packageRoot, bare].map((root) => {
      const url = pathToFileURL(join(root, "dist", "backend-ts.js")).href;
      const frame = frameAt(lines[at]!.slice("function ".length, column), url, at, column);
      const { name, file, line } = new BuildSources({ root }).locate(frame);
      return { name, file, line };
    });
    expect(inPackage).toEqual(inClone);
    expect(inClone!.name).toBe("onTurn");
    const source = readFileSync(inClone!.file, "utf8").split("\n");
    expect(source[inClone!.line! - 1]).toContain("function onTurn(");
  });

  it("have names in the module, which a function of another module does not get", () => {
    const { functions, bytes } = new WasmModule(readFileSync(artifact("hearsay.named.wasm")));
    const { locate } = new BuildSources({ root: packageRoot, model: "pull" });
    const find = (end: string, shift = 0) => {
      const { index, body } = functions.find(({ name }) => name.endsWith(end))!;
      const offset = body.byteOffset - bytes.byteOffset + shift;
      return locate(frameAt(`wasm-function[${index}]`, "wasm://wasm/1", 0, offset));
    };
    const { file, line } = find("/merkleUpdate");
    expect(readFileSync(file, "utf8").split("\n")[line! - 1]).toContain("function merkleUpdate(");
    expect(find("/merkleUpdate").wasmIndex).toBe(
      functions.find(({ name }) => name.endsWith("/merkleUpdate"))!.index,
    );
    expect(find("/merkleUpdate", 1).name).toMatch(/^wasm-function/);
    expect(locate(frameAt("js-to-wasm:i:", "")).isHidden).toBe(true);
    expect(find("/pushAct")).toMatchObject({ name: "(tick)", file: "src/protocols/pull/steps.ts" });
  });
});

it.each([
  [100, 1, 10 + 10],
  [100, 16, 16 + 10],
  [1000, 16, 4 + 1],
])(
  "repeats a trial of %d ms that needs %d to warm up, %d times in all",
  async (ms, needed, all) => {
    let count = 0;
    const clock = vi
      .spyOn(ThreadSampler.prototype, "nowUs")
      .mockImplementation(() => 1000 * ms * count);
    onTestFinished(() => clock.mockRestore());
    const { locate } = new BuildSources({ root: packageRoot, model: "pull" });
    await sampleTrials([() => Promise.resolve(count++)], locate, needed);
    expect(count).toBe(all);
  },
);

it("samples a long first trial instead of repeating it", async () => {
  let count = 0;
  const clock = vi.spyOn(ThreadSampler.prototype, "nowUs").mockImplementation(() => 3e6 * count);
  onTestFinished(() => clock.mockRestore());
  const { locate } = new BuildSources({ root: packageRoot, model: "pull" });
  await sampleTrials([() => Promise.resolve(count++)], locate, 1, 2000);
  expect(count).toBe(1);
});

it.each([
  ["src/harness/measures/counter.ts", "(harness)"],
  ["../../../hearsay/src/harness/measures/counter.ts", "(harness)"],
  ["src/kernels/bloom.ts", "call"],
])("shows a function of %s as %s", (file, shown) => {
  expect(orHarness({ name: "call", file, line: 1, url: "" }).name).toBe(shown);
});
