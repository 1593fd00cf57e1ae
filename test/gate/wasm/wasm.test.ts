/** `hearsay wasm` with simulated processes: the record, and all that is printed of it. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { crossing, fitBoundary } from "../../../src/harness/wasm/boundary-fit.js";
import { createContext } from "../../../src/cli/frame/context.js";
import { SYSTEM, type Host } from "../../../src/cli/frame/host.js";
import { writeWasm } from "../../../src/cli/new/wasm.js";
import { runFunction } from "../../../src/cli/wasm/function.js";
import { runWasm, type Sampler, type WasmFlags } from "../../../src/cli/wasm/wasm.js";
import type { Reply, Request } from "../../../src/harness/tasks/processes/messages.js";
import type { Stack } from "../../../src/harness/measures/profile/stacks.js";
import type { Child } from "../../../src/harness/tasks/processes/pair.js";
import type { SurveyReply } from "../../../src/harness/tasks/wasm/messages.js";
import { sharesOf } from "../../../src/harness/tasks/wasm/survey.js";
import { variantsOf } from "../../../src/harness/wasm/variants.js";
import {
  breakEvenOf,
  functionAnswer,
  rangeFacts,
} from "../../../src/report/documents/wasm/function-answer.js";
import { TrialFailure } from "../../../src/shared/errors.js";
import { inPlace, Simulation } from "../simulated.js";
import { wasmContent } from "../../../src/report/documents/wasm/document.js";
import { boundaryCharts, boundaryFinding } from "../../../src/report/documents/wasm/charts.js";
import { boundaryTable } from "../../../src/report/documents/wasm/tables.js";
import {
  WASM_PHASES,
  type Boundary,
  type ModuleSize,
  type WasmRecord,
} from "../../../src/records/wasm/record.js";
import { briefLines, contentLines, partLines } from "../../content-lines.js";
import { terminalText } from "../../terminal.js";
import { renderBlocks } from "../../../src/report/formats/terminal.js";
import { table } from "../../../src/report/content.js";
import { PassThrough } from "node:stream";
import { stacksWithCopying } from "./stacks.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-wasm-"));
afterAll(() => rmSync(folder, { recursive: true }));

function sizeOf(file: string, growth: number): ModuleSize {
  const functions = Array.from({ length: 22 }, (_, at) => ({
    name: at === 1 ? null : `f${at}`,
    bytes: 900 - 9 * at + growth * at * (-1) ** at,
  }));
  const sections = [
    { name: "code", bytes: 7000 + growth },
    { name: "custom", bytes: 5 },
    { name: "custom", bytes: 6 },
    { name: `own${growth}`, bytes: 9 },
  ];
  return {
    file,
    rawBytes: 9000 + growth,
    gzipBytes: 4000 - growth,
    brotliBytes: 3000,
    sections,
    functions: functions.slice(growth),
  };
}

const nsOf = (variant: string, bytes: number): number =>
  variant === "wasm" ? 900 + bytes / 4 : 200 + bytes;

interface World {
  /** The number of requests before Ctrl-C, and before TypeScript gives different results. */
  readonly stopsAt?: number;
  readonly wrongAt?: number;
  readonly waitedShare?: number;
  /** The stacks of every profile. */
  readonly stacks?: readonly Stack[];
}

/** Processes that answer at once. WASM has a larger cost for a call, and a smaller one for a byte. */
function simulated(
  { stopsAt = Infinity, wrongAt = Infinity, waitedShare = 0, stacks }: World,
  stop: AbortController,
): Sampler {
  let count = 0;
  const next = (variant: string, bytes: number) => {
    if (++count >= stopsAt) stop.abort();
    const digest = (count >= wrongAt && variant === "ts" ? "b" : "a").repeat(16);
    return { digest, ns: nsOf(variant, bytes) * (1 + ((count * 0.618) % 1) / 100) };
  };
  const start = (): Child => {
    let variant = "";
    let bytes = 0;
    const ask: Child["ask"] = (request) => {
      if (request.ask === "prepare") {
        variant = request.source.variant;
        bytes = Number(/\d+$/.exec(request.source.bench) ?? 2 ** 14);
      }
      const { digest, ns } = next(variant, bytes);
      const block = { ns, waited: 0, from: "0", to: "0" };
      const inspected = { halving: 0.5, overhead: 0, allocated: 32 };
      const rest = { warmUp: { state: "flat", ns: [ns] }, collections: { ms: 0, majorBlocks: [] } };
      const survey = surveyOf(request);
      return Promise.resolve({
        digest,
        size: 1,
        calls: 1,
        block,
        survey,
        ...inspected,
        ...rest,
      } as Reply);
    };
    return { pid: 0, ask, stop: () => undefined, close: () => Promise.resolve() };
  };
  return {
    machine: { ...new Simulation().machine, start },
    readVariants: () => variantsOf("  --liftoff-only\n  --liftoff"),
    withWorkingCopies: inPlace,
    newBusyProbe: () => ({ before: (onStep) => onStep, waitedShare: () => waitedShare }),
    profile: () => Promise.resolve(stacks ?? null),
    moduleSize: (file) => sizeOf(file, Number(!file.startsWith("--"))),
    ask(_, flags, { source }) {
      const { digest, ns } = next(source.backend, source.bytes);
      const phases = WASM_PHASES.map((phase, at) => [phase, ns * (at + 1 + flags.length)]);
      const tier = flags.includes("--allow-natives-syntax") ? "top" : null;
      const pages = { workBytes: source.bytes, pagesBefore: 2, pagesAfter: 130, grows: 3 };
      const live = { liveBytes: 8e6, liveBytesEnd: 4000, externalBefore: 100, externalAfter: 3e4 };
      return Promise.resolve({
        start: { digest, tier, phases: Object.fromEntries(phases) as never },
        memory: { ...pages, ...live, growNs: ns },
      });
    },
  };
}

