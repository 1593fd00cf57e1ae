/** The host of programs with nodes that are scripts: each call that a node gets, with its time, and each fault. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { settingsOf } from "../../../../bench/inline-trial.js";
import { hashOf, lineOf } from "../../../../test/outcomes.js";
import type { Program } from "../../../protocols/program.js";
import { packageRoot } from "../../../shared/artifacts.js";
import { compileWasm, wasmBackend } from "../../../kernels/backend/wasm.js";
import { runInline } from "../../../simulator/engine/inline.js";
import { prepareTrial } from "../../../simulator/engine/plan/prepare.js";
import { completeNetwork } from "../../../simulator/network/complete.js";
import { buildEnvironment, type EnvironmentSpec } from "../../../simulator/network/environment.js";
import { ProgramHost } from "./host.js";
import { programProtocol } from "./protocol.js";
import { Replay, Tape } from "./tape.js";

const ENGINE = compileWasm();
const SEED = 3;
const moduleOf = (name: string): WebAssembly.Module =>
  new WebAssembly.Module(readFileSync(join(packageRoot, "test/programs", `${name}.wasm`)));
const PROGRAM: Program = {
  file: "a.wasm",
  key: "",
  module: moduleOf("watch"),
  spreads: false,
  settings: {},
};

interface World {
  readonly program?: Partial<Program>;
  readonly nodes?: number;
  readonly periods?: number;
  readonly lossRatio?: number;
  readonly environment?: EnvironmentSpec;
  readonly observe?: boolean;
}

/** A tick is 10 ms, a period 100 ms, and a message takes 30 ms. */
function runTrial({ nodes = 3, periods = 5, observe = false, ...world }: World, tape?: Tape) {
  const protocol = programProtocol({ ...PROGRAM, ...world.program }, "a");
  const { environment } = buildEnvironment(world.environment ?? {}, {
    nodes,
    zones: undefined,
    clock: "event",
  });
  const latency = { kind: "constant", ms: 30 } as const;
  const network = { ...completeNetwork(nodes, world.lossRatio), latency, environment };
  const clock = { kind: "event", tickMs: 10, periodTicks: 10, timer: "periodic" } as const;
  const defaults = Object.entries(protocol.parameters).map(([name, spec]) => [name, spec.default]);
  const settings = {
    ...settingsOf({
      protocol: "push",
      nodes,
      network,
      clock,
      maxRounds: periods,
      untilQuiet: true,
      observe,
    }),
    protocol,
    parameters: { ...(Object.fromEntries(defaults) as object), subjects: Math.min(nodes, 35) },
  };
  const { plan, memory } = prepareTrial(settings);
  const engine = wasmBackend(ENGINE, memory);
  const host = new ProgramHost(protocol, { plan, seed: SEED }, engine, memory, tape);
  const backend = { ...engine, steps: () => host.steps };
  const { digest, series } = runInline({ settings, plan, backend, memory }, SEED, {
    reachable: Infinity,
  });
  const words = (name: string): number[] => [
    ...new Uint32Array(memory.buffer, plan.fields[name]?.at, plan.fields[name]?.count ?? 0),
  ];
  return {
    ...host.output(),
    words,
    outcome: `${digest} ${hashOf(lineOf([series, words("load"), words("calls"), words("outageHits")]))}`,
  };
}

type Call = (...args: number[]) => number;
type Api = Record<
  "send" | "set_timer" | "now" | "random" | "setting" | "report" | "log" | "abort",
  Call
>;
/** @param event "start", "inform", "timer ID" or "message FROM TEXT HOW" */
type Script = (event: string, node: number, api: Api) => unknown;

/** Runs nodes whose memory begins with the alphabet. Returns the trial, and a line for each call. */
function scripted(world: World, script: Script) {
  const calls: string[] = [];
  const tape = new Tape(0);
  tape.make = (node, imports) => {
    const api = { ...imports["hearsay_1"], ...imports["env"] } as Api;
    const memory = new WebAssembly.Memory({ initial: 2 });
    const bytes = Buffer.from(memory.buffer).fill("abcdefghijklmnopqrstuvwxyz");
    const on = (event: string): void => {
      calls.push(`${api.now() / 1000} ms, node ${node}: ${event}`);
      script(event, node, api);
    };
    const text = (at: number, length: number): string =>
      length > 9 ? `${length} bytes` : bytes.toString("latin1", at, at + length);
    const exports = {
      memory,
      buffer: (length: number) => (length === 99 ? 0 : 64),
      start: () => on("start"),
      inform: () => on("inform"),
      timer: (id: number) => on(`timer ${id}`),
      message: (from: number, at: number, length: number, how: number) =>
        on(`message ${from} ${text(at, length)} ${how}`),
    };
    return { exports };
  };
  const finished = runTrial(world, tape);
  return { ...finished, calls, whole: [...calls, finished.outcome].join("\n") };
}

