/**
 * Reports in the states a reader may meet, as pictures to look at: node tools/states.ts FOLDER [PAGE.html ...]
 * Nothing, one trial, a run cut short, 40 runs, long names, sizes and losses, what was lost; at three
 * widths, light and dark. Prints elements that are too wide, and the errors of each page. Pages that are named are shot instead.
 */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { loadBuilt, root } from "../bench/built.ts";
import type * as States from "../test/report/states.js";
import { launchChromium } from "./chromium.ts";

type NamedPage = readonly [name: string, file: string];

const WIDTHS = [360, 768, 1440];
const SCHEMES = ["light", "dark"] as const;
/** A longer picture would be shrunk until it is unreadable. */
const SLICE_PIXELS = 2600;

const folder = resolve(process.argv[2] ?? join(root, "reports", "states"));
mkdirSync(folder, { recursive: true });

const named = process.argv
  .slice(3)
  .map((file): NamedPage => [basename(file, ".html"), resolve(file)]);
const files = named.length > 0 ? named : await writeStates();

const browser = await launchChromium();
for (const [name, file] of files) {
  for (const width of WIDTHS) {
    for (const scheme of SCHEMES) await shoot(file, name, width, scheme);
  }
}
await browser.close();

/** Writes the states of test/report/states.ts into the folder. */
async function writeStates(): Promise<NamedPage[]> {
  const bundle = join(root, "dist", "states.tmp.js");
  await build({
    entryPoints: [join(root, "test", "report", "states.ts")],
    outfile: bundle,
    bundle: true,
    format: "esm",
    platform: "node",
    packages: "external",
    logLevel: "warning",
  });
  const { pages } = await loadBuilt<typeof States>(basename(bundle));
  rmSync(bundle);
  return Object.entries(pages()).map(([name, html]) => {
    const file = join(folder, `${name}.html`);
    writeFileSync(file, html);
    return [name, file];
  });
}

async function shoot(
  file: string,
  name: string,
  width: number,
  scheme: "light" | "dark",
): Promise<void> {
  const context = await browser.newContext({
    viewport: { width, height: 1000 },
    colorScheme: scheme,
    offline: true,
    reducedMotion: "reduce",
  });
  const page = await context.newPage();
  const messages: string[] = [];
  page.on("console", (message) => messages.push(message.text()));
  page.on("pageerror", (error) => messages.push(String(error)));
  await page.goto(pathToFileURL(file).href);
  // A page without a script is ready at once.
  await page.waitForSelector("html.ready, html:not(:has(script:not([type])))");
  const wide = await page.evaluate(() => {
    const over = document.documentElement.scrollWidth - innerWidth;
    if (over <= 0) return "";
    const all = [...document.querySelectorAll("main *")];
    const found = all.find(
      (each) => each.getBoundingClientRect().right > innerWidth && !each.closest(".scroll"),
    );
    return `${over} px too wide: ${found?.outerHTML.slice(0, 120) ?? "?"}`;
  });
  const height = await page.evaluate(() => document.documentElement.scrollHeight);
  for (let top = 0, part = 1; top < height; top += SLICE_PIXELS, part++) {
    const clip = { x: 0, y: top, width, height: Math.min(SLICE_PIXELS, height - top) };
    const path = join(folder, `${name}-${width}-${scheme}-${part}.png`);
    await page.screenshot({ path, clip, fullPage: true });
  }
  const words = [wide, ...messages].filter((text) => text !== "").join("; ");
  console.log(`${name} ${width} ${scheme}: ${height} px high${words === "" ? "" : `; ${words}`}`);
  await context.close();
}
