/**
 * The functions of every declaration, called with made-up settings, cells, series and rows. No trial is run. The
 * snapshot has the values for the defaults, and a digest for each function. After an intended change, run it with -u.
 */
import { describe, expect, it } from "vitest";
import { ALARM_TOTALS } from "../simulator/metrics/totals.js";
import { Random, EDGES } from "../../test/random.js";
import { hashOf } from "../../test/outcomes.js";
import { madeUpParameters, orRefusal } from "../../test/made-up.js";
import { fieldBytes, type FieldSpec } from "../shared/memory/layout.js";
import { readersOf } from "../simulator/engine/memory/node-state.js";
import type { Measures, NodeState, Protocol, ProtocolSettings } from "./protocol.js";
import { protocols } from "./registry.js";
import { reasonsOf } from "../../test/limitations.js";

const SETTINGS = 150;
const CELLS = 48;
const SERIES = 120;
const ROWS = 90;

/** The first settings have the defaults and 1000 nodes. */
function settingsOf(protocol: Protocol, count: number): ProtocolSettings[] {
  const random = new Random("settings");
  return madeUpParameters(protocol, count).map((parameters, index) => {
    const isUsual = index === 0;
    const clock = protocol.clocks[index % protocol.clocks.length]!;
    // Limits often compare the number of nodes with a parameter.
    const near = Math.round(random.oneOf([2, ...Object.values(parameters)])) + random.below(3) - 1;
    const sizes = [random.size(2, 100), random.size(2, 100_000), random.size(2, 1e9), near];
    const nodes = isUsual ? 1000 : Math.min(1e9, Math.max(2, random.oneOf(sizes)));
    const events = {
      periodTicks: isUsual ? 1000 : random.size(1, 100_000),
      ticksPerMs: isUsual ? 1 : random.oneOf([1, 1, 0.1, 2, 10]),
      delayTicksMax: isUsual ? 50 : random.size(1, 100_000),
    };
    const rounds = { periodTicks: protocol.roundTicks, ticksPerMs: 1, delayTicksMax: 1 };
    const degree = isUsual ? 8 : random.size(1, 200);
    const isGraph = protocol.needsLinks === true || index % 4 > 1;
    return {
      nodes,
      parameters,
      clock,
      ...(clock === "round" ? rounds : events),
      shards: isUsual ? 1 : random.size(1, 256),
      edges: isGraph ? nodes * Math.min(degree, nodes - 1) : 0,
      observe: index % 5 === 1,
    };
  });
}

/** The first settings with each number of nodes that is near a limit. */
function nearLimits(usual: ProtocolSettings): ProtocolSettings[] {
  const degree = usual.edges / usual.nodes;
  const sizes = [...EDGES, 5000, 200_000].flatMap((nodes) => [nodes, nodes + 1]);
  return sizes.map((nodes) => ({ ...usual, nodes, edges: degree * nodes }));
}

/** The value of each function of the settings, by name. Texts for people are left out. */
function valuesAt(protocol: Protocol, settings: ProtocolSettings) {
  const { parameters, nodes, delayTicksMax } = settings;
  const { payloadWords, dies } = protocol;
  return {
    fields: protocol.fields(settings).map(({ meaning: _, ...field }) => field),
    traffic: orRefusal(() => protocol.traffic(settings)),
    wireBytes: protocol.wireBytes(parameters),
    payloadWords: typeof payloadWords === "number" ? payloadWords : payloadWords(parameters, nodes),
    linkWords: protocol.linkWords?.(parameters, nodes),
    timerTicks: protocol.timerTicks?.(settings),
    periodMs: protocol.periodMs?.(parameters),
    leadMs: protocol.leadMs?.(parameters, settings.periodTicks),
    length: protocol.length?.(parameters),
    dies: typeof dies === "function" ? dies(parameters) : dies,
    rests: protocol.rests?.(parameters),
    outsideDomain: reasonsOf(protocol, { nodes, parameters, cutMs: 10 * delayTicksMax }),
  };
}

