/**
 * Tests commands with stubs: a queue without a database, a broken law, a bad machine, cached steps.
 */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import { afterAll, expect, it, vi } from "vitest";
import { ownModules } from "../../src/cli/records/own-modules.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { cacheFolder } from "../../src/shared/cache-folder.js";
import type { Host } from "../../src/cli/frame/host.js";
import type { QueueOperations } from "../../src/optional/queue/jobs/operations.js";
import { FailedCase } from "../../src/optional/hunt/search/mild.js";
import { writeIndex, writePage } from "../../src/cli/terminal/report-index.js";
import { makeRecord, withMeasures } from "../report/fixture.js";
import { hearsayHere } from "./in-process.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-stand-ins-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** The name of the database chooses its content. */
interface Database {
  readonly url: string;
}
const printed: unknown[] = [];

const counts = (waiting: number) => ({ waiting, running: 2, done: 3000, failed: 4, cancelled: 5 });

const queue = {
  open(url: string, { name }: { name: string }) {
    printed.push(name);
    return { url, [Symbol.asyncDispose]: () => printed.push("closed") };
  },
  readQueue: (url: string, read: (database: Database) => unknown) => read({ url }),
  engineName: () => "v",
  cancelAll: () => 2,
  retryAll: () => 1,
  connectedRunners: ({ url }: Database) =>
    url === "empty" ? [] : [{ engine: "v", memoryMib: 1024, host: "a\u0007b" }],
  failedTrials: ({ url }: Database) => (url === "empty" ? [] : [{ title: "t", reason: "r" }]),
  versionStates({ url }: Database) {
    const own = { version: "v", counts: counts(url === "other" ? 0 : 1) };
    return url === "empty" ? [] : [own, { version: "w", counts: counts(1) }];
  },
  serveQueue(
    _: Database,
    options: Record<string, unknown> & { onEnd: (...given: unknown[]) => void },
  ) {
    printed.push(options["slots"], options["memoryMib"], options["untilEmpty"]);
    options.onEnd("a", { seed: 7, trial: "{}" });
    options.onEnd("b", { failure: "it died" });
  },
} satisfies Record<keyof QueueOperations, unknown>;

function checkProtocol(_: unknown, { seed }: { seed: number }) {
  if (seed === 1) throw new TypeError("a bug");
  if (seed !== 0) return Promise.resolve({ cases: 1, faulty: 1 });
  throw new FailedCase("a law", 9, { protocol: "push", nodes: 3 });
}

const findings = (["ok", "bad"] as const).map((level) => ({
  name: "n",
  level,
  found: "f",
  advice: "",
}));

const host: Partial<Host> = {
  now: () => new Date((2 ** 31 + 5) * 1000 + 999),
  queue: () => Promise.resolve(queue as unknown as QueueOperations),
  checker: () => Promise.resolve({ checkProtocol }),
  examineMachine: () => Promise.resolve({ observed: {}, findings }),
};

async function output(command: string, env = {}): Promise<string> {
  printed.length = 0;
  const handlers = process.listenerCount("SIGINT");
  const { code, stdout, stderr } = await hearsayHere(
    command.split(" "),
    folder,
    env,
    undefined,
    host,
  );
  expect(process.listenerCount("SIGINT")).toBe(handlers);
  return `$ ${command}: exit ${code} ${printed.join()}\n${stderr}${stdout}`;
}

it("queue and runner print their state and their errors", async () => {
  const texts: string[] = [];
  for (const command of [
    "queue --queue empty",
    "queue --queue empty --json",
    "queue --queue full --cancel --retry",
    "runner --queue full --threads 2 --memory 256MiB --until-empty",
    "runner --queue empty --threads 1 --memory 1073741823B --quiet",
    "runner --queue full --memory 268435455B",
    "runner --queue other --memory 4GiB",
  ]) {
    texts.push(await output(command));
  }
  expect(texts.join("")).not.toContain("unexpected");
  expect(texts.join("")).toMatchSnapshot();
});

