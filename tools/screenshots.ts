/**
 * Screenshots for docs/, by the system's Chromium: node tools/screenshots.ts takes them of reports/sample.html, with a name
 * of reports/NAME.html. The name `playground` takes those of the playground, `flame-graph` profiles a million-node round for
 * its picture, and `scaling` times the README's four sizes. These two need a quiet machine.
 */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { root } from "../bench/built.ts";
import { launchChromium } from "./chromium.ts";

const name = process.argv[2] ?? "sample";
const report = join(root, "reports", `${name === "flame-graph" ? "replica-sync" : name}.html`);

interface Shot {
  readonly file: string;
  readonly width: number;
  readonly height: number;
  readonly scheme: "light" | "dark";
  /** Only this element. */
  readonly part?: string;
  /** An address of the playground; "" for its first page. */
  readonly address?: string;
  /** Values of selections, by id. */
  readonly choose?: Readonly<Record<string, string>>;
  /** Value of the slider. */
  readonly step?: string;
}

const SAMPLE: readonly Shot[] = [
  { file: "report.png", width: 1440, height: 880, scheme: "light", step: "184" },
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
    choose: { "picture-run": "2", "picture-layout": "map" },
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

const TREND: readonly Shot[] = [{ file: "trend.png", width: 1440, height: 824, scheme: "light" }];

const FLAME_GRAPH: readonly Shot[] = [
  { file: "flame-graph.png", width: 1240, height: 900, scheme: "light", part: "figure.flame" },
];
/** The command under "Profiling" in docs/speed.md. */
const PROFILED =
  "run replica-sync --nodes 1e6 --workers 2 --set updates=4 --loss 0.1 --backend wasm --profile";

const SCALING: readonly Shot[] = [
  { file: "scaling.png", width: 900, height: 900, scheme: "light", part: "#parts" },
];

const PLAYGROUND: readonly Shot[] = [
  { file: "playground-start.png", width: 1440, height: 824, scheme: "dark", address: "" },
  {
    file: "playground.png",
    width: 1440,
    height: 900,
    scheme: "dark",
    address: "consul-lan&nodes=500&crash=262@2s&set=suspicionMult=2&vs=set=suspicionMult=&at=9.45s",
  },
];

/** The commands that write a page first. */
const command = {
  playground: ["playground", "-o", report],
  "flame-graph": PROFILED.split(" "),
  scaling: ["bench", "--run", "replica-sync --nodes 1e3,1e4,1e5,1e6", "-o", report],
}[name];
if (command !== undefined) {
  const main = join(root, "dist", "cli", "main.js");
  execFileSync(process.execPath, [main, ...command], { cwd: root, stdio: "inherit" });
}
const shots =
  {
    "flame-graph": FLAME_GRAPH,
    gossip: GOSSIP,
    playground: PLAYGROUND,
    scaling: SCALING,
    trend: TREND,
  }[name] ?? SAMPLE;
const browser = await launchChromium();
for (const { file, width, height, scheme, part, address, choose, step } of shots) {
  const context = await browser.newContext({
    viewport: { width, height },
    colorScheme: scheme,
    offline: true,
    reducedMotion: "reduce",
  });
  const page = await context.newPage();
  await page.goto(`file://${report}#${address ?? ""}`);
  await page.waitForSelector("html.ready");
  if (name === "flame-graph") await page.waitForSelector(".d3-flame-graph-label:not(:empty)");
  const done = '[data-state="done"]:not([hidden])';
  if (address !== undefined) await page.waitForSelector(done, { timeout: 180_000 });
  for (const [id, value] of Object.entries(choose ?? {})) {
    await page.selectOption(`#${id}`, value);
    await page.waitForTimeout(1500);
  }
  if (step !== undefined) {
    await page.fill("#picture-step", step);
    await page.locator("#picture-step").blur();
  }
  // The bar with the sections stays on top of whatever is scrolled.
  if (part !== undefined) {
    await page.evaluate(() => document.querySelector("nav")?.style.setProperty("display", "none"));
  }
  const path = join(root, "docs", file);
  if (part === undefined) await page.screenshot({ path });
  else await page.locator(part).screenshot({ path });
  console.log(`docs/${file}`);
  await context.close();
}
await browser.close();
