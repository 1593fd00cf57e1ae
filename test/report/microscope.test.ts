/** The microscope as a reader sees it: steps by keyboard, filters, what each node knows, on a phone and in the dark. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Recording, SeenEvent } from "../../src/optional/microscope/records/record.js";
import { recordTrial } from "../../src/optional/microscope/recorder/record-trial.js";
import { START } from "../../src/optional/microscope/report/drawing.js";
import { renderMicroscope } from "../../src/optional/microscope/report/page.js";
import { readHeading } from "../../src/report/read-heading.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../../src/simulator/scenario/schema.js";
import {
  axeViolations,
  drawnCanvases,
  findChromium,
  launch,
  openFile,
  sidewaysPixels,
} from "./browser.js";
import { htmlFaults } from "./valid-html.js";

const AT = "2026-03-14T09:20:00.000Z";
const folder = mkdtempSync(join(tmpdir(), "hearsay-microscope-"));
const chromium = findChromium();
let crash: Recording;

function written(name: string, recording: Recording): string {
  const file = join(folder, name);
  writeFileSync(file, renderMicroscope(recording, AT));
  return file;
}

beforeAll(async () => {
  const settings = {
    protocol: "swim-basic",
    nodes: 8,
    crash: ["5@2.4s"],
    network: { lossRatio: 0.1, latency: "uniform", latencyMsMin: 30, latencyMsMax: 130 },
    stop: { maxRounds: 10 },
  } satisfies Partial<ScenarioSettings>;
  const scenario = await resolveScenario([{ settings, label: (field) => field }]).build();
  crash = (await recordTrial(scenario, 5)).recording;
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A recording that repeats the same events this many times. */
function repeated({ heading, events }: Recording, times: number): Recording {
  const count = events.filter((event) => "message" in event).length;
  const later =
    (turn: number) =>
    (event: SeenEvent): SeenEvent => {
      const moved = { ...event, at: event.at + turn * heading.until } as Record<string, unknown>;
      for (const name of ["message", "after"]) {
        if (typeof moved[name] === "number") moved[name] += turn * count;
      }
      if (typeof moved["arrives"] === "number") moved["arrives"] += turn * heading.until;
      return moved as unknown as SeenEvent;
    };
  const all = Array.from({ length: times }, (_, turn) => events.map(later(turn))).flat();
  return { heading: { ...heading, until: heading.until * times }, events: all };
}

it("reports what happened, for the index too", async () => {
  const html = renderMicroscope(crash, AT);
  expect(readHeading(html)?.answer).toMatch(
    /^All nodes know of the crash [\d.]+\u202fs after node 5 goes down\.$/,
  );
  expect(await htmlFaults(html)).toEqual([]);
  const broken = { at: crash.heading.until, node: 3, broken: "<b>two</b> leaders" };
  const page = renderMicroscope({ ...crash, events: [...crash.events, broken] }, AT);
  expect(readHeading(page)).toMatchObject({ state: "wrong" });
  expect(page).toContain(
    "Node 3 violates an invariant after 10\u202fs: &lt;b&gt;two&lt;/b&gt; leaders.",
  );
});

describe.skipIf(chromium === undefined)("in a browser", () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch(chromium!);
  });
  const now = (page: Page): Promise<string> => page.locator("#now").innerText();

  it.each([
    [390, "light"],
    [1440, "dark"],
  ] as const)("is drawn and readable at %i px, %s", async (width, colorScheme) => {
    const viewport = { width, height: 844 };
    const file = written("crash.html", crash);
    const { page, requests, complaints } = await openFile(browser, file, { viewport, colorScheme });
    const [canvas] = await drawnCanvases(page);
    expect(canvas).toMatchObject({ id: "lines", isInside: true });
    expect(canvas!.drawnShare).toBeGreaterThan(0.02);
    expect(await sidewaysPixels(page)).toBe(0);
    expect(await axeViolations(page)).toEqual([]);
    expect([requests, complaints]).toEqual([[], []]);
    await page.context().close();
  });

  it("goes from step to step by keyboard, and hides kinds", async () => {
    const { page } = await openFile(browser, written("crash.html", crash));
    expect(await now(page)).toMatch(/^2,400\sms · step \d+ of [\d,]+\nNode 5 goes down\.$/);
    await page.keyboard.press("Shift+ArrowRight");
    expect(await now(page)).toMatch(
      /\nNode \d (learns from node \d|changes by itself): node \d is dead\.$/,
    );
    expect(await page.locator("#known .fresh").innerText()).toBe("✕");
    await page.keyboard.press("Home");
    expect(await now(page)).toMatch(/ · step 1 of /);
    await page.getByRole("button", { name: /^ping/ }).click();
    for (let step = 0; step < 5; step++) {
      await page.keyboard.press("ArrowRight");
      expect(await now(page)).not.toContain("sends ping to");
    }
    await page.keyboard.press("ArrowLeft");
    expect(page.url()).toMatch(/#step-\d+$/);
    await page.context().close();
  });

  it("plays the steps, until the reader moves", async () => {
    const { page } = await openFile(browser, written("crash.html", crash));
    const step = (): Promise<number> => page.evaluate(() => Number(location.hash.slice(6)));
    const first = await step();
    await page.click("#play");
    await expect.poll(step).toBeGreaterThan(first + 1);
    expect(await page.textContent("#play")).toBe("Pause");
    await page.keyboard.press("Home");
    await page.waitForTimeout(500);
    expect([await step(), await page.textContent("#play")]).toEqual([1, "Play"]);
    await page.context().close();
  });

  it("is sharp, keeps its step visible as it grows, and goes to the time of a click", async () => {
    const { page } = await openFile(browser, written("crash.html", crash), {
      viewport: { width: 1440, height: 844 },
    });
    for (let times = 0; times < 5; times++) await page.keyboard.press("+");
    const canvas = page.locator("#lines");
    const { width, height } = (await canvas.boundingBox())!;
    expect(await canvas.evaluate((each: HTMLCanvasElement) => [each.width, each.height])).toEqual([
      width,
      height,
    ]);
    // A third of the window lies before the step.
    await canvas.click({ position: { x: START.wide + 0.35 * width, y: height / 2 } });
    expect(await now(page)).toMatch(/^2,(3[89]|4[01])\d\sms · step /);
    await page.context().close();
  });

  it("draws only the visible part, however many messages there are", async () => {
    const many = repeated(crash, Math.ceil(10_000 / crash.events.length));
    const { page } = await openFile(browser, written("many.html", many));
    await page.keyboard.press("End");
    for (let times = 0; times < 12; times++) await page.keyboard.press("-");
    const inSight = Number(await page.locator("#lines").getAttribute("data-in-sight"));
    expect(inSight).toBeGreaterThan(500);
    expect(inSight).toBeLessThanOrEqual(2100);
    await page.context().close();
  });

  it("shows the beginning without scripts", async () => {
    const file = written("crash.html", crash);
    const { page } = await openFile(browser, file, { javaScriptEnabled: false });
    expect(await page.locator(".still svg path").count()).toBeGreaterThan(10);
    expect(await page.locator("#timeline").isVisible()).toBe(false);
    await page.context().close();
  });
});
