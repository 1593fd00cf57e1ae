/** Programs as nodes, through the library and the command line; README.md explains how the modules are built. */
import { execFileSync } from "node:child_process";
import { createRequire } from "node:module";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { loadProgram } from "../../src/optional/own-code/run/own-program.js";
import { recordReplay } from "../../src/optional/own-code/run/message-time.js";
import { runProtocol } from "../../src/runs/run-protocol.js";
import { runScenario } from "../../src/runs/run-scenario.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import { hearsayHere } from "../cli/in-process.js";
import { onlyInFull } from "../sample.js";

const file = (name: string): string => join(import.meta.dirname, `${name}.wasm`);
const digests = ({ arms: variants }: RunRecord): string[] =>
  variants[0]!.trials.map(({ digest }) => digest);
const mean = ({ arms: variants }: RunRecord, name: string): number | null =>
  variants[0]!.summary[name]!.mean;

let folder = "";
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "hearsay-programs-"));
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

describe("a program that spreads a rumor", () => {
  const settings = { nodes: 300, seed: 5, network: { lossRatio: 0.1 } };

  it("has a digest that depends on its seed, and not on other runs", async () => {
    const three = await runProtocol(file("node"), { ...settings, trials: 3 });
    const last = await runProtocol(file("node"), { ...settings, seed: 7, trials: 1 });
    expect(new Set(digests(three)).size).toBe(3);
    expect(digests(three)[2]).toBe(digests(last)[0]);
    expect(mean(three, "coverage")).toBe(1);
    // Every node calls another one each second. The other answers if it knows the rumor.
    expect(mean(three, "messagesPerNode")).toBeGreaterThan(4);
  });

  it("gives the same result with one instance per node as with one for all", async () => {
    const protocol = await loadProgram(file("node"));
    const settingsOf = { settings: { ...settings, protocol: protocol.id, trials: 1 } };
    const scenario = await resolveScenario([{ ...settingsOf, label: (field) => field }]).build();
    const { state, ...separate } = protocol.program!;
    expect(state).toBeDefined();
    const apart = { ...scenario, protocol: { ...protocol, program: separate } };
    expect(digests(await runScenario(apart))).toEqual(digests(await runScenario(scenario)));
  });
});

it("measures a failure detector as it measures the models", async () => {
  const crash = { nodes: 60, trials: 2, parameters: { fanout: 8 }, crash: ["17@20s"] };
  const record = await runProtocol(file("watch"), crash);
  // One of 59 others pings the node in each second, and waits for 0.5 s.
  expect(mean(record, "firstKnows")).toBeGreaterThan(300);
  expect(mean(record, "firstKnows")).toBeLessThan(4000);
  expect(mean(record, "allKnow")).toBeLessThan(8000);
  expect(mean(record, "falseAlarmsPerNodeHour")).toBe(0);
  expect(record.scenario.network["outages"]).toContain("state lost");
});

it("keeps streams ordered and complete despite loss, and closes them when their peer goes down", async () => {
  const network = {
    lossRatio: 0.2,
    latency: "uniform",
    latencyMsMin: 5,
    latencyMsMax: 300,
  } as const;
  const down = [0, 3].map((first) => ({ from: "10 s", until: "10.1 s", first }));
  const settings = { nodes: 8, trials: 2, network, stop: { maxRounds: 20 } };
  // The program ends the trial where a law is broken.
  const record = await runProtocol(file("streams"), {
    ...settings,
    environment: { outages: down },
  });
  expect(record.status).toBe("complete");
  // Each node sends 50 per second.
  expect(mean(record, "messages")).toBeGreaterThan(6500);
});

it("replays the calls of a node without the trial, to time a message", async (context) => {
  onlyInFull(context);
  for (const name of ["watch", "node", "rust"]) {
    const { replay, messages } = await recordReplay(file(name));
    expect(messages).toBeGreaterThan(500);
    // In ten minutes the node calls another one each second, and others call it.
    expect(replay.sent).toBeGreaterThan(590);
  }
});

