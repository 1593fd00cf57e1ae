/** Users' suites as a user measures them: tinybench and vitest files, two commits of any repository, vitest itself. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";
import { TrialFailure } from "../../src/shared/errors.js";
import { parseTimingRecord, type TimingRecord } from "../../src/records/timing/record.js";
import { declaredSuites } from "../../src/harness/tasks/suites/list.js";
import { projectWith } from "../gate/project.js";
import { emptyFolder, hearsay } from "./hearsay.js";
import { onlyInFull, sample } from "../sample.js";
import { gitVariables } from "../git-environment.js";

const QUICK = ["--rounds", "2", "--quads", "2", "--out", "out", "--no-report"];

function write(cwd: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
}

/** A project that has the packages of this one. */
function project(files: Readonly<Record<string, string>>): string {
  const cwd = emptyFolder();
  write(cwd, { "package.json": '{"type":"module"}', ...files });
  symlinkSync(join(packageRoot, "node_modules"), join(cwd, "node_modules"), "dir");
  return cwd;
}

function recordIn(folder: string): TimingRecord {
  const [name] = readdirSync(folder).filter((file) => file.endsWith(".jsonl"));
  return parseTimingRecord(name!, readFileSync(join(folder, name!), "utf8"));
}

/** One task that does `steps` steps, from source that a build copies into dist/. */
const SUM = `import { Bench } from "tinybench";
import { steps } from "../dist/steps.js";
const bench = new Bench();
bench.add("sum", () => { let x = 1; for (let i = 0; i < steps; i++) x = (Math.imul(x, 5) + i) | 0; return x; });
`;

describe("gate --suite", () => {
  it("builds two commits of a user's repository, finds the one that does less work, and writes files", () => {
    const cwd = projectWith(["tinybench"], {
      ".gitignore": "node_modules\nout\ndist\n",
      "steps.js": "export const steps = 30000;\n",
      "bench/sum.bench.js": SUM,
    });
    const git = (...args: string[]): string =>
      execFileSync("git", ["-c", "user.name=t", "-c", "user.email=t@t", ...args], {
        cwd,
        encoding: "utf8",
      });
    const commit = (message: string): void => {
      git("add", "--all");
      git("commit", "--quiet", "-m", message);
    };
    git("init", "--quiet");
    commit("first");
    // A slower head would need eight more rounds for its confirmation.
    write(cwd, { "steps.js": "export const steps = 1000;\n" });
    commit("a thirtieth of the work");
    const suite = ["--suite", "bench/*.bench.js", "--build", "mkdir dist && cp steps.js dist"];
    const gate = ["gate", "--base", "HEAD~1", ...suite, ...QUICK];
    const files = ["--markdown", "out/comment.md", "--junit", "out/junit.xml"];
    const env = { GITHUB_STEP_SUMMARY: join(cwd, "out", "summary.md") };
    const run = hearsay([...gate, ...files], { cwd, env });
    expect(run.code, run.stderr).toBe(0); // two rounds are too few for a verdict
    expect(run.stdout).toContain("may be broken: its return value differs from the base's");
    const { header, rows } = recordIn(join(cwd, "out"));
    expect(header.commits.head).toBe(git("rev-parse", "HEAD").trim());
    const [row] = rows.filter(({ scope }) => scope !== "canary");
    expect(row).toMatchObject({ id: "bench/sum/sum", status: "measured", kind: "wall" });
    expect(row!.verdict.delta).toBeLessThan(-Math.log(2));
    const comment = readFileSync(join(cwd, "out", "comment.md"), "utf8");
    expect(comment).toContain("| bench/sum/sum |");
    expect(readFileSync(env.GITHUB_STEP_SUMMARY, "utf8")).toBe(`${comment}\n`);
    // The command that repeats the measurement, without the paths of these files.
    expect(comment).toMatch(
      /\nnpx hearsay gate --base [0-9a-f]{7,}(\.\.\.HEAD)? --suite .* --rounds 2 --quads 2 .*\n/,
    );
    expect(comment).not.toContain("--markdown");
    const junit = readFileSync(join(cwd, "out", "junit.xml"), "utf8");
    expect(junit).toMatch(/failures="0" errors="0"/);
  });
});