function surveyOf(request: Request): SurveyReply {
  const sizes = [16, 256, 4096];
  const shares = sharesOf(sample(900, 1024), { ns: 5 }, sample(65, 30));
  const isWasm = request.ask === "survey" && request.of === "wasm";
  return {
    declaration: {
      name: "countBits",
      sizes,
      unit: "words",
      kind: "AssemblyScript",
      amounts: sizes.map((size) => ({ bytes: 4 * size })),
      hasPlain: false,
    },
    start: isWasm ? { loadNs: 4.32e6, firstCallNs: 2.81e5 } : { loadNs: 2e6, firstCallNs: 4e4 },
    crossed: {
      shares,
      module: "AA==",
      memory: { startBytes: 2 ** 16, endBytes: 2 ** 20 },
      addsCopyBack: false,
    },
  };
}

/** One watched call into WebAssembly. */
function sample(outsideNs: number, insideNs: number) {
  return { ns: outsideNs + insideNs, insideNs, calls: 1, timedCalls: 1 };
}

const summaryOf = (record: WasmRecord): string => terminalText(wasmContent([record]));

async function measured(
  flags: Partial<WasmFlags>,
  world: World = {},
  own?: string,
): Promise<WasmRecord> {
  const stop = new AbortController();
  const host: Host = {
    ...SYSTEM,
    newId: () => "a",
    catchInterrupt: () => ({ signal: stop.signal, release: () => undefined }),
  };
  const given = [
    { seed: 1, out: folder, report: false, ...flags },
    createContext(host, ["wasm"], true),
    simulated(world, stop),
  ] as const;
  const { json } = await (own === undefined ? runWasm(...given) : runFunction(own, ...given));
  const record = JSON.parse([...(await json!())].join("")) as WasmRecord;
  return { ...record, createdAt: "b", environment: {} } as WasmRecord;
}

it("measures all parts, and opens with the three kernels", async () => {
  const against = join(import.meta.dirname, "../../programs/node.wasm");
  const record = await measured({ quick: true, against });
  for (const { wasm, ts, breakEven } of record.boundary) {
    expect([wasm!.c1, ts!.c1]).toEqual([expect.closeTo(0.25, 2), expect.closeTo(1, 1)]);
    expect(breakEven!.bytes! / (700 / 0.75)).toBeCloseTo(1, 1);
  }
  expect(summaryOf(record)).toMatchSnapshot();
  expect(contentLines(wasmContent([record]))).toMatchSnapshot();
});

it("prints the speed-ups first, and keeps them as the headline after Ctrl-C", async () => {
  const stop = new AbortController();
  let printed = "";
  const write = (text: string): void => {
    printed += text;
    if (text.includes("end to end")) stop.abort();
  };
  const catchInterrupt = () => ({ signal: stop.signal, release: () => undefined });
  const host = { ...SYSTEM, catchInterrupt, stderr: { write } } as unknown as Host;
  const flags = { seed: 1, out: folder, report: false };
  const { json } = await runWasm(flags, createContext(host, ["wasm"], false), simulated({}, stop));
  const record = JSON.parse([...(await json!())].join("")) as WasmRecord;
  expect(record).toMatchObject({ status: "partial", starts: [], boundary: [], size: null });
  expect(record.scopes.map(({ scope }) => scope)).toEqual(Array(3).fill("end-to-end"));
  expect(printed).toContain(wasmContent([record]).answer);
  expect(printed).toMatch(/Bloom dedup +3\.3× \(3\.3–3\.3\)/);
});

it("stores how busy the machine was, and warns above a tenth", async () => {
  for (const waitedShare of [0.1, 0.4]) {
    const record = await measured({ only: ["boundary"], quick: true }, { waitedShare });
    expect(record.waitedShare).toBe(waitedShare);
    expect(/was busy.*\s40\s%/s.test(summaryOf(record))).toBe(waitedShare > 0.1);
  }
});

