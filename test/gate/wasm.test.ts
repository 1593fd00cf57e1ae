/** `hearsay wasm` with simulated processes: each request, the whole record, and all that is said of it. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it, vi } from "vitest";
import { crossing, fitBoundary } from "../../src/gate/wasm/boundary-fit.js";
import type { Reply, Request, RowSource } from "../../src/gate/wasm/messages.js";
import { wasmContent } from "../../src/report/documents/wasm/document.js";
import { boundaryCharts } from "../../src/report/documents/wasm/charts.js";
import { boundaryTable } from "../../src/report/documents/wasm/tables.js";
import {
  WASM_PHASES,
  type Boundary,
  type ModuleSize,
  type WasmRecord,
} from "../../src/records/wasm/record.js";
import { hearsayHere } from "../cli/in-process.js";
import { briefLines, contentLines, partLines } from "../content-lines.js";
import { hashOf, lineOf } from "../outcomes.js";
import type { Host } from "../../src/cli/frame/host.js";
import { terminalText } from "../terminal.js";
import { renderBlocks } from "../../src/report/formats/terminal.js";
import { table } from "../../src/report/content.js";
import { PassThrough } from "node:stream";

const world = vi.hoisted(() => ({
  log: [] as string[],
  steps: [] as string[],
  stopsAt: 0,
  wrongAt: 0,
  stop: new AbortController(),
}));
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

function reply(request: Request, source: RowSource, flags: readonly string[]): Reply {
  const count = world.log.length;
  const ns =
    (source.arm === "wasm" ? 900 + source.bytes / 4 : 200 + source.bytes) *
    (1 + ((count * 0.618) % 1) / 20);
  const digest = (count >= world.wrongAt && source.arm === "ts" ? "b" : "a").repeat(16);
  const phases = Object.fromEntries(
    WASM_PHASES.map((phase, at) => [phase, ns * (at + 1 + flags.length)]),
  ) as never;
  const pages = { workBytes: source.bytes, pagesBefore: 2, pagesAfter: 130, grows: 3, growNs: ns };
  const memory = {
    ...pages,
    liveBytes: 8e6,
    liveBytesEnd: 4000,
    externalBefore: 100,
    externalAfter: 3e4,
  };
  const start = {
    digest,
    phases,
    tier: flags.includes("--allow-natives-syntax") ? ("top" as const) : null,
  };
  return { digest, ns, calls: request.ask === "calibrate" ? 1 + (count % 3) : 0, start, memory };
}

vi.mock(import("../../src/gate/cores.js"), () => ({
  shareCore: (pids, choice) => Promise.resolve(void world.log.push(lineOf([pids, choice]))),
}));
vi.mock("../../src/gate/asked-process.js", () => ({
  forkChild: ({ flags }: { flags: string[] }) => flags,
  AskedProcess: class {
    readonly pid = world.log.length;
    readonly #flags: string[];
    #source!: RowSource;
    constructor(flags: string[]) {
      this.#flags = flags;
    }
    ask(request: Request): Promise<Reply> {
      if ("source" in request) this.#source = request.source;
      if (world.log.push(`${this.pid} ${JSON.stringify(request)}`) >= world.stopsAt)
        world.stop.abort();
      return Promise.resolve(reply(request, this.#source, this.#flags));
    }
    stop(): void {
      world.log.push(`${this.pid} stop`);
    }
  },
}));
vi.mock(import("../../src/gate/wasm/variants.js"), async (real) => {
  const { variantsOf } = await real();
  return {
    readVariants: () => variantsOf("  --wasm-tier-up\n  --wasm-dynamic-tiering\n  --no-liftoff"),
  };
});
vi.mock(import("../../src/gate/wasm/module-size.js"), () => ({
  moduleSize: (file) => sizeOf(file, Number(file.startsWith("dist"))),
}));
const host: Partial<Host> = {
  catchInterrupt: () => ({
    signal: world.stop.signal,
    release: () => void world.steps.push("released"),
  }),
  // A terminal shows every step. Of the other lines only errors are kept.
  stderr: {
    isTTY: true,
    write: (text: string) => {
      if (text.startsWith("hearsay:")) process.stderr.write(text);
      if (text.startsWith("\r"))
        world.steps.push(text.replace(/^\r.{3}|, [^,]* left| after .*/g, "").trim());
    },
  } as unknown as NodeJS.WriteStream,
};

