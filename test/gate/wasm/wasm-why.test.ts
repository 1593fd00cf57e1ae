/** `hearsay wasm FOLDER --why` on a simulated machine, on which the true time of each variant is known. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { createContext } from "../../../src/cli/frame/context.js";
import { SYSTEM } from "../../../src/cli/frame/host.js";
import { writeWasm } from "../../../src/cli/new/wasm.js";
import { runFunction } from "../../../src/cli/wasm/function.js";
import { SAMPLER } from "../../../src/cli/wasm/wasm.js";
import type { Reply } from "../../../src/harness/tasks/processes/messages.js";
import type { Child } from "../../../src/harness/tasks/processes/pair.js";
import type { SurveyReply } from "../../../src/harness/tasks/wasm/messages.js";
import { wasmRecordSchema } from "../../../src/records/wasm/record.js";
import { wasmContent } from "../../../src/report/documents/wasm/document.js";
import { terminalText } from "../../terminal.js";
import { inPlace, Simulation } from "../simulated.js";
import { stacksWithCopying } from "./stacks.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-why-"));
afterAll(() => rmSync(folder, { recursive: true }));
const own = join(folder, "f");
writeWasm(own);

interface World {
  /** The gain of each change: a number, or one for each process that has it. TypeScript is twice as fast as WASM. */
  readonly gains: Readonly<Record<string, number | readonly number[]>>;
  /** A change that gives other results, and the size at which it does. */
  readonly wrong?: readonly [id: string, size: number];
  /** The share of copying at the largest size. Without it there is no profile. */
  readonly copying?: number;
  readonly asksWhy?: false;
  readonly hasPlain?: boolean;
}

async function explained({ gains, wrong, copying, asksWhy, hasPlain = false }: World) {
  const shares = { computing: 1 - (copying ?? 0), copying: copying ?? 0, calling: 0 };
  const survey: SurveyReply = {
    declaration: {
      name: "f",
      sizes: [8, 64],
      unit: "keys",
      kind: "AssemblyScript",
      amounts: [],
      hasPlain,
    },
    crossed: { shares, module: null, memory: null, addsCopyBack: false },
    variants: {
      written: { source: join(own, "function.as.ts"), hasReset: false },
      built: Object.keys(gains).map((id) => ({ id, status: "timed", failure: null })),
    },
  };
  const processes = new Map<string, number>();
  const gainOf = (id: string): number => {
    const all = [gains[id]!].flat();
    processes.set(id, (processes.get(id) ?? -1) + 1);
    return all[processes.get(id)! % all.length]!;
  };
  const start = (): Child => {
    let ns = 0;
    let digest = "a";
    const ask: Child["ask"] = (request) => {
      if (request.ask === "prepare") {
        const { variant, bench } = request.source;
        const ids = variant.split("+").slice(1);
        ns = ids.reduce((time, id) => time / gainOf(id), variant === "ts" ? 500 : 1000);
        digest = wrong && ids.includes(wrong[0]) && bench.endsWith(`/${wrong[1]}`) ? "b" : "a";
      }
      return Promise.resolve({
        survey,
        digest: digest.repeat(16),
        calls: 1,
        block: { ns, waited: 0, from: "0", to: "0" },
        warmUp: { state: "flat", ns: [ns] },
        collections: { ms: 0, majorBlocks: [] },
        halving: 0.5,
        overhead: 0,
        allocated: 0,
      } as Reply);
    };
    return { pid: 0, ask, stop: () => undefined, close: () => Promise.resolve() };
  };
  const machine = { ...new Simulation().machine, start };
  const flags = { seed: 1, out: folder, report: false, only: ["boundary"], quick: true } as const;
  const { json } = await runFunction(
    own,
    { ...flags, ...(asksWhy ?? { why: true }) },
    createContext(SYSTEM, ["wasm"], true),
    {
      ...SAMPLER,
      newBusyProbe: () => ({ before: (onStep) => onStep, waitedShare: () => 0 }),
      machine,
      withWorkingCopies: inPlace,
      profile: () => Promise.resolve(copying === undefined ? null : stacksWithCopying(copying)),
    },
  );
  const record = wasmRecordSchema.parse(JSON.parse([...(await json!())].join("")));
  const kept = record.function!.why?.steps.filter(({ isKept }) => isKept) ?? [];
  const content = wasmContent([record]);
  const text = terminalText(content).replaceAll(/\S*hearsay-why-\w+/g, ".");
  return { record, content, text, kept: kept.map(({ changes }) => changes.join("+")) };
}

