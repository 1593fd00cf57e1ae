/** The playground in a browser, beside the command line. All tests share one page. */
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CARDS } from "../../src/optional/playground/browser/cards.js";
import { MENU } from "../../src/optional/playground/browser/menu.js";
import { commandOf } from "../../src/cli/run/typed-command.js";
import { bytesOf, guessBytes } from "../../src/optional/playground/worker/memory-guess.js";
import { readCommand } from "../../src/optional/playground/worker/read.js";
import { protocols } from "../../src/protocols/registry.js";
import type { RunRecord } from "../../src/records/run/record.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { renderPage } from "../../src/report/formats/render-page.js";
import { addressText, commandLine, parseAddress } from "../../src/report/playground/address.js";
import { shellWords } from "../../src/shared/shell.js";
import { wasmBackend, compileWasm } from "../../src/kernels/backend/wasm.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { prepareTrial, withCapacity } from "../../src/simulator/engine/plan/prepare.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import { hearsayHere } from "../cli/in-process.js";
import {
  axeViolations,
  findChromium,
  launch,
  openFile,
  sidewaysPixels,
  type Watched,
} from "./browser.js";
import { onlyInFull, sample } from "../sample.js";
import { factTiles } from "../../src/report/facts.js";
import { unescape } from "../../src/report/escape.js";

const executable = findChromium();
if (executable === undefined)
  console.warn("playground: skipped in a browser, because no Chromium was found");
const folder = mkdtempSync(join(tmpdir(), "hearsay-playground-"));
const file = join(folder, "playground.html");
const hearsay = (line: string) => hearsayHere(shellWords(line), folder);
/** Arguments of the command that an address stands for. */
const runOf = (address: string): string =>
  commandLine(parseAddress(address)).slice("hearsay ".length);

async function recordOf(address: string): Promise<RunRecord> {
  const { stdout } = await hearsay(`${runOf(address)} --backend wasm --json --no-report`);
  return JSON.parse(stdout) as RunRecord;
}

beforeAll(() => hearsay("playground"));
afterAll(() => rmSync(folder, { recursive: true }));

it("is one file below 1.5 MB, which replaces only a page of hearsay", async () => {
  expect(statSync(file).size).toBeLessThan(1_500_000);
  expect(readFileSync(file, "utf8")).toMatch(
    /default-src 'none'; script-src 'sha256-\S+' 'wasm-unsafe-eval'; worker-src blob:; style-src/,
  );
  writeFileSync(join(folder, "mine.html"), "mine");
  expect((await hearsay("playground -o mine.html")).stderr).toContain("is no page of hearsay");
  expect((await hearsay("playground -o page.pdf")).stderr).toContain("must end in .html");
  expect((await hearsay("playground")).stdout).toBe("wrote playground.html\n");
});

