import { describe, expect, it } from "vitest";
import { InputError } from "../../shared/errors.js";
import { addProtocol, protocols } from "../../protocols/registry.js";
import { programProtocol } from "../../optional/own-code/programs/protocol.js";
import type { SettingsLayer } from "./layer.js";
import { resolveScenario } from "./resolve.js";

function layer(place: string, settings: SettingsLayer["settings"]): SettingsLayer {
  return { settings, label: (field) => `${place} ${field}` };
}

function refusal(...layers: SettingsLayer[]): string {
  try {
    resolveScenario(layers);
  } catch (error) {
    expect(error).toBeInstanceOf(InputError);
    return (error as InputError).message;
  }
  throw new Error("it was accepted");
}

describe("resolveScenario", () => {
  it("fills in every default", async () => {
    const scenario = await resolveScenario([layer("file", { protocol: "push-pull" })]).build();
    expect(scenario).toMatchObject({
      name: "push-pull",
      nodes: 100_000,
      seed: 1,
      trials: 5,
      backends: ["wasm", "ts"],
      workers: 1,
      stop: { coverage: 1, maxRounds: 1000 },
      observe: true,
      clock: { kind: "round", tickMs: 0, timer: "periodic" },
    });
    expect(scenario.parameters["fanout"]).toBe(1);
    expect(scenario.clock.periodTicks).toBe(scenario.protocol.roundTicks);
    expect(scenario.network.topology).toEqual({ kind: "complete", nodes: 100_000 });
  });

  it("gives a program the network and faults of a system's preset, but none of its parameters", async () => {
    // A module that has only a memory.
    const bytes = Buffer.from("AGFzbQEAAAAFAwEAAQcKAQZtZW1vcnkCAA==", "base64");
    const module = new WebAssembly.Module(bytes);
    const program = { file: "n.wasm", key: "", module, spreads: false, settings: {} };
    addProtocol(programProtocol(program, "own-node"));
    const settings = { preset: "consul-lan", nodes: 20 };
    const [own, system] = await Promise.all([
      resolveScenario([layer("file", { ...settings, protocol: "own-node" })]).build(),
      resolveScenario([layer("file", settings)]).build(),
    ]);
    expect(Object.keys(own.parameters)).toEqual(["subjects"]);
    expect(own.network.description["latency"]).toBe(system.network.description["latency"]);
  });

  it("runs an endless model for its declared length", async () => {
    const rounds = async (settings: Parameters<typeof layer>[1]): Promise<number> => {
      const scenario = await resolveScenario([layer("flags", { nodes: 8, ...settings })]).build();
      return scenario.stop.maxRounds;
    };
    expect(await rounds({ protocol: "redis-cluster", nodes: 1000 })).toBe(60);
    expect(await rounds({ protocol: "redis-cluster", stop: { maxRounds: 7 } })).toBe(7);
    expect(await rounds({ protocol: "ring-kv", nodes: 1000 })).toBe(600);
    // The length counts from the last crash.
    expect(await rounds({ protocol: "swim-basic", crash: ["3@90s"] })).toBe(150);
    // Even very long timeouts expire within the trial.
    const parameters = { heartbeatTimeout: 3_600_000 };
    expect(await rounds({ protocol: "ring-kv", parameters })).toBe(18_300);
    const endless = protocols.filter((protocol) => protocol.endless === true);
    expect(endless.filter(({ length }) => length === undefined)).toEqual([]);
  });

  it("lets later layers win, field by field", async () => {
    const lower = layer("file", {
      protocol: "push",
      nodes: 500,
      parameters: { fanout: 3 },
      stop: { coverage: 0.5, maxRounds: 7 },
      network: { topology: "ring", degree: 3, latency: "constant", latencyMs: 5, lossRatio: 0.1 },
      clock: { tickMs: 2, periodMs: 10, timer: "poisson" },
    });
    const upper = layer("flags", {
      backend: "ts",
      stop: { coverage: 0.9 },
      network: { topology: "grid", latency: "uniform", latencyMsMin: 1, latencyMsMax: 4 },
    });
    const scenario = await resolveScenario([lower, upper]).build();
    expect(scenario).toMatchObject({
      nodes: 500,
      backends: ["ts"],
      stop: { coverage: 0.9, maxRounds: 7 },
      clock: { kind: "event", tickMs: 2, periodTicks: 5, timer: "poisson" },
    });
    expect(scenario.parameters["fanout"]).toBe(3);
    // The degree of the ring and the ms of the constant latency were removed with their kinds.
    expect(scenario.network.description).toMatchObject({
      topology: "grid",
      latency: "uniform",
      latencyMsMin: 1,
      latencyMsMax: 4,
      lossRatio: 0.1,
    });
  });

  it("reduces a default number of peers for a small population, but not a value of the user", async () => {
    const file = { protocol: "swim-basic", nodes: 10, network: { latency: "round" } } as const;
    const { parameters } = await resolveScenario([layer("file", file)]).build();
    expect(parameters.subjects).toBe(10);
    const asked = layer("file", { ...file, parameters: { subjects: 32 } });
    expect(() => resolveScenario([asked])).toThrow(/subjects must be .* 1 to 10 with 10 nodes/);
  });

  it("refuses a network for nodes that find their peers themselves", () => {
    const settings = { protocol: "kad-dht", network: { topology: "cyclon" } } as const;
    expect(() => resolveScenario([layer("flags", settings)])).toThrow(
      /topology has no effect on kad-dht/,
    );
  });

  it("stops tracing by itself above 4e6 nodes", async () => {
    const build = (nodes: number): ReturnType<ReturnType<typeof resolveScenario>["build"]> =>
      resolveScenario([layer("file", { protocol: "push", nodes })]).build();
    expect((await build(4e6)).observe).toBe(true);
    expect((await build(4e6 + 1)).observe).toBe(false);
  });

  it.each<[SettingsLayer["settings"], RegExp]>([
    [{ network: { topology: "file", file: "network.csv" } }, /^network\.csv cannot be read/],
    [{ network: { dcs: 2, hosts: 3 } }, /^a\.yaml network\.hosts must be a multiple/],
    [
      { environment: { outages: [{ from: 1, first: 99 }] } },
      /^a\.yaml environment\.outages\[0\]\.first must/,
    ],
    [{ crash: ["99@1"] }, /^a\.yaml crash 99@1: first must/],
  ])(
    "names the place of a field, and leaves the name of a file alone: %j",
    async (given, message) => {
      const resolved = resolveScenario([
        layer("a.yaml", { protocol: "push", nodes: 10, ...given }),
      ]);
      await expect(resolved.build()).rejects.toThrow(message);
    },
  );

  it("names a field as in the layer that set it", async () => {
    const file = layer("file", { protocol: "push", nodes: 5, parameters: { fanout: 9 } });
    expect(refusal(file)).toBe(
      "file parameters.fanout must be a whole number from 1 to 4 with 5 nodes, got 9",
    );
    const flags = layer("flags", { parameters: { fanout: 7 } });
    expect(refusal(file, flags)).toMatch(/^flags parameters\.fanout .*, got 7$/);
    const lossy = layer("flags", { parameters: { fanout: 1 }, network: { lossRatio: 1.5 } });
    await expect(resolveScenario([file, lossy]).build()).rejects.toThrow(
      "flags network.lossRatio must be a number from 0 to 0.99, got 1.5",
    );
  });

  it.each([
    [{ protocol: "psuh" }, /^file protocol must be one of .*did you mean push\?$/],
    [{}, /^file protocol must be one of .*, got ""$/],
    [
      { protocol: "push", parameters: { fanuot: 1 } },
      /fanuot is not a parameter of push.*mean fanout/,
    ],
    [{ protocol: "push", parameters: { fanout: "many" } }, /fanout must be a whole .*got "many"$/],
    [{ protocol: "push", parameters: { toString: 1 } }, /toString is not a parameter of push/],
    [{ protocol: "push", seed: 0xffff_ffff, trials: 2 }, /seed must be .* 0 to 4294967294, got/],
    [{ protocol: "push", clock: { kind: "event", tickMs: 300 } }, /periodMs must be a multiple/],
    [
      { protocol: "push", clock: { kind: "round" }, network: { latency: "cities" } },
      /^file clock\.kind must be "event" when latency is cities/,
    ],
  ] as const)("refuses %j", (settings, message) => {
    expect(refusal(layer("file", settings))).toMatch(message);
  });
});
