/** Whatever a run leaves in its working copy, the next one finds the project there, and the original is never touched. */
import { execSync, spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { buildCommit } from "../../../src/harness/sides/commits/checkout.js";
import { LONG_COPY } from "../../../src/harness/sides/copies/copying.js";
import { guardOf } from "../../../src/harness/sides/copies/origins.js";
import { bytesOf, fit } from "../../../src/harness/sides/copies/room.js";
import { watched } from "../../../src/harness/sides/copies/side.js";
import { CopyStore } from "../../../src/harness/sides/copies/store.js";
import { listProjects } from "../../../src/harness/sides/copies/tree.js";
import { withWorkingCopies } from "../../../src/harness/sides/working-copies.js";
import { listedBenches } from "../../../src/harness/tasks/suites/list.js";
import { withWarnings } from "../../../src/shared/step-findings.js";
import { withWaits } from "../../../src/shared/waits.js";
import { emptyFolder, startHearsay } from "../../cli/hearsay.js";
import { hearsayHere } from "../../cli/in-process.js";
import { times } from "../../random.js";
import { projectWith, type Files } from "../project.js";
import { benchOf, Repository } from "../repository.js";

const DATA = { "data/a": "first", "data/deep/b": "second", c: "third" };

const USUAL_LONG_COPY = { ...LONG_COPY };

beforeEach(() => {
  for (const name of ["XDG_CACHE_HOME", "TMPDIR"]) vi.stubEnv(name, emptyFolder());
  // Even the smallest copy is kept. test/promises/data.slow.test.ts has real sizes.
  LONG_COPY.files = 0;
});
afterEach(() => {
  Object.assign(LONG_COPY, USUAL_LONG_COPY);
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  vi.useRealTimers();
});

/** A project that is old enough for its copies to be reused. */
async function project(files: Files = DATA): Promise<string> {
  const cwd = fs.realpathSync(projectWith(["tinybench"], files));
  await sleep(30);
  return cwd;
}

const inCopy = <T>(
  cwd: string,
  work: (copy: string) => T,
  files: string[] = [],
): Promise<Awaited<T>> =>
  withWorkingCopies([cwd], files, async ([copy]): Promise<Awaited<T>> => await work(copy!));
const shell = (line: string, cwd: string): void => void execSync(line, { cwd });
const read = (...path: string[]): string => fs.readFileSync(join(...path), "utf8");
const copies = (): string[] => fs.readdirSync(new CopyStore().folder);
/** Stays the same as long as the file is not copied again. */
const copiedAt = (copy: string): number => fs.statSync(join(copy, "c")).ctimeMs;

function contentOf(folder: string): unknown[] {
  return fs.readdirSync(folder).map((name) => {
    const path = join(folder, name);
    const stats = fs.lstatSync(path);
    if (stats.isSymbolicLink()) return [name, "link"];
    return [name, stats.mode, stats.isDirectory() ? contentOf(path) : read(path)];
  });
}

it.each([
  "touch -r data/a time && printf FIRST > data/a && touch -r time data/a",
  "rm -r data/deep && mv data/a data/new && mkdir data/a && echo > data/deep",
  "rm -r data && ln -s $ORIGINAL/data data",
  "rm data/a && ln -s $ORIGINAL/c data/a && ln -s $ORIGINAL added",
  "rm data/a && ln $ORIGINAL/data/deep/b data/a",
  "mkdir -p new/deep && ln -s $ORIGINAL/data new/deep/link && chmod 0 data/a new/deep new data",
  "echo > $(printf 'data/\\377')",
])("restores the copy after: %s", async (line) => {
  const cwd = await project();
  const before = contentOf(cwd);
  const first = await inCopy(cwd, (copy) => {
    shell(line.replaceAll("$ORIGINAL", cwd), copy);
    return copiedAt(copy);
  });
  await inCopy(cwd, (copy) => {
    expect(contentOf(copy)).toEqual(before);
    expect(copiedAt(copy)).toBe(first);
    shell(line.replaceAll("$ORIGINAL", cwd), copy);
  });
  new CopyStore().evict(0);
  expect(copies()).toEqual([]);
  expect(contentOf(cwd)).toEqual(before);
});

it("follows the user's edits, also one that keeps size and modification time", async () => {
  const cwd = await project();
  await inCopy(cwd, () => undefined);
  shell("touch -r data/a time && printf FIRST > data/a && touch -r time data/a", cwd);
  shell("rm -r data/deep c && mkdir c && chmod 700 data", cwd);
  expect(await inCopy(cwd, contentOf)).toEqual(contentOf(cwd));
});

it("no link of the project leads to an original", async () => {
  const elsewhere = await project({ "set/x": "mine", file: "mine" });
  const cwd = await project({ ...DATA, "lib/saved": "mine", "node_modules/user/index.js": "" });
  shell(
    `ln -s ${cwd}/data absolute && ln -s ${elsewhere}/set out && ln -s ${elsewhere}/file one`,
    cwd,
  );
  shell(`ln -s ${cwd}/missing broken && ln -s .. up && ln -s loop loop`, cwd);
  shell(`ln -s ../lib node_modules/own && ln -s ${cwd}/c ${elsewhere}/set/back`, cwd);
  const before = [cwd, elsewhere].map(contentOf);
  const paths = ["absolute/a", "out/x", "out/back", "one", "broken", "up/$(basename $PWD)/c"];
  for (let run = 0; run < 2; run++) {
    await inCopy(cwd, (copy) => {
      expect([read(copy, "out/x"), read(copy, "out/back")]).toEqual(["mine", "third"]);
      for (const path of [...paths, "node_modules/user/../own/saved"])
        shell(`echo new > ${path}`, copy);
      expect([read(copy, "data/a"), read(copy, "lib/saved")]).toEqual(["new\n", "new\n"]);
    });
  }
  expect([cwd, elsewhere].map(contentOf)).toEqual(before);
});

it("a relative link stays relative, and a repository among the data stays one", async () => {
  const elsewhere = await project({ ".git/HEAD": "theirs" });
  const cwd = await project({ ...DATA, "corpus/.git/HEAD": "mine", "module/.git": "gitdir: /" });
  shell(`ln -s a data/latest && ln -s . data/here && ln -s ${elsewhere} out`, cwd);
  await inCopy(cwd, (copy) => {
    shell("cp -RP data scratch && echo > scratch/here/latest", copy);
    expect([read(copy, "data/latest"), read(copy, "scratch/a")]).toEqual(["first", "\n"]);
    expect(read(copy, "corpus/.git/HEAD") + read(copy, "out/.git/HEAD")).toBe("minetheirs");
    expect(fs.readdirSync(join(copy, "module"))).toEqual([]);
  });
});

it("copies executable data behind a link, but not a program or a folder of too many files", async () => {
  const elsewhere = await project({
    db: "SQLite",
    tool: "#!/bin/sh",
    "few/a": "",
    "many/deep/a": "",
    "many/b": "",
  });
  const cwd = await project();
  shell(`chmod 777 db tool && ln -s $PWD/db $PWD/tool $PWD/few $PWD/many ${cwd}`, elsewhere);
  const { tops, programs } = listProjects([cwd], [], 2);
  expect(programs).toEqual([join(elsewhere, "tool")]);
  expect(tops.slice(1).map(({ kind }) => kind)).toEqual(["file", "folder", "link"]);
});

it.each(["CACHEDIR.TAG", "app/CACHEDIR.TAG"])(
  "a project is no build cache, despite %s",
  async (tag) => {
    const cwd = join(
      await project({ [tag]: "", "app/.git/HEAD": "", "app/c": "mine", "app/huge": "" }),
      "app",
    );
    fs.truncateSync(join(cwd, "huge"), 5 * 2 ** 30);
    await withWarnings(
      () => undefined,
      () => inCopy(cwd, (copy) => shell("echo > c", copy)),
    );
    expect(read(cwd, "c")).toBe("mine");
  },
);

it("warns of originals that have changed during the run, but not of its own output", async () => {
  const cwd = await project({ ...DATA, "out.json": "", "run.log": "begun" });
  const warnings: string[] = [];
  await withWarnings(
    (text) => warnings.push(text),
    () => inCopy(cwd, () => shell("rm c && printf FIRST | tee data/a out.json >> run.log", cwd)),
  );
  expect(warnings).toEqual([expect.stringContaining(`run: ${cwd}/c, ${cwd}/data/a. Unless`)]);
});

it.each([
  ["rm access.log", "access.log"],
  [": > access.log", "access.log"],
  ["rm lock", "lock"],
  ["mkdir reports && echo row | tee data/a-wal .c.swp > new.log", "data/a-wal"],
])("warns of `%s` in the original", async (line, file) => {
  const cwd = await project({ ...DATA, "access.log": "GET /", lock: "" });
  const warnings: string[] = [];
  await withWarnings(
    (text) => warnings.push(text),
    () => inCopy(cwd, () => shell(line, cwd)),
  );
  expect(warnings).toEqual([expect.stringContaining(`run: ${cwd}/${file}. Unless`)]);
});

it("does not report the files of other programs beside the project", async () => {
  const around = fs.realpathSync(emptyFolder());
  const cwd = join(around, "project");
  fs.renameSync(await project(), cwd);
  const warnings: string[] = [];
  await withWarnings(
    (text) => warnings.push(text),
    () =>
      inCopy(cwd, async () => {
        for (const name of ["a", "b"])
          await watched(() => fs.promises.writeFile(join(around, name), "of another program"));
      }),
  );
  expect(warnings).toEqual([]);
});

it("prints an error before it removes the copies", async () => {
  const cwd = await project({ "a.bench.js": 'throw new Error("broken");' });
  const { folder } = new CopyStore();
  const inUse = () => fs.readdirSync(folder).filter((name) => name.startsWith("run-"));
  let atError: string[] = [];
  const write = (text: string): void => {
    if (text.startsWith("hearsay:")) atError = inUse();
  };
  await hearsayHere(["bench", "a.bench.js"], cwd, {}, undefined, { stderr: { write } as never });
  expect([atError.length, inUse().length]).toEqual([2, 0]);
});

it("commands that run at once get separate copies, in a private folder", async () => {
  const cwd = await project();
  await inCopy(cwd, () => undefined);
  await inCopy(cwd, async (outer) => {
    shell("echo > c", outer);
    expect(await inCopy(cwd, (inner) => read(inner, "c"))).toBe("third");
    expect(read(outer, "c")).toBe("\n");
  });
  expect(fs.statSync(new CopyStore().folder).mode & 0o777).toBe(0o700);
});

it("refuses a link in place of its folder", async () => {
  const { folder } = new CopyStore();
  fs.symlinkSync(emptyFolder(), folder);
  await expect(inCopy(await project(), () => undefined)).rejects.toThrow(
    "not a folder of your own",
  );
});

it("does not reuse a copy in which a process still runs", async () => {
  const cwd = await project();
  const first = await inCopy(cwd, async (copy) => {
    const survivor = spawn("sleep", ["60"], { cwd: copy });
    onTestFinished(() => void survivor.kill());
    await once(survivor, "spawn");
    return copiedAt(copy);
  });
  await sleep(30);
  expect(await inCopy(cwd, copiedAt)).not.toBe(first);
});

it("removes the copies of a killed command", async () => {
  const started = join(emptyFolder(), "started");
  const cwd = await project({
    ...DATA,
    "a.bench.js": `import fs from "node:fs"; import "tinybench"; fs.writeFileSync("c", "");
      fs.writeFileSync(${JSON.stringify(started)}, ""); await new Promise((done) => setTimeout(done, 5000));`,
  });
  const child = startHearsay(["bench", "a.bench.js", "--no-isolate"], cwd, {
    TMPDIR: process.env["TMPDIR"]!,
  });
  await expect.poll(() => fs.existsSync(started)).toBe(true);
  child.kill("SIGKILL");
  await once(child, "exit");
  expect(await inCopy(cwd, (copy) => read(copy, "c"))).toBe("third");
  expect(copies()).toEqual([expect.stringMatching(/^kept-/)]);
});

it("keeps copies within its bounds of count, size and age, and removes nothing else", () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  const store = new CopyStore();
  fs.mkdirSync(join(store.folder, "foreign"), { recursive: true });
  // As 1.5.0 names its copies, which may hold env files.
  fs.mkdirSync(join(store.folder, `kept-0123456789ab-${Date.now()}-1-1-abcdef`));
  store.evict();
  expect(copies()).toEqual(["foreign"]);
  const countAfter = (name: string, bytes: number): number => {
    vi.advanceTimersByTime(1);
    store.keep(store.take([name]), bytes);
    store.evict();
    return copies().length - 1;
  };
  expect(times(18, (at) => countAfter(`${at}`, 1)).slice(-4)).toEqual([15, 16, 16, 16]);
  expect(times(3, (at) => countAfter(`large ${at}`, 2 ** 32))).toEqual([16, 16, 2]);
  vi.advanceTimersByTime(49 * 3600_000);
  store.evict();
  expect(copies()).toEqual(["foreign"]);
});