it("combines the best change of each group, and prints its edits and prices", async () => {
  const { kept, content, text } = await explained({
    gains: { unchecked: 2, minimal: 1.2, stub: 1.5, o2: 1, resident: 1.8 },
  });
  expect(kept).toEqual(["unchecked", "unchecked+stub", "unchecked+minimal+resident"]);
  expect(content.facts!.map(({ value }) => Number(Number(value).toFixed(2)))).toEqual([
    0.5, 1.5, 2.16,
  ]);
  expect(text.replaceAll(/Add to\s+\S*\//g, "Add to ")).toMatchSnapshot();
});

it("names no winner while a hot line converts integers to f64", async () => {
  const { record } = await explained({ gains: { unchecked: 1.5 } });
  expect(wasmContent([record]).answer).toContain("TypeScript is 1.33 times as fast");
  record.function!.why!.conversions = ["f.as.ts:10"];
  expect(wasmContent([record]).answer).toMatch(/^Hot code .* f\.as\.ts:10\. .*WASM may then win/);
});

it("tries the bounds checks again when another cost is gone", async () => {
  const { kept } = await explained({
    gains: { stub: 8, unchecked: [1, 1, 2, 2, 2, 2, 2, 2, 2, 2, 2] },
  });
  expect(kept).toEqual(["stub", "stub+unchecked"]);
});

it.each([
  [2.1, "minimal"],
  [3, "stub"],
])("beside a minimal runtime that gains 2, a stub that gains %s gives %s", async (stub, id) => {
  expect((await explained({ gains: { minimal: 2, stub } })).kept).toEqual([id]);
});

it.each<[string, World]>([
  ["was only lucky at the first look", { gains: { o2: [1.5, 1.5, 1, 1, 1, 1, 1] } }],
  ["has an interval that includes 1", { gains: { o2: [1.8, 0.8] } }],
  ["gains too little", { gains: { o2: 1.03 } }],
  ["gives other results at the timed size", { gains: { stub: 3 }, wrong: ["stub", 64] }],
  ["gives other results at a smaller size", { gains: { stub: 3 }, wrong: ["stub", 8] }],
])("does not advise a change that %s", async (_, world) => {
  const { kept, text } = await explained(world);
  expect(kept).toEqual([]);
  expect(text).toContain("No variant was confirmed as faster");
  expect(text.includes("results differ")).toBe(world.wrong !== undefined);
  expect(/including\s+globals/.test(text)).toBe(world.wrong !== undefined);
});

it.each<[World, string | undefined]>([
  [{ gains: {}, copying: 0.8 }, "at 64 keys"],
  [{ gains: {}, copying: 0.5 }, undefined],
  [{ gains: { stub: 3 }, copying: 0.8 }, undefined],
])("for %j, WASM cannot win %s", async (world, sizes) => {
  const { content } = await explained(world);
  expect(content.facts!.find(({ name }) => name === "WASM cannot win")?.value).toBe(sizes);
});

it.each<World>([{ gains: {} }, { gains: { minimal: 1.2, resident: 2 }, copying: 0.8 }])(
  "shows the line-by-line port once, for %j",
  async (world) => {
    const { text } = await explained({ ...world, hasPlain: true });
    expect(text.match(/line-by-line/g)).toHaveLength(1);
  },
);

it("a plain run that WASM loses ends with the command", async () => {
  const { text } = await explained({ gains: {}, asksWhy: false });
  expect(text).toMatch(/hearsay wasm \.\/f --why$/);
});
