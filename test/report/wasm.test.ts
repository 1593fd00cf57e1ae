/** WASM beside TypeScript as a user sees it: the command, its record, its page. No time is asserted. */
import {
  copyFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { scopeVariant } from "../../bench/kernels/scopes.js";
import { artifact } from "../../src/shared/artifacts.js";
import { main } from "../../src/cli/program.js";
import { moversOf } from "../../src/records/wasm/movers.js";
import {
  WASM_PARTS,
  WASM_PHASES,
  WASM_SCOPES,
  wasmRecordSchema,
  type WasmRecord,
} from "../../src/records/wasm/record.js";
import { untilStopped, WasmChild } from "../../src/harness/wasm/child-process.js";
import { BOUNDARY_BYTES, KERNEL_CASES } from "../../src/harness/tasks/wasm/messages.js";
import { wasmContent } from "../../src/report/documents/wasm/document.js";
import { csvText } from "../../src/report/formats/csv.js";
import { renderMarkdown } from "../../src/report/formats/markdown.js";
import { renderOpenMetrics } from "../../src/report/formats/openmetrics.js";
import { renderPage } from "../../src/report/formats/render-page.js";
import { partsOf } from "../../src/report/documents/wasm/parts.js";
import { htmlFaults } from "./valid-html.js";
import { axeViolations, drawnCanvases, findChromium, launch, openFile, sidewaysPixels } from "./browser.js"; // prettier-ignore
import { isFull, onlyInFull, sample } from "../sample.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-wasm-"));
/** Each sample of each start is a process. */
const SAMPLES = isFull ? 2 : 1;
const FAST = ["--quick", "--samples", String(SAMPLES), "--rounds", "1", "--quiet"];
const KERNELS = KERNEL_CASES.map(({ id }) => id);
let record: WasmRecord;

function recordIn(place: string): WasmRecord {
  const file = readdirSync(place).find((name) => name.endsWith(".json"))!;
  return wasmRecordSchema.parse(JSON.parse(readFileSync(join(place, file), "utf8")));
}