describe("nodes get", () => {
  it("timers at the nearest tick, datagrams, and streams in order", () => {
    const { whole, settings, log } = scripted(
      { observe: true, program: { settings: { ab: 7 } } },
      (event, node, api) => {
        if (node !== 0) return;
        if (event === "start") {
          for (const [id, us] of [-5, 14_999, 15_000, 200_000, 1e15].entries())
            api.set_timer(id, us);
          api.log(0, api.setting(0, 2, 1) + api.setting(2, 1, 3) + api.setting(2, 1, 4));
          api.set_timer(api.random(), 300_000);
          api.set_timer(api.random(), 300_000);
        }
        if (event !== "timer 3") return;
        for (const length of [3, 0, 65_507]) api.send(1, 1, length, 0);
        for (const length of [65_508, 2]) api.send(2, 4, length, 1);
        api.send(0, 2 * 65_536 - 5, 5, 0);
        api.log(23, 3);
      },
    );
    expect(whole).toMatchSnapshot();
    expect({ settings, log }).toEqual({
      settings: { ab: 1, c: 3 },
      log: ["0.000 s node 0: abcdefghijklmn", "0.200 s node 0: xyz"],
    });
  });

  it("no timers and no streams of an earlier life", () => {
    const outages = [{ from: "130 ms", until: "140 ms", first: 1 }];
    const { whole } = scripted({ environment: { outages } }, (event, node, api) => {
      if (event === "start") api.set_timer(node, node === 0 ? 120_000 : 200_000);
      if (event === "timer 0") for (const how of [0, 1]) api.send(1, 0, 2, how);
    });
    expect(whole).toMatchSnapshot();
  });

  it("the rumor after a period, and count once when they report it", () => {
    const environment = { duplicateRatio: 0.5 };
    const { whole } = scripted(
      { program: { spreads: true }, environment, periods: 3 },
      (event, node, api) => {
        if (event !== "start") api.report(1, 0);
        if (event === "inform")
          for (const step of [1, 1, 2]) api.send((node + step) % 3, step, 4, 0);
      },
    );
    expect(whole).toMatchSnapshot();
  });

  it("a datagram twice, but the bytes of a stream once", () => {
    const { calls } = scripted({ environment: { duplicateRatio: 0.99 } }, (event, node, api) => {
      if (event === "start" && node === 0) api.set_timer(0, 200_000);
      if (event === "timer 0") for (const how of [0, 1]) api.send(1, 0, 2, how);
    });
    expect(calls.slice(4)).toEqual([0, 0, 1].map((how) => `230 ms, node 1: message 0 ab ${how}`));
  });

  it("the rumor after an early restart, and the origin counts as informed", () => {
    const outages = [{ from: "20 ms", until: "50 ms", share: 1, state: "lost" } as const];
    const world = { environment: { outages }, program: { spreads: true } };
    const { calls, words } = scripted(world, () => undefined);
    expect(calls.filter((call) => call.endsWith("inform"))).toHaveLength(1);
    expect(words("informed")[0]).not.toBe(0);
  });

  it("their start at the end of a pause, before the messages that waited", () => {
    const outages = [{ from: "0 ms", until: "250 ms", first: 1, effect: "pause" } as const];
    const { calls } = scripted({ nodes: 2, environment: { outages } }, (event, node, api) => {
      if (event === "start" && node === 0) api.send(1, 0, 2, 0);
    });
    expect(calls.slice(1)).toEqual(["250 ms, node 1: start", "250 ms, node 1: message 0 ab 0"]);
  });

  it.each<[string, EnvironmentSpec, number[]]>([
    ["after the latency", {}, [230, 230]],
    ["after a narrow uplink", { uplinkKbps: 80 }, [330, 440]],
    ["after a narrow downlink", { downlinkKbps: 80 }, [330, 440]],
    [
      "later from a slow node",
      { outages: [{ from: 0, first: 0, effect: "slow", delay: "70 ms" }] },
      [300, 300],
    ],
    ["on a stream after the handshake", { connections: "new" }, [230, 290]],
    [
      "across a cut of the other direction",
      { partitions: [{ from: 0, first: 0, direction: "in" }] },
      [230, 230],
    ],
    ["not across a cut", { partitions: [{ from: 0, first: 0, direction: "out" }] }, []],
    [
      "only on a stream when datagrams are cut",
      { partitions: [{ from: 0, first: 0, transport: "datagrams" }] },
      [230],
    ],
    [
      // The bytes sent at 100 ms are resent after a timeout of 260 ms.
      "after a cut, the stream behind the bytes that the cut held",
      { partitions: [{ from: "100 ms", until: "150 ms", first: 0 }] },
      [230, 390],
    ],
  ])("a datagram and bytes of a stream %s", (_, environment, times) => {
    const { calls } = scripted({ environment }, (event, node, api) => {
      if (event === "start" && node === 0) for (const id of [1, 2]) api.set_timer(id, id * 100_000);
      if (event === "timer 1" && environment.partitions !== undefined) api.send(1, 0, 2, 1);
      if (event === "timer 2") for (const how of [0, 1]) api.send(1, 0, 972, how);
    });
    expect(
      calls.filter((call) => call.includes("972 bytes")).map((call) => parseInt(call)),
    ).toEqual(times);
  });

  it("a new start after churn, and at their time of a rolling upgrade", () => {
    const churn = { law: "exponential", session: 2, downtime: 1 } as const;
    const mixed = [{ module: PROGRAM.module, file: "b.wasm", when: "", fromMs: 0, untilMs: 400 }];
    const script: Script = (event, _, api) => event === "start" && api.set_timer(1, 90_000);
    expect(scripted({ environment: { churn }, periods: 8 }, script).whole).toMatchSnapshot();
    expect(scripted({ program: { mixed } }, script).whole).toMatchSnapshot();
  });
});

