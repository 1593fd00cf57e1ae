/** "Try it here": trials in the reader's browser end in the command line's digests. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { RunRecord, TrialRecord } from "../../src/records/run/record.js";
import { panelProtocols } from "../../src/browser/panel/trial.js";
import { renderReport } from "../../src/report/documents/run/page.js";
import { trimmed } from "../../src/shared/units.js";
import { hearsayHere } from "../cli/in-process.js";
import {
  axeViolations,
  drawnCanvases,
  findChromium,
  launch,
  openFile,
  sidewaysPixels,
  type Watched,
} from "./browser.js";

const GENERATED_AT = "2026-03-14T09:20:00.000Z";
const SAME =
  "✓ The same digest, and the same messages in every round, as the command line's run of these settings.";
const folder = mkdtempSync(join(tmpdir(), "hearsay-try-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** What the command line says to the words that a page printed. */
async function commandLine(command: string): Promise<RunRecord> {
  const [, ...args] = command.split(" ");
  const flags = ["--json", "--quiet", "--no-report", "--no-observe", "--out", folder];
  const { stdout, stderr } = await hearsayHere([...args, ...flags]);
  expect(stderr).toBe("");
  return JSON.parse(stdout) as RunRecord;
}

const recorded = await commandLine("hearsay run push --nodes 2000 --seed 7 --trials 2 --loss 0.05");
const file = join(folder, "page.html");
writeFileSync(file, renderReport([recorded], { generatedAt: GENERATED_AT }));

interface Outcome {
  readonly status: string;
  readonly digest: string;
  readonly command: string;
  readonly facts: string;
}

async function run(page: Page, values: Readonly<Record<string, string>> = {}): Promise<Outcome> {
  for (const [name, value] of Object.entries(values)) await page.fill(`#try-${name}`, value);
  await page.click("#try-run");
  await page.waitForSelector("#try-run:not([disabled])");
  await page.waitForSelector("#try-status:not(:empty)");
  const text = async (id: string): Promise<string> => (await page.textContent(`#try-${id}`)) ?? "";
  return {
    status: await text("status"),
    digest: await text("digest"),
    command: await text("command"),
    facts: await text("facts"),
  };
}

const executable = findChromium();

describe.skipIf(executable === undefined)("in a browser", () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch(executable!);
  });
  afterAll(() => browser.close());

  it("opens with the settings of the page's first run, and ends in its digest", async () => {
    const { page, requests, complaints } = await openFile(browser, file);
    const first = await run(page);
    const digests = recorded.arms[0]!.trials.map(({ digest }) => digest);
    expect(first.digest).toBe(digests[0]);
    expect(first.status).toBe(SAME);
    const second = await run(page, { seed: "8" });
    expect(second.digest).toBe(digests[1]);
    expect(second.status).toBe(SAME);
    const other = await run(page, { seed: "9" });
    expect(other.status).toMatch(/^No run in this page has these settings/);
    expect(requests).toEqual([]);
    expect(complaints).toEqual([]);
    await page.context().close();
  });

  it("says so when a record ended in other bytes, or went another way", async () => {
    for (const change of [
      (trial: TrialRecord) => (trial.digest = "0123456789abcdef"),
      (trial: TrialRecord) => trial.series.messages[3]!++,
    ]) {
      const changed = structuredClone(recorded);
      for (const { trials } of changed.arms) change(trials[0]!);
      const wrong = join(folder, "wrong.html");
      writeFileSync(wrong, renderReport([changed], { generatedAt: GENERATED_AT }));
      const { page } = await openFile(browser, wrong);
      expect((await run(page)).status).toMatch(
        /^✗ The command line's run .* ended after \d+ rounds/,
      );
      await page.context().close();
    }
  });

  it("compares no digest with a record whose digests cover something else", async () => {
    const older = structuredClone(recorded);
    delete older.digestKind;
    for (const { trials } of older.arms) trials[0]!.digest = "0123456789abcdef";
    const old = join(folder, "old.html");
    writeFileSync(old, renderReport([older], { generatedAt: GENERATED_AT }));
    const { page } = await openFile(browser, old);
    expect((await run(page)).status).toMatch(/^The same messages .* was not compared\.$/);
    await page.context().close();
  });

  let shared: Promise<Watched> | undefined;

  it.each(panelProtocols.map(({ id }) => id))(
    "%s ends as the printed command does on the command line",
    async (id) => {
      const { page, complaints } = await (shared ??= openFile(browser, file));
      await page.selectOption("#try-protocol", id);
      const outcome = await run(page, { nodes: "3001", seed: "5", loss: "0.1" });
      expect(outcome.command).toBe(`hearsay run ${id} --nodes 3001 --seed 5 --trials 1 --loss 0.1`);
      const { arms } = await commandLine(`${outcome.command} --backend ts`);
      const [trial] = arms[0]!.trials;
      expect(outcome.digest).toBe(trial!.digest);
      // Each seed takes its own time and number of copies, also where all end informed.
      expect(outcome.facts).toContain(`after ${trial!.rounds} rounds`);
      expect(outcome.facts).toContain(trimmed(trial!.metrics["messagesPerNode"]!));
      expect(complaints).toEqual([]);
    },
  );

  it("runs a million nodes, and the picture moves", async () => {
    const { page, complaints } = await openFile(browser, file);
    const from = performance.now();
    await run(page, { nodes: "1000000", loss: "0", "set-fanout": "3" });
    console.info(`1,000,000 nodes in the browser: ${Math.round(performance.now() - from)} ms`);
    expect(await page.textContent("#try-now")).toContain("1,000,000 nodes");
    await page.focus("#try-step");
    await page.keyboard.press("Home");
    expect(await page.textContent("#try-now")).toContain("Round 0");
    expect(complaints).toEqual([]);
    await page.context().close();
  });

  it("draws within the page, accessible in light and dark", async () => {
    const { page } = await openFile(browser, file);
    await run(page);
    for (const [width, colorScheme] of [
      [360, "light"],
      [768, "light"],
      [1440, "light"],
      [1440, "dark"],
    ] as const) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 800 });
      await expect.poll(() => sidewaysPixels(page)).toBe(0);
      const canvases = await drawnCanvases(page);
      for (const [id, share] of [
        ["try-canvas", 0.9],
        ["try-coverage", 0.004],
      ] as const) {
        const canvas = canvases.find((each) => each.id === id)!;
        expect(canvas.isInside, `${id} at ${width}`).toBe(true);
        expect(canvas.height).toBeGreaterThanOrEqual(200);
        expect(canvas.drawnShare).toBeGreaterThan(share);
      }
      if (width === 1440) expect(await axeViolations(page), colorScheme).toEqual([]);
    }
    await page.context().close();
  });

  it("runs nothing that is out of range", async () => {
    const { page } = await openFile(browser, file);
    await page.fill("#try-nodes", "1000001");
    await page.click("#try-run");
    expect(
      await page.$eval("#try-nodes", (input) => (input as HTMLInputElement).validity.valid),
    ).toBe(false);
    expect(await page.locator("#try-status").count()).toBe(0);
    await page.context().close();
  });

  it("needs wasm-unsafe-eval beside the hashes, and nothing more", () => {
    const policy = /Content-Security-Policy" content="([^"]*)"/.exec(
      readFileSync(file, "utf8"),
    )![1]!;
    expect(policy.replace(/'sha256-[^']+'/g, "HASH")).toBe(
      "default-src 'none'; script-src HASH 'wasm-unsafe-eval'; style-src HASH; img-src data:; base-uri 'none'; form-action 'none'",
    );
  });
});