it("answers for the boundary with the kernels, not with the row that does no work", async () => {
  const { answer, chart } = wasmContent([await measured({ only: ["boundary"], quick: true })]);
  expect(answer).toMatch(/^WASM is 3\.8 times as fast as TypeScript in 3 kernels, for 64.KiB\.$/);
  expect(chart!.table.columns.slice(1).map(({ title }) => title)).toEqual([
    "peer sampling",
    "Bloom dedup",
    "Merkle diffing",
  ]);
});

it("measures single parts, and reports the latest of each", async () => {
  const records: WasmRecord[] = [];
  for (const only of ["scopes", "memory", "size", "phases", "boundary"]) {
    records.push(await measured({ only: [only], samples: 1, rounds: only === "scopes" ? 2 : 1 }));
  }
  const sized = (growth: number, against: ModuleSize | null = null): WasmRecord => ({
    ...records[2]!,
    size: { module: sizeOf("m", growth), against },
  });
  const pages = [
    ...records.map((record) => [record]),
    [sized(3), ...records, sized(0)],
    [sized(3), sized(0)],
  ];
  const texts = [
    briefLines(
      pages.map((page) => wasmContent(page)),
      records.map(summaryOf),
    ),
    summaryOf(sized(2, sizeOf("same", 2))),
    summaryOf(sized(0, sizeOf("larger", 2))),
  ];
  expect(texts.join("\n\n")).toMatchSnapshot();
});

it.each([
  ["phases", 3, [0, 0, 0, 0]],
  ["phases", 20, [8, 0, 0, 0]],
  ["scopes", 20, [0, 0, 0, 0]],
  ["scopes", 80, [0, 3, 0, 0]],
  ["boundary", 40, [0, 0, 0, 0]],
  ["memory", 3, [0, 0, 0, 3]],
])("keeps the rows of %s that were complete after %i requests", async (only, stopsAt, counts) => {
  const { status, starts, scopes, boundary, memory } = await measured(
    { quick: true, only: [only] },
    { stopsAt },
  );
  expect([status, [starts, scopes, boundary, memory].map(({ length }) => length)]).toEqual([
    "partial",
    counts,
  ]);
});

it.each(["phases", "scopes", "boundary"])("fails on different results in %s", async (only) => {
  await expect(measured({ quick: true, only: [only] }, { wrongAt: 9 })).rejects.toThrow(
    TrialFailure,
  );
});

describe("a function of a user", () => {
  const own = join(folder, "bits");
  writeWasm(own);
  const agreeing = { stacks: stacksWithCopying(0.5) };

  it("has its answer, shares, start, memory and size", async () => {
    const record = await measured({}, agreeing, own);
    expect(summaryOf(record)).toMatchSnapshot();
    expect(contentLines(wasmContent([record]))).toMatchSnapshot();
  });

  it("has no split if a profile contradicts the split", async () => {
    // The split gives computing half of the time at the largest size. This profile has only glue.
    const stacks = stacksWithCopying(1);
    const contradicted = await measured({ quick: true }, { stacks }, own);
    expect(contradicted.function!.sizes.map(({ shares }) => shares)).toEqual([null, null, null]);
    expect(summaryOf(contradicted)).not.toMatch(/spends|plain JavaScript/);
  });

  it.each([
    ["scopes", [false, false, true]],
    ["memory", [false, false, false]],
  ])("has only a split that a profile has checked, with --only %s", async (only, hasSplit) => {
    const { function: fn } = await measured({ only: [only] }, agreeing, own);
    expect(fn!.sizes.map(({ shares }) => shares !== null)).toEqual(hasSplit);
  });

  it("has shares without the cost of watching", () => {
    // 100 ns in the module, 5 ns for the call and 95 ns in the glue; watching adds 30 ns inside and 60 ns outside.
    expect(sharesOf(sample(160, 130), { ns: 5 }, sample(65, 30))).toEqual({
      computing: 0.5,
      copying: 0.475,
      calling: 0.025,
    });
  });

  it.each([
    [[2, 3, 4], "WASM is 4.0 times as fast as TypeScript at 1,000 keys.", "at every size"],
    [
      [0.25, 0.5, 2],
      "WASM is 2.0 times as fast as TypeScript at 1,000 keys.",
      "from about 320 keys; TypeScript is faster at 100 keys",
    ],
    [
      [2, 1, 0.5],
      "TypeScript is 2.0 times as fast as WASM at 1,000 keys.",
      "from 1,000 keys; WASM is faster at 10 keys",
    ],
    [
      [0.5, 1, 1],
      "TypeScript is 2.0 times as fast as WASM at 10 keys; larger sizes are undecided.",
      "",
    ],
    [[1, 1, 1.05], "Neither side is clearly faster; more rounds may settle it.", ""],
  ])("with the ratios %j", (ratios, answer, range) => {
    const points = ratios.map((ratio, at) => ({
      bytes: 10 ** (at + 1),
      tsOverWasm: { ratio, ci95: [ratio / 1.1, ratio * 1.1] as [number, number] },
    }));
    expect(functionAnswer(points, "keys")).toBe(answer);
    const parts = rangeFacts(points, "keys").flatMap(({ value, note }) => [value, note]);
    expect(parts.filter(Boolean).join("; ")).toBe(range);
  });

  it.each([
    ["linear", [4, 2000], (n: number) => 4000 + 20 * n, (n: number) => 1000 + 60 * n, 75],
    ["cubic", [4, 64], (n: number) => 4 * n ** 2, (n: number) => n ** 3 / 4, 16],
  ])("interpolates the break-even size of %s times", (_, sizes, wasm, ts, expected) => {
    const points = sizes.map((bytes) => {
      const ratio = ts(bytes) / wasm(bytes);
      const arms = [{ median: wasm(bytes) }, { median: ts(bytes) }] as const;
      return { bytes, arms, tsOverWasm: { ratio, ci95: [ratio, ratio] as [number, number] } };
    });
    expect(breakEvenOf(points)).toBe(expected);
  });
});