it("gives the same digest in C, Rust, Go and TypeScript", async (context) => {
  onlyInFull(context);
  const written = await hearsayHere(["new", "program", "ts", "--from", "typescript"], folder);
  expect(written.stdout).toContain("asc node.ts -O --runtime incremental -o node.wasm");
  const compiler = createRequire(import.meta.url).resolve("assemblyscript/package.json");
  const flags = ["node.ts", "-O", "--runtime", "incremental", "-o", "node.wasm"];
  execFileSync(process.execPath, [join(dirname(compiler), "bin", "asc.js"), ...flags], {
    cwd: join(folder, "ts"),
  });
  const go = join(folder, "go.wasm");
  writeFileSync(go, brotliDecompressSync(readFileSync(`${file("go")}.br`)));
  const modules = [file("node"), file("rust"), go, join(folder, "ts", "node.wasm")];
  const left: string[] = [];
  for (const each of modules) {
    left.push(...digests(await runProtocol(each, { nodes: 30, trials: 1 })));
  }
  expect(new Set(left).size).toBe(1);
});

it("mixes programs in one network, by share and from a time on", async (context) => {
  onlyInFull(context);
  const run = async (...flags: string[]): Promise<RunRecord> => {
    const given = ["--nodes", "40", "--trials", "1", "--json", "--quiet", "--no-report", ...flags];
    const { stdout, stderr } = await hearsayHere(["run", file("watch"), ...given], folder);
    expect(stderr).toBe("");
    return JSON.parse(stdout) as RunRecord;
  };
  const alone = await run();
  const mixed = await run("--mix", `${file("faults")}:50%`);
  const late = await run("--mix", `${file("faults")}@90s`);
  const rolling = await run("--mix", `${file("faults")}@0s..2s`);
  expect(mixed.scenario.title).toContain("faults.wasm:50%");
  // The others send nothing, and answer nobody.
  expect(mean(mixed, "messages")).toBeLessThan(0.9 * mean(alone, "messages")!);
  expect(mean(mixed, "falseAlarmsPerNodeHour")).toBeGreaterThan(0);
  expect(digests(late)).toEqual(digests(alone));
  expect(mean(rolling, "messages")).toBeLessThan(0.1 * mean(alone, "messages")!);
});

it("has the defaults of its number of nodes", async () => {
  const { scenario } = await runProtocol(file("faults"), { nodes: 7, trials: 1 });
  expect(scenario.parameters).toMatchObject({ reach: 7, fault: 0 });
});

