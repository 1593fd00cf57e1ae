/** The short forms of settings: lists of values, crashes, mixes of programs, and the keys of jobs. */
import { describe, expect, it } from "vitest";
import { hashOf } from "../../../test/outcomes.js";
import { orRefusal } from "../../../test/made-up.js";
import { findProtocol } from "../../protocols/registry.js";
import { parseFault } from "./short-faults.js";
import { fitToCluster, looseFields } from "./fitting.js";
import { jobKey } from "./job.js";
import { checkShares, parseMix } from "./mix.js";
import { PRESETS } from "./presets.js";
import { programNotes, withRestarts } from "./programs.js";
import { checkVariants, rangeTitle, valuesText, variantsOf } from "./ranges.js";
import { parseSettings, pathText } from "./schema.js";

const REFUSED = expect.stringMatching(/^field/) as unknown;

describe("lists of values", () => {
  it("make each combination once, and the first list varies slowest", () => {
    const environment = { outages: [{ from: 1 }] };
    const same = { crash: ["1@1", "2@2"], environment };
    const variants = variantsOf({ nodes: [5, 6, 5], parameters: { a: [1, 2], b: 3 }, ...same });
    expect(variants.map(({ values }) => values.join())).toEqual(["5,1", "5,2", "6,1", "6,2"]);
    expect(variants[2]!.settings).toEqual({ nodes: 6, parameters: { a: 1, b: 3 }, ...same });
  });

  it("make up to 10,000 combinations", () => {
    const values = (length: number): number[] => Array.from({ length }, (_, index) => index);
    expect(() => checkVariants(10_000)).not.toThrow();
    expect(() => variantsOf({ nodes: values(73), parameters: { a: values(137) } })).toThrow(
      "at most 10,000 combinations, got 10,001",
    );
  });

  it.each([
    [[7], "7"],
    [[1, 2], "1 and 2"],
    [[2, 3, 4], "2 to 4"],
    [[2, 3, 5], "2, 3 and 5"],
    [[999, 1000, 1000.5, 1e5], "999, 1,000, 1000.5 and 100,000"],
    [["ring", true], "ring and true"],
  ])("%j read %s", (values, text) => {
    expect(valuesText(values)).toBe(text);
  });

  it.each([
    ["parameters.payloadBytes", "payloadBytes", "bytes"],
    ["parameters.unknown", "unknown", ""],
    ["nodes", "nodes", ""],
    ["network.topology", "network", ""],
    ["stop.maxRounds", "max-rounds", ""],
    ["clock.tickMs", "tickMs", "ms"],
  ])("of %s have a heading", (field, name, unit) => {
    expect(rangeTitle(field, findProtocol("push")!.parameters)).toEqual({ name, unit });
  });
});

it.each([
  ["17@60s", false, { from: "60s", first: 17 }],
  ["17@ 60", true, { from: 60, first: "17" }],
  ["12.5%@3", true, { from: 3, share: 0.125 }],
  ["dc:3@3", false, { from: 3, dc: 3 }],
  ["3..5@3", false, { from: 3, first: 3, count: 3 }],
  ["17@3..5", false, { from: 3, until: 5, first: 17, state: "lost" }],
  ["leader@1.5s", false, { from: "1.5s", role: "leader" }],
  ["leader@3", true, { from: 3, role: "leader" }],
  ["masters:50%@3", false, { from: 3, role: "masters", share: 0.5 }],
  ["masters:2@3", false, { from: 3, role: "masters", count: 2 }],
  ["anna@3", true, { from: 3, first: "anna" }],
  ["an-na@3", false, undefined],
  ["17", true, undefined],
])("the crash %s is an outage or is refused", (text, hasNames, outage) => {
  const place = { nodes: 20, names: hasNames ? ["anna"] : undefined, roles: ["leader"] };
  expect(parseFault("crash", text, place)).toEqual(outage);
});

it.each(["leader", "leader:50%"])("the role %s is refused as a second group", (role) => {
  const place = { nodes: 20, names: undefined, roles: ["leader"] };
  expect(parseFault("partial", `0/${role}@10s`, place)).toBeUndefined();
});

describe("programs", () => {
  it.each([
    [":0%", { share: 0 }],
    [":100%", { share: 1 }],
    [":100.5%", undefined],
    ["@0s", { fromMs: 0 }],
    ["@1s..2min", { fromMs: 1000, untilMs: 120_000 }],
    ["@1s..1s", undefined],
    ["", undefined],
  ])("are mixed by a.wasm%s, or the text is refused", (when, part) => {
    const expected = part === undefined ? REFUSED : ["a.wasm", part];
    expect(orRefusal(() => parseMix("field", `a.wasm${when}`))).toEqual(expected);
  });

  it("have shares of up to 100 % together", () => {
    const check = (share: number) => () =>
      checkShares("field", [{ share: 0.5 }, { fromMs: 5 }, { share }]);
    expect(check(0.504)).not.toThrow();
    expect(check(0.506)).toThrow("field: the shares must add up to at most 100 %, got 100.6 %");
  });

  it("lose their state in an outage, but not in a pause", () => {
    const outages = [{ from: 1 }, { from: 2, effect: "pause" }] as const;
    expect(withRestarts({ outages, churn: { session: 5 } })).toEqual({
      outages: [{ from: 1, state: "lost" }, outages[1]],
      churn: { session: 5, state: "lost" },
    });
    expect(() => withRestarts({ outages: [...outages, { from: 3, state: "kept" }] })).toThrow(
      'environment.outages[2].state must be "lost"',
    );
  });

  it("have their own timers and one thread", () => {
    const protocol = { ...findProtocol("push")!, program: {} as never };
    const notes = (settings: Parameters<typeof programNotes>[1]) =>
      orRefusal(() => programNotes(protocol, settings, () => "field"));
    expect([notes({}), notes({ clock: { timer: "periodic" } })]).toEqual([[], []]);
    expect([notes({ workers: 2 }), notes({ clock: { timer: "fresh" } })]).toEqual([
      [REFUSED],
      REFUSED,
    ]);
  });
});

