/**
 * Tests the page of a history in a browser: one chart per row, changes with their commits, and no
 * errors.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HtmlValidate } from "html-validate";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { renderActionTrend } from "../../src/cli/history/action-trend.js";
import type { ScatterModel } from "../../src/report/chart.js";
import {
  axeViolations,
  drawnCanvases,
  findChromium,
  launch,
  openFile,
  sidewaysPixels,
} from "./browser.js";
import { HOSTILE_TEXTS, lcg } from "./fixture.js";
import { trendPage } from "./trend-fixture.js";
import { sample } from "../sample.js";

describe("trendContent", () => {
  it("reports what changed, where, and how to find the commit", () => {
    const html = trendPage(["bloom/insert/wasm", "merkle/build/wasm"], 40);
    expect(html).toMatch(/<h1 class="answer">bloom\/insert\/wasm takes 6[.\d]*.% more time since/);
    expect(html).toContain("hearsay bisect bloom/insert/wasm --good");
    const own = trendPage(["sort > $(date)"], 40);
    expect(own).toContain("hearsay bisect &#39;sort &gt; $(date)&#39; --good");
  });

  it("proposes a search only where bisect finds something", () => {
    const argumentsOf = (key: string) => (Number(key) === 20 ? ["--suite", "a b.js"] : []);
    expect(trendPage(["x/y"], 40, { argumentsOf })).toMatch(
      /hearsay bisect x\/y --good \w+ --bad \w+ --suite &#39;a b.js&#39;/,
    );
    const faster = trendPage(["x/y"], 40, {}, -0.06);
    expect(faster).toMatch(/[xX]\/y takes [.\d]+.% less time than at/);
    expect(faster).not.toContain("hearsay bisect");
  });

  it("claims no level of a row that has too few points to show a change", () => {
    for (const points of [1, 5]) {
      expect(trendPage(["x/y"], points, {}, 0)).toMatch(
        /There are too few points to detect a change/,
      );
      expect(trendPage(["x/y", "z"], points, {}, 0)).not.toMatch(/No change in time/);
    }
    expect(trendPage(["x/y"], 12, {}, 0)).toContain("No change in time was found in x/y.");
  });

  it.each([10, 11])("names a slowdown from commit %i of 12 on as unconfirmed", (stepAt) => {
    const html = trendPage(["x/y", "z"], 12, {}, Math.log(1.55), stepAt);
    expect(html).toMatch(
      new RegExp(
        `"answer">Unconfirmed: x/y takes 5[456][.\\d]*.% more time since .*\\(2026-01-${stepAt + 1}\\)`,
      ),
    );
    expect(html).not.toContain("Unconfirmed: z");
  });

  it("calls neither a confirmed step nor a point near the level unconfirmed", () => {
    expect(trendPage(["x/y"], 12, {}, 0.5)).not.toContain("Unconfirmed");
    expect(trendPage(["x/y"], 12, {}, 0.03, 11)).not.toContain("Unconfirmed");
  });

  it("links commits to the remote", () => {
    const html = trendPage(["x/y"], 12, { remote: "https://git.example/o/r" });
    expect(html).toMatch(/<a href="https:\/\/git.example\/o\/r\/compare\/a+1005\.\.\.a+1006">/);
    expect(html).toMatch(/<a href="https:\/\/git.example\/o\/r\/commit\/a+1006">/);
  });

  it("stays below 5 MB with 1,000 commits of 20 benchmarks", () => {
    const rows = Array.from({ length: 20 }, (_, at) => `bench/parser/case-${at}`);
    const subjectOf = (): string => "parser: check every token of a long input twice (#1234)";
    const html = trendPage(rows, 1000, { subjectOf, remote: "https://git.example/owner/name" });
    expect(Buffer.byteLength(html)).toBeLessThan(5e6);
  });

  it("shows commit subjects as text", () => {
    const html = trendPage(["x/y"], 12, { subjectOf: () => "Trim <b>slashes</b>" });
    expect(html).toContain("Trim &lt;b&gt;slashes");
    expect(html).not.toContain("<b>slashes");
  });

  it("is a page before anything was measured", () => {
    const html = trendPage([], 0);
    expect(html).toContain("Nothing has been measured against a reference yet.");
    expect(html).toContain("0 records, 0 benchmarks, 0 points.");
  });

  it("is valid HTML in every state, with hostile names too", async () => {
    const validator = new HtmlValidate({
      extends: ["html-validate:standard"],
      rules: { "long-title": "off", "no-inline-style": "off" },
    });
    for (const html of [
      trendPage([], 0),
      trendPage(["one"], 1),
      trendPage([...HOSTILE_TEXTS], 12, { subjectOf: () => HOSTILE_TEXTS.join(" ") }),
    ]) {
      const { results } = await validator.validateString(html);
      expect(results.flatMap(({ messages }) => messages.map(({ message }) => message))).toEqual([]);
      expect(html).not.toMatch(/<img|<svg onload/i);
    }
  });
});

const commitAt = (at: number): string => `${at}a`.padEnd(40, "f");

/** The page of a data.js. Each benchmark has a function from a commit's index to its time in µs. */
function unpairedPage(commits: number, times: Record<string, (at: number) => number>): string {
  const random = lcg(3);
  const runs = Array.from({ length: commits }, (_, at) => ({
    commit: { id: commitAt(at), message: `change ${at}` },
    date: Date.UTC(2026, 0, 1 + at),
    benches: Object.entries(times).map(([name, time]) => ({
      name,
      unit: "ns/iter",
      value: 1000 * time(at) * (0.995 + random() / 100),
    })),
  }));
  const text = `window.BENCHMARK_DATA = ${JSON.stringify({ entries: { Benchmark: runs } })}`;
  return renderActionTrend("data.js", text, "html", { title: undefined, now: new Date(0) }).text;
}