describe("a node dies", () => {
  it.each<[keyof Api, number[], string]>([
    ["send", [3, 0, 1, 0], "send() was called for node 3, but there are only 3 nodes"],
    ["send", [-1, 0, 1, 0], "send() was called for node 4294967295, but there are only 3 nodes"],
    ["send", [1, 0, 1, 2], "send() mode must be 0 or 1, got 2"],
    ["send", [1, 0, 65_508, 0], "send() of 65508 bytes exceeds the limit of 65507"],
    ["send", [1, 0, -1, 1], "send() of 4294967295 bytes exceeds the limit of 16777216"],
    ["send", [1, 131_068, 5, 0], "send() buffer is outside the node's memory"],
    ["send", [1, -1, 5, 0], "send() buffer is outside the node's memory"],
    ["set_timer", [1, NaN], "set_timer() delay is not a number"],
    ["report", [1, 0], "report(INFORMED) requires an inform() export"],
    ["report", [2, 3], "report() was called for node 3, but there are only 3 nodes"],
    ["report", [3, -1], "report() was called for node 4294967295, but there are only 3 nodes"],
    ["report", [9, 0], "report() received unknown event 9"],
    ["abort", [0, 0, 12, 7], "abort at line 12, column 7"],
  ])("by %s of %j", (name, args, cause) => {
    const { crashes } = scripted(
      { periods: 1 },
      (_, node, api) => node === 0 && api[name](...args),
    );
    expect(crashes).toEqual([{ node: 0, ms: 0, cause: `${cause}, in start()` }]);
  });

  it("without memory for a message, and does not start again after an outage", () => {
    const environment = { outages: [{ from: 2, until: 3, first: 1, count: 2 }] };
    const { crashes, whole } = scripted({ environment }, (event, node, api) => {
      if (node === 0) return event === "start" ? api.set_timer(0, 100_000) : api.send(1, 0, 99, 0);
      return undefined;
    });
    expect(crashes).toEqual([
      { node: 1, ms: 130, cause: "buffer() has no space for a message of 99 bytes, in message()" },
    ]);
    expect(whole).toMatchSnapshot();
  });

  it("not by a broken law, which ends the trial with the last line of the log", () => {
    const breaks = (lines: number) => () =>
      scripted({}, (event, node, api) => {
        if (event === "start") return node === 0 && api.set_timer(0, 20_000);
        for (let line = 0; line < lines; line++) api.log(line, 2);
        return api.report(4, 7);
      });
    expect(breaks(0)).toThrow(
      /^node 0 reports that invariant 7 was violated after 20 ms \(seed 3\)$/,
    );
    expect(breaks(2)).toThrow(/\(seed 3\); last log: 0\.020 s node 0: bc$/);
  });
});