const TEXTS = ["title", "summary", "source", "follows", "description", "meaning", "says"];

/** The declaration without its functions, and without its texts for people. */
function dataOf(protocol: Protocol): string {
  return JSON.stringify(protocol, (name, value: unknown) =>
    TEXTS.includes(name) ? undefined : value,
  );
}

/** Cells that are empty, small, round, rare or of any size. Small and round values are often equal. */
function cellsOf({ cells }: Measures, random: Random, index: number): number[] {
  const value = [
    () => (index < 8 ? 0 : random.below(2)),
    () => random.below(4),
    () => random.oneOf([0, 1, 2, 5, 10, 50, 99, 100, 1000]),
    () => (random.below(20) === 0 ? random.size(1, 10_000) : 0),
    () => random.size(0, 1e6),
    () => 1 + random.below(1000),
  ][index % 6]!;
  // The first cells are totals, by which other cells are divided.
  return cells.map((_, cell) => (index % 12 === 3 && cell < 8 ? random.size(1, 200) : value()));
}

function derivedOf(protocol: Protocol, measures: Measures) {
  const random = new Random("cells");
  return settingsOf(protocol, CELLS).map(({ nodes, parameters }, index) => {
    const cells = cellsOf(measures, random, index);
    // At the start of a trial both are the same array.
    const first = index % 5 === 2 ? cells : cellsOf(measures, random, index + 1);
    return measures.derive(cells, first, { nodes, parameters: Object.values(parameters) });
  });
}

/** Many measures need series that end at 0, at 1, or at the same value as another series. */
function seriesOf(name: string, random: Random, index: number): number[] {
  const length = [1, 2, 3, 6, 11, 24, 41][index % 7]!;
  const isShare = /share/i.test(name);
  const end = random.oneOf([0, 1, 1, 3, 3, 3, 3, 17.5]);
  const last = isShare ? Math.min(1, end) : end;
  const small = (): number => (isShare ? random.below(5) / 4 : random.below(4));
  const wide = (): number => random.size(0, 1e6) / 10 ** random.below(13);
  const values = Array.from({ length: length - 1 }, index % 5 === 4 ? wide : small);
  if (index % 5 >= 3) return [...values, index % 2 === 0 ? last : wide()];
  const rising = values.map((value) => Math.min(value, last)).sort((a, b) => a - b);
  return [...rising, last];
}

function summariesOf(measures: Measures, names: readonly string[]) {
  const all = names.map((name) => ({ name, random: new Random(name) }));
  return Array.from({ length: SERIES }, (_, index) => {
    const series = all.map(({ name, random }) => [name, seriesOf(name, random, index)] as const);
    return measures.summary(Object.fromEntries(series));
  });
}

/** States of a node in a small trial. Their words are small numbers, or have any bits. */
function statesOf(protocol: Protocol): NodeState[] {
  const random = new Random("rows");
  return settingsOf(protocol, ROWS).flatMap((given, index) => {
    const nodes = random.oneOf([5, 7, 32, 33, 70]);
    const { parameters } = given;
    const settings = { ...given, nodes, shards: 1, edges: 4 * nodes };
    const fields = protocol.fields(settings);
    const words = Array.from({ length: 251 }, () =>
      random.below([2, 3, 2 ** 32, 4, 2][index % 5]!),
    );
    const memory = new Map<string, Uint32Array | Float64Array>();
    const values = (name: string): ArrayLike<number> => {
      if (!memory.has(name))
        memory.set(
          name,
          madeUpField(
            fields.find((field) => field.name === name)!,
            words,
          ),
        );
      return memory.get(name)!;
    };
    const node = random.below(index % 2 === 0 ? 5 : nodes);
    const sizes = orRefusal(() => protocol.sizes?.(settings) ?? []);
    if (typeof sizes === "string") return [];
    const plan = { nodes, sizes, protocolId: protocol.id, fields: {}, protocolFields: [] };
    return {
      node,
      nodes,
      parameters,
      tracked: [0, 2, 4],
      ...readersOf(protocol.model, plan, node, values),
    };
  });
}

