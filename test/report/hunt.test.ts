/** The page of a hunt as a reader sees it: each failure opens the microscope at its moment, with views and log. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { hearsay } from "../cli/hearsay.js";
import { copyWritten } from "../promises/written.js";
import { axeViolations, findChromium, launch, openFile, sidewaysPixels } from "./browser.js";
import { htmlFaults } from "./valid-html.js";

const cwd = mkdtempSync(join(tmpdir(), "hearsay-hunt-"));
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

const MOMENTS = [
  {
    now: /violates a property: at most one leader/,
    known: /0leader.*1leader/,
    log: /taking over$/,
  },
  { now: /"all hear all" misses its deadline/, known: /1follower20$/, log: /start <b>2<\/b>$/ },
  { now: /Node 1 dies: .* <old> state/, known: /1 ✕follower3/, log: /lead\.node\.ts:\d+/ },
];

it("links each failure to its moment, on a phone in the dark", async (context) => {
  const chromium = findChromium();
  if (chromium === undefined) return context.skip("needs Chromium");
  copyWritten(cwd);
  const { code, stderr } = hearsay(["hunt", "./lead.node.ts", "--fail-fast"], { cwd });
  expect(code, stderr).toBe(4);
  const file = join(cwd, "reports", "lead-hunt.html");
  expect(await htmlFaults(readFileSync(file, "utf8"))).toEqual([]);
  const phone = { viewport: { width: 390, height: 800 }, colorScheme: "dark" } as const;
  const { page, complaints } = await openFile(await launch(chromium), file, phone);
  expect([await axeViolations(page), await sidewaysPixels(page)]).toEqual([[], 0]);
  expect(await page.textContent("h1")).toBe('Invariant "at most one leader" was violated.');
  for (const part of [".story", ".sequence", ".tail"]) {
    const { y } = (await page.locator(`#failure-1 ${part}`).boundingBox())!;
    expect(y, part).toBeLessThan(phone.viewport.height - 60);
  }
  expect(await page.textContent("#failure-1 .sequence")).toMatch(
    /role leader[^]*the property is violated$/m,
  );
  // What a node prints stays text.
  expect(await page.textContent("#failure-2 .tail")).toContain("start <b>2</b>");
  expect(await page.textContent("#failure-2")).toMatch(/node 1 crashes[^]*--crash 1@1s\.\.2s/);
  for (const [index, moment] of MOMENTS.entries()) {
    await page.click(`#failure-${index + 1} a`);
    await page.waitForSelector("html.ready #known");
    for (const [id, text] of Object.entries(moment))
      expect(await page.textContent(`#${id}`)).toMatch(text);
    expect(await sidewaysPixels(page)).toBe(0);
    if (index === 0) {
      expect(await axeViolations(page)).toEqual([]);
      await page.keyboard.press("Home");
      expect(await page.textContent("#log")).not.toMatch(moment.log);
    }
    await page.goBack();
  }
  expect(complaints).toEqual([]);
  await page.context().close();
});