it("links build caches first, then the largest data, and never a script", async () => {
  const cwd = await project({
    "target/CACHEDIR.TAG": "",
    "target/built": "x".repeat(1e5),
    ...Object.fromEntries(times(1001, (at) => [`many/${at}`, "x"])),
    "src/large.js": "x".repeat(6e6),
    "src/data": "x".repeat(1e6),
  });
  const linkedFor = (excess: number): string[] => {
    const { tops } = listProjects([cwd]);
    const bounds = { limit: bytesOf(tops[0]!) - excess, room: Infinity };
    return fit(tops, bounds, [cwd]).linked.map(({ path }) => path.slice(cwd.length + 1));
  };
  expect([0, 1, 1e6, 1e7].map(linkedFor)).toEqual([
    [],
    ["target"],
    ["target", "many"],
    ["target", "many", "src/data"],
  ]);
});

const keptFiles = (): string[] =>
  fs
    .readdirSync(new CopyStore().folder, { recursive: true, withFileTypes: true })
    .flatMap((entry) => (entry.isDirectory() ? [] : entry.name))
    .sort();

it("keeps no copy that was quick to make", async () => {
  Object.assign(LONG_COPY, USUAL_LONG_COPY);
  await inCopy(await project(), () => undefined);
  expect(copies()).toEqual([]);
});

