/** The pictures of docs/optional/debugging.md: the report of the case in its text, and Chrome's DevTools at a breakpoint in that case. */
import { spawn, spawnSync, type ChildProcessWithoutNullStreams } from "node:child_process";
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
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
// A hunt would find some other case than the text describes. A replay's report shows a failure in the same way.
const guide = readFileSync(join(root, "docs/optional/debugging.md"), "utf8");
const repeat = /repeat: hearsay (.*)/.exec(guide)![1]!;
console.log(hearsay(repeat));
const replay = repeat.split(" ");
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
  await page.goto(pathToFileURL(join(cwd, "reports", "election-replay.html")).href);
  await page.screenshot({ path: join(root, "docs", "debugging-hunt.png") });

  const file = join(cwd, "election.node.ts");
  const lineNumber = readFileSync(file, "utf8").split("\n").indexOf("        votedFor = from;");
  // DevTools sets the breakpoint only once it has read the source map, and the replay does not wait for that.
  appendFileSync(file, "debugger;\n");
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
  // The program first stops at its start, and then each time that it loads the file.
  for (;;) {
    await page.getByText(/Debugger paused|Paused on breakpoint/).waitFor();
    await page.waitForTimeout(3000);
    if (await page.getByText("Paused on breakpoint").isVisible()) break;
    await page.keyboard.press("F8");
  }
  // The list of files on the left has the paths of this machine.
  const clip = { x: 225, y: 28, width: 1055, height: 592 };
  await page.screenshot({ path: join(root, "docs", "debugging-breakpoint.png"), clip });
} finally {
  node.kill("SIGKILL");
  process.kill(-chrome.pid!, "SIGKILL");
  rmSync(cwd, { recursive: true, force: true, maxRetries: 5 });
}