it("the log keeps the last 1000 lines, and 4096 bytes of a line", () => {
  const { log } = scripted({ periods: 1 }, (_, node, api) => {
    for (let line = 0; node === 0 && line <= 1000; line++) api.log(line, line < 1000 ? 1 : 5000);
  });
  expect([log.length, log[0], log[999]!.length]).toEqual([1000, "0.000 s node 0: b", 16 + 4096]);
});

describe("compiled programs", () => {
  const outages = [{ from: 12, until: 30, share: 0.2, state: "lost" }] as const;
  const rough = { lossRatio: 0.1, periods: 45, environment: { outages, duplicateRatio: 0.1 } };
  const settings = { periodMs: 200, timeoutMs: 100, fanout: 2 };

  it("keep their digests", () => {
    const lines = [
      runTrial({ ...rough, nodes: 70, observe: true, program: { settings } }),
      runTrial({
        ...rough,
        nodes: 40,
        program: { module: moduleOf("node"), spreads: true, settings },
      }),
      runTrial({
        ...rough,
        nodes: 4,
        environment: { outages },
        program: { module: moduleOf("streams") },
      }),
    ].map(({ outcome, state, instanceBytes, spreads }) =>
      lineOf({ outcome, state, instanceBytes, spreads }),
    );
    expect(lines.join("\n")).toMatchSnapshot();
  });

  it("do the same in one instance as in many, also in two shards", () => {
    const program = { module: moduleOf("node"), spreads: true, settings };
    const { outcome, state } = runTrial({ ...rough, nodes: 40, program });
    expect(runTrial({ ...rough, nodes: 40, program: { ...program, state: state! } })).toMatchObject(
      {
        outcome,
        instanceBytes: 0,
      },
    );
    expect(
      runTrial({ ...rough, nodes: 1100, program: { ...program, state: state! } }).outcome,
    ).toMatchSnapshot();
  });

  it.each([
    ["watch", false],
    ["node", true],
  ])("%s sends the same again from a tape, with starts timed apart", (name, spreads) => {
    const program = { module: moduleOf(name), spreads, settings };
    const environment = { outages: [{ from: 12, until: 20, first: 0, count: 3 }] };
    const lines = [0, 1, 2].map((node) => {
      const tape = new Tape(node);
      runTrial({ ...rough, environment, program }, tape);
      let ms = 0;
      const replay = new Replay(program.module, tape, {
        seed: SEED,
        settings,
        clock: () => (ms += 2),
      });
      replay.runTrial();
      replay.runTrial();
      expect([replay.sent, replay.startMs]).toEqual([tape.sent, 8]);
      const calls = tape.calls.map((call) => lineOf({ ...call, bytes: call.bytes.bytes }));
      return lineOf({
        messages: tape.messages,
        sent: tape.sent,
        first: calls[0],
        all: hashOf(calls.join()),
      });
    });
    expect(lines.join("\n")).toMatchSnapshot();
  });
});

it("a belief counts once, also in the second word of a node, and ends with its node", () => {
  const environment = { outages: [{ from: 3, until: 4, first: 1 }] };
  const reports = [
    [3, 34],
    [3, 34],
    [3, 2],
    [2, 5],
    [3, 1],
    [3, 33],
    [2, 33],
  ] as const;
  const believed = (periods: number): number[] =>
    scripted({ nodes: 35, periods, environment }, (event, node, api) => {
      if (event !== "start" || node !== 1 || api.now() > 100_000) return;
      for (const [kind, subject] of reports) api.report(kind, subject);
    })
      .words("downs")
      .slice(0, 6);
  expect([believed(2), believed(5)]).toEqual([
    [0, 0, 4, 4, 0, 0],
    [0, 0, 0, 0, 0, 0],
  ]);
});