const firstModel = async (page: Page): Promise<ScatterModel> =>
  JSON.parse((await page.locator('[data-model="trend-1"]').textContent())!) as ScatterModel;

const executable = findChromium();
if (executable === undefined) {
  console.warn("browser tests of the trend skipped: no Chromium; apt-get install chromium");
}

describe.skipIf(executable === undefined)("the page", () => {
  const folder = mkdtempSync(join(tmpdir(), "hearsay-trend-"));
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch(executable!);
  });
  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function check(html: string, look: (page: Page) => Promise<void>): Promise<void> {
    const file = join(folder, "unpaired.html");
    writeFileSync(file, html);
    const { page, complaints } = await openFile(browser, file);
    await look(page);
    expect(complaints).toEqual([]);
    await page.context().close();
  }

  it("shows a doubling in the last two commits in the headline and its row, from the first", () =>
    check(
      unpairedPage(100, {
        stringify: (at) => (at < 98 ? 1 : 2),
        parse: (at) => (at < 31 ? 1 : 1.2),
      }),
      async (page) => {
        expect(await page.locator("h1").innerText()).toMatch(
          /^parse takes .* Unconfirmed: stringify takes (99|100).* more time since .*97affff\.\.98affff \(2026-04-09\)/,
        );
        expect(await page.locator("#rows tr", { hasText: "stringify" }).innerText()).toMatch(
          /\+(99|100).*% from 98affff \(2026-04-09\)/,
        );
        expect(await page.locator("#trend-1-summary").innerText()).toContain('"change 31"');
      },
    ));

  it("draws the first level at zero, not a slow first run", () =>
    check(
      unpairedPage(100, { parse: (at) => (at === 0 ? 1.3 : at < 31 ? 1 : 1.2) }),
      async (page) => {
        const { lines } = await firstModel(page);
        expect(lines.map(({ points }) => points[0]![1])).toEqual([0, expect.closeTo(0.2, 2)]);
        await page.locator("#trend-1 canvas").press("Home");
        expect(await page.locator("#trend-1-reading").textContent()).toMatch(
          /^0affffffffff, 2026-01-01: 1\.(29|3\d?).µs · \+(29|30)/,
        );
      },
    ));

  it("draws an outlier at the edge, and saves every point with its true value", () =>
    check(
      unpairedPage(100, { parse: (at) => (at === 9 ? 40 : at < 31 ? 1 : 0.85) }),
      async (page) => {
        expect((await firstModel(page)).y.max).toBeLessThan(0.1);
        await page.locator("#trend-1-data > summary").click();
        expect(await page.locator("#trend-1-data tr", { hasText: "yes" }).innerText()).toContain(
          "31afff",
        );
        const saved = page.waitForEvent("download");
        await page.getByText("Save data as CSV").click();
        const [head, ...rows] = readFileSync(await (await saved).path(), "utf8")
          .trim()
          .split("\r\n");
        expect(head).toBe(
          "benchmark,commit,date,series,time relative to the first level (fraction),value (ns)",
        );
        expect(rows).toHaveLength(100);
        const cells = rows[9]!.split(",");
        const [commit, date, change, ns] = [...cells.slice(1, 3), ...cells.slice(-2)];
        expect([commit, date, Number(change), Number(ns) / 1000]).toEqual([
          "9affffffffff",
          "2026-01-10",
          expect.closeTo(39, 0),
          expect.closeTo(40, 0),
        ]);
      },
    ));

  it("links each of many rows to its chart, and draws that on sight", () => {
    const names = Array.from({ length: 60 }, (_, at) => `decode ${at + 10}`);
    return check(
      unpairedPage(6, Object.fromEntries(names.map((name) => [name, () => 1]))),
      async (page) => {
        expect(await page.locator("#rows tbody a").count()).toBe(60);
        expect(await page.locator("#trend-60 canvas").getAttribute("width")).toBeNull();
        await page.getByRole("link", { name: "decode 69" }).click();
        await page.waitForSelector("figure:target canvas[width]");
        expect(await page.locator("figure:target h3").innerText()).toBe("decode 69");
      },
    );
  });

  it.each(sample([360, 1440], 1))(
    "draws one chart per row with its table at %i px",
    async (width) => {
      const file = join(folder, "trend.html");
      writeFileSync(
        file,
        trendPage(["bloom/insert/wasm", "merkle/build/wasm", "random/words/ts"], 40),
      );
      const { page, requests, complaints } = await openFile(browser, file, {
        viewport: { width, height: 900 },
        colorScheme: width === 360 ? "dark" : "light",
      });
      const canvases = await drawnCanvases(page);
      const ids = ["trend", "figure"].flatMap((name) =>
        [1, 2, 3].map((place) => `${name}-${place}`),
      );
      expect(canvases.map(({ id }) => id)).toEqual(ids);
      for (const canvas of canvases) {
        expect(canvas).toMatchObject({ isInside: true });
        expect(canvas.drawnShare, canvas.id).toBeGreaterThan(0.004);
        expect(await page.locator(`#${canvas.id}-data tbody tr`).count()).toBe(
          canvas.id.startsWith("trend") ? 40 : 41,
        );
      }
      expect(await sidewaysPixels(page)).toBe(0);
      expect(await axeViolations(page)).toEqual([]);
      expect([...requests, ...complaints]).toEqual([]);
      await page.context().close();
    },
  );
});