describe("suites", () => {
  it("are found in the examples of the guide, with all their tasks", async () => {
    const guide = readFileSync(join(packageRoot, "docs", "your-benchmarks.md"), "utf8");
    const files = [...guide.matchAll(/^```[jt]s\n\/\/ (\S+\.bench\.[jt]s)\n(.*?)^```$/gms)];
    const cwd = project(Object.fromEntries(files.map(([, name, text]) => [name!, text!])));
    const declared = await declaredSuites(cwd, cwd, ["bench/*"], () => undefined);
    expect(declared.map(({ id, variants }) => [id, ...variants])).toEqual([
      ["bench/parse/lines", "split", "scan"],
      ["bench/sort/numbers", "copy", "typed"],
    ]);
  });

  it("of vitest before version 5 and of tinybench that runs itself are read as well", async () => {
    const cwd = project({
      "old.bench.ts": `import { bench, describe } from "vitest";
        describe.each([1, 2])("of %s", (n: number) => { bench("x", () => n, { time: 9 }); });`,
      "own.bench.js": `import { Bench } from "tinybench";
        function beforeAll(mode) {
          if (this.name !== "y" || mode !== "run") throw new Error(mode);
        }
        const bench = new Bench().add("y", () => 1, { beforeAll });
        await bench.run();
        console.log(bench.tasks[0].result.latency.mean.toFixed(2));`,
      "own-expect.bench.js": `import { test } from "vitest";
        test("t", async ({ bench, expect }) => { expect(await bench("z", () => 1).run()).toBeDefined(); });`,
      "required.bench.cjs": `new (require("tinybench").Bench)({ name: "r" }).add("q", () => 1);`,
      "none.js": "export const a = 1;",
    });
    const declared = await declaredSuites(cwd, cwd, ["*.bench.*"], () => undefined);
    expect(declared.map(({ id, variants }) => [id, ...variants])).toEqual([
      ["old/of 1", "x"],
      ["old/of 2", "x"],
      ["own-expect/t", "z"],
      ["own", "y"],
      ["required/r", "q"],
    ]);
    const none = declaredSuites(cwd, cwd, ["none.js"], () => undefined);
    await expect(none).rejects.toThrow("no benchmark for");
  });

  it("load as vitest loads them, also when Node cannot", async () => {
    const cwd = project({
      "tsconfig.json": "{}",
      "vitest.config.ts": `import { defineConfig } from "vitest/config";
        export default defineConfig({
          define: { __LEVEL__: 3 },
          resolve: { alias: { "~lib": new URL("./lib", import.meta.url).pathname } },
          test: { alias: { own: "/lib/own.ts" }, globals: true, setupFiles: "setup.ts", env: { DEPTH: "2" } },
        });`,
      // Only a type is imported: \`vi\` is a global.
      "setup.ts": `import type { Mock } from "vitest";
        vi.stubGlobal("made", vi.fn(() => 7) as Mock);`,
      "lib/index.ts": "export enum Size { Small = 1, Large }\nexport * from './more.js';",
      "lib/more.ts": "export const more = 4;",
      "lib/own.ts": "export const own = 5;",
      "lib/data.json": '{ "six": 6 }',
      // A package of a workspace, imported by its name, which exports its source.
      "part/package.json": '{ "name": "part", "exports": { "./deep": "./src/index.ts" } }',
      "part/src/index.ts": "export const enum Deep { Eight = 8 }\nexport const eight = Deep.Eight;",
      "bench/forms.bench.ts": `import { createRequire } from "node:module";
        import { Size, more } from "../lib";
        import { Size as Same } from "~lib";
        import { own } from "own";
        import data from "../lib/data.json";
        import { eight } from "part/deep";
        const read = require("node:fs").readFileSync;
        const all = [Same.Small, Size.Large, __LEVEL__, more, own, data.six, made(), eight, +process.env.DEPTH!];
        const name = all.join("") + __dirname.slice(-6) + typeof read + import.meta.env.MODE;
        describe("forms", () => { bench(name, () => 1); });`,
      // It declares `require` itself, although hearsay also provides it.
      "bench/require.bench.ts": `import { createRequire } from "node:module";
        import { bench } from "vitest";
        const require = createRequire(import.meta.url);
        bench("own require", () => require);`,
    });
    mkdirSync(join(cwd, "bench", "node_modules"));
    symlinkSync(join(cwd, "part"), join(cwd, "bench", "node_modules", "part"), "dir");
    // The second process of a file gets at once all modules that the first one asked for.
    for (const pattern of ["bench/*.ts", "bench/forms*"]) {
      const declared = await declaredSuites(cwd, cwd, [pattern], () => undefined);
      expect(declared.map(({ id, variants }) => [id, ...variants])).toEqual([
        ["bench/forms/forms", "123456782/benchfunctiontest"],
        ...(pattern === "bench/*.ts" ? [["bench/require", "own require"]] : []),
      ]);
    }
  });

  it("get the variables of a Vitest worker", async ({ onTestFinished }) => {
    const names = ["TEST", "MODE", "VITEST_POOL_ID", "VITEST_WORKER_ID", "VITE_DB"];
    for (const name of names) vi.stubEnv(name, undefined);
    onTestFinished(() => void vi.unstubAllEnvs());
    const cwd = project({
      ".env.test": "VITE_DB=own",
      "a.bench.js": `import { bench } from "vitest";
        bench(${JSON.stringify(names)}.map((name) => process.env[name]).join(" "), () => 1);`,
    });
    const [declared] = await declaredSuites(cwd, cwd, ["a.bench.js"], () => undefined);
    expect(declared!.variants).toEqual(["true test 1 1 own"]);
  });

  it("with a mock fail before the real module runs", async () => {
    const cwd = project({
      "db.js": 'throw new Error("connected");',
      "a.bench.js":
        'import { vi } from "vitest";\nimport "./db.js";\n/*\nvi.mock("old");\n*/\nvi.mock("./db.js");',
    });
    await expect(declaredSuites(cwd, cwd, ["a.bench.js"], () => undefined)).rejects.toThrow(
      /vi\.mock.*a\.bench\.js:6/,
    );
  });

  it("whose process is killed while it loads do not count as missing", async () => {
    const suite = `import { Bench } from "tinybench"; new Bench().add("a", () => 1);`;
    const [base, head] = ['process.kill(process.pid, "SIGKILL");', ""].map((first) =>
      project({ "x.bench.js": `${suite}\n${first}` }),
    ) as [string, string];
    await expect(declaredSuites(base, head, ["x.bench.js"], () => undefined)).rejects.toThrow(
      new TrialFailure('"x.bench.js" could not be loaded: its process ended (SIGKILL)'),
    );
  });

  it("whose results differ are not timed", (context) => {
    onlyInFull(context);
    const suite = `import { Bench } from "tinybench";
      new Bench().add("a", () => 1, { digest: (r) => r }).add("b", () => 2, { digest: (r) => r });`;
    const cwd = project({ "x.bench.js": suite });
    const args = ["compare", "a", "b", "--suite", "x.bench.js", ...QUICK];
    expect(hearsay(args, { cwd }).code).toBe(4);
    const row = recordIn(join(cwd, "out")).rows.find(({ scope }) => scope !== "canary");
    expect(row).toMatchObject({ id: "x/b-over-a", status: "incorrect", rounds: [] });
  });

  it.for([[[]], [["--quick"]]] as const)(
    "whose task throws exit with 4, and the other tasks are timed: %j",
    ([flags], context) => {
      onlyInFull(context);
      const suite = `import { Bench } from "tinybench";
      const fails = () => { throw new Error("no luck"); };
      new Bench({ name: "one" }).add("a", fails);
      ${flags.length === 0 ? "" : `new Bench({ name: "two" }).add("a", () => 1).add("b", fails).add("c", () => 2);`}`;
      const cwd = project({ "x.bench.js": suite });
      const args = ["bench", "x.bench.js", ...flags, "--no-report", "--out", "out"];
      const { code, stdout } = hearsay(args, { cwd });
      expect({ code, stdout }).toMatchObject({
        code: 4,
        stdout: expect.stringContaining("no luck"),
      });
      const rows = recordIn(join(cwd, "out")).rows.filter(({ scope }) => scope !== "canary");
      expect(rows.map(({ id, status }) => `${id} ${status}`)).toEqual([
        "x/one/a failed",
        ...(flags.length === 0 ? [] : ["x/two/b-over-a failed", "x/two/c-over-a dead-code"]),
      ]);
    },
  );

  it("forget the types that earlier benches have shown to a shared function", (context) => {
    onlyInFull(context);
    // Without its bytecode a function has no feedback, and V8 no longer counts it as interpreted.
    const suite = `import { setFlagsFromString } from "node:v8"; import { Bench } from "tinybench";
      setFlagsFromString("--allow-natives-syntax");
      const statusOf = new Function("f", "return %GetOptimizationStatus(f)");
      function sum(list) { let total = 0; for (let i = 0; i < list.length; i++) total += list[i]; return total; }
      const unused = statusOf(sum), bytes = new Uint8Array(9000);
      await new Bench({ name: "early" }).add("a", () => [bytes, [0.5]].map(sum)).run();
      const beforeAll = () => { if (statusOf(sum) !== unused) throw new Error("remembered"); };
      new Bench({ name: "late" }).add("b", () => sum(bytes), { beforeAll });`;
    const cwd = project({ "x.bench.js": suite });
    const { code, stdout } = hearsay(["bench", "x.bench.js", "--quick", "--no-report"], { cwd });
    expect([code, stdout]).toEqual([0, expect.stringContaining("2 tasks take")]);
  });

  it("are timed quickly in one round, each in a process of its own, and their work is counted", () => {
    const suite = `import { Bench } from "tinybench";
      let x = 1, first; const text = "abc".repeat(9);
      const work = (name) => () => {
        // A process that counts runs all tasks. It has no padding.
        if ((first ??= name) !== name && process.env.HEARSAY_PADDING !== undefined) throw new Error("shared");
        for (let i = 0; i < 100; i++) x = (x * 5 + text.indexOf("c", x & 7)) | 0; return x; };
      new Bench().add("a", work("a"), { items: 100 }).add("b", Object.assign(work("b"), { bytes: 8 }));`;
    const cwd = project({ "x.bench.js": suite });
    const args = ["bench", "x.bench.js", "--quick", "--no-pin", "--out", "out"];
    const { code, stdout } = hearsay(args, { cwd, env: { NODE_ENV: "production" } });
    expect(code).toBe(0);
    expect(stdout).toContain("not enough for a verdict");
    const { rows } = recordIn(join(cwd, "out"));
    expect(rows.map(({ id, rounds }) => [id, rounds.length])).toEqual([["x/b-over-a", 1]]);
    expect(rows[0]!.rounds[0]!.evidence!.isPinned).toBe(false);
    expect(rows[0]!.tasks).toMatchObject({
      base: { items: 100, nodeEnv: "production", counted: { builtIns: 100 } },
      head: { bytes: 8, counted: { builtIns: 100 } },
    });
    expect(rows[0]!.tasks!.base.counted!.steps).toBeGreaterThan(2000);
  });
});

