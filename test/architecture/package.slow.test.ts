/** The packed package in an empty project, beside only the packages that it declares; and the script that publishes it. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { stripVTControlCharacters } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import type { SweepRecord } from "../../src/records/sweep/record.js";
import { packageRoot, packageVersion } from "../../src/shared/artifacts.js";
import { readYaml, type Workflow } from "../ci/documents.js";
import { writeProgram } from "../ci/worlds.js";
import { emptyFolder } from "../cli/hearsay.js";
import { copyWritten } from "../promises/written.js";
import { hasPostgres, postgresServer } from "../queue/postgres.js";
import { withoutCodeBlocks } from "../../tools/site/pages.js";
import { gitVariables } from "../git-environment.js";
import { onlyInFull } from "../sample.js";

interface Entry {
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly deprecated?: string;
  readonly hasInstallScript?: boolean;
}

const { packages } = JSON.parse(readFileSync(join(packageRoot, "package-lock.json"), "utf8")) as {
  packages: Readonly<Record<string, Entry>>;
};
const dependencies = Object.keys(packages[""]!.dependencies!);

it("depends on no deprecated package, and only esbuild has an install script, which it does not need", () => {
  const names = new Set(dependencies);
  for (const name of names) {
    const entry = packages[`node_modules/${name}`]!;
    expect([entry.deprecated, entry.hasInstallScript], name).toEqual([
      undefined,
      name === "esbuild" || undefined,
    ]);
    for (const inner of Object.keys(entry.dependencies ?? {})) names.add(inner);
  }
  expect(names).toContain("pend");
});

it("has no script that npm runs at install, or warns of", () => {
  const { scripts } = readYaml("package.json") as { scripts: object };
  expect(
    Object.keys(scripts).filter((name) => /^(prepare|(pre|post)?install)$/.test(name)),
  ).toEqual([]);
});

describe("the packed file", () => {
  let project = "";
  const write = (name: string, text: string): void => writeFileSync(join(project, name), text);
  const inPackage = (path: string): string => join(project, "node_modules", "hearsay", path);
  const read = (path: string): string => readFileSync(inPackage(path), "utf8");
  const textsIn = (folder: string, ending: string): string[] =>
    globSync(`${folder}/**/*${ending}`, { cwd: inPackage("") }).map(read);

  function link(name: string): void {
    const path = join(project, "node_modules", name);
    mkdirSync(dirname(path), { recursive: true });
    symlinkSync(join(packageRoot, "node_modules", name), path, "dir");
  }

  function run(program: string, ...args: string[]): { code: number | null; text: string } {
    const { PATH, HOME, NODE_COMPILE_CACHE } = process.env;
    const env = {
      ...gitVariables(),
      PATH,
      HOME,
      NODE_COMPILE_CACHE,
      XDG_CACHE_HOME: join(project, ".cache"),
    };
    const result = spawnSync(program, args, { cwd: project, env, encoding: "utf8" });
    return { code: result.status, text: result.stdout + result.stderr };
  }

  const hearsay = (line: string): ReturnType<typeof run> =>
    run(process.execPath, "node_modules/hearsay/dist/cli/main.js", ...line.split(" "));

  function recordOf(line: string): RunRecord {
    const { code, text } = hearsay(`${line} --nodes 200 --trials 1 --json --quiet`);
    expect(code, text).toBe(0);
    return JSON.parse(text) as RunRecord;
  }

  beforeAll(() => {
    project = mkdtempSync(join(tmpdir(), "hearsay-package-"));
    // The scripts would build dist/ again while other tests use it.
    const flags = ["--ignore-scripts", "--pack-destination", project];
    execFileSync("npm", ["pack", ...flags], { cwd: packageRoot, stdio: "ignore" });
    const installed = join(project, "node_modules", "hearsay");
    mkdirSync(installed, { recursive: true });
    const file = join(project, `hearsay-${packageVersion()}.tgz`);
    execFileSync("tar", ["-xzf", file, "-C", installed, "--strip-components=1"]);
    rmSync(file);
    dependencies.forEach(link);
    write("package.json", '{ "type": "module" }');
  });

  afterAll(() => rmSync(project, { recursive: true, force: true }));

  it("runs a protocol on both backends, and writes a report", () => {
    const { arms, agreement } = recordOf("run push-pull --trials 2");
    expect([arms.length, agreement.digestsEqual]).toEqual([2, true]);
    const page = readFileSync(join(project, "reports", "push-pull.html"), "utf8");
    expect(page).toContain("<canvas");
    expect(page).toMatch(/^== chart\.js .*\s+The MIT License.*\s+Copyright/m);
  });

  it("runs the library's first example in two processes, which end with equal keys", async () => {
    write("replica.ts", /^```ts\n(.*?)^```$/ms.exec(read("docs/library/README.md"))![1]!);
    const sockets = [0, 1].map(() => createSocket("udp4").bind(0, "127.0.0.1"));
    await Promise.all(sockets.map((socket) => once(socket, "listening")));
    const ports = sockets.map((socket) => String(socket.address().port));
    await Promise.all(sockets.map((socket) => socket[Symbol.asyncDispose]()));
    const lines = [ports, ports.toReversed()].map(async (args) => {
      const replica = spawn(process.execPath, ["replica.ts", ...args], {
        cwd: project,
        stdio: ["ignore", "pipe", "inherit"],
        timeout: 60_000,
      });
      onTestFinished(() => void replica.kill());
      for await (const line of createInterface(replica.stdout))
        if (line.startsWith("200 keys")) return line;
      return "it ended";
    });
    const [first, second] = await Promise.all(lines);
    expect(first).toMatch(/^200 keys, root \w{16}$/);
    expect(second).toBe(first);
  });

  it("has every file that its pages link to", () => {
    const targets = globSync("**/*.md", { cwd: inPackage("") }).flatMap((page) =>
      [...withoutCodeBlocks(read(page)).matchAll(/\]\(([^)#:\s]+)[)#]/g)].map(([, path]) => ({
        page,
        file: join(dirname(page), path!),
      })),
    );
    expect(targets.length).toBeGreaterThan(300);
    expect(targets.filter(({ file }) => !existsSync(inPackage(file)))).toEqual([]);
  });

  it("has each page of the docs that its code names", () => {
    const pages = textsIn("dist", ".js").flatMap(
      (text) => text.match(/\bdocs\/[\w/-]+\.md/g) ?? [],
    );
    expect(pages.length).toBeGreaterThan(5);
    expect(pages.filter((page) => !existsSync(inPackage(page)))).toEqual([]);
  });

  it("either bundles a package, with its notice, or has it installed", () => {
    const titles = read("dist/THIRD-PARTY-NOTICES.txt").matchAll(/^== (\S+)/gm);
    const noticed = [...titles].map(([, name]) => name!);
    const scripts = textsIn("dist", ".js");
    const namesIn = (texts: readonly string[], pattern: RegExp): string[] => {
      const names = texts.flatMap((text) => [...text.matchAll(pattern)].map(([, name]) => name!));
      return [...new Set(names)].filter((name) => !isBuiltin(name)).sort();
    };
    // esbuild heads each module with its path, except in the minified files, whose packages are named here.
    const bundled = namesIn(scripts, /^\/\/ .*node_modules\/((?:@[\w.-]+\/)?[\w.-]+)\//gm);
    expect(bundled).toContain("acorn");
    const minified = ["commander", "chart.js", "pg-boss", "luxon"];
    expect(noticed).toEqual(expect.arrayContaining([...bundled, ...minified]));

    // The modules contain parts of AssemblyScript's standard library, but not its compiler.
    const installed = [...dependencies, ...Object.keys(packages[""]!.peerDependencies!)];
    expect(installed.filter((name) => noticed.includes(name))).toEqual(["zod", "assemblyscript"]);
    const IMPORT = /(?:^(?:import|export|\}).*from |import\()"((?:@[\w.-]+\/)?\w[\w.-]*)["/]/gm;
    const ofTypes = namesIn(textsIn("dist/types", ".d.ts"), IMPORT);
    expect(ofTypes).toEqual(["zod"]);
    expect([...ofTypes, ...namesIn(scripts, IMPORT)]).toEqual(expect.arrayContaining(dependencies));
  });

  it.runIf(hasPostgres("the queue of the packed file"))(
    "has a queue that needs only pg",
    async (context) => {
      onlyInFull(context);
      const server = await postgresServer();
      onTestFinished(() => server.remove());
      const queue = `--queue ${await server.database()}`;
      const sweep = "run push --nodes 100,200 --trials 2 --json --quiet --no-report";
      expect(hearsay(`${sweep} ${queue}`)).toEqual({
        code: 2,
        text: expect.stringMatching(/npm install pg\b/),
      });
      link("pg");
      const runner = spawn(
        process.execPath,
        [inPackage("dist/cli/main.js"), "runner", ...queue.split(" ")],
        { cwd: project, stdio: "ignore" },
      );
      onTestFinished(() => void runner.kill("SIGKILL"));
      const digestsOf = (line: string) =>
        (JSON.parse(hearsay(line).text) as SweepRecord).runs.map(({ digest }) => digest);
      expect(digestsOf(`${sweep} ${queue}`)).toEqual(digestsOf(sweep));
    },
  );

  it("finds a commit that does more work", () => {
    const git = (...args: string[]): void =>
      expect(run("git", "-c", "user.name=t", "-c", "user.email=t@t", ...args).code).toBe(0);
    git("init");
    write(".gitignore", "node_modules\nreports\n.cache\n");
    write(
      "sum.bench.js",
      'import { Bench } from "tinybench";\nimport { sum } from "./sum.js";\nnew Bench().add("sum", sum);\n',
    );
    for (const count of [1000, 2000]) {
      const loop = `for (let i = 0; i < ${count}; i++) total += i % 7;`;
      write("sum.js", `export function sum() { let total = 0; ${loop} return total > 0; }\n`);
      git("add", "--all");
      git("commit", "-m", `sum ${count} numbers`);
    }
    const { code, text } = hearsay("gate --base HEAD~1 --count --no-report");
    expect(code, text).toBe(1);
  });

  it("is a library with types", () => {
    write(
      "use.ts",
      `import { runProtocol } from "hearsay";