describe("faults", () => {
  const run = (name: string, ...flags: string[]): ReturnType<typeof hearsayHere> =>
    hearsayHere(["run", name, "--no-report", "--nodes", "5", "--trials", "1", ...flags], folder);
  /** A copy of the module in which a name is replaced by another of the same length. */
  function renamed(from: string, to: string): string {
    const text = readFileSync(file("node"), "latin1").replace(from, to);
    writeFileSync(join(folder, "other.wasm"), text, "latin1");
    return "other.wasm";
  }

  it("ends a node that traps, and names the place", async () => {
    const { code, stderr, stdout } = await run(file("faults"), "--set", "fault=1", "--log");
    expect(code).toBe(0);
    expect(stderr).toMatch(/seed 1: \d\.\d{3} s node 3: two seconds/);
    expect(stderr).toMatch(
      /node 3 died after \d\.\d{3} s: unreachable in lose_heart, in timer\(\)/,
    );
    expect(stdout).toMatch(/Nodes that die +1/);
    expect((await run(file("faults"), "--set", "fault=3")).stderr).toContain(
      "send() was called for node 5, but there are only 5 nodes",
    );
  });

  it("are found by check, which prints the simplest case and repeats it", async (context) => {
    onlyInFull(context);
    const fine = await hearsayHere(["check", file("watch"), "--cases", "3", "--seed", "3"], folder);
    expect(fine).toMatchObject({ code: 0, stderr: "" });
    const { code, stderr } = await hearsayHere(
      ["check", file("faults"), "--cases", "9", "--seed", "3"],
      folder,
    );
    expect(code).toBe(4);
    expect(stderr).toMatch(
      /node 8 dies after \d+ ms: .*lose_heart, in timer\(\)\s+with: {"nodes":9}\s+repeat: /,
    );
  });

  it("ends the trial for a broken law and for a call that does not return", async () => {
    const law = await run(file("faults"), "--set", "fault=4");
    expect(law.code).toBe(4);
    expect(law.stderr).toContain("node 3 reports that invariant 7 was violated");
    vi.stubEnv("HEARSAY_CALL_SECONDS", "0.5");
    const loop = await run(file("faults"), "--set", "fault=2");
    vi.unstubAllEnvs();
    expect(loop.code).toBe(4);
    expect(loop.stderr).toMatch(/node 3 did not return from timer\(\) within 0\.5 s \(call \d+\)/);
  });

  it("refuses a file that is not a program, in one line", async () => {
    const cases: [name: string, content: string, output: RegExp][] = [
      ["text.wasm", "hello", /text\.wasm is not a WebAssembly module: .*/],
      ["empty.wasm", "", /empty\.wasm is empty: did its build fail\?/],
      [".", "", /it contains a program: [\w-]+\.wasm/],
    ];
    for (const [name, content, output] of cases) {
      if (name !== ".") writeFileSync(join(folder, name), content);
      const { code, stderr } = await run(name);
      expect(stderr).toMatch(new RegExp(`^hearsay: .*${output.source}\n$`));
      expect(code).toBe(2);
    }
    const { stderr } = await run(file("node"), "--set", "periodMs=soon");
    expect(stderr).toBe('hearsay: --set periodMs must be a number, got "soon"\n');
  });

  it("refuses more nodes than fit before any node starts, and a start that does not return", async () => {
    const many = await run(file("rust"), "--nodes", "20000");
    expect(many).toMatchObject({ code: 2, stdout: "" });
    expect(many.stderr).toMatch(
      /20000 nodes of .*rust\.wasm do not fit in memory: .*; try --nodes \d+\n$/,
    );
    vi.stubEnv("HEARSAY_CALL_SECONDS", "0.2");
    const slow = await run(file("faults"), "--nodes", "77");
    vi.unstubAllEnvs();
    expect(slow.code).toBe(4);
    expect(slow.stderr).toContain("node 0 of 77 did not return from start() within 0.2 s");
  });

  it.each([
    ["hearsay_1", "hearsay_2", "uses version 2 of the node interface"],
    ["set_timer", "get_timer", "imports hearsay_1.get_timer, which is not available to nodes"],
    ["\u0006buffer", "\u0006buffet", "does not export buffer; a node must export memory, buffer"],
  ])("refuses a module with other names in one line (%s, %s)", async (from, to, message) => {
    const { code, stderr } = await run(renamed(from, to));
    expect(stderr).toContain(message);
    expect(stderr.trim().split("\n")).toHaveLength(1);
    expect(code).toBe(2);
  });
});

describe("a program with the C library", () => {
  it("prints to the log, reads simulated time, and dies by exit()", async () => {
    const args = [
      "run",
      file("prints"),
      "--nodes",
      "4",
      "--trials",
      "1",
      "--max-rounds",
      "5",
      "--log",
    ];
    const { code, stderr } = await hearsayHere(args, folder);
    expect(code).toBe(0);
    expect(stderr.split("\n").filter((line) => line.startsWith("seed"))).toEqual([
      "seed 1: 2.000 s node 0: Zürich-0: one",
      "seed 1: 2.000 s node 0: two, at 2 s, no path",
      "seed 1: 2.000 s node 0: drew acad79f0",
      expect.stringMatching(/^seed 1: node 2 died after 2.401 s: exit\(3\) in /),
    ]);
    const tables = readFileSync(join(folder, "reports", "prints.html"), "utf8")
      .match(/<th .*?<\/th>/g)!
      .join("");
    expect(tables).toContain("Messages per node");
    expect(tables).not.toMatch(/news|copies|requests/i);
  });

  it("is refused with the name of the function that replaces a missing call", async () => {
    const text = readFileSync(file("prints"), "latin1").replace("fd_write", "fd_pread");
    writeFileSync(join(folder, "reads.wasm"), text, "latin1");
    await expect(loadProgram(join(folder, "reads.wasm"))).rejects.toThrow(
      /imports fd_pread from .* __imported_wasi_snapshot_preview1_fd_pread$/,
    );
  });
});
