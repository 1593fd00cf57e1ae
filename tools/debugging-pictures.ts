/** The pictures of docs/debugging.md: the page of its hunt, and Chrome's DevTools at a breakpoint in its replay. */
import { spawn, spawnSync, type ChildProcessWithoutNullStreams } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";
import { root } from "../bench/built.ts";
import { findChromium } from "../test/report/browser.ts";

const cwd = mkdtempSync(join(tmpdir(), "hearsay-debugging-"));
const main = join(root, "dist", "cli", "main.js");
const hearsay = (line: string): string =>
  spawnSync(process.execPath, [main, ...line.split(" ")], { cwd, encoding: "utf8" }).stdout;

/** The address on loopback at which a process waits for a debugger. */
function addressOf({ stderr }: ChildProcessWithoutNullStreams): Promise<URL> {
  return new Promise((resolve) =>
    stderr.on("data", (text) => {
      const [address] = /(?<=listening on )ws:\S+/.exec(String(text)) ?? [];
      if (address !== undefined) resolve(new URL(address));
    }),
  );
}

hearsay("new node election --from election");
const printed = hearsay("hunt ./election.node.ts --seed 1 --fail-fast");
console.log(printed);
const replay = /repeat: hearsay (.*)/.exec(printed)![1]!.split(" ");
const node = spawn(process.execPath, ["--inspect-brk=127.0.0.1:0", main, ...replay], { cwd });
const flags = ["--no-sandbox", "--disable-gpu", "--remote-debugging-port=0"];
// Debian starts Chromium through a script, so the whole group of processes must be ended.
const chrome = spawn(findChromium()!, [...flags, `--user-data-dir=${join(cwd, "profile")}`], {
  detached: true,
});
try {
  const [ofNode, ofChrome] = await Promise.all([addressOf(node), addressOf(chrome)]);
  const browser = await chromium.connectOverCDP(ofChrome.href);
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  await page.goto(pathToFileURL(join(cwd, "reports", "election-hunt.html")).href);
  await page.screenshot({ path: join(root, "docs", "debugging-hunt.png") });

  const file = join(cwd, "election.node.ts");
  const lineNumber = readFileSync(file, "utf8").split("\n").indexOf("        votedFor = from;");
  const url = pathToFileURL(file).href;
  const breakpoint = { url, lineNumber, condition: "votedFor !== null", enabled: true };
  await page.addInitScript((one) => {
    const stored = { ...one, resourceTypeName: "sm-script", isLogpoint: false };
    localStorage.setItem("breakpoints", JSON.stringify([stored]));
    localStorage.setItem("panel-selected-tab", '"sources"');
  }, breakpoint);
  await page.setViewportSize({ width: 1280, height: 620 });
  const target = ofNode.href.replace("ws://", "");
  await page.goto(`http://${ofChrome.host}/devtools/js_app.html?v8only=true&ws=${target}`);
  await page.getByText("Debugger paused").waitFor();
  await page.waitForTimeout(3000);
  await page.keyboard.press("F8");
  await page.getByText("Paused on breakpoint").waitFor();
  await page.waitForTimeout(3000);
  // The list of files on the left has the paths of this machine.
  const clip = { x: 225, y: 28, width: 1055, height: 592 };
  await page.screenshot({ path: join(root, "docs", "debugging-breakpoint.png"), clip });
} finally {
  node.kill("SIGKILL");
  process.kill(-chrome.pid!, "SIGKILL");
  rmSync(cwd, { recursive: true, force: true, maxRetries: 5 });
}