/** Only the start of a large field is filled. */
function madeUpField(field: FieldSpec, words: readonly number[]): Uint32Array | Float64Array {
  const isReal = field.type === "f64";
  const values = isReal
    ? new Float64Array(field.count)
    : new Uint32Array(Math.ceil(fieldBytes(field) / 4));
  for (let at = 0; at < Math.min(values.length, 20_000); at++) {
    values[at] = isReal ? (words[at % words.length]! % 4) / 8 : words[at % words.length]!;
  }
  return values;
}

describe.each(protocols)("the declaration of $id", (protocol) => {
  it("has defaults and values to tune within their ranges", () => {
    for (const [name, spec] of Object.entries(protocol.parameters)) {
      const { min, max, integer, choices, tunable = [] } = spec;
      const isOutside = (value: number): boolean =>
        value < min || value > max || (integer && !Number.isInteger(value));
      expect([spec.default, ...tunable].filter(isOutside), name).toEqual([]);
      if (choices !== undefined) expect([min, max], name).toEqual([0, choices.length - 1]);
    }
  });

  it("computes memory, traffic and times", () => {
    const sampled = settingsOf(protocol, SETTINGS);
    const all = [...sampled, ...nearLimits(sampled[0]!)].map((each) => valuesAt(protocol, each));
    const counts = all.flatMap(({ fields, payloadWords, linkWords = 0 }) => [
      ...fields.map(({ count }) => count),
      payloadWords,
      linkWords,
    ]);
    expect(counts.filter((count) => !Number.isInteger(count) || count < 0)).toEqual([]);
    const bounds = all.flatMap(({ traffic }) =>
      typeof traffic === "string" ? [] : [traffic.perTick, traffic.inFlight],
    );
    expect(bounds.filter((bound) => !Number.isFinite(bound) || bound < 0)).toEqual([]);

    const usual = all[0]!;
    const bytes = usual.fields.reduce((sum, each) => sum + fieldBytes({ ...each, meaning: "" }), 0);
    const lines = (Object.keys(usual) as (keyof typeof usual)[]).flatMap((name) => {
      const digest = hashOf(all.map((values) => values[name]));
      const value = name === "fields" ? `${bytes} bytes` : JSON.stringify(usual[name] ?? null);
      const isConstant = digest === hashOf(all.map(() => usual[name]));
      if (isConstant && usual[name] === undefined) return [];
      return `${name} ${value.replaceAll('"', "")}${isConstant ? "" : ` ${digest}`}`;
    });
    expect([`data ${hashOf(dataOf(protocol))}`, ...lines].join("; ")).toMatchSnapshot();
  });

  const { measures, knows } = protocol;
  if (measures === undefined && knows === undefined) return;

  it("reads cells, series and rows", () => {
    const digests: string[] = [];
    if (measures !== undefined) {
      const derived = derivedOf(protocol, measures);
      const summaries = summariesOf(measures, [...new Set(derived.flatMap(Object.keys))]);
      const reported = new Set(summaries.flatMap(Object.keys));
      // The simulator derives a total of alarms from the same count as their rate.
      for (const [rate, total] of Object.entries(ALARM_TOTALS))
        if (reported.has(measures.named?.[rate]?.from ?? "")) reported.add(total);
      const named = Object.entries(measures.named ?? {}).map(([name, { from = name }]) => from);
      expect(named.filter((name) => !reported.has(name))).toEqual([]);
      digests.push(`derive ${hashOf(derived)}`, `summary ${hashOf(summaries)}`);
    }
    if (knows !== undefined) digests.push(`knows ${hashOf(statesOf(protocol).map(knows))}`);
    expect(digests.join("; ")).toMatchSnapshot();
  });
});
