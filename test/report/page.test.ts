/** The report as a reader sees it: drawn, offline, readable without scripts, safe with any names. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Picture, RunRecord } from "../../src/records/run/record.js";
import { gilbertCells } from "../../src/report/documents/run/picture/gilbert.js";
import { renderIndex } from "../../src/report/formats/index-page.js";
import { renderReport } from "../../src/report/documents/run/page.js";
import { readHeading } from "../../src/report/read-heading.js";
import {
  axeViolations,
  closeKept,
  drawnCanvases,
  findChromium,
  keepOpen,
  launch,
  openFile,
  setFolds,
  sidewaysPixels,
  type Watched,
} from "./browser.js";
import {
  askingForSpeed,
  demoRecords,
  HOSTILE_TEXTS,
  hostileRecord,
  makeRecord,
  manyRecords,
  partialRecord,
  suiteRecords,
  withLargePicture,
} from "./fixture.js";
import { onlyInFull, sample } from "../sample.js";
import { kernelRecords } from "./kernel-fixture.js";
import { csvText } from "../../src/report/formats/csv.js";
import { runCsv } from "../../src/report/documents/run/exports/csv.js";
import { htmlFaults } from "./valid-html.js";

const GENERATED_AT = "2026-03-14T09:20:00.000Z";
const NARROW = { width: 360, height: 800 };
const PHONE = { width: 390, height: 844 };
const TABLET = { width: 768, height: 800 };
const LAPTOP = { width: 1440, height: 900 };
const PAGE_BYTES_MAX = 4_000_000;
/** Colour of nodes that are not informed, as ImageData has it: alpha, blue, green, red. */
const BACKGROUND = 0xff1c1410;

const folder = mkdtempSync(join(tmpdir(), "hearsay-report-"));
const demo = demoRecords(3000, 4).map(askingForSpeed);
const suite = suiteRecords().map(askingForSpeed);
/** The same protocol without and with loss, the second on another machine. */
const pair = [0, 0.3].map((lossRatio, index) => {
  const settings = { name: "push", mode: "push", nodes: 600, trials: 5, lossRatio } as const;
  const record = makeRecord(settings);
  const environment = { ...record.environment, cpu: `CPU ${index}`, class: `class${index}` };
  return askingForSpeed({ ...record, environment });
});
const isCompared = ({ scenario }: RunRecord): boolean =>
  scenario.nodes === 512 && scenario.network["lossRatio"] === 0;
const hostile = HOSTILE_TEXTS.map(hostileRecord);

function written(name: string, records: readonly RunRecord[]): string {
  const file = join(folder, name);
  writeFileSync(file, renderReport(records, { generatedAt: GENERATED_AT }));
  return file;
}

const files = {
  demo: written("demo.html", demo),
  many: written("many.html", manyRecords(40)),
  suite: written("suite.html", suite),
  pair: written("pair.html", pair),
  partial: written("partial.html", [partialRecord()]),
  hostile: written("hostile.html", hostile),
  empty: written("empty.html", []),
};

