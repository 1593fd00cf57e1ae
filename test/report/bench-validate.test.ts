/** The pages that `bench` and `validate` write. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type axeCore from "axe-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hearsay } from "../cli/hearsay.js";
import { findChromium, launch, openFile } from "./browser.js";
import { htmlFaults } from "./valid-html.js";

const COMMANDS = {
  bench: ["bench", "xxhash", "--quick", "--rounds", "2"],
  validate: ["validate", "merkle", "--quick"],
} as const;

const chromium = findChromium();
const hint = chromium === undefined ? " (skipped: apt-get install chromium)" : "";

describe.each(Object.entries(COMMANDS))("the page of %s", (kind, args) => {
  const cwd = mkdtempSync(join(tmpdir(), "hearsay-page-"));
  beforeAll(() => void hearsay(args, { cwd }));
  afterAll(() => rmSync(cwd, { recursive: true, force: true }));

  it("is valid HTML", async () => {
    const html = readFileSync(join(cwd, "reports", `${kind}-${args[1]}.html`), "utf8");
    expect(await htmlFaults(html)).toEqual([]);
  });

  it.skipIf(chromium === undefined)(
    `draws its charts, makes no request, fits a phone${hint}`,
    async () => {
      const browser = await launch(chromium!);
      try {
        const file = join(cwd, "reports", `${kind}-${args[1]}.html`);
        const viewport = { width: 360, height: 800 };
        const { page, requests, complaints } = await openFile(browser, file, { viewport });
        expect([requests, complaints]).toEqual([[], []]);
        expect(await page.locator("canvas").count()).toBeGreaterThan(0);
        const wide = await page.evaluate(() => document.documentElement.scrollWidth);
        expect(wide).toBeLessThanOrEqual(360);
        const axe = createRequire(import.meta.url).resolve("axe-core/axe.min.js");
        await page.evaluate(readFileSync(axe, "utf8"));
        const violations = await page.evaluate(async () => {
          const { run } = (globalThis as unknown as { axe: typeof axeCore }).axe;
          const results = await run();
          return results.violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html ?? ""}`);
        });
        expect(violations).toEqual([]);
      } finally {
        await browser.close();
      }
    },
  );
});