it("keeps no env file, and nothing that the run wrote", async () => {
  const cwd = await project({
    "package.json": JSON.stringify({ scripts: { bench: "node --env-file 'my keys' a.js" } }),
    ".env.prod": "A=1",
    "deep/local.env": "A=2",
    "my keys": "A=3",
    behind: "A=4",
  });
  shell("ln -s behind .env", cwd);
  for (let run = 0; run < 2; run++) {
    await inCopy(cwd, (copy) => shell("cat .env* deep/* 'my keys' > written", copy));
    expect(keptFiles()).toEqual(["package.json", "receipts"]);
  }
});

it.each(["code/app/a.js", "short/a.js", "a.js"])(
  "never copies the home folder for %s",
  async (file) => {
    const home = await project({
      ".ssh/key": "",
      "code/other/b": "",
      "code/app/a.js": "",
      "a.js": "",
    });
    shell("ln -s $PWD/code/app short", home);
    vi.stubEnv("HOME", home);
    await inCopy(home, (copy) => read(copy, file), [file]);
    expect(keptFiles()).toEqual(["a.js", "receipts"]);
    await inCopy(home, (copy) => shell(`echo > ${file}`, copy), [file]);
    expect(read(home, file)).toBe("");
  },
);

it("fails if a file is added to a linked original", async () => {
  const cwd = await project({ "node_modules/dep/a.db": "" });
  const run = inCopy(cwd, (copy) => shell("touch node_modules/dep/a.db-wal", copy));
  await expect(run).rejects.toThrow(`changed during the run: ${cwd}/node_modules/dep/a.db-wal`);
});