const { agreement } = await runProtocol("push", { nodes: 100, trials: 1 });
console.log(agreement.digestsEqual);
// @ts-expect-error
export const wrong = () => runProtocol("push", { nodes: true });`,
    );
    expect(run(process.execPath, "use.ts")).toEqual({ code: 0, text: "true\n" });
    link("@types/node");
    const compiler = join(packageRoot, "node_modules/typescript/bin/tsc");
    // Without skipLibCheck, tsc also finds a declaration that the package lacks.
    const entries = ["kernels", "protocol", "node", "steps", "vitest"];
    write("all.ts", entries.map((name) => `import type {} from "hearsay/${name}";`).join("\n"));
    const flags = "--noEmit --strict --module nodenext --types node use.ts all.ts".split(" ");
    expect(run(process.execPath, compiler, ...flags)).toEqual({ code: 0, text: "" });
  });

  it("writes a protocol, and runs it when the right compilers are installed", (context) => {
    onlyInFull(context);
    expect(hearsay("new protocol mine").code).toBe(0);
    expect(hearsay("run ./mine").text).toMatch(/requires AssemblyScript: npm install .*script@\d/);
    const other = join(project, "node_modules", "assemblyscript");
    mkdirSync(other);
    writeFileSync(join(other, "package.json"), '{ "version": "0.27.0" }');
    writeFileSync(join(other, "asc"), "");
    expect(hearsay("run ./mine").text).toContain("cannot be compiled with assemblyscript 0.27.0");
    rmSync(other, { recursive: true });
    link("assemblyscript");
    const { arms, agreement } = recordOf("run ./mine --trials 2 --no-report");
    expect([arms.length, agreement.digestsEqual]).toEqual([2, true]);
  });

  it("runs a node, and finds its bug from a test of vitest", (context) => {
    onlyInFull(context);
    link("vitest");
    expect(hearsay("new node counts").code).toBe(0);
    const ran = hearsay("run ./counts.node.ts --nodes 3 --trials 1 --no-report");
    expect(ran.code, ran.text).toBe(0);
    copyWritten(project);
    rmSync(join(project, "lead.node.failures.json"));
    write(
      "lead.test.ts",
      `import { check } from "hearsay";