beforeAll(async () => {
  expect(await main(["wasm", ...FAST, "-o", folder])).toBe(0);
  record = recordIn(folder);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("the work", () => {
  it.each(KERNELS)("of %s gives the same result in every scope, on both backends", (kernel) => {
    for (const bytes of [64, 1024, 2 ** 14]) {
      const digests = WASM_SCOPES.flatMap((scope) =>
        (["wasm", "ts"] as const).map((name) => {
          const variant = scopeVariant(kernel, scope, name, bytes);
          variant.run();
          const digest = variant.digest!();
          variant.dispose!();
          return digest;
        }),
      );
      expect(new Set(digests).size, `${bytes} bytes: ${digests.join(" ")}`).toBe(1);
    }
  });

  it("of a child that fails is one failure that names it, and its process ends", async () => {
    const child = new WasmChild("no such kernel");
    const source = { kernel: "nothing", scope: "compute", bytes: 64, backend: "wasm" } as const;
    await expect(child.ask({ ask: "memory", source })).rejects.toThrow(
      "no such kernel: hearsay bug",
    );
    await expect(child.ask({ ask: "memory", source })).rejects.toThrow("its process ended");
  });

  it("of a child that ends with a Ctrl-C is not a failure", async () => {
    const stop = new AbortController();
    const work = async (): Promise<void> => {
      const child = new WasmChild("just starting");
      child.stop();
      const source = { kernel: "boundary", scope: "call", bytes: 0, backend: "ts" } as const;
      await child.ask({ ask: "memory", source });
    };
    await expect(untilStopped(stop.signal, work)).rejects.toThrow("just starting: its process");
    stop.abort();
    await untilStopped(stop.signal, work);
  });
});

describe("the record", () => {
  it("has every part, every start with its phases and the tier it reached", () => {
    expect([record.status, record.parts]).toEqual(["complete", [...WASM_PARTS]]);
    expect(record.variants.map(({ name }) => name)).toEqual([
      "default",
      "lazy-off",
      "baseline-only",
      "optimiser-only",
    ]);
    const starts = KERNELS.flatMap((kernel) => [
      [kernel, "ts", "default", null],
      [kernel, "wasm", "default", "top"],
      [kernel, "wasm", "lazy-off", "top"],
      [kernel, "wasm", "baseline-only", "baseline"],
      [kernel, "wasm", "optimiser-only", "top"],
    ]);
    expect(
      record.starts.map(({ kernel, arm: backend, variant }) => [kernel, backend, variant]),
    ).toEqual(starts.map((start) => start.slice(0, 3)));
    for (const [
      index,
      { arm: backend, variant, tier, phases, overDefault, tsOver },
    ] of record.starts.entries()) {
      expect(phases.map(({ phase }) => phase)).toEqual([...WASM_PHASES]);
      for (const { ns } of phases) expect(ns).toHaveLength(SAMPLES);
      // A warm-up of 20 ms on a busy machine may end before the compiler does; flags decide the rest.
      if (variant.endsWith("-only")) expect(tier).toBe(starts[index]![3]);
      expect(overDefault === null).toBe(variant === "default");
      expect(tsOver !== null).toBe(backend === "wasm" && variant === "default");
    }
  });

  it("compared results before it took times", () => {
    for (const kernel of KERNELS) {
      const own = record.starts.filter((start) => start.kernel === kernel);
      expect(new Set(own.map(({ digest }) => digest)).size).toBe(1);
    }
    const rows = [...record.scopes, ...record.boundary.flatMap(({ points }) => points)];
    for (const { arms: variants } of rows) expect(variants[0].digest).toBe(variants[1].digest);
  });

  it("has three scopes per kernel, and lines over all sizes", () => {
    expect(record.scopes.map(({ kernel, scope }) => `${kernel} ${scope}`)).toEqual(
      KERNELS.flatMap((kernel) => WASM_SCOPES.map((scope) => `${kernel} ${scope}`)),
    );
    expect(record.boundary.map(({ kernel }) => kernel)).toEqual(["boundary", ...KERNELS]);
    for (const { points, wasm, ts, breakEven, exponents } of record.boundary) {
      const sizes = points.map(({ bytes }) => bytes);
      expect(BOUNDARY_BYTES.slice(-sizes.length)).toEqual(sizes);
      expect(sizes.length).toBeGreaterThanOrEqual(11);
      for (const found of [wasm, ts, breakEven, exponents]) expect(found).not.toBeNull();
    }
  });

  it("has memory that grew for the work and was freed", () => {
    expect(record.memory).toHaveLength(6);
    for (const row of record.memory) {
      // A sampler copies its result out of the kernels' memory, piece by piece.
      if (row.kernel === "peer-sampling") {
        expect(row.externalAfter - row.externalBefore).toBeGreaterThan(2 ** 21);
        expect(row.liveBytes).toBeLessThan(2 ** 18);
      } else {
        expect(row.grows).toBeGreaterThan(0);
        expect((row.pagesAfter - row.pagesBefore) * 65_536).toBeGreaterThan(2 ** 21);
        expect(row.liveBytes).toBeGreaterThan(2 ** 21);
      }
      expect(row.liveBytesEnd).toBeLessThan(row.liveBytes);
      expect(row.pagesAfter * 65_536).toBeGreaterThanOrEqual(row.liveBytes);
    }
  });

  it("becomes Markdown, CSV with one row per sample, and OpenMetrics", () => {
    const markdown = renderMarkdown(wasmContent([record]));
    expect(markdown).toContain("not comparable");
    expect(markdown).toContain("| section code |");
    const rows = csvText(wasmContent([record]).csv())
      .trim()
      .split("\r\n");
    const parts = new Set(rows.slice(1).map((row) => row.split(",")[2]));
    expect([...parts]).toEqual([...WASM_PARTS]);
    const ofStarts = rows.filter((row) => row.includes(",phases,"));
    expect(ofStarts).toHaveLength(record.starts.length * WASM_PHASES.length * SAMPLES);
    expect(renderOpenMetrics(wasmContent([record]).families())).toMatch(
      /hearsay_wasm_module_bytes\{.*\} \d+\n# EOF\n$/,
    );
  });

  it("is refused where a phase or a variant is missing", () => {
    const damaged = structuredClone(record);
    damaged.starts[0]!.phases.pop();
    expect(wasmRecordSchema.safeParse(damaged).error!.issues[0]!.message).toContain("marshal-out");
    const onlyOne = structuredClone(record) as unknown as { scopes: { arms: unknown[] }[] };
    onlyOne.scopes[0]!.arms.pop();
    expect(wasmRecordSchema.safeParse(onlyOne).success).toBe(false);
    const odd = structuredClone(record);
    odd.boundary[0]!.kernel = '"><script>';
    expect(wasmRecordSchema.safeParse(odd).success).toBe(false);
  });
});

describe("sizes", () => {
  it("against another module and against a record name the functions that changed", async (context) => {
    onlyInFull(context);
    const place = join(folder, "sizes");
    const old = join(folder, "old.wasm");
    copyFileSync(artifact("hearsay.named.wasm"), old);
    expect(await main(["wasm", "--only", "size", "--against", old, "--quiet", "-o", place])).toBe(
      0,
    );
    const sized = recordIn(place).size!;
    // The same code with names: no function moved, the module did.
    expect(moversOf(sized.against!, sized.module)).toEqual([]);
    expect(sized.against!.rawBytes).toBeGreaterThan(sized.module.rawBytes);
    const changed = structuredClone(record);
    const [first, second] = changed.size!.module.functions;
    first!.bytes += 7;
    second!.name = "gone";
    const names = [first!.name, record.size!.module.functions[1]!.name, "gone"];
    const movers = moversOf(record.size!.module, changed.size!.module);
    expect(movers.map(({ name }) => name).sort()).toEqual(names.sort());
    expect(movers.at(-1)).toMatchObject({ after: first!.bytes, before: first!.bytes - 7 });
    // Two records on one page are compared with each other.
    expect(partsOf([record, changed]).against).toEqual(record.size!.module);
    const file = join(folder, "before.txt");
    writeFileSync(file, JSON.stringify(changed));
    const again = join(folder, "again");
    expect(await main(["wasm", "--only", "size", "--against", file, "--quiet", "-o", again])).toBe(
      0,
    );
    expect(recordIn(again).size!.against!.functions).toEqual(changed.size!.module.functions);
  });

  it.each([
    ["--only must be one of phases, scopes", ["--only", "phase"]],
    ["--samples must be a whole number from 1 to 1000", ["--samples", "0"]],
    ["--rounds must be a whole number from 1 to 1000", ["--rounds", "x"]],
    ["--against compares module sizes", ["--only", "memory", "--against", "x.wasm"]],
    ["--against must be a readable file", ["--against", join(folder, "nothing")]],
    ['must begin with "\\0asm" and version 1', ["--against", artifact("index.js")]],
  ])("are not written when %s", async (message, args) => {
    const output: string[] = [];
    const write = process.stderr.write.bind(process.stderr);
    process.stderr.write = (text) => output.push(String(text)) > 0;
    try {
      expect(await main(["wasm", ...args, "-o", join(folder, "none")])).toBe(2);
    } finally {
      process.stderr.write = write;
    }
    expect(output.join("").trim().split("\n")).toHaveLength(1);
    expect(output.join("")).toContain(message);
    expect(readdirSync(folder)).not.toContain("none");
  });
});

const executable = findChromium();
if (executable === undefined) {
  console.warn("browser tests of wasm skipped: no Chromium; apt-get install chromium");
}

describe("the page", () => {
  it("is rebuilt from the record alone, and valid HTML", async () => {
    const html = readFileSync(join(folder, "wasm-all.html"), "utf8");
    expect(html).toBe(renderPage(wasmContent([record]), record.createdAt));
    expect(await htmlFaults(html)).toEqual([]);
  });

  it("of a single part has a finding, and shows only that part", () => {
    for (const part of ["starts", "scopes", "boundary", "memory"] as const) {
      const bare = { starts: [], scopes: [], boundary: [], memory: [], size: null };
      const html = renderPage(
        wasmContent([{ ...record, ...bare, [part]: record[part] }]),
        record.createdAt,
      );
      const id = part === "starts" ? "phases" : part;
      expect(html).toContain(`<section id="${id}">`);
      expect(html).not.toContain('<section id="size">');
      expect(html).not.toContain("undefined");
    }
  });

  let browser: Browser;
  beforeAll(async () => {
    if (executable !== undefined) browser = await launch(executable);
  });
  afterAll(() => browser?.close());

  it.skipIf(executable === undefined).each(
    sample(
      [
        [360, "dark"],
        [1280, "light"],
      ] as const,
      1,
    ),
  )("draws its charts at %i px, %s", async (width, colorScheme) => {
    const file = join(folder, "wasm-all.html");
    const { page, requests, complaints } = await openFile(browser, file, {
      viewport: { width, height: 900 },
      colorScheme,
    });
    const canvases = await drawnCanvases(page);
    expect(canvases.map(({ id }) => id)).toEqual([
      "scopes-ratios",
      ...[...KERNELS, "boundary"].map((kernel) => `boundary-${kernel}`),
      ...KERNELS.map((kernel) => `start-${kernel}`),
    ]);
    for (const canvas of canvases) {
      expect(canvas).toMatchObject({ isInside: true });
      expect(canvas.drawnShare, canvas.id).toBeGreaterThan(0.004);
    }
    for (const id of ["scopes", "boundary", "phases", "tiers", "memory", "size"]) {
      expect(await page.locator(`#${id} > .table tbody tr`).count(), id).toBeGreaterThan(5);
    }
    expect(await sidewaysPixels(page)).toBe(0);
    expect(await axeViolations(page)).toEqual([]);
    expect([...requests, ...complaints]).toEqual([]);
    await page.context().close();
  });
});