it("a build sees no output of an earlier build or of the user, and reaches no original", async () => {
  const top = fs.realpathSync(emptyFolder());
  const mine = [
    "dist/a",
    "node_modules/.stamps/a",
    "node_modules/dep/a",
    "node_modules/c",
    "../out/a",
  ];
  const files = {
    ".gitignore": "node_modules\ndist",
    ...Object.fromEntries(mine.map((file) => [file, "mine"])),
  };
  const { folder } = new Repository(files, join(top, "app"));
  await sleep(30);
  const build = `mkdir dist node_modules/.stamps node_modules/dep/built ../out &&
    echo new | tee -a dist/a node_modules/.stamps/a node_modules/dep/a ../out/a`;
  const copied: number[] = [];
  for (let run = 0; run < 2; run++) {
    const checkout = await buildCommit(folder, "HEAD", { build, buildFlag: build });
    onTestFinished(() => checkout.remove());
    expect(mine.map((file) => read(checkout.root, file).trim()).join()).toBe(
      "new,new,minenew,mine,new",
    );
    expect(fs.statSync(join(folder, "node_modules/c")).nlink).toBe(1);
    copied.push(copiedAt(join(checkout.root, "node_modules")));
    await checkout.remove();
  }
  expect(copied[1]).toBe(copied[0]);
  expect(new Set(mine.map((file) => read(folder, file)))).toEqual(new Set(["mine"]));
});

