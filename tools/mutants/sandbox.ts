/** A copy of the project in which sources are changed, built and tested. The checkout itself is never touched. */
import { execFile, execFileSync, spawn } from "node:child_process";
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { SOURCE_LISTS } from "../../src/shared/built-sources.ts";
import { promisify } from "node:util";
import { moduleScript } from "../build/library.ts";
import { isolatedEnv } from "../../src/shared/git-env.ts";

const ASC = "node_modules/assemblyscript/bin/asc.js";
const TSC = "node_modules/typescript/bin/tsc";
/** Between the names of suites and tests, where vitest compares them with a pattern. */
const BETWEEN = " > ";
/** Every command and every test loads this file before it makes an instance. */
const ARTIFACTS = "src/shared/artifacts.ts";
/** Runs before each file of tests. */
const SETUP = "test/seed.ts";
/** It is emptied: a test reaches the start of a thread only when it has threads of its own. */
const THREADS = "test/threads.ts";

/**
 * Compiling to WASM takes longer than most tests. Both backends leave the same bytes, so an error in a portable source has
 * the same effect when the TypeScript backend runs for both. It does so while the file `flag` exists.
 */
const forBoth = (flag: string): string => `
if (existsSync(${JSON.stringify(flag)}) && !("isForBoth" in WebAssembly)) {
  const { Instance, Module } = WebAssembly;
  let bundle, bound;
  const load = () => new Function(readFileSync(artifact("backend-ts.js"), "utf8").replace(
    /export \\{([^}]*)\\};/,
    (_, names) => "return {" + names.replace(/([\\w$]+) as ([\\w$]+)/g, "$2: $1") + "};",
  ))();
  WebAssembly.isForBoth = true;
  WebAssembly.Instance = function (module, imports) {
    if (!Module.exports(module).some(({ name }) => name === "runInOrder")) return new Instance(module, imports);
    bundle ??= load();
    const { memory } = imports.env;
    const over = (call) => (...values) => {
      if (bound !== memory.buffer) bundle.bindMemory((bound = memory.buffer));
      return call(...values);
    };
    const entries = Object.entries(bundle).map(([name, each]) => [name, each.call ? over(each) : each]);
    return { exports: Object.fromEntries(entries) };
  };
}
`;

/** Writes a line at once when a test begins or ends: a process in an endless loop reports nothing later. */
const noting = (log: string): string => `
import { appendFileSync } from "node:fs";
import "../${ARTIFACTS}";
import { afterEach, beforeEach, expect, vi } from "vitest";
const note = (state, task) => {
  const names = task ? [task.name] : [];
  for (let suite = task?.suite; suite; suite = suite.suite) names.unshift(suite.name);
  const file = expect.getState().testPath.slice(${log.lastIndexOf("/") + 1});
  const noted = { state, file, name: names.join("${BETWEEN}"), at: vi.getRealSystemTime() };
  appendFileSync(${JSON.stringify(log)}, JSON.stringify(noted) + "\\n");
  globalThis.$hits?.fill(0);
};
note("loads");
beforeEach(({ task }) => note("begins", task));
afterEach(({ task }) => note(task.result?.state ?? "skip", task));
if (expect.getState().testPath.includes("/test/report/") && !globalThis.$isHeard) {
  globalThis.$isHeard = true;
  const { chromium } = await import("playwright-core");
  const launch = chromium.launch.bind(chromium);
  chromium.launch = async (options) => (await launch(options)).on("context", (context) => {
    context.on("console", (message) => {
      if (message.text().startsWith("$hits")) appendFileSync(${JSON.stringify(log)}, message.text().slice(5) + "\\n");
    });
  });
}
`;

/** A line of the log. The other lines are numbers of probes. */
export interface Note {
  readonly state: "loads" | "begins" | "pass" | "fail" | "skip";
  readonly file: string;
  /** Full name of the test. */
  readonly name: string;
  readonly at: number;
}

export interface Outcome {
  readonly end: "passed" | "failed" | "endless";
  readonly ms: number;
  readonly log: readonly (Note | number)[];
}

export interface TestRun {
  readonly files: readonly string[];
  /** Full names of the tests to run; undefined: all. */
  readonly names?: readonly string[] | undefined;
  /** true: the TypeScript backend runs for WASM, too. */
  readonly isForBoth: boolean;
  /** true: the first failure ends the run. */
  readonly bails: boolean;
  readonly msMax: number;
}

export class Sandbox {
  readonly log: string;
  readonly #root: string;
  readonly #flag: string;
  #changed: readonly string[] = [];
  /** Process group of the tests at work. */
  #running: number | undefined;