/** The pages whose markup and charts are checked. */
const CHECKED = [
  "demo",
  "hostile",
  ...sample(["many", "suite", "pair", "partial", "empty"], 1),
] as const;

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("the markup", () => {
  it.each(CHECKED)("of the %s page is valid", async (name) => {
    expect(await htmlFaults(readFileSync(files[name], "utf8"))).toEqual([]);
  });

  it("requests nothing outside the file, and has no inline style or handler", () => {
    // The hostile page is left out, because its texts contain such attributes. A browser test below
    // checks it.
    for (const file of [files.demo, files.many, files.partial, files.empty]) {
      const html = readFileSync(file, "utf8").replace(/<(script|style)[^]*?<\/\1>/g, "");
      expect(html).not.toMatch(/<[^>]+\s(?:src|style|on\w+)=/);
      expect(html).not.toMatch(/\shref="(?!#|data:|\.\/)/);
      expect(html).toContain("default-src 'none'");
      expect(html).not.toMatch(/(?<!'wasm-)unsafe|\bhttps?:\/\/(?!www\.w3\.org\/2000\/svg)/);
    }
  });

  it("has the simulator's speed only where the command asks for it", () => {
    const shownText = (file: string): string =>
      readFileSync(file, "utf8").replace(/<(script|style)[^]*?<\/\1>/g, "");
    expect(shownText(files.demo)).toMatch(/WASM compared with TypeScript/);
    expect(shownText(files.many)).not.toMatch(/TypeScript|Speed-up|took to simulate/);
  });

  it("is the same for the same records", () => {
    expect(renderReport(demo, { generatedAt: GENERATED_AT })).toBe(
      readFileSync(files.demo, "utf8"),
    );
  });
});

const executable = findChromium();
if (executable === undefined) {
  console.warn("browser tests of the report skipped: no Chromium; apt-get install chromium");
}

describe.skipIf(executable === undefined)("in a browser", () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch(executable!);
  });
  afterAll(closeKept);

  const shown = (name: keyof typeof files, viewport = LAPTOP): Promise<Watched> =>
    keepOpen(browser, files[name], viewport);

  it.each(CHECKED)(
    "the %s page draws every chart at every width, without console errors",
    async (name) => {
      const { page, requests, complaints } = await shown(name, NARROW);
      await setFolds(page, true);
      for (const viewport of name === "demo" ? [NARROW, TABLET, LAPTOP] : [NARROW, LAPTOP]) {
        await page.setViewportSize(viewport);
        await page.evaluate(() => new Promise((done) => requestAnimationFrame(done)));
        await expect.poll(() => sidewaysPixels(page)).toBe(0);
        const canvases = await drawnCanvases(page);
        expect(canvases.length).toBe(
          { demo: 13, many: 11, suite: 14, pair: 11, partial: 2, hostile: 9, empty: 0 }[name],
        );
        for (const canvas of canvases) {
          const place = `${canvas.id} at ${viewport.width}`;
          expect(canvas, place).toMatchObject({ isInside: true });
          expect(canvas.height, place).toBeGreaterThanOrEqual(200);
          expect(canvas.drawnShare, place).toBeGreaterThan(0.004);
        }
      }
      expect(requests).toEqual([]);
      expect(complaints).toEqual([]);
    },
  );

  it.each(sample(["demo", "partial"] as const, 1))(
    "axe finds nothing in the %s page",
    async (name) => {
      const { page } = await shown(name);
      await setFolds(page, true);
      for (const colorScheme of ["light", "dark"] as const) {
        await page.emulateMedia({ colorScheme });
        expect(await axeViolations(page), colorScheme).toEqual([]);
      }
    },
  );

  it.each(["demo", "suite", "pair"] as const)(
    "shows question, answer and first chart on the first screen of the %s page",
    async (name) => {
      for (const viewport of [LAPTOP, PHONE]) {
        const { page } = await shown(name, viewport);
        const bottom = (): Promise<number> =>
          page.$eval(".first canvas", (canvas) => canvas.getBoundingClientRect().bottom);
        await expect.poll(bottom).toBeLessThan(viewport.height);
        expect(await bottom()).toBeGreaterThan(200);
      }
    },
  );

  it("opens the demo with five pairs of bars, and a picture that plays, on one screen", async (context) => {
    onlyInFull(context);
    const { page, complaints } = await openFile(browser, written("kernels.html", kernelRecords()), {
      viewport: LAPTOP,
    });
    expect(await page.locator(".first .race li").count()).toBe(5);
    expect(await page.textContent("#picture-play")).toBe("Pause");
    for (const part of [".race li:last-child", "#picture-canvas", "#picture-play"]) {
      const { y, height } = (await page.locator(`.first ${part}`).boundingBox())!;
      expect(y + height, part).toBeLessThan(LAPTOP.height);
    }
    expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBeLessThan(4400);
    expect([await axeViolations(page), complaints]).toEqual([[], []]);
    await page.context().close();
  });

  it("follows the reader's dark mode, and prints in light", async (context) => {
    onlyInFull(context);
    const { page } = await shown("demo");
    const light = await canvasText(page, "coverage-round");
    const printed = async (): Promise<string> => {
      await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
      const pixels = await canvasText(page, "coverage-round");
      await page.evaluate(() => dispatchEvent(new Event("afterprint")));
      return pixels;
    };
    const printedFromLight = await printed();
    await page.emulateMedia({ colorScheme: "dark" });
    await expect.poll(() => canvasText(page, "coverage-round")).not.toBe(light);
    await page.emulateMedia({ media: "print" });
    expect(await misfits(page)).toEqual([]);
    const pdf = await page.pdf({ format: "A4" });
    expect(pdf.subarray(0, 5).toString()).toBe("%PDF-");
    expect(pdf.toString("latin1").match(/\/Type\s*\/Page\b/g)!.length).toBeGreaterThan(2);
    await page.emulateMedia({ media: "screen" });
    expect(await printed()).toBe(printedFromLight);
  });

  it("paints each node where and when it was informed, and the scrubber moves the time", async () => {
    const { page } = await shown("demo");
    for (const [index, record] of demo.entries()) {
      const picture = record.observed!.picture!;
      await page.selectOption("#picture-run", String(index));
      await expect
        .poll(() => page.getAttribute("#picture-step", "max"))
        .toBe(String(picture.steps));
      const middle = Math.round(picture.steps * 0.6);
      for (const step of [picture.steps, middle, 1]) {
        await page.fill("#picture-step", String(step));
        expect(await informedNodes(page)).toEqual(expectedNodes(picture, step));
      }
    }
  });

  it("keeps the reader's choices in the URL", async () => {
    const { page } = await shown("demo");
    await page.selectOption("#picture-run", "1");
    await page.fill("#picture-step", "4");
    await page.dispatchEvent("#picture-step", "change");
    expect(page.url()).toMatch(/#picture-run=1&picture-step=4$/);
    await page.evaluate(async () => {
      location.hash = "picture";
      await new Promise((done) => addEventListener("hashchange", done));
    });
    await page.reload();
    await page.waitForSelector("html.ready");
    expect(await page.inputValue("#picture-run")).toBe("1");
    expect(await page.inputValue("#picture-step")).toBe("4");
    expect(await page.textContent("#picture-now")).toMatch(/^(After )?[Rr]ound 3/);
    await page.selectOption("#picture-run", "0");
  });

  it("animates by itself, and step by step with prefers-reduced-motion", async () => {
    const { page } = await shown("demo");
    await page.focus("#picture-step");
    await page.keyboard.press("End");
    const step = (): Promise<number> =>
      page.$eval("#picture-step", (input) => Number((input as HTMLInputElement).value));
    const last = await step();
    await page.click("#picture-play");
    await expect.poll(step).toBeGreaterThan(2);
    expect(await page.textContent("#picture-play")).toBe("Pause");
    await page.click("#picture-play");
    const paused = await step();
    expect(paused).toBeLessThan(last);
    await page.emulateMedia({ reducedMotion: "reduce" });
    await page.click("#picture-play");
    expect(await step()).toBe(paused + 1);
    await page.waitForTimeout(600);
    expect(await step()).toBe(paused + 1);
  });

  it("is reached by keyboard: charts read their points, the slider moves the picture", async (context) => {
    onlyInFull(context);
    const { page } = await shown("demo");
    await setFolds(page, true);
    const reached = new Set<string>();
    // Start at the top of the page, wherever the previous test was.
    await page.mouse.click(1, 1);
    for (let press = 0; press < 70; press++) {
      await page.keyboard.press("Tab");
      reached.add(
        await page.evaluate(() => {
          const { id, dataset } = document.activeElement as HTMLElement;
          return id === "" ? (dataset["chart"] ?? "") : id;
        }),
      );
    }
    for (const id of ["coverage-round", "load", "time-per-trial", "picture-step", "picture-play"]) {
      expect([...reached]).toContain(id);
    }
    await page.focus('canvas[data-chart="coverage-round"]');
    await page.keyboard.press("End");
    const reading = page.locator("#coverage-round-reading");
    expect(await reading.textContent()).toMatch(/^push, round: \d+: 100\u00a0%\.$/);
    await page.keyboard.press("ArrowDown");
    expect(await reading.textContent()).toMatch(/^pull, round: \d+: /);
    await page.keyboard.press("Home");
    await page.keyboard.press("ArrowRight");
    expect(await reading.textContent()).toMatch(/^pull, round: 1: 0\.\d+\u00a0%\.$/);
    await page.keyboard.press("Escape");
    expect(await reading.textContent()).toBe("");

    await page.focus('canvas[data-chart="time-per-trial"]');
    await page.keyboard.press("Home");
    expect(await page.textContent("#time-per-trial-reading")).toMatch(
      /push: .*, 95.% confidence interval/,
    );

    await page.focus("#picture-step");
    await page.keyboard.press("End");
    const before = await informedNodes(page);
    await page.keyboard.press("Home");
    expect((await informedNodes(page)).length).toBe(1);
    expect(before.length).toBe(3000);
  });

  it("names points beside their marks or by number, and reads them by keyboard", async () => {
    const { page } = await shown("suite");
    await setFolds(page, true);
    const id = "trade-off-1";
    const names = await page.locator(`#${id}-names li`).allTextContents();
    expect(names).toEqual(suite.filter(isCompared).map(({ scenario }) => scenario.name));
    expect(await page.locator(`#${id}-names`).isVisible()).toBe(false);
    await page.focus(`canvas[data-chart="${id}"]`);
    await page.keyboard.press("ArrowRight");
    expect(await page.textContent(`#${id}-reading`)).toMatch(
      /^push-512: 99.% know after \S+ rounds, .* per node, all of the nodes know, .* per node\.$/,
    );
    await page.focus('canvas[data-chart="growth-round"]');
    await page.keyboard.press("End");
    expect(await page.textContent("#growth-round-reading")).toMatch(
      /^push, 512 nodes: \S+ rounds, 95 % interval \S+ to \S+, 3 trials\.$/,
    );
    const captions = await page.locator("caption").allTextContents();
    expect(new Set(captions).size).toBe(captions.length);
  });

  it("offers the unchanged records for download, as JSON and as CSV", async () => {
    const { page } = await shown("demo");
    const download = async (button: string): Promise<string> => {
      const [file] = await Promise.all([page.waitForEvent("download"), page.click(button)]);
      return readFileSync(await file.path(), "utf8");
    };
    expect(JSON.parse(await download("#download-json"))).toEqual(demo);
    expect(await download("#download-csv")).toBe(csvText(runCsv(demo)));
    expect((await download("#picture-save")).slice(1, 4)).toBe("PNG");
    await page.click("#coverage-round-data > summary");
    await page.click("#speedup-data > summary");
    expect(await download('#speedup-data button:text("SVG")')).toContain("TypeScript</text>");
    const [png, csv] = ["PNG", "CSV"].map((name) => `#coverage-round-data button:text("${name}")`);
    expect((await download(png!)).slice(1, 4)).toBe("PNG");
    const rows = (await download(csv!)).trimEnd().split("\r\n");
    expect(rows[0]).toMatch(/^series,round,[^,]* \(fraction\),/);
    expect(rows.at(-1)).toMatch(/^push-pull,\d+,1,/);
  });

  it("shows its tables with scripts off, and hides the controls", async () => {
    const { page } = await openFile(browser, files.demo, { javaScriptEnabled: false });
    const visible = async (selector: string): Promise<number> =>
      (
        await Promise.all((await page.locator(selector).all()).map((each) => each.isVisible()))
      ).filter(Boolean).length;
    expect(await visible("canvas, button, select, input")).toBe(0);
    expect(await visible("#ranking table")).toBe(1);
    expect(await visible("#speedup .race li")).toBe(4);
    await page.click("text=Time to other coverage levels");
    expect(await visible("#spread table")).toBe(2);
    await page.click("text=Every metric");
    expect(await visible("#data table")).toBe(0);
    await page.click("#data details details > summary");
    expect(await visible("#data table")).toBe(1);
    expect(await visible("#coverage-round-data table")).toBe(0);
    await page.click("#coverage-round-data > summary");
    expect(await visible("#coverage-round-data table")).toBe(1);
    await page.context().close();
  });

  it("shows hostile names as text", async () => {
    const { page, requests, complaints } = await shown("hostile");
    const found = await page.evaluate(() => ({
      pwned: "pwned" in globalThis,
      foreign: document.querySelectorAll("img, svg[onload], iframe, [onmouseover], [onerror]")
        .length,
      scripts: document.querySelectorAll("script:not([type])").length,
      text: document.querySelector("main")!.textContent,
      controls: /[\u0000-\u0008\u000b-\u001f\u007f\u202e]/.test(document.body.innerText),
    }));
    expect(found).toMatchObject({ pwned: false, foreign: 0, scripts: 1, controls: false });
    expect(found.text).toContain("<img src=x onerror=window.pwned=1>");
    expect(requests).toEqual([]);
    expect(complaints).toEqual([]);
  });

  it("stays under 4 MB with four pictures of a million nodes, and opens at once", async (context) => {
    onlyInFull(context);
    const records = demoRecords(20_000, 1).map((record) => withLargePicture(record, 1_000_000));
    const million = written("million.html", records);
    const bytes = readFileSync(million).length;
    expect(bytes).toBeLessThan(PAGE_BYTES_MAX);
    const from = performance.now();
    const { page, complaints } = await openFile(browser, million);
    const ms = Math.round(performance.now() - from);
    console.info(`report of 4 x 1,000,000 nodes: ${bytes} bytes, drawn after ${ms} ms`);
    expect(await page.locator("#picture-panel").count()).toBe(1);
    expect(await page.locator("#picture-run option").count()).toBe(4);
    expect(await backgroundShare(page)).toBe(0);
    await page.fill("#picture-step", "1");
    expect(await backgroundShare(page)).toBeGreaterThan(0.99);
    expect(complaints).toEqual([]);
    await page.context().close();
  });

  it("the sample that the README links is small, logs no error, and runs trials", async () => {
    const root = join(import.meta.dirname, "../..");
    expect(readFileSync(join(root, "README.md"), "utf8")).toContain("](reports/sample.html)");
    const file = join(root, "reports", "sample.html");
    expect(readFileSync(file).length).toBeLessThan(PAGE_BYTES_MAX);
    const { page, requests, complaints } = await openFile(browser, file);
    // Only runs between cities have a picture that shows something.
    expect(await page.locator("#picture-run option").count()).toBe(2);
    expect(await page.locator("#try-run").count()).toBe(1);
    expect({ requests, complaints }).toEqual({ requests: [], complaints: [] });
    await page.context().close();
  });

  it("shows the differences of two runs first, then each measure with its verdict", async () => {
    const { page } = await shown("pair");
    await setFolds(page, true);
    expect(await page.locator("section").nth(1).getAttribute("id")).toBe("changes");
    expect(await page.textContent("#changes .lead")).toBe(
      "The scenarios differ in network lossRatio. The machines or builds differ in cpu, class, so wall times are not compared.",
    );
    const settings = page.locator("#changes > .table tbody tr");
    expect(await settings.allTextContents()).toEqual([
      "network lossRatio00.3",
      "cpuCPU 0CPU 1",
      "classclass0class1",
    ]);
    await page.click("#change-ratios-data > summary");
    const row = async (name: string): Promise<string> =>
      (await page
        .locator("#change-ratios-data tbody tr", { hasText: name })
        .first()
        .textContent())!;
    expect(await row("Time until 99")).toMatch(/×▲ higher, which is worse$/);
    expect(await row("Share of nodes that know")).toMatch(/= the same$/);
    expect(await row("Time that this machine took to simulate a trial")).toMatch(
      /not compared: different machine$/,
    );
  });

  it("finds title, time and sentence in a page it has written", () => {
    const html = renderReport(demo, { generatedAt: GENERATED_AT, title: "a <b> & 'c'" });
    expect(readHeading(html)).toEqual({
      kind: "run",
      question: "a <b> & 'c'",
      createdAt: GENERATED_AT,
      answer: "Push-pull is the fastest of 3 runs.",
      values: [9.75, 3.69],
      state: "fine",
    });
    expect(readHeading("<h1>Another page</h1>")).toBeUndefined();
  });

  it("finds reports in an index by words, kind and state", async () => {
    const file = join(folder, "find.html");
    const entry = { createdAt: "2026-03-14T09:20:00Z", answer: "Yes.", state: "fine" } as const;
    const entries = [
      { ...entry, kind: "run", question: "Push or pull?", file: "a.html" },
      { ...entry, kind: "run", question: "Pull or push?", file: "b.html", state: "missed" },
      { ...entry, kind: "sweep", question: "How many peers?", file: "c.html" },
    ] as const;
    writeFileSync(file, renderIndex(entries));
    const { page, complaints } = await openFile(browser, file);
    const shownReports = (): Promise<string[]> =>
      page.$$eval(".index > li:not([hidden]) a", (links) =>
        links.map((link) => link.getAttribute("href") ?? ""),
      );
    await page.fill("#find-words", "push pull");
    expect(await shownReports()).toEqual(["./a.html", "./b.html"]);
    await page.selectOption("#find-kind", "missed");
    expect(await shownReports()).toEqual(["./b.html"]);
    expect(await page.textContent("#find-count")).toBe("1 of 3 reports");
    await page.fill("#find-words", "");
    await page.selectOption("#find-kind", "sweep");
    expect(await shownReports()).toEqual(["./c.html"]);
    expect(complaints).toEqual([]);
    await page.context().close();
  });

  it("lists reports in an index without a script", async () => {
    const file = join(folder, "index.html");
    const title = "</title><img src=x>";
    const entry = { kind: "run", question: "Who?", state: "missed" } as const;
    writeFileSync(
      file,
      renderIndex([
        { ...entry, file: "demo.html", answer: title, createdAt: "2026-03-14T09:20:00Z" },
        { ...entry, file: "a b#.html", answer: "New", createdAt: "2026-03-15T09:20:00Z" },
      ]),
    );
    const { page, complaints } = await openFile(browser, file, { javaScriptEnabled: false });
    expect(await page.locator("h2 a").allTextContents()).toEqual(["New", title]);
    await page.locator("h2 a", { hasText: "img" }).click();
    await page.waitForURL(/demo\.html$/);
    expect(complaints).toEqual([]);
    await page.context().close();
  });
});

/** Charts that are squeezed, or overflow their container. */
function misfits(page: Page): Promise<string[]> {
  return page.evaluate(() =>
    [...document.querySelectorAll<HTMLCanvasElement>("canvas[data-chart]")]
      .filter((canvas) => {
        const own = canvas.getBoundingClientRect();
        const place = canvas.parentElement!.getBoundingClientRect();
        const squeezed = own.width / own.height / (canvas.width / canvas.height);
        const isInside = own.bottom <= place.bottom + 1 && own.right <= place.right + 1;
        return !isInside || Math.abs(squeezed - 1) > 0.02;
      })
      .map((canvas) => canvas.dataset["chart"] ?? ""),
  );
}

function canvasText(page: Page, id: string): Promise<string> {
  return page.$eval(`canvas[data-chart="${id}"]`, (canvas) =>
    (canvas as HTMLCanvasElement).toDataURL(),
  );
}

/** Cells of the picture that are neither empty nor of the background colour, ascending. */
function informedNodes(page: Page): Promise<number[]> {
  return page.$eval(
    "#picture-canvas",
    (element, background) => {
      const canvas = element as HTMLCanvasElement;
      const { width, height } = canvas;
      const copy = new OffscreenCanvas(width, height).getContext("2d", {
        willReadFrequently: true,
      })!;
      copy.drawImage(canvas, 0, 0);
      const { data } = copy.getImageData(0, 0, width, height);
      const pixels = new Uint32Array(data.buffer);
      const cells: number[] = [];
      pixels.forEach((pixel, cell) => {
        if (pixel !== 0 && pixel !== background) cells.push(cell);
      });
      return cells;
    },
    BACKGROUND,
  );
}

/** Share of the picture's cells in the background colour: cheaper to send than a million cells. */
function backgroundShare(page: Page): Promise<number> {
  return page.$eval(
    "#picture-canvas",
    (element, background) => {
      const { width, height } = element as HTMLCanvasElement;
      const copy = new OffscreenCanvas(width, height).getContext("2d")!;
      copy.drawImage(element as HTMLCanvasElement, 0, 0);
      const pixels = new Uint32Array(copy.getImageData(0, 0, width, height).data.buffer);
      return pixels.filter((pixel) => pixel === background).length / pixels.length;
    },
    BACKGROUND,
  );
}

function expectedNodes({ data, order, width, height }: Picture, step: number): number[] {
  const values = inflateRawSync(Buffer.from(data, "base64"));
  const cells = gilbertCells(width, height);
  const informed: number[] = [];
  values.forEach((value, node) => {
    if (value >= 1 && value <= step) informed.push(order === "id" ? node : cells[node]!);
  });
  return informed.sort((a, b) => a - b);
}
