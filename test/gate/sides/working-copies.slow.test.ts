/** Measuring a user's file leaves the user's folder unchanged, and gives each side its own. */
import fs from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { withWorkingCopies } from "../../../src/harness/sides/working-copies.js";
import { scriptsIn, selectBenchFiles } from "../../../src/harness/tasks/suites/find.js";
import { listedBenches } from "../../../src/harness/tasks/suites/list.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { hearsayHere } from "../../cli/in-process.js";
import { projectWith, type Files } from "../project.js";
import { withoutNamespaces } from "../repository.js";
import { sample } from "../../sample.js";
import { unmarked } from "../../marks.js";

const IMPORTS = 'import fs from "node:fs"; import { Bench } from "tinybench";';
const RUN = 'await new Bench().add("a", () => 1).run();';

async function notesOf(cwd: string, file: string): Promise<string> {
  const [bench] = await withWorkingCopies([cwd], [file], ([root]) => listedBenches(root!, [file]));
  return bench!.notes.join("\n");
}

/** Runs a.bench.js under Node's permission model, and expects that it is refused a write to this file. */
async function expectRefusal(cwd: string, file: string): Promise<void> {
  const args = ["bench", "a.bench.js", "--quick", "--no-report"];
  const { code, stderr } = await hearsayHere(args, cwd, withoutNamespaces());
  expect([code, stderr]).toEqual([2, expect.stringMatching(`refused a write .*${file}`)]);
}

it.each(
  sample(["bench a.bench.js --quick", "compare a b --suite a.bench.js --rounds 2 --quads 1"], 1),
)("%s changes no file, and its sides share no folder", async (line) => {
  const outside = join(emptyFolder(), "folders");
  const cwd = projectWith(["tinybench"], {
    "results.json": "mine",
    "a.bench.js": `${IMPORTS}
        const bench = new Bench();
        for (const name of ["a", "b"]) bench.add(name, () => fs.readFileSync("fixture"), {
          beforeAll() {
            fs.writeFileSync("fixture", name);
            fs.appendFileSync(${JSON.stringify(outside)}, process.cwd() + "\\n");
          },
        });
        await bench.run();
        for (const folder of [".", import.meta.dirname, process.env.INIT_CWD]) fs.writeFileSync(folder + "/results.json", "[]");`,
  });
  const before = fs.readdirSync(cwd);
  const args = [...line.split(" "), "--json", "--no-report", "--out", emptyFolder()];
  // Only with this flag can the benchmark write its log.
  const { code, stderr } = await hearsayHere([...args, "--no-isolate"], cwd, { INIT_CWD: cwd });
  expect(fs.readFileSync(join(cwd, "results.json"), "utf8")).toBe("mine");
  expect(fs.readdirSync(cwd)).toEqual(before);
  expect(code, stderr).toBe(0);
  const folders = new Set(fs.readFileSync(outside, "utf8").trim().split("\n"));
  expect([...folders].map((folder) => fs.existsSync(folder))).toEqual([false, false]);
});

it("a write to the original is refused, also after the last task, and links lead into the copy", async () => {
  const cwd = projectWith(["tinybench"], { "data/saved": "mine" });
  const saved = join(cwd, "data", "saved");
  fs.symlinkSync(join(cwd, "data"), join(cwd, "link"));
  const write = `await fs.promises.writeFile(${JSON.stringify(saved)}, "");`;
  for (const code of [`fs.rmSync("link/saved"); ${RUN} ${write}`, `${write} ${RUN}`]) {
    fs.writeFileSync(join(cwd, "a.bench.js"), IMPORTS + code);
    await expectRefusal(cwd, saved);
  }
  expect(fs.readFileSync(saved, "utf8")).toBe("mine");
});

it("a copy can read the project's neighbours, and errors name the original", async () => {
  const parent = projectWith(["tinybench"], {
    "neighbour.js": "",
    "project/.git/HEAD": "",
    "project/a.js": `${IMPORTS} import "../neighbour.js"; await import("./gone.js");`,
  });
  const cwd = join(parent, "project");
  await expect(notesOf(cwd, "a.js")).rejects.toThrow(`module '${join(cwd, "gone.js")}'`);
});