  /** @param files of the project, as git lists them */
  constructor(files: readonly string[]) {
    this.#root = realpathSync(mkdtempSync(join(tmpdir(), "hearsay-mutants-")));
    this.log = join(this.#root, "tests.log");
    this.#flag = join(this.#root, "for-both.log");
    for (const file of files) if (existsSync(file)) cpSync(file, join(this.#root, file));
    cpSync("dist", join(this.#root, "dist"), { recursive: true, preserveTimestamps: true });
    symlinkSync(resolve("node_modules"), join(this.#root, "node_modules"));
    // Sources that the build writes are in no list of git's.
    execFileSync(process.execPath, ["tools/build/build.mjs", "--quick"], { cwd: this.#root });
    // Some tests ask git for the files or the commit of the project.
    const git =
      "git init -q && git add -A && git -c user.name=- -c user.email=- commit --no-gpg-sign -qm copy";
    execFileSync("sh", ["-c", git], { cwd: this.#root, env: isolatedEnv() });
    this.put(new Map());
  }

  /** Restores the files of the last call, and gives these files other texts. */
  put(texts: ReadonlyMap<string, string>): void {
    this.#write(texts);
    this.#allowStaleBuild();
    appendFileSync(join(this.#root, ARTIFACTS), forBoth(this.#flag));
    appendFileSync(join(this.#root, SETUP), noting(this.log));
    writeFileSync(join(this.#root, THREADS), "");
  }

  #write(texts: ReadonlyMap<string, string>): void {
    for (const file of [...this.#changed, ARTIFACTS, SETUP]) cpSync(file, join(this.#root, file));
    for (const [file, text] of texts) writeFileSync(join(this.#root, file), text);
    this.#changed = [...texts.keys()];
  }

  /**
   * @param withWasm false: the module of the checkout serves
   * @throws when the sources do not build
   */
  async build(withWasm = false): Promise<void> {
    cpSync("dist/hearsay.wasm", join(this.#root, "dist/hearsay.wasm"));
    // Without optimising it takes a third of the time.
    const flags = "--config asconfig.json --target release --optimizeLevel 0 -o dist/hearsay.wasm";
    if (withWasm) await this.#node(ASC, "assembly/index.ts", ...flags.split(" "));
    // The whole module stands in for the library's, which is a subset of it.
    const script = moduleScript(readFileSync(join(this.#root, "dist/hearsay.wasm")));
    writeFileSync(join(this.#root, "dist/library-wasm.js"), script);
    await this.#node("tools/build/build.mjs", "--quick");
    this.#allowStaleBuild();
  }

  /** A command that refused the build would count as a test that found the mutant. */
  #allowStaleBuild(): void {
    for (const list of Object.values(SOURCE_LISTS)) rmSync(join(this.#root, list), { force: true });
  }

  /** Whether the type checker accepts the sources of a project with these texts. */
  async hasTypes(project: "." | "assembly", texts: ReadonlyMap<string, string>): Promise<boolean> {
    this.#write(texts);
    try {
      await this.#node(TSC, "-p", project, "--noEmit", "--incremental");
      return true;
    } catch {
      return false;
    } finally {
      this.put(texts);
    }
  }

  async test({ files, names, isForBoth, bails, msMax }: TestRun): Promise<Outcome> {
    writeFileSync(this.log, "");
    if (isForBoth) writeFileSync(this.#flag, "");
    else rmSync(this.#flag, { force: true });
    const escaped = names?.map((name) => RegExp.escape(name));
    const flags = [
      "--maxWorkers=1",
      "--no-file-parallelism",
      ...(bails ? ["--bail=1"] : []),
      ...(escaped === undefined ? [] : ["-t", `^(${escaped.join("|")})$`]),
    ];
    const vitest = join(this.#root, "node_modules/vitest/vitest.mjs");
    const paths = files.map((file) => join(this.#root, file));
    const child = spawn(process.execPath, [vitest, "run", ...paths, ...flags], {
      cwd: this.#root,
      stdio: "ignore",
      detached: true,
      // With CI an error cannot write a snapshot that is missing.
      env: { ...process.env, CI: "1", HEARSAY_TEST_SEED: "1" },
    });
    this.#running = child.pid;
    const start = performance.now();
    const timer = setTimeout(() => this.end(), msMax);
    const code = await new Promise((done) => child.on("close", done));
    clearTimeout(timer);
    this.#running = undefined;
    const lines = readFileSync(this.log, "utf8").split("\n").slice(0, -1);
    return {
      end: code === 0 ? "passed" : code === null ? "endless" : "failed",
      ms: performance.now() - start,
      log: lines.map((line) => JSON.parse(line) as Note | number),
    };
  }

  /** Ends the tests at work. */
  end(): void {
    if (this.#running !== undefined) process.kill(-this.#running, "SIGKILL");
    this.#running = undefined;
  }

  remove(): void {
    rmSync(this.#root, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
  }

  #node(...command: readonly string[]): Promise<unknown> {
    return promisify(execFile)(process.execPath, command, { cwd: this.#root });
  }
}