it("links to the installed README, or to the docs that a flag names", async () => {
  const link = (page: string) => /"pg-docs" href="(.*?)"/.exec(readFileSync(page, "utf8"))![1]!;
  const readme = new URL(link(file), pathToFileURL(file));
  expect(readFileSync(readme, "utf8")).toMatch(/^# hearsay\n/);
  await hearsay("playground -o site.html --docs 'https://example.org/?a&b'");
  expect(link(join(folder, "site.html"))).toBe("https://example.org/?a&amp;b");
  expect((await hearsay("playground --docs javascript:x")).stderr).toContain("a web address or a");
});

it("has a menu whose runs are all valid", async () => {
  for (const [title, address] of Object.values(MENU).flat()) {
    const { resolved } = await readCommand(parseAddress(address));
    expect(bytesOf(await resolved.build()), title).toBeLessThan(2 ** 28);
  }
});

it.each([
  "push&network=k-out&degree=16&crash=29000@3",
  "push-pull&latency=cities",
  "gossipsub-v1.1",
  "consul-lan&crash=17@2s",
])("estimates the memory of %s within a factor of 2", async (address) => {
  const command = parseAddress(`${address}&nodes=30000`);
  const built = await (await readCommand(command)).resolved.build();
  const bytes = bytesOf({ ...built, workers: 1, observe: true });
  expect(Math.abs(Math.log2((await guessBytes(command, 30_000))! / bytes))).toBeLessThan(1);
});

it("takes from a command line only the flags that change the result", () => {
  const args =
    "--json push -o out --nodes=1e3 --quiet --set fanout=2 --link x --workers 2 --no-report --profile";
  expect(addressText(commandOf(args.split(" ")))).toBe("push&nodes=1e3&set=fanout=2");
});

it.each([
  ["push,pull", "needs a single built-in scenario"],
  ["push --set fanout=1..2", "needs one value for each setting"],
  ["push --network playground.html", "cannot include the file"],
  ["push --nodes 5 --microscope", "cannot be used with --link"],
  [`push${" --crash 1@1".repeat(900)}`, "the URL can have at most 8,000 characters"],
])("refuses a link (%#)", async (args, message) => {
  expect((await hearsay(`run ${args} --link p.html`)).stderr).toContain(message);
});

describe.skipIf(executable === undefined)("in a browser", () => {
  let watched: Watched;
  let page: Page;
  const settled = (on = page) => on.waitForSelector('.pg[data-state]:not([data-state="running"])');
  const sentence = async () => (await page.textContent(".pg-sentence"))!;
  const hash = () => page.evaluate(() => location.hash.slice(1));
  /**
   * Opens an address, and waits within the page for its end.
   * @returns the digest, or the message
   */
  const open = (address: string): Promise<string> =>
    page.evaluate(async (text) => {
      history.replaceState(null, "", `#${text}`);
      dispatchEvent(new Event("hashchange"));
      const all = document.querySelector<HTMLElement>(".pg")!;
      while (all.dataset["state"] === "running") await new Promise((done) => setTimeout(done, 5));
      return (all.querySelector(".pg-digest code") ?? all.querySelector(".pg-sentence"))!
        .textContent;
    }, address);

  beforeAll(async () => {
    watched = await openFile(await launch(executable!), file, { reducedMotion: "reduce" });
    ({ page } = watched);
  });
  afterAll(async () => {
    const { requests, complaints } = watched;
    await page.context().close();
    expect({ requests, complaints }).toEqual({ requests: [], complaints: [] });
  });

  it("starts with six cards, which show small trials and time the kernels", async () => {
    expect(await page.locator(".pg-cards a").count()).toBe(6);
    await page.waitForSelector('.pg-cards[data-state="done"]');
    const widths = () =>
      [...document.querySelectorAll("canvas")].filter(({ width }) => width > 300).length;
    await expect.poll(() => page.evaluate(widths)).toBe(5);
    expect(await axeViolations(page)).toEqual([]);
    // With few nodes a kernel can take less than one step of the clock of the browser, and has no ratio.
    expect(await open(`${CARDS[5]!.address}&nodes=5000&trials=5`)).toMatch(/^[\da-f]{16}$/);
    expect(await sentence()).toMatch(/WASM.* runs a gossip round /);
    expect(await page.textContent(".pg-stage .race")).toMatch(
      /Peer sampling.*Bloom dedup.*Merkle diffing/s,
    );
  });

  it("gives the same digest as the engine in Node for the built-in models", async () => {
    const nodes = 12;
    const maxRounds = 6;
    const found: Record<string, string> = {};
    const expected: Record<string, string> = {};
    for (const { id } of sample(protocols, 8)) {
      const settings = { protocol: id, nodes, seed: 3, stop: { maxRounds } };
      const scenario = await resolveScenario([{ settings, label: String }]).build();
      expected[id] = await withCapacity((capacity) => {
        const prepared = prepareTrial({ ...scenario, observe: false, capacity });
        const backend = wasmBackend(compileWasm(), prepared.memory);
        return Promise.resolve(runInline({ ...prepared, backend, settings: scenario }, 3).digest);
      });
      found[id] = await open(`${id}&nodes=${nodes}&seed=3&max-rounds=${maxRounds}&trials=1`);
    }
    expect(found).toEqual(expected);
  });

  it.each(
    sample(
      [
        "push-pull&nodes=1000&latency=cities&loss=1%&trials=2",
        "push&nodes=500&network=cyclon&trials=2",
        "consul-lan&nodes=120&crash=17@2s&set=suspicionMult=2&trials=2",
      ],
      1,
    ),
  )("has the digest and the sentence of the command line: %s", async (address) => {
    const record = await recordOf(address);
    expect(await open(address)).toBe(record.arms[0]!.trials[0]!.digest);
    expect(await sentence()).toBe(runContent([record]).answer);
  });

  // The figures of the entry that compares the backends are times on this machine.
  const untimed = Object.values(MENU)
    .flat()
    .filter(([, address]) => !address.includes("backend"));
  it.for([["loss", "push&nodes=2000&loss=0.2"] as const, ...untimed])(
    "has the figures of the command that it prints: %s",
    async ([name, address], context) => {
      if (name !== "loss") onlyInFull(context);
      await open(address);
      const line = (await page.textContent(".pg-command"))!.slice("hearsay ".length);
      const record = JSON.parse((await hearsay(`${line} --json --no-report`)).stdout) as RunRecord;
      const { answer, facts = [] } = runContent([record]);
      const tiles = factTiles(facts).replace(/<[^>]+>/g, "");
      expect([await sentence(), await page.textContent(".pg-facts")]).toEqual([
        answer,
        unescape(tiles),
      ]);
      expect(await page.textContent(".pg-status")).toContain(
        `${record.arms[0]!.trials.length} trials`,
      );
    },
  );

  it("opens the links of a suite, and reports when a digest differs", async () => {
    const { stdout } = await hearsay(
      "run region --nodes 200 --trials 1 --link p.html --quiet --no-report",
    );
    const links = stdout.trim().split("\n");
    expect(links[1]).toMatch(
      /^p.html#region&nodes=200&trials=1&scenario=region-lost&v=[\d.]+&digest=\w{16}$/,
    );
    const address = links[1]!.slice("p.html#".length);
    await open(address);
    expect(await page.textContent(".pg-digest")).toContain("✓ The same digest as the link.");
    await open(`${address}&seed=2&v=0.0.1`);
    expect(await page.textContent(".pg-status")).toContain(
      "made with 0.0.1, and this version gives a different",
    );
  });

  it.each(
    sample(
      [
        "push&nodes=1",
        "psuh",
        "push&set=fanot=2",
        "push&loss=<b>1</b>",
        "push&network=a.csv",
        "push&node=5",
        "push&fanout=3",
      ],
      3,
    ),
  )("has the message of the terminal for %s", async (address) => {
    const { stderr } = await hearsay(runOf(address));
    expect(await open(address)).toBe(stderr.trim().replace(/\s+/g, " "));
  });

  const type = async (line: string): Promise<void> => {
    await page.fill(".pg-command", line);
    await page.press(".pg-command", "Enter");
    await settled();
  };
  const choose = async (title: string): Promise<void> => {
    await page.click(".pg-picker");
    await page.getByRole("button", { name: title, exact: true }).click();
  };

  it.each(
    sample(["pull --nodes 100 -loss 0.5", "pull --set fanout=2 fanout=3", "pull --nodes"], 1),
  )("refuses the typed command %s as the terminal does, and runs the next one", async (args) => {
    await open("push&nodes=20&trials=1");
    await type(`hearsay run ${args}`);
    expect(await page.getAttribute(".pg", "data-state")).toBe("failed");
    expect((await hearsay(`run ${args}`)).stderr).toContain(await sentence());
    expect(await hash()).toBe("push&nodes=20&trials=1");
    await type("npx hearsay run --json pull --nodes=30 --trials 1");
    expect(await hash()).toBe("pull&nodes=30&trials=1");
    expect(await page.textContent(".pg-digest code")).toMatch(/^[\da-f]{16}$/);
  });

  it("keeps the conditions when the menu changes the protocol", async (context) => {
    onlyInFull(context);
    await open("etcd&nodes=5&crash=0@1s&trials=1");
    await choose("Push");
    await settled();
    await page.press('.pg-slider [name="loss"]', "End");
    await choose("Rumor mongering");
    expect(await hash()).toBe("rumor-mongering&nodes=10000&loss=0.5");
    await open("push&nodes=1000&loss=0.5&set=fanout=1");
    await page.click(".pg-pin");
    await choose("Pull");
    await settled();
    expect(await hash()).toBe("pull&nodes=1000&loss=0.5&vs=push&vs=set=fanout=1");
    expect(await sentence()).toMatch(/going from push to pull /i);
  });

  it("leaves behind only the crashes that the chosen model cannot have", async (context) => {
    onlyInFull(context);
    await open("swim-basic&nodes=20&trials=1");
    await type("hearsay run swim-basic --nodes 21 --loss 0.1 --crash 7@2s --trials 2");
    await choose("Push");
    await expect.poll(hash).toBe("push&nodes=21&loss=0.1&trials=2");
    await open("swim-basic&nodes=20&crash=7@2s&trials=1&vs=swim-basic");
    await choose("Push");
    await settled();
    await expect.poll(hash).toBe("push&nodes=20&trials=1&vs=swim-basic&vs=crash=7@2s");
  });

  it("gives a chosen model the flags of the pinned run, and not its own", async () => {
    await open("push&nodes=30&trials=1&vs=push");
    await choose("Flooding on a grid");
    await settled();
    expect(await hash()).toBe("flood&nodes=30&trials=1&vs=push");
  });

  it("keeps the changed conditions after Back", async () => {
    await open("push&nodes=22&trials=1");
    await page.press('.pg-slider [name="loss"]', "End");
    await choose("Pull");
    await page.goBack();
    await page.waitForSelector('.pg-command:has-text("run push")');
    await choose("Rumor mongering");
    expect(await hash()).toBe("rumor-mongering&nodes=10000&loss=0.5");
  });

  it("pins the run's own command after a refused one", async () => {
    await open("push&nodes=20&trials=1");
    await type("hearsay run pull --nodes");
    await page.click(".pg-pin");
    expect(await page.textContent(".pg-command")).toBe("hearsay run push --nodes 20 --trials 1");
  });

  it("crashes a node that is back, and keeps its earlier crash", async () => {
    await open("push&nodes=2000&crash=0@2..5&trials=1&at=9");
    await page.locator(".pg-canvas canvas").blur();
    for (const key of ["ArrowRight", "Enter"]) await page.press(".pg-canvas canvas", key);
    expect(await hash()).toBe("push&nodes=2000&crash=0@2..5&crash=0@9&trials=1");
  });

  it.each(
    sample(
      [
        ["pull&vs=push&vs=set=fanout=3", /from push with fanout 3 to pull with fanout 1 /],
        [
          "push&crash=3@1&vs=crash=3@2",
          /from node 3 down after 2\srounds to node 3 down after 1\sround /,
        ],
        [
          "push&loss=0.5&crash=3@1&vs=loss=&vs=crash=",
          /0\s% loss and no fault to 50\s% loss and node 3/,
        ],
        [
          "push&latency=10&period=1s&loss=0.1&vs=period=2s&vs=loss=",
          /period 2\ss to .*period 1\ss/,
        ],
      ],
      1,
    ),
  )("names all that differs in the headline of %s", async (address, headline) => {
    await open(`${address}&nodes=200`);
    expect(await sentence()).toMatch(headline);
  });

  it.for([
    ["etcd&nodes=5&crash=0@1s&crash=1@1s&crash=2@1s", "990ms", "1s"],
    ["cometbft&nodes=3&crash=0@100ms", "90ms", "100ms"],
    ["push&nodes=20&crash=0@3&partition=50%@0&max-rounds=2000", "2", "3"],
  ] as const)(
    "draws a node down from its crash on, in the long trial of %s",
    async ([run, before, from], context) => {
      onlyInFull(context);
      const hintAt = async (moment: string): Promise<string | null> => {
        await open(`${run}&trials=1&at=${moment}`);
        await page.locator(".pg-canvas canvas").blur();
        await page.press(".pg-canvas canvas", "ArrowRight");
        return page.textContent(".pg-caption .pg-hint");
      };
      expect([await hintAt(before), await hintAt(from)]).toEqual(["Crash node 0", "Down: node 0"]);
    },
  );

  it("keeps a range of crashes within a smaller network", async () => {
    await open("push&nodes=100&crash=40..60@2&trials=1");
    await page.press('.pg-slider [name="nodes"]', "ArrowLeft");
    await settled();
    expect(await hash()).toBe("push&nodes=50&crash=40..49@2&trials=1");
    expect(await open("push&nodes=50&crash=40..60@2")).toMatch(
      /--crash 40..60@2: .* within 0..49$/,
    );
  });

  it("follows a slider, pins a run and crashes a node, by keyboard", async () => {
    await open("push&nodes=200&trials=3");
    expect(await page.locator(".pg-slider").count()).toBeLessThanOrEqual(5);
    await page.press(".pg-pin", "Enter");
    await page.press('.pg-slider [name="set=fanout"]', "ArrowRight");
    await settled();
    const pinned = "push&nodes=200&trials=3&set=fanout=2&vs=set=fanout=";
    const compared = await sentence();
    expect([await hash(), compared]).toEqual([
      pinned,
      expect.stringMatching(/going from fanout 1 to fanout 2 /i),
    ]);
    await open(`${pinned}&at=3`);
    expect(await sentence()).toBe(compared);
    for (const key of ["ArrowRight", "ArrowDown", "Enter"])
      await page.press(".pg-canvas canvas", key);
    await settled();
    expect(await hash()).toBe(
      "push&nodes=200&trials=3&set=fanout=2&crash=10@3&vs=set=fanout=&vs=crash=",
    );
    await page.setViewportSize({ width: 390, height: 844 });
    await page.emulateMedia({ colorScheme: "dark" });
    expect([await sidewaysPixels(page), await axeViolations(page)]).toEqual([0, []]);
  });

  it("shows who believes what and every message, and crashes the node under the pointer", async () => {
    await open("consul-lan&nodes=4&crash=2@1s&trials=1&at=2s");
    expect(await page.textContent(".pg-caption")).toContain(
      "believes about node 2, and every message",
    );
    expect(await page.textContent(".pg-key")).toMatch(/alive.*suspected.*dead.*down.*ping/);
    const { width } = (await page.locator(".pg-canvas canvas").boundingBox())!;
    await page.click(".pg-canvas canvas", { position: { x: width / 2, y: 25 } });
    expect(await hash()).toBe("consul-lan&nodes=4&crash=2@1s&crash=0@2s&trials=1");
  });

  it("asks for memory before it builds a network, and keeps the picture", async () => {
    await open("push&nodes=200&trials=1");
    const caption = await page.textContent(".pg-caption");
    const asked = /^This run needs about [\d.]+ [MG]iB of memory\.$/;
    expect(await open("push&nodes=2000000&network=k-out&degree=64")).toMatch(asked);
    // The sliders follow a run when its network is built.
    expect(await page.textContent(".pg-slider b")).toBe("200");
    expect(await page.textContent(".pg-caption")).toBe(caption);
    expect(await page.isVisible("text=Run it")).toBe(true);
  });

  it("goes on with a long run until the visitor stops it, and keeps the picture", async () => {
    await open("consul-lan&nodes=20&crash=1@1s&trials=1");
    const caption = await page.textContent(".pg-caption");
    await page.evaluate(() => (location.hash = "consul-lan&nodes=5000&loss=0.1"));
    await expect.poll(() => page.textContent(".pg-status")).toMatch(/^Trial 1 of 5, \d+\s% done/);
    await page.click("text=Stop");
    expect(await sentence()).toBe("The run was stopped.");
    expect(await page.textContent(".pg-caption")).toBe(caption);
  });

  it("keeps a crash within a smaller network, and the picture after a wrong value", async (context) => {
    onlyInFull(context);
    await open("swim-basic&nodes=20&crash=17@2s&trials=1");
    await page.press('.pg-slider [name="nodes"]', "ArrowLeft");
    await settled();
    expect(await hash()).toBe("swim-basic&nodes=15&crash=14@2s&trials=1");
    expect(await open("swim-basic&nodes=15&trials=0")).toMatch(/^hearsay: /);
    expect(await page.textContent(".pg-caption")).toContain("believes about node 14");
  });

  it("undoes a typed value with Back, also in the field that has the focus", async () => {
    await open("push&nodes=20&trials=1");
    const seed = '.pg-field [name="seed"]';
    await page.click(".pg-more summary");
    await page.fill(seed, "7");
    await page.press(seed, "Enter");
    await page.goBack();
    await expect.poll(() => page.inputValue(seed)).toBe("1");
    await page.click(".pg-more summary");
  });

  it("names two systems by their presets", async () => {
    await open("consul-lan&nodes=8&crash=7@2s&trials=1&vs=akka");
    expect(await sentence()).toContain("going from akka to consul-lan");
  });

  it.each([
    ["etcd&nodes=5&crash=0@1s&vs=push&vs=crash=", /This run: .*a new leader/],
    ["pull&nodes=200&vs=push&vs=loss=0.5", /lossRatio: 0.5 → 0\./],
    ["pull&nodes=200&crash=3@1&vs=push&vs=crash=", /outages: none → nodes 3 to 3 down/],
  ])("shows both runs of %s, and calls neither better", async (address, note) => {
    await open(`${address}&trials=1`);
    expect(await sentence()).toMatch(/^The runs are not comparable/);
    expect(await page.textContent(".pg-notes")).toMatch(note);
    expect(await page.locator(".pg-facts .verdict").count()).toBe(0);
  });

  it("says that it does not compare a run that times both backends", async () => {
    await open("replica-sync&nodes=2000&backend=both&trials=3&vs=loss=0.1&vs=backend=");
    expect(await page.textContent(".pg-notes")).toMatch(/not compared.*The pinned run: /);
  });

  it("refuses a long address, and runs the next one", async () => {
    expect(await open(`push${"&vs=set=a=1".repeat(20_000)}`)).toBe(
      "hearsay: the URL can have at most 8,000 characters after the #, got 220,004",
    );
    expect(await open("push&nodes=20&trials=1")).toMatch(/^[\da-f]{16}$/);
  });

  it("undoes each change with Back, and a drag of a slider as one", async () => {
    const digest = await open("push&nodes=200&trials=1");
    await page.$eval('.pg-slider [name="loss"]', (slider: HTMLInputElement) => {
      for (const value of ["3", "4", "5"]) {
        slider.value = value;
        slider.dispatchEvent(new Event("input"));
      }
    });
    await page.click(".pg-pin");
    await page.goBack();
    expect(await hash()).toBe("push&nodes=200&trials=1&loss=0.1");
    await page.goBack();
    expect(await hash()).toBe("push&nodes=200&trials=1");
    await expect.poll(() => page.textContent(".pg-digest code")).toBe(digest);
    expect(await page.inputValue('.pg-slider [name="loss"]')).toBe("0");
  });

  it("has a short menu, and finds the other models by name or title", async () => {
    await page.click(".pg-picker");
    expect(await page.locator(".pg-item").count()).toBe(25);
    expect(await axeViolations(page)).toEqual([]);
    await page.fill(".pg-search input", "alert TWICE");
    await expect
      .poll(() => page.locator(".pg-item").allTextContents())
      .toEqual(["How often does Alertmanager send an alert twice? alertmanager"]);
    await page.fill(".pg-search input", "median-c");
    await page.press(".pg-search input", "Enter");
    expect([await hash(), await page.isVisible(".pg-menu")]).toEqual([
      expect.stringMatching(/^median-counter&nodes=/),
      false,
    ]);
  });

  it("marks faults on the axis of time, and draws no line of zeros", async (context) => {
    onlyInFull(context);
    await open("consul-lan&nodes=20&crash=1@2s&trials=1");
    expect(await page.locator(".pg-plot .faults span").allTextContents()).toEqual(["node 1 down"]);
    await open("kad-dht&nodes=12&trials=1");
    expect(await page.textContent(".pg-curve-title span")).toMatch(/, 0 to [1-9][\d.,]*$/);
  });

  it("repeats the run of a report within it", async () => {
    await hearsay("run push --nodes 300 --loss 0.1 --trials 1 --backend wasm");
    const report = await openFile(await launch(executable!), join(folder, "reports", "push.html"));
    await report.page.click("#try-run");
    await settled(report.page);
    expect(await report.page.textContent(".pg-digest")).toContain(
      "✓ The same digest as the run in this report.",
    );
    expect([...report.requests, ...report.complaints]).toEqual([]);
    await report.page.context().close();
  });

  it("starts a report's large run with fewer nodes, and with its sliders", async (context) => {
    onlyInFull(context);
    const record = await recordOf("replica-sync&nodes=100&trials=1");
    const large = {
      ...record,
      command: "hearsay run demo",
      scenario: { ...record.scenario, nodes: 10_000 },
      arms: record.arms.map((arm) => ({ ...arm, memoryBytes: 2 ** 30 })),
    };
    writeFileSync(join(folder, "large.html"), renderPage(runContent([large]), "2026-01-01"));
    const report = await openFile(await launch(executable!), join(folder, "large.html"));
    await report.page.click("#try-run");
    await settled(report.page);
    expect(await report.page.textContent(".pg-slider b")).toBe("1,000");
    await report.page.context().close();
  });
});