it("a project of any size runs: files too large to copy can be read, but not changed", async () => {
  const bytes = 5 * 2 ** 30;
  const cwd = projectWith(["tinybench"], {
    "data.bin": "",
    "a.js": `${IMPORTS} if (fs.statSync("data.bin").size !== ${bytes}) throw new Error("not read"); ${RUN}`,
    "a.bench.js": `${IMPORTS} ${RUN} fs.truncateSync("data.bin");`,
  });
  const data = join(cwd, "data.bin");
  // A sparse file takes no space.
  fs.truncateSync(data, bytes);
  expect(await notesOf(cwd, "a.js")).toBe("");
  await expectRefusal(cwd, "data.bin");
  expect(fs.statSync(data).size).toBe(bytes);
});

it("data behind a link that is too large to copy cannot be changed either", async () => {
  const data = join(fs.realpathSync(emptyFolder()), "data.bin");
  fs.writeFileSync(data, "");
  fs.truncateSync(data, 5 * 2 ** 30);
  const cwd = projectWith(["tinybench"], {
    "a.bench.js": `${IMPORTS} ${RUN} fs.truncateSync("link");`,
  });
  fs.symlinkSync(data, join(cwd, "link"));
  await expectRefusal(cwd, data);
  expect(fs.statSync(data).size).toBe(5 * 2 ** 30);
});

it("a timed write to the original is refused, at a path that a linked package has derived", async () => {
  const cwd = projectWith(["tinybench"], {
    saved: "mine",
    "node_modules/root/index.js": 'module.exports = require("node:path").join(__dirname, "../..");',
    "a.bench.js": `${IMPORTS} import root from "root"; let calls = 0;
      await new Bench().add("a", () => ++calls === 50_000 ? fs.writeFileSync(root + "/saved", "") : calls).run();`,
  });
  await expectRefusal(cwd, "saved");
  expect(fs.readFileSync(join(cwd, "saved"), "utf8")).toBe("mine");
});

/** A project with large data. */
function projectWithBulk(script: string, files: Files = {}): { cwd: string; state: () => unknown } {
  const cwd = projectWith(["tinybench", "vite"], {
    ...files,
    "data/saved": "mine",
    "data/deep/later": "mine",
    "data/large": "",
    "large.bin": "",
    "once.js": "export const once = {};",
    ".built/again.js": 'export * from "../once.js"; export const here = import.meta.dirname;',
    ".built/large": "",
    "a.bench.js": `${IMPORTS} import assert from "node:assert"; ${script}`,
  });
  for (const file of ["data/large", "large.bin", ".built/large"])
    fs.truncateSync(join(cwd, file), 33 * 2 ** 20);
  fs.symlinkSync("data/deep", join(cwd, "link"));
  const state = (): unknown =>
    fs.globSync(["*", "data/**"], { cwd }).map((file) => {
      const { size, mode, mtimeMs } = fs.lstatSync(join(cwd, file));
      return [file, size, mode, mtimeMs];
    });
  return { cwd, state };
}

const WRITE = "require('node:fs').writeFileSync('data/saved', 'new')";

