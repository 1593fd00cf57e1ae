/** Views of peer sampling as a user sees them: the command, its record, its page. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { main } from "../../src/cli/program.js";
import { viewsRecordSchema, type ViewsRecord } from "../../src/records/views/record.js";
import { renderReport } from "../../src/report/documents/run/page.js";
import { viewsContent } from "../../src/report/documents/views/document.js";
import { csvText } from "../../src/report/formats/csv.js";
import { renderMarkdown } from "../../src/report/formats/markdown.js";
import { renderPage } from "../../src/report/formats/render-page.js";
import {
  axeViolations,
  drawnCanvases,
  findChromium,
  launch,
  openFile,
  sidewaysPixels,
} from "./browser.js";
import { demoRecords } from "./fixture.js";
import { onlyInFull, sample } from "../sample.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-views-"));
const SETTINGS = ["--nodes", "400", "--rounds", "12", "--heal", "10", "--trials", "2"];
let record: ViewsRecord;

beforeAll(async () => {
  const names = ["cyclon", "newscast", "framework-healer"];
  const args = ["views", ...names, ...SETTINGS, "--quiet", "-o", folder];
  expect(await main(args)).toBe(0);
  const file = readdirSync(folder).find((name) => name.endsWith(".json"))!;
  record = viewsRecordSchema.parse(JSON.parse(readFileSync(join(folder, file), "utf8")));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("the record", () => {
  it("has every overlay, trial, round and backend, with equal digests", () => {
    expect(record.overlays.map(({ name }) => name)).toEqual([
      "cyclon",
      "newscast",
      "framework-healer",
    ]);
    for (const { trials, digestsEqual } of record.overlays) {
      expect(digestsEqual).toBe(true);
      expect(trials.map(({ seed }) => seed)).toEqual([1, 2]);
      for (const { arms: variants, points, inDegree, healing } of trials) {
        expect(variants.map(({ backend }) => backend)).toEqual(["wasm", "ts"]);
        expect(points.at(-1)!.round).toBe(12);
        expect(inDegree.reduce((sum, count) => sum + count, 0)).toBe(400);
        expect(healing.map(({ round }) => round)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
        expect(healing.at(-1)!.largestShare).toBeGreaterThan(0.9);
      }
    }
  });

  it.each([
    [0.02, false],
    [0.4, true],
  ])("with a waited share of %d warns of a busy machine: %s", (waitedShare, warns) => {
    const overlay = record.overlays[0]!;
    expect(overlay.trials[0]!.waitedShare).toBeGreaterThanOrEqual(0);
    const trials = overlay.trials.map((trial) => ({ ...trial, waitedShare }));
    const { notes } = viewsContent([{ ...record, overlays: [{ ...overlay, trials }] }]);
    expect(String(notes).includes("busy")).toBe(warns);
  });

  it("becomes Markdown, and CSV with a row for each measured round", () => {
    expect(renderMarkdown(viewsContent([record]))).toMatch(/\| cyclon \| +2 \|/);
    const rows = csvText(viewsContent([record]).csv())
      .trim()
      .split("\r\n");
    const looks = record.overlays.flatMap(({ trials }) =>
      trials.map(({ points, healing }) => points.length + healing.length),
    );
    expect(rows.length - 1).toBe(looks.reduce((sum, count) => sum + count, 0));
  });

  it.each([
    ["OVERLAY must be one of cyclon", ["cycln"]],
    ["--crash must be", ["cyclon", "--crash", "1"]],
    ["--backend must be one of", ["cyclon", "--backend", "rust"]],
  ])("is not written when %s", async (message, args) => {
    const output: string[] = [];
    const write = process.stderr.write.bind(process.stderr);
    process.stderr.write = (text) => output.push(String(text)) > 0;
    try {
      expect(await main(["views", ...args, "-o", join(folder, "none")])).toBe(2);
    } finally {
      process.stderr.write = write;
    }
    expect(output.join("")).toContain(message);
    expect(readdirSync(folder)).not.toContain("none");
  });
});

describe("a report of runs and overlays", () => {
  const at = { generatedAt: "2026-03-14T09:20:00.000Z" };

  it("is one page with both commands, made from both files", async () => {
    const run = join(folder, "run.json");
    writeFileSync(run, JSON.stringify(demoRecords(300, 2)[0]));
    const views = join(
      folder,
      readdirSync(folder).find((name) => /^views.*json$/.test(name))!,
    );
    const both = join(folder, "both.html");
    expect(await main(["report", run, views, "-o", both, "--quiet"])).toBe(0);
    const html = readFileSync(both, "utf8");
    expect(html).toContain('href="#views">Views<');
    expect(html).toContain("hearsay run demo");
    expect(html).toContain("hearsay views cyclon");
    expect(html).toContain("Both backends gave the same final views");
  });

  it("reports when the backends gave different final views", () => {
    const overlays = record.overlays.map((overlay) => ({ ...overlay, digestsEqual: false }));
    const html = renderReport(demoRecords(300, 2), { ...at, views: [{ ...record, overlays }] });
    expect(html).toContain("gave DIFFERENT final views");
  });
});

const executable = findChromium();
if (executable === undefined) {
  console.warn("browser tests of views skipped: no Chromium; apt-get install chromium");
}

describe.skipIf(executable === undefined)("the page", () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch(executable!);
  });
  afterAll(() => browser.close());

  it.each(sample([360, 1440], 1))("draws five charts with their tables at %i px", async (width) => {
    const file = join(folder, "views-cyclon-newscast-framework-healer.html");
    expect(readFileSync(file, "utf8")).toBe(renderPage(viewsContent([record]), record.createdAt));
    const { page, requests, complaints } = await openFile(browser, file, {
      viewport: { width, height: 900 },
      colorScheme: width === 360 ? "dark" : "light",
    });
    const canvases = await drawnCanvases(page);
    expect(canvases.map(({ id }) => id)).toEqual(
      ["healing", "degree", "sd", "clustering", "paths"].map((name) => `views-${name}`),
    );
    for (const canvas of canvases) {
      expect(canvas).toMatchObject({ isInside: true });
      expect(canvas.drawnShare, canvas.id).toBeGreaterThan(0.004);
      const rows = await page.locator(`#${canvas.id}-data tbody tr`).count();
      expect(rows, canvas.id).toBeGreaterThan(5);
    }
    expect(await page.textContent("#views")).toContain("Rounds to heal");
    expect(await sidewaysPixels(page)).toBe(0);
    expect(await axeViolations(page)).toEqual([]);
    expect([...requests, ...complaints]).toEqual([]);
    await page.context().close();
  });

  it("of runs and overlays draws the charts of both, and offers both for download", async (context) => {
    onlyInFull(context);
    const file = join(folder, "mixed.html");
    const runs = demoRecords(300, 2);
    writeFileSync(file, renderReport(runs, { generatedAt: record.createdAt, views: [record] }));
    const { page, requests, complaints } = await openFile(browser, file, {
      viewport: { width: 360, height: 900 },
    });
    const ids = (await drawnCanvases(page)).map(({ id }) => id);
    for (const id of ["coverage-round", "views-degree", "copies"]) expect(ids).toContain(id);
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      page.click("#download-json"),
    ]);
    const saved = JSON.parse(readFileSync(await download.path(), "utf8")) as { id: string }[];
    expect(saved.map(({ id }) => id)).toEqual([...runs.map(({ id }) => id), record.id]);
    expect(await sidewaysPixels(page)).toBe(0);
    expect(await axeViolations(page)).toEqual([]);
    expect([...requests, ...complaints]).toEqual([]);
    await page.context().close();
  });
});
