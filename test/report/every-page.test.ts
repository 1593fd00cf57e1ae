/** On every kind of page, all parts of a chart agree with its points, and no number or chart is shown in part. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findChromium, launch, openFile, setFolds } from "./browser.js";
import { disagreements, readCharts } from "./chart-parts.js";
import { PAGE_KINDS, writePage } from "./every-page.js";
import { sample } from "../sample.js";

const executable = findChromium();
if (executable === undefined)
  console.warn("tests of every page skipped: no Chromium; apt-get install chromium");

/** A4 without its margins, in CSS pixels. */
const PAPER = { width: 688, height: 1001 };

/**
 * Runs in the page. Lists the numbers and charts that reach beyond the page's side or beyond a box that clips them, and
 * the numbers that are broken over two lines.
 */
function cutParts(): string[] {
  const cut: string[] = [];
  const check = (element: Element, { left, right }: DOMRect, name: string): void => {
    for (let box: Element | null = element; box !== null; box = box.parentElement) {
      const isFrame = box === document.documentElement || box.matches(".table, td");
      if (getComputedStyle(box).overflowX === "visible" && !isFrame) continue;
      const edges = box.getBoundingClientRect();
      if (left < edges.left - 1 || right > edges.right + 1) cut.push(name);
    }
  };
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const element = texts.currentNode.parentElement!;
    // A name in a flame graph ends in an ellipsis, and a command or a hash is not a figure.
    if (!element.checkVisibility() || element.closest(".unseen, .flame-plot, nav, code, pre"))
      continue;
    const text = texts.currentNode.textContent!;
    for (const { index, 0: figure } of text.matchAll(/(?<![\w/.:-])\d[\d,.]*(?![\w/.:-])/g)) {
      const range = new Range();
      range.setStart(texts.currentNode, index);
      range.setEnd(texts.currentNode, index + figure.length);
      const [first, ...others] = range.getClientRects();
      if (others.some(({ top }) => top > first!.top + 4)) cut.push(`broken: ${text}`);
      if (first) check(element, first, text);
    }
  }
  for (const chart of document.querySelectorAll(".chart canvas, .flame-plot .frame rect")) {
    if (chart.checkVisibility()) check(chart, chart.getBoundingClientRect(), chart.outerHTML);
  }
  return [...new Set(cut)];
}

/** Runs in the page. */
function printFaults(paper: typeof PAPER): string[] {
  const shown = (selector: string) =>
    [...document.querySelectorAll<HTMLElement>(selector)].filter((each) => each.checkVisibility());
  const misfits = shown(".chart canvas").filter((canvas) => {
    const { width, height } = canvas.getBoundingClientRect();
    const scale = width / parseFloat(canvas.style.width);
    return scale < 0.9 || scale > 1.1 || height > paper.height;
  });
  const isHalf = (figure: Element) => figure.clientWidth < 0.9 * figure.parentElement!.clientWidth;
  const empty = shown("section:has(> h2)").filter(
    (section) => section.innerText.trim() === section.querySelector("h2")!.innerText,
  );
  const lone = shown(".charts > figure:only-child").filter(isHalf);
  return [...misfits, ...lone, ...empty, ...shown("button, input")].map((each) =>
    each.outerHTML.slice(0, 120),
  );
}

describe.skipIf(executable === undefined).each(sample(PAGE_KINDS, 8))("%s", (kind) => {
  let page: Page;
  let folder: string;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "hearsay-every-page-"));
    const options = { viewport: { width: 1280, height: 800 } };
    ({ page } = await openFile(await launch(executable!), await writePage(kind, folder), options));
  });
  afterAll(async () => {
    await page.context().close();
    rmSync(folder, { recursive: true });
  });

  it("prints whole numbers, whole charts at their size, and no control", async () => {
    // The order of a browser: the event comes while the page still has the screen's layout.
    await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
    await page.setViewportSize(PAPER);
    await page.emulateMedia({ media: "print" });
    expect.soft(await page.evaluate(cutParts)).toEqual([]);
    expect.soft(await page.evaluate(printFaults, PAPER)).toEqual([]);
  });

  it("shows whole numbers and charts at 360 px", async () => {
    await page.emulateMedia({ media: "screen" });
    await page.setViewportSize({ width: 360, height: 740 });
    await setFolds(page, true);
    await page.evaluate(async () => {
      dispatchEvent(new Event("afterprint"));
      for (const fold of document.querySelectorAll("details")) fold.open = true;
      for (let frame = 0; frame < 4; frame++) await new Promise(requestAnimationFrame);
    });
    expect(await page.evaluate(cutParts)).toEqual([]);
  });

  it("has charts whose table, CSV, legend and marks agree with their points", async () => {
    expect((await page.evaluate(readCharts)).flatMap(disagreements)).toEqual([]);
  });
});