it.each([
  `fs.appendFileSync("data/saved", "!"); fs.writeFileSync("link/later", "new"); fs.chmodSync("data/deep", 0o700);
   assert.equal(fs.readFileSync("data/saved", "utf8") + fs.readFileSync("data/deep/later", "utf8"), "mine!new");
   assert(fs.lstatSync("data/large").isFile()); fs.rmSync("data/", { recursive: true });`,
  `fs.linkSync("data/saved", "hard"); fs.writeFileSync("hard", ""); fs.renameSync("data", "moved");
   process.chdir("moved/deep"); fs.mkdtempSync("x"); await fs.promises.writeFile("later", "");`,
  `fs.mkdirSync("from/deep", { recursive: true }); fs.writeFileSync("from/deep/later", ""); fs.cpSync("from", "data", { recursive: true });`,
  `const kinds = fs.readdirSync(".", { withFileTypes: true }).map((each) => [each.name, each.isFile(), each.isDirectory()].join());
   for (const kind of ["large.bin,true,false", "data,false,true", "link,false,false"]) assert(kinds.includes(kind), kind);
   const { once, here } = await import("./.built/again.js");
   assert.equal(once, (await import("./once.js")).once); fs.writeFileSync(here + "/out", "");`,
  `(await import("node:child_process")).execFileSync(process.execPath, ["-e", "${WRITE}"]);`,
  `const { Worker } = await import("node:worker_threads");
   await new Promise((done) => new Worker("${WRITE}", { eval: true }).on("exit", done));
   assert.equal(fs.readFileSync("data/saved", "utf8"), "new");`,
  `new (await import("node:sqlite")).DatabaseSync("data/new.db").exec("CREATE TABLE a (b)");`,
  `fs.cpSync("data", "scratch", { recursive: true }); fs.writeFileSync(fs.realpathSync("data/large"), "");
   (await import("node:child_process")).execSync("echo > scratch/large && echo > $(readlink -f large.bin)");`,
])("large data is a copy, and the original stays unchanged: %#", async (script) => {
  const { cwd, state } = projectWithBulk(`${script} ${RUN}`);
  const before = state();
  expect(await notesOf(cwd, "a.bench.js")).toBe("");
  expect(state()).toEqual(before);
});

it.each([
  'fs.writeFileSync("data/saved", "new")',
  `execFileSync(process.execPath, ["-e", "${WRITE}"])`,
])("a Vite plugin writes to the copy of large data: %s", async (write) => {
  const { cwd, state } = projectWithBulk(
    `assert.equal(fs.readFileSync("data/saved", "utf8"), "new"); ${RUN}`,
    {
      "b.bench.ts": 'import "./a.bench.js";',
      "vite.config.js": `import fs from "node:fs"; import { execFileSync } from "node:child_process";
        export default { plugins: [{ name: "generate", buildStart() { ${write}; } }] };`,
    },
  );
  const before = state();
  expect(await notesOf(cwd, "b.bench.ts")).toBe("");
  expect(state()).toEqual(before);
});

it("a write that first happens while a task is timed does not reach the original", async () => {
  const seen = join(emptyFolder(), "seen");
  const { cwd, state } = projectWithBulk(`let calls = 0;
    await new Bench().add("a", () => {
      if (++calls !== 50_000) return calls;
      for (const file of ["data/deep/later", ${JSON.stringify(seen)}]) fs.writeFileSync(file, "");
    }).run();`);
  const before = state();
  const args = ["bench", "a.bench.js", "--quick", "--no-report", "--out", emptyFolder()];
  await hearsayHere([...args, "--no-isolate"], cwd);
  expect(fs.existsSync(seen)).toBe(true);
  expect(state()).toEqual(before);
});

it.each([
  'fs.renameSync("node_modules/lib", "lib"); fs.writeFileSync("lib/saved", "");',
  'fs.rmSync("node_modules/lib/", { recursive: true });',
  'fs.writeFileSync("node_modules/lib/../linked/saved", "");',
])("a write does not reach a linked package: %s", async (write) => {
  const linked = join(emptyFolder(), "linked");
  fs.mkdirSync(linked);
  fs.writeFileSync(join(linked, "saved"), "mine");
  const cwd = projectWith(["tinybench"], {
    "a.bench.js": `${IMPORTS} ${write} ${RUN}`,
  });
  fs.symlinkSync(linked, join(cwd, "node_modules", "lib"));
  await expectRefusal(cwd, "linked");
  expect(fs.readFileSync(join(linked, "saved"), "utf8")).toBe("mine");
});

it("a write does not reach a workspace's installed package", async () => {
  const cwd = projectWith(["tinybench"], {
    "pnpm-workspace.yaml": "",
    "node_modules/installed/saved": "mine",
    "a.js": `${IMPORTS} ${RUN} fs.writeFileSync("node_modules/installed/saved", "");`,
  });
  const notes = await notesOf(cwd, "a.js");
  expect(fs.readFileSync(join(cwd, "node_modules/installed/saved"), "utf8")).toBe("mine");
  expect(notes).toBe("");
});