it("fits zones of an earlier layer to the nodes of a later layer", () => {
  const layers = [{ network: { dcs: 4 } }, { nodes: 9, network: { racks: 3 } }];
  const isLoose = looseFields(layers.map((settings) => ({ settings })));
  expect([isLoose("network", "dcs"), isLoose("network", "racks")]).toEqual([true, false]);
  const fit = (nodes: number, network: object) =>
    fitToCluster({ nodes, network }, () => true).network;
  expect(fit(11, { dcs: 4, racks: 3 })).toEqual({ dcs: 4, racks: 2 });
  expect(fit(3, { dcs: 4, racks: 3, degree: 8 })).toEqual({ dcs: 3, racks: 1, degree: 2 });
  expect(fit(5, { racks: 9 })).toStrictEqual({ racks: 5 });
  expect(fit(3, { topology: "file", dcs: 4 })).toEqual({ topology: "file", dcs: 4 });
  const network = { dcs: 4, racks: 2 };
  expect(fitToCluster({ nodes: 3, network }, (_, name) => name === "racks").network).toEqual({
    dcs: 4,
    racks: 1,
  });
});

it("gives a job a key that changes only with settings that affect the result", () => {
  const settings = { nodes: 5, crash: ["1@1", "2@2"], parameters: { b: 1, a: 2 } };
  const key = jobKey(settings, "engine");
  // Queues and interrupted sweeps store keys.
  expect(key).toMatchInlineSnapshot(`"11ad7db57873feb16b40c22cf1acecb8"`);
  const same = { parameters: { a: 2, b: 1 }, crash: settings.crash, nodes: 5, seed: undefined };
  expect(jobKey({ ...same, name: "a", title: "b", workers: 2, observe: true }, "engine")).toBe(key);
});

it("keeps its presets, and the values that a small scenario replaces in them", () => {
  const settings = Object.values(PRESETS).map(({ summary: _, ...preset }) => preset);
  expect(hashOf(settings)).toMatchInlineSnapshot(`"3acfbadf3b"`);
});

describe("the schema of a file", () => {
  const scenario = { name: "a", protocol: "push" };
  const many = (length: number) => ({ scenarios: new Array<object>(length).fill(scenario) });
  const problemOf = (content: unknown) => orRefusal(() => parseSettings(content, pathText));

  it("accepts the shortest and the longest", () => {
    const least = { name: "a".repeat(64), answer: ["rounds"], nodes: [5], network: { file: "f" } };
    expect(problemOf({ ...scenario, ...least })).toEqual({
      scenarios: [{ ...scenario, ...least }],
    });
    expect([problemOf(many(1)), problemOf(many(1000))]).toEqual([many(1), many(1000)]);
  });

  it.each<[object, string | RegExp]>([
    [{ name: "a".repeat(65) }, /^name must be 1 to 64 characters from/],
    [many(0), "scenarios must contain at least one item, got an empty list"],
    [many(1001), "scenarios must contain at most 1000, got a list"],
    [{ nodes: [] }, "nodes must contain at least one item, got an empty list"],
    [{ title: {} }, "title must be text, got a mapping"],
    [{ title: ["a"] }, "title must be text, got a list"],
    [{ title: null }, "title must be text, got null"],
    [{ nodes: "1000" }, /^nodes must be .*, without quotes, got "1000"/],
    [{ network: { file: "" } }, 'network.file must not be empty, got ""'],
    [{ clock: { kind: 5 } }, /^clock.kind must be one of round, event, got 5/],
    [
      { clock: { tickMs: [1, -1] } },
      /^clock.tickMs\[1\] must be a number from \S+ to \S+ ms, got -1/,
    ],
    [{ trials: 1.5 }, /^trials must be a whole number from 1 to \d+, got 1.5/],
    [{ environment: { outages: [{}] } }, "environment.outages[0].from is missing"],
    [
      { environment: { outages: [{ from: 1, untl: 2 }] } },
      /untl is not a field; allowed: from, .*until/,
    ],
  ])("refuses a wrong field: case %#", (wrong, message) => {
    const problem = problemOf("scenarios" in wrong ? wrong : { ...scenario, ...wrong });
    expect(problem).toEqual(typeof message === "string" ? message : expect.stringMatching(message));
  });
});
