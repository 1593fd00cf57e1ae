/** node:fs beside real files, and what a crash leaves of them. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { runNodes, type Need, type Start, type Trial } from "../../../../../bench/nodes/trial.js";

async function useFiles(need: Need, folder: string, log: (line: string) => void): Promise<void> {
  const fs = need("node:fs");
  const { promisify } = need("node:util");
  const { pipeline } = need("node:stream/promises");
  const files = fs.promises;
  const isLinux = process.platform === "linux";
  const at = (name: string): string => `${folder}/${name}`;
  const show = async (work: () => unknown): Promise<void> => {
    try {
      log(JSON.stringify((await work()) ?? null));
    } catch (error) {
      log(String((error as { code: string }).code));
    }
  };
  await files.mkdir(at("a/b"), { recursive: true });
  await files.writeFile(at("a/one"), "12345", { mode: 0o600, flush: true });
  await files.appendFile(at("a/one"), Uint8Array.of(54));
  await show(() => files.readFile(at("a/one"), "utf8"));
  await show(() => files.writeFile(at("a/one"), "", { flag: "wx" }));
  await show(() => files.writeFile(at("a/two"), {} as string));
  await show(() => files.writeFile(at("a/two"), "", { signal: AbortSignal.abort() }));
  await show(() => files.readFile(at("a/none")));
  await show(() => files.rmdir(at("a")));
  await show(() => fs.readdirSync(at("a"), { withFileTypes: true }).map((each) => each.isFile()));
  const handle = await files.open(at("a/one"), "r+");
  await show(() => handle.write("ab", 1));
  await handle.truncate(4);
  await handle.sync();
  await show(() => handle.read(Buffer.alloc(5), 0, 5, 0));
  await show(() => promisify(fs.read)(handle.fd, Buffer.alloc(2), 0, 2, 1));
  await show(async () => (await handle.stat()).size);
  await pipeline(handle.createReadStream({ start: 1 }), fs.createWriteStream(at("a/b/copy")));
  await show(() => fs.readFileSync(at("a/b/copy"), "latin1"));
  await files.rename(at("a/one"), at("a/b/copy"));
  await show(() => promisify(fs.exists)(at("a/one")));
  await files.cp(at("a/b"), at("c"), { recursive: true });
  for await (const entry of await files.opendir(at("c"))) log(entry.name);
  const filter = async (path: string) => (await files.stat(path)).isDirectory();
  await files.cp(at("a"), at("folders"), { recursive: true, filter });
  await show(() => fs.readdirSync(at("folders"), { recursive: true }));
  await show(() => promisify(fs.cp)(at("a"), at("refused")));
  await show(() => files.cp(at("a/none"), at("refused"), { filter }));
  for await (const path of files.glob("b/*", { cwd: at("a") })) log(path);
  await files.unlink(at("a/b/copy"));
  await show(() => files.rmdir(at("a/b")));
  await show(() => new Promise((done) => fs.stat(at("c"), (...all) => done(all.length))));
  await files.writeFile(at("c/parts"), ["x\n", "y"]);
  for await (const line of (await files.open(at("c/parts"))).readLines()) log(line);
  await show(() => fs.writeSync(fs.openSync(at("c/parts"), "r"), "z"));
  await show(() => fs.readSync(fs.openSync(at("c/parts"), "a"), Buffer.alloc(1)));
  await show(() => files.rename(at("a"), at("c")));
  await show(() => files.rename(at("c/parts"), at("a")));
  await show(() => files.rename(at("c"), at("c/inner")));
  // macOS has EPERM.
  await show(() => files.unlink(at("c")).catch(({ code }) => code === "EISDIR" || !isLinux));
  for (let round = 0; round < 20; round++) {
    const appended = await files.open(at("a/log"), "a");
    await Promise.all([appended.write("x"), appended.close()]);
  }
  const last = await files.open(at("a/log"), "a");
  await last.writeFile(["y", "z"]);
  await last.close();
  await show(() => last.sync());
  await show(() => files.readFile(at("a/log"), "utf8"));
  await files.symlink(at("c/parts"), at("next"));
  await files.rename(at("next"), at("current"));
  await show(() => [
    fs.readFileSync(at("current"), "utf8"),
    fs.rmSync(at("current")),
    fs.readdirSync(at("c")),
  ]);
  fs.writeFileSync(at("a/views"), new DataView(Uint8Array.of(1, 2, 3).buffer, 1));
  await files.appendFile(at("a/views"), Float32Array.of(1));
  await files.writeFile(at("a/views"), [Uint16Array.of(258)], { flag: "a" });
  await show(() => fs.readFileSync(fs.openSync(at("a/views"), undefined as never), "hex"));
  await show(
    async () => fs.fstatSync(await promisify<string, number>(fs.open)(at("a/views"))).size,
  );
  fs.utimesSync(at("a/views"), 1, 2);
  fs.chmodSync(at("a/views"), 0o600);
  await show(() => fs.statSync(at("a/views")).mtimeMs);
  const replaced = fs.openSync(at("a/views"), "r");
  fs.renameSync(at("a/log"), at("a/views"));
  await show(() => fs.fstatSync(replaced).nlink);
  for (const name of ["a/views", "a/views/x", "a/x/y", "a/x"])
    await show(() => fs.mkdirSync(at(name), { recursive: true }));
  await show(() => [fs.appendFileSync("/dev/null", "a"), fs.readFileSync("/dev/null", "utf8")]);
  await show(() => files.rm(at("c"), { recursive: true }).then(() => fs.readdirSync(folder)));
}

it("has the results and errors of real files, and touches none", async ({ onTestFinished }) => {
  const folder = mkdtempSync(join(tmpdir(), "hearsay-files-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const start = `(_, need) => (${useFiles.toString()})(need, ${JSON.stringify(folder)}, console.log)`;
  const { printed, crashes, refusals } = await runNodes(start);
  expect([crashes, refusals, existsSync(join(folder, "a"))]).toEqual([[], undefined, false]);
  const real: string[] = [];
  await useFiles(process.getBuiltinModule.bind(process), folder, (line) => real.push(line));
  expect(real).toHaveLength(41);
  // The second node does not see the files of the first.
  expect([printed(0), printed(1)]).toEqual([real, real]);
});

it("takes a few milliseconds for a call, in which a reader finds the file empty", async () => {
  const start: Start = async (_, need) => {
    const fs = need("node:fs");
    fs.writeFileSync("a", "old");
    const begin = Date.now();
    const seen = new Set();
    const timer = setInterval(() => seen.add(fs.readFileSync("a", "utf8")), 1);
    await fs.promises.writeFile("a", "new");
    clearInterval(timer);
    console.log(Date.now() - begin, seen.has(""));
  };
  const { log, filesWritten } = await runNodes(start, { nodes: 30, seconds: 2 });
  const times = new Set(log.map((line) => Number(line.split(" ").at(-2))));
  expect([times.size > 3, Math.min(...times) >= 3, Math.max(...times) <= 9]).not.toContain(false);
  expect(log.filter((line) => line.endsWith("true")).length).toBeGreaterThan(15);
  expect(filesWritten).toBe(30);
});

describe("after a loss of power", () => {
  /** What 40 nodes find in the file "a", whose durable content was "old", after `change` at 1.5 s. */
  async function found(change: string, trial: object = {}): Promise<string[]> {
    const start = `(_, need) => {
      const fs = need("fs");
      if (Date.now() % 1e5 > 2000) return console.log(fs.existsSync("a") ? fs.readFileSync("a", "utf8") : "none");
      fs.writeFileSync("a", "old", { flush: true });
      setTimeout(() => { ${change} }, 1500 - (Date.now() % 1e5));
    }`;
    const settings = { nodes: 41, seconds: 4, crash: ["1..40@2s..3s"], clock: { tickMs: 50 } };
    const { log, crashes } = await runNodes(start, { ...settings, ...trial });
    expect([crashes, log.length]).toEqual([[], 40]);
    return [...new Set(log.map((line) => line.replace(/^.* node \d+: ?/, "")))].sort();
  }
  const replace = (flush: boolean): string =>
    `fs.writeFileSync("b", "new", { flush: ${flush} }); fs.renameSync("b", "a");`;

  it.each([
    ['fs.promises.open("a", "a").then((f) => f.appendFile("12").then(() => f.sync()))', ["old12"]],
    ['fs.writeFileSync("a", "new")', ["", "n", "ne", "new", "old"]],
    ['fs.appendFileSync("a", "12")', ["old", "old1", "old12"]],
    ['fs.writeSync(fs.openSync("a", "r+"), "new", 0)', ["new", "old"]],
    ['fs.unlinkSync("a")', ["none", "old"]],
    [replace(true), ["new", "old"]],
    [`${replace(true)} fs.fsyncSync(fs.openSync(".", "r"))`, ["new"]],
    ['fs.writeFile("a", "new", { flush: true }, () => {})', ["new"]],
    ['fs.createWriteStream("a", { flush: true }).end("new")', ["new"]],
    ['fs.writeSync(fs.openSync("a", "as"), "12")', ["old12"]],
  ])("%s leaves %j", async (change, contents) => {
    expect(await found(change)).toEqual(contents);
  });

  it("a rename without fsync can leave an empty file", async () => {
    expect(await found(replace(false))).toContain("");
  });

  it("all that is older than 30 s is there", async () => {
    const trial = { seconds: 34, crash: ["1..40@32s..33s"] };
    expect(await found(replace(false), trial)).toEqual(["new"]);
  });

  it("on a disk that was wiped nothing is there", async () => {
    const watch: Trial["watch"] = (scripts, ms) => {
      for (let node = 1; node <= 40 && ms === 2500; node++) scripts.diskOf(node).clear();
    };
    expect(await found("", { watch })).toEqual(["none"]);
  });
});

it("notes a file that no node has, but not the state that is missing at a first start", async () => {
  const { refusals, diskWrites } = await runNodes(async ({ disk }, need) => {
    const fs = need("node:fs");
    for (const name of ["state.json", "config.ini"]) await fs.promises.readFile(name).catch(String);
    fs.writeFileSync("state.json", "");
    disk.set("a", 1);
  });
  expect(refusals).toEqual([expect.stringMatching(/^reading \/config\.ini, which no node has; /)]);
  expect(diskWrites).toBe(2);
});

it("writes a new file with a read-only mode, but only once", async () => {
  const { printed } = await runNodes(`(_, need) => {
    const fs = need("fs");
    fs.writeFileSync("key", "secret", { mode: 0o400 });
    console.log(fs.readFileSync("key", "utf8"), fs.statSync("key").mode.toString(8));
    try { fs.writeFileSync("key", "other", { mode: 0o400 }); } catch ({ code }) { console.log(code); }
  }`);
  expect(printed(0)).toEqual(["secret 100400", "EACCES"]);
});