import { test } from "vitest";
test("lead", { timeout: 120_000 }, () =>
  check(new URL("./lead.node.ts", import.meta.url), { faults: ["partition"], nodes: 2, keep: true }));`,
    );
    const { code, text } = run(process.execPath, "node_modules/vitest/vitest.mjs", "run", "lead");
    expect(code, text).toBe(1);
    expect(text).toMatch(/HuntFailure.*lead.node.ts has 1 failure[^]*is cut off from the others/);
    const [, repeat = ""] = /repeat: hearsay (.*)/.exec(stripVTControlCharacters(text)) ?? [];
    expect(hearsay(repeat)).toMatchObject({
      code: 4,
      text: expect.stringContaining("lead-replay.html"),
    });
    expect(hearsay("hunt ./lead.node.ts --fail-fast --no-report")).toMatchObject({
      code: 4,
      text: expect.stringContaining("has 1 failure in 1 kept case"),
    });
  });
});

describe("publishing", () => {
  /** Runs the script in a copy, with an npm that only prints its arguments. */
  function publish(version: string, tag: string): { code: number | null; text: string } {
    const cwd = emptyFolder();
    cpSync(join(packageRoot, ".ci"), join(cwd, ".ci"), { recursive: true });
    writeFileSync(join(cwd, "package.json"), JSON.stringify({ version, private: true }));
    writeProgram(join(cwd, "bin"), "npm", 'echo npm "$@"');
    const env = {
      PATH: `${join(cwd, "bin")}:${process.env["PATH"]}`,
      GITHUB_REF_NAME: tag,
      GITHUB_SERVER_URL: "https://github.example",
      GITHUB_REPOSITORY: "o/r",
    };
    const result = spawnSync(join(cwd, ".ci", "publish"), { env, encoding: "utf8" });
    return { code: result.status, text: result.stdout + result.stderr };
  }

  it("names the repository of the job, and asks for provenance", () => {
    const { code, text } = publish("1.2.3", "v1.2.3");
    expect(code).toBe(0);
    expect(text).toMatch(
      /repository.url=git\+https:..github.example.o.r.git\nnpm publish --provenance .*--tag latest/,
    );
    expect(publish("1.2.3-rc.1", "v1.2.3-rc.1").text).toContain("--tag next");
  });

  it("refuses a tag that is not the version", () => {
    expect(publish("1.2.3", "v1.2.4")).toEqual({
      code: 2,
      text: "publish: the tag is v1.2.4, but package.json has version 1.2.3, so it must be v1.2.3\n",
    });
  });

  it("is a job for tags, after the tests", () => {
    expect(readYaml(".github/workflows/test.yml")).toMatchObject({
      on: { push: { tags: ["v*"] } },
      jobs: { publish: { needs: ["linux", "other"], permissions: { "id-token": "write" } } },
    });
  });

  it("waits for the built package on Windows, but not for the tests there", () => {
    const { jobs } = readYaml(".github/workflows/test.yml") as Workflow;
    expect(jobs["other"]!.steps.slice(-2)).toEqual([
      { run: "npm run smoke" },
      { run: "npm test", "continue-on-error": "${{ runner.os == 'Windows' }}" },
    ]);
  });
});
