/**
 * Screenshots for docs/, by the system's Chromium: node tools/screenshots.ts takes them of reports/sample.html, with a name
 * of reports/NAME.html.
 */
import { join } from "node:path";
import { root } from "../bench/built.ts";
import { launchChromium } from "./chromium.ts";

const name = process.argv[2] ?? "sample";
const report = join(root, "reports", `${name}.html`);

interface Shot {
  readonly file: string;
  readonly width: number;
  readonly height: number;
  readonly scheme: "light" | "dark";
  /** Only this element. */
  readonly part?: string;
  /** Only this many pixels from the top of the element. */
  readonly tall?: number;
  /** true: a trial runs in the page first. */
  readonly run?: boolean;
  /** Values of selections, by id. */
  readonly choose?: Readonly<Record<string, string>>;
  /** Value of the slider. */
  readonly step?: string;
}

const SAMPLE: readonly Shot[] = [
  { file: "report.png", width: 1440, height: 620, scheme: "light" },
  {
    file: "report-try.png",
    width: 768,
    height: 2600,
    scheme: "dark",
    part: "#try",
    tall: 1500,
    run: true,
  },
  {
    file: "report-picture.png",
    width: 360,
    height: 1200,
    scheme: "light",
    part: "#picture-panel",
    choose: { "picture-layout": "plain" },
  },
  {
    file: "report-map.png",
    width: 1000,
    height: 1000,
    scheme: "dark",
    part: "#picture-panel",
    choose: { "picture-run": "6", "picture-layout": "map" },
    step: "168",
  },
];

/** The news of push, at three moments; then how many know, by round. */
const GOSSIP: readonly Shot[] = [
  ...[8, 12, 16].map((round): Shot => ({
    file: `gossip-${round}.png`,
    width: 390,
    height: 1000,
    scheme: "light",
    part: "#picture-canvas",
    choose: { "picture-run": "0" },
    // The first step is the moment before the first round.
    step: String(round + 1),
  })),
  { file: "gossip-curves.png", width: 900, height: 1000, scheme: "light", part: "#coverage-round" },
];

const browser = await launchChromium();
for (const { file, width, height, scheme, part, tall, run, choose, step } of name === "gossip"
  ? GOSSIP
  : SAMPLE) {
  const context = await browser.newContext({
    viewport: { width, height },
    colorScheme: scheme,
    offline: true,
  });
  const page = await context.newPage();
  await page.goto(`file://${report}`);
  await page.waitForSelector("html.ready");
  if (run === true) {
    await page.click("#try-run");
    // A run of a million nodes waits for a second click.
    await page.getByRole("button", { name: "Run it" }).click();
    await page.waitForSelector('.pg[data-state="done"]', { timeout: 180_000 });
  }
  for (const [id, value] of Object.entries(choose ?? {})) {
    await page.selectOption(`#${id}`, value);
    await page.waitForTimeout(1500);
  }
  if (step !== undefined) await page.fill("#picture-step", step);
  // The bar with the sections stays on top of whatever is scrolled.
  if (part !== undefined) {
    await page.evaluate(() => document.querySelector("nav")?.style.setProperty("display", "none"));
  }
  const path = join(root, "docs", file);
  if (part === undefined) await page.screenshot({ path });
  else if (tall === undefined) await page.locator(part).screenshot({ path });
  else {
    // A million random pixels would make megabytes of PNG, so `tall` leaves them out.
    const box = (await page.locator(part).boundingBox())!;
    const scrolled = await page.evaluate(() => scrollY);
    const rows = Math.min(box.height, tall);
    const clip = { ...box, y: box.y + scrolled, height: rows };
    await page.screenshot({ path, clip, fullPage: true });
  }
  console.log(`docs/${file}`);
  await context.close();
}
await browser.close();