it.each(
  sample(
    [
      ["data beyond the limit", "dump.bin", /warning: .* no room for .*dump\.bin \(5 GiB\)/],
      [
        "an installed package",
        "node_modules/installed/saved",
        /linked, not copied: .*node_modules/,
      ],
    ],
    1,
  ),
)(
  "%s is named, and a program that changes it fails the command with --no-isolate",
  async (_, file, notice) => {
    const cwd = projectWith(["tinybench"], {
      [file]: "",
      "a.bench.js": `${IMPORTS} (await import("node:child_process")).execSync("echo >> ${file}"); ${RUN}`,
    });
    if (file === "dump.bin") fs.truncateSync(join(cwd, file), 5 * 2 ** 30);
    const args = ["bench", "a.bench.js", "--quick", "--no-report", "--out", emptyFolder()];
    const { code, stdout, stderr } = await hearsayHere([...args, "--no-isolate"], cwd);
    expect([code, stdout]).toEqual([4, ""]);
    expect(stderr).toMatch(notice);
    expect(stderr).toContain(`changed during the run: ${join(cwd, file)}`);
  },
);

it("data beyond the limit is guarded while a task is timed, too", async () => {
  const cwd = projectWith(["tinybench"], {
    "dump.bin": "",
    "a.bench.js": `${IMPORTS} let calls = 0;
      await new Bench().add("a", () => ++calls === 50_000 && fs.truncateSync("dump.bin")).run();`,
  });
  fs.truncateSync(join(cwd, "dump.bin"), 5 * 2 ** 30);
  await expectRefusal(cwd, "dump.bin");
  expect(fs.statSync(join(cwd, "dump.bin")).size).toBe(5 * 2 ** 30);
});

it("a failure is a note only after the last task, and mitata's result has its fields", async () => {
  const cwd = projectWith(["tinybench", "mitata"], {
    "limit.js": `${IMPORTS} ${RUN} process.exit(1);`,
    "between.js": `${IMPORTS} ${RUN} new Bench().add("b", () => 1); throw new Error("broken");`,
    "mitata.js": `import { bench, group, run } from "mitata";
      group("g", () => { bench("of $n", function* () { yield () => 1; }).args("n", [1, 2]).baseline(); });
      const { layout, benchmarks: [{ alias, kind, baseline, runs, group: at }] } = await run();
      throw new Error([layout[at].name, alias, kind, baseline, runs[1].name, runs[1].args.n, runs[1].stats.avg > 0].join());`,
  });
  expect(unmarked(await notesOf(cwd, "limit.js"))).toContain(
    "its tasks (it called process.exit(1))",
  );
  await expect(notesOf(cwd, "between.js")).rejects.toThrow(/cannot be loaded: .broken/);
  expect(unmarked(await notesOf(cwd, "mitata.js"))).toContain("(g,of $n,args,true,of 2,2,true)");
});

it.each([
  [
    '{ benchmark: { include: ["**/*.{bench,perf}.js"], exclude: ["old"] } }',
    "a.bench.js lib/b.perf.js",
    /^left out: "old/,
  ],
  [
    '{ projects: [{ root: "lib", test: { benchmark: { include: ["*.perf.js"] } } }] }',
    "lib/b.perf.js",
    /^left out: "a/,
  ],
  ["broken", "a.bench.js old/c.bench.js", /cannot be loaded.*broken is not defined/],
])("benchmarks are found as with Vitest's settings %s", async (settings, files, warning) => {
  const forVitest = 'import { bench } from "vitest";';
  const cwd = projectWith(["vitest@4"], {
    "vitest.config.js": `export default { test: ${settings} };`,
    "a.bench.js": forVitest,
    "lib/b.perf.js": forVitest,
    "old/c.bench.js": forVitest,
    "tiny.bench.js": IMPORTS,
  });
  const warnings: string[] = [];
  const found = await selectBenchFiles(cwd, scriptsIn(cwd), (line) => warnings.push(line));
  expect(found.join(" ")).toBe(`${files} tiny.bench.js`);
  expect(warnings[0]).toMatch(warning);
});