describe("a boundary", () => {
  /** Times lie on two lines; the interval of their ratio is `width` wide. */
  function boundaryOf(
    sizes: number[],
    wasm: (bytes: number) => number,
    ts: (bytes: number) => number,
    width: number | null,
  ): Boundary {
    const points = sizes.map((bytes) => {
      const around = (value: number): [number, number] | [null, null] =>
        width === null ? [null, null] : [value - width, value + width];
      const variant = <N>(name: N, median: number) => ({
        name,
        digest: "",
        ns: [median, median * (1 + bytes / 1e6)],
        median,
        ci95: around(median),
      });
      const ratio = ts(bytes) / wasm(bytes);
      // Exact lines would leave only errors of rounding in the intervals.
      const off = sizes.length > 2 ? (bytes % 7) / 1000 : 0;
      return {
        bytes,
        arms: [variant("wasm", wasm(bytes) + off), variant("ts", ts(bytes) + off)],
        tsOverWasm: { ratio, ci95: around(ratio) },
      };
    }) as Boundary["points"];
    return { kernel: "k", title: "t", points, ...fitBoundary(points) };
  }

  it("confirms that WASM is faster only for small sizes, if the ratios show it", () => {
    // The lines cross at 150.5 bytes, between the two measured sizes.
    const crossing = boundaryOf(
      [100, 200],
      (bytes) => 849.5 + bytes,
      () => 1000,
      0.01,
    );
    expect(boundaryFinding(crossing)).toMatch(/^WASM is faster only below 151.B$/);
  });

  it("reports where WASM is faster, and whether measured ratios show it", () => {
    const flat = (): number => 1000;
    const all = [
      boundaryOf(
        [0, 1, 100],
        (bytes) => 1 + bytes,
        (bytes) => 2 + 2 * bytes,
        1,
      ),
      boundaryOf(
        [10, 20, 30],
        (bytes) => 2 * bytes - 2,
        (bytes) => bytes - 1,
        0.5,
      ),
      boundaryOf(
        [10, 20],
        (bytes) => 4 * bytes + 8,
        (bytes) => bytes + 1,
        0.5,
      ),
      boundaryOf(
        [10, 20],
        (bytes) => 4 * bytes + 8,
        (bytes) => bytes + 1,
        null,
      ),
      ...[76.5, 77.5, 259.5, 260.5].map((at) =>
        boundaryOf([100, 200], (bytes) => 1000 - at + bytes, flat, 0.01),
      ),
      boundaryOf([1023, 1024, 2e3, 4e3, 8e3], flat, (bytes) => bytes / 3, 0.1),
      boundaryOf([1024, 2e3, 4e3, 8e3, 2e5], flat, (bytes) => bytes ** 1.1 / 3, 0.1),
      boundaryOf([64], flat, () => 0.5, 0.5),
      boundaryOf([0, 64], flat, (bytes) => 64 - bytes, null),
    ];
    const summary = renderBlocks(table(boundaryTable(all)), new PassThrough());
    expect(
      [...partLines([boundaryCharts(all), boundaryTable(all)]), summary].join("\n"),
    ).toMatchSnapshot();
    const lines = [
      [1, 2],
      [1, 1],
      [2, 0],
      [0.5, 1.5],
    ].map(([c0, c1]) => crossing({ c0: 1, c1: 1 }, { c0: c0!, c1: c1! }).wasmFaster);
    expect(lines).toEqual(["always", "never", "below", "above"]);
  });
});
