/** What a reader sees of a page's figures: on a phone, and in a saved chart. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, it, onTestFinished } from "vitest";
import { renderReport } from "../../src/report/documents/run/page.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { findChromium, launch, openFile } from "./browser.js";
import { kernelRecords, lead } from "./kernel-fixture.js";

const executable = findChromium();
if (executable === undefined)
  console.warn("browser tests of figures skipped: no Chromium; apt-get install chromium");

async function onPhone(file: string): Promise<Page> {
  const viewport = { width: 390, height: 844 };
  const { page } = await openFile(await launch(executable!), file, { viewport });
  onTestFinished(() => page.context().close());
  return page;
}

async function pageOfCommand(line: string): Promise<Page> {
  const folder = emptyFolder();
  await hearsayHere(line.split(" "), folder);
  const files = readdirSync(join(folder, "reports"));
  const name = files.find((each) => each.endsWith(".html") && each !== "index.html")!;
  return onPhone(join(folder, "reports", name));
}

function pageOfRecords(records: Parameters<typeof renderReport>[0]): Promise<Page> {
  const file = join(emptyFolder(), "page.html");
  writeFileSync(file, renderReport(records, { generatedAt: "2026-03-14T09:20:00.000Z" }));
  return onPhone(file);
}

describe.skipIf(executable === undefined)("in a browser", () => {
  it("keeps the time labels of the map apart", async () => {
    const page = await pageOfCommand(
      "run push-pull --nodes 2000 --latency cities --trials 1 --backend wasm",
    );
    const spans = await page.$$eval("#picture-ends span", (labels) =>
      labels
        .filter((label) => label.checkVisibility({ visibilityProperty: true }))
        .map((label) => {
          const text = document.createRange();
          text.selectNodeContents(label);
          const { left, right } = text.getBoundingClientRect();
          return { left, right };
        }),
    );
    const gaps = spans.slice(1).map(({ left }, at) => left - spans[at]!.right);
    expect(gaps.length).toBeGreaterThan(1);
    expect(Math.min(...gaps)).toBeGreaterThan(8);
  });

  it("saves the demo's chart with the speed-ups that it shows", async () => {
    const page = await pageOfRecords(kernelRecords());
    const shown = await page.$$eval(".first .race li > b", (all) =>
      all.map(({ firstChild }) => firstChild!.textContent!.trim()),
    );
    await page.click("#kernel-speedups-data summary");
    const saving = page.waitForEvent("download");
    await page.click('#kernel-speedups-data button:text("SVG")');
    const svg = readFileSync(await (await saving).path(), "utf8");
    expect([...new Set(svg.match(/[\d.]+×/g))]).toEqual(shown);
  });

  it("names the number of nodes in the title and in the first chart", async () => {
    const page = await pageOfRecords([lead]);
    expect(await page.title()).toContain("500 nodes");
    expect(await page.textContent(".first figure h2")).toContain("500 nodes");
  });
});