/** A project with 30 MiB of data. Each disk has 20 MiB free, except that of the folder which `roomy` returns. */
async function crampedProject(roomy: (cwd: string) => string, files: Files = {}): Promise<string> {
  const cwd = await project({ "data/large": "", ...files });
  fs.truncateSync(join(cwd, "data/large"), 30 * 2 ** 20);
  vi.spyOn(fs, "statfsSync").mockImplementation((path) => {
    const bavail = String(path).startsWith(roomy(cwd)) ? 100 : 20;
    return { bavail, blocks: 100, bsize: 2 ** 20 } as fs.StatsFs;
  });
  return cwd;
}

it.each([
  ["the cache folder", () => fs.realpathSync(process.env["XDG_CACHE_HOME"]!)],
  ["the project", (cwd: string) => cwd],
])("copies to %s if only that has room", async (_, roomy) => {
  const cwd = await crampedProject(roomy);
  const before = fs.readdirSync(cwd);
  await inCopy(cwd, (copy) => {
    expect(copy.startsWith(roomy(cwd))).toBe(true);
    shell("test -s data/large && : > data/large", copy);
  });
  expect(fs.statSync(join(cwd, "data/large")).size).toBe(30 * 2 ** 20);
  expect(fs.readdirSync(cwd)).toEqual(before);
});

it.each([
  ['fs.readdirSync(".")', "ran"],
  ['fs.existsSync("data/large")', "the benchmark needs"],
  ['fs.existsSync("link")', "the benchmark needs"],
  ['fs.readdirSync("data")', "ran"],
  ['await fs.promises.readdir("data", { withFileTypes: true })', "the benchmark needs"],
])("without room for data, a benchmark that tolerates errors of %s: %s", async (call, outcome) => {
  const cwd = await crampedProject(() => "nowhere", {
    "lib.js": `import fs from "node:fs"; try { ${call} } catch {}`,
    "a.js": benchOf({ a: "() => 1" }),
  });
  shell("ln -s data/large link", cwd);
  const warnings: string[] = [];
  const run = withWarnings(
    (text) => warnings.push(text),
    () => inCopy(cwd, (copy) => listedBenches(copy, ["a.js"])),
  );
  expect(await run.then(() => "ran", String)).toContain(outcome);
  expect(warnings).toEqual([expect.stringContaining(`lack of space: ${cwd}/data/large (30 MiB)`)]);
});

it("a commit goes where the ignored data that a variable may name has room too", async () => {
  const cache = fs.realpathSync(process.env["XDG_CACHE_HOME"]!);
  const cwd = await crampedProject(() => cache);
  shell("rm -r node_modules", cwd);
  const { folder } = new Repository({ ".gitignore": "node_modules\ndata" }, cwd);
  const checkout = await buildCommit(folder, "HEAD", { build: null });
  await checkout.remove();
  expect(checkout.root.startsWith(cache)).toBe(true);
});

it("a variable that names the other folder's database leads to a copy of all its files", async () => {
  const base = await project();
  const head = await project({ db: "mine", "db-shm": "mine" });
  await withWorkingCopies([base, head], [], async ([copy]) => {
    const { variables } = (await guardOf(copy!, { DB: join(head, "db") }))!;
    expect(read(variables["DB"]!)).toBe("mine");
    for (const ending of ["", "-shm"]) fs.writeFileSync(variables["DB"] + ending, "");
  });
  expect(read(head, "db") + read(head, "db-shm")).toBe("minemine");
});

it("announces the copies of two sides once", async () => {
  const cwd = await project();
  const lines: string[] = [];
  await withWaits(
    (line) => lines.push(line),
    () => withWorkingCopies([cwd, cwd], [], () => Promise.resolve()),
  );
  expect(lines.filter((line) => line.includes("largest"))).toHaveLength(1);
});