describe("hearsay/vitest", () => {
  it("runs vitest's benchmarks, shows them in its table and keeps a record", () => {
    const provider = JSON.stringify(join(packageRoot, "dist", "vitest.js"));
    const compared = (name: string) => `test("${name}", async ({ bench }) => {
      let x = 1; const work = (n) => () => { for (let i = 0; i < n; i++) x = (x * 5 + i) | 0; return x; };
      const found = await bench.compare(bench("small", work(1000)), bench("large", work(5000)));
      expect(found.get("small")).toBeFasterThan(found.get("large"));
      expect(found.get("large").paired.rounds).toBe(1);
      // Milliseconds, as vitest has them: some thousand steps take microseconds.
      expect(Math.abs(Math.log10(found.get("large").latency.mean / 0.005))).toBeLessThan(2.7);
    });`;
    const cwd = project({
      "provider.js": `import { benchmarkProvider } from ${provider};
        export default benchmarkProvider({ out: "out", rounds: 1 });`,
      "vitest.config.js": `export default { test: { benchmark: { provider: "./provider.js" } } };`,
      "apart.bench.js": `import { expect, test } from "vitest";\n${compared("apart")}`,
      // It uses what only vitest's own processes have.
      "within.bench.js": `import { expect, test, vi } from "vitest"; vi.doUnmock("node:fs");\n${compared("within")}`,
    });
    const main = join(packageRoot, "node_modules", "vitest", "vitest.mjs");
    const { PATH, HOME, NODE_COMPILE_CACHE } = process.env;
    const options = {
      cwd,
      encoding: "utf8",
      env: { ...gitVariables(), PATH, HOME, NODE_COMPILE_CACHE, NO_COLOR: "1" },
    } as const;
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [main, "bench", "--run"],
      options,
    );
    expect(status, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/small +[\d,.]+ .* fastest/);
    expect(stderr).toMatch(
      /within\.bench\.js is not timed in separate processes: .*only in vitest's own/,
    );
    const records = readdirSync(join(cwd, "out"));
    expect(records).toHaveLength(2);
    const page = hearsay(["report", join("out", records[0]!), "-o", "page.html"], { cwd });
    expect(page, page.stderr).toMatchObject({ code: 0 });
  });
});

describe("bad input", () => {
  it.each(
    sample(
      [
        ["bench gone.bench.js", /"gone.bench.js" matches no file/],
        ["compare . . --suite /x.bench.js", /--suite must be a relative path/],
        ["compare . . --suite throws.js", /"throws.js" cannot be loaded: no luck/],
        [
          "compare . b --suite x.bench.js",
          /two folders or two tasks, but "." is a folder and "b" is not/,
        ],
        [
          "compare a z --suite x.bench.js",
          /no benchmark has both of the tasks "a" and "z"; the available tasks are "a", "b"/,
        ],
      ],
      2,
    ),
  )("%s", (command, message) => {
    const cwd = project({
      "throws.js": "throw new Error('no luck');",
      "x.bench.js": `import { Bench } from "tinybench"; new Bench().add("a", () => 1).add("b", () => 1);`,
    });
    const { code, stdout, stderr } = hearsay(command.split(" "), { cwd });
    expect(stderr).toMatch(message);
    expect(stderr).toMatch(/^hearsay: [^\n]+\n$/);
    expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
    expect(readdirSync(cwd)).toHaveLength(4);
  });
});