it("check reports its result", async () => {
  const checked = await output("check push --cases 1");
  expect(checked).toMatch(/exit 0 \npush passed 1 case, 1 with faults \(--seed 5\)\n$/);
  expect(await output("check push --seed 1")).toMatch(
    /exit 70 \nhearsay: unexpected: TypeError: a bug .*\n$/,
  );
  expect(await output("check push --seed 1", { HEARSAY_DEBUG: "1" })).toMatch(
    /\nTypeError: a bug\n +at /,
  );
  const broken =
    'hearsay: push violates an invariant: a law\n  with: {"nodes":3}\n  repeat: hearsay check push --seed 9 --cases 1';
  expect(await output("check push --seed 0")).toContain(
    `exit 4 \n${broken}\n  add --microscope to see every message\n`,
  );
  expect(await output("check push --seed 0 --microscope -o case")).toContain(
    `${broken}\nwrote case`,
  );
  const files = ["index.html", "push-case-messages.jsonl", "push-case-microscope.html"];
  expect(readdirSync(join(folder, "case")).sort()).toEqual(files);
});

it("doctor fails on a bad line only with --strict", async () => {
  expect(await output("doctor")).toContain("exit 0");
  expect(await output("doctor --strict --json")).toContain('exit 3 \n{\n "findings": [');
});

it("a page has the cached steps of users' protocols, and names those that are missing", () => {
  vi.stubEnv("XDG_CACHE_HOME", folder);
  const kept = "a".repeat(32);
  const gone = "b".repeat(32);
  mkdirSync(cacheFolder("protocols", kept), { recursive: true });
  writeFileSync(join(cacheFolder("protocols", kept), "hearsay.wasm"), "\0asm");
  writeFileSync(join(cacheFolder("protocols", kept), "declaration.js"), "declared");
  const record = makeRecord({ name: "push", mode: "push", nodes: 4, trials: 1 });
  const records = [{ protocol: "mine", steps: kept }, { protocol: "old", steps: gone }, {}].map(
    (scenario) => withMeasures(record, {}, scenario),
  );
  const { sections } = runContent(records, { own: ownModules(records) });
  vi.unstubAllEnvs();
  const { html } = sections.at(-1)!.blocks[0] as { html: string };
  const unpacked = (pattern: RegExp): string =>
    String(inflateRawSync(Buffer.from(pattern.exec(html)![1]!, "base64")));
  expect([/data-worker>([^<]*)/, /data-module="mine">([^<]*)/].map(unpacked)).toEqual([
    "declared",
    "\0asm",
  ]);
  expect(html).toContain("Not included: old. ");
});

it("keeps an earlier page with other content, and an index that hearsay did not write", () => {
  const pages = join(folder, "pages");
  const page = (question: string, answer: string, second: number): void => {
    const about = {
      kind: "run",
      question,
      answer,
      createdAt: `2026-03-14T09:15:0${second}.5Z`,
      state: "fine",
    };
    const content = JSON.stringify(about).replaceAll('"', "&quot;");
    writePage(join(pages, "a.html"), `<meta name="hearsay" content="${content}">`);
  };
  mkdirSync(join(pages, "folder.html"), { recursive: true });
  writeFileSync(join(pages, "other.html"), "no report");
  page("q", "a", 1);
  page("q", "a", 2);
  page("q", "b", 3);
  page("r", "b", 4);
  const kept = ["a-20260314T091502Z.html", "a-20260314T091503Z.html", "a.html"];
  expect(readdirSync(pages).sort()).toEqual([...kept, "folder.html", "index.html", "other.html"]);
  expect(readFileSync(join(pages, "index.html"), "utf8")).toContain(">3 reports.<");
  writeFileSync(join(pages, "index.html"), "mine");
  writeIndex(pages);
  expect(readFileSync(join(pages, "index.html"), "utf8")).toBe("mine");
});