const summaryOf = (record: WasmRecord): string => terminalText(wasmContent([record]));

async function measured(flags: string, stopsAt = Infinity, wrongAt = Infinity) {
  Object.assign(world, { log: [], steps: [], stopsAt, wrongAt, stop: new AbortController() });
  const { code, stdout, stderr } = await hearsayHere(
    ["wasm", "--json", "--no-report", ...flags.split(" ")],
    folder,
    { TERM: "xterm" },
    undefined,
    host,
  );
  const record = {
    ...(JSON.parse(stdout || "{}") as WasmRecord),
    id: "a",
    createdAt: "b",
    environment: {},
  } as WasmRecord;
  const counts = [record.starts, record.scopes, record.boundary, record.memory].map(
    (part) => part?.length,
  );
  const line = `exit ${code}, ${world.log.length} requests, rows ${counts.join()}, ${world.steps.slice(-3).join("; ")}`;
  return {
    record,
    line: stderr || `${flags}: ${line} ${hashOf(lineOf([world.log, world.steps, record]))}`,
  };
}

it("measures all parts, and reports them", async () => {
  const { record, line } = await measured(
    `--quick --against ${join(import.meta.dirname, "../programs/node.wasm")}`,
  );
  const stable = { ...record, command: "hearsay wasm --quick" };
  expect([
    line.replace(/ --against.*?:| \w+$/g, ""),
    hashOf(lineOf([world.log, world.steps, stable])),
  ]).toMatchSnapshot();
  expect(summaryOf(stable)).toMatchSnapshot();
  expect(contentLines(wasmContent([stable]))).toMatchSnapshot();
});

it("measures single parts, and reports the latest of each", async () => {
  const flags = [
    "scopes",
    "memory",
    "size",
    "phases --samples 1",
    "boundary --rounds 1 --seed 0",
    "scopes --rounds 1",
  ];
  const runs: Awaited<ReturnType<typeof measured>>[] = [];
  for (const each of flags) runs.push(await measured(`--only ${each}`));
  const texts = runs.map(({ line }) => line);
  const records = runs.map(({ record }) => record);
  const sized = (growth: number, against: ModuleSize | null = null): WasmRecord => ({
    ...records[2]!,
    size: { module: sizeOf("m", growth), against },
  });
  const more = { ...records[3]!, samples: 2, variants: [], starts: records[3]!.starts.slice(1, 2) };
  const pages = [
    ...records.map((record) => [record]),
    [sized(3), ...records, more, sized(0)],
    [sized(3), sized(0)],
  ];
  texts.push(
    briefLines(
      pages.map((page) => wasmContent(page)),
      records.map((record) => summaryOf(record)),
    ),
  );
  texts.push(summaryOf(sized(2, sizeOf("same", 2))), summaryOf(sized(0, sizeOf("larger", 2))));
  expect(texts.join("\n\n")).toMatchSnapshot();
});

it("keeps the rows that were whole at an interrupt, and fails on other results", async () => {
  const lines = [];
  for (const [part, stopsAt] of [
    ["phases", 3],
    ["phases", 33],
    ["scopes", 20],
    ["scopes", 80],
    ["boundary", 40],
    ["memory", 3],
  ] as const) {
    const { line, record } = await measured(`--quick --only ${part}`, stopsAt);
    lines.push(line, wasmContent([record]).status);
  }
  for (const part of ["phases", "scopes"])
    lines.push((await measured(`--quick --only ${part}`, Infinity, 9)).line);
  for (const flags of [
    "--samples 1001",
    "--seed -1",
    "--only scopes --against a",
    "--against none",
  ])
    lines.push((await measured(flags)).line);
  expect(lines.join("\n")).toMatchSnapshot();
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
      const arm = <N>(name: N, median: number) => ({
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
        arms: [arm("wasm", wasm(bytes) + off), arm("ts", ts(bytes) + off)],
        tsOverWasm: { ratio, ci95: around(ratio) },
      };
    }) as Boundary["points"];
    return { kernel: "k", title: "t", points, ...fitBoundary(points) };
  }

  it("says where WASM is faster, and whether measured ratios show it", () => {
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
