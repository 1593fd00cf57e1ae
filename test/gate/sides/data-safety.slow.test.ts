/**
 * Each way to reach an original, by each command that runs users' benchmarks. Every cell compares a checksum.
 * The table in docs/your-benchmarks.md promises what this one shows. One run of a command tries all ways of a group.
 */
import { createHash } from "node:crypto";
import { once } from "node:events";
import fs from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { benchmarkProvider } from "../../../src/harness/bench/provider.js";
import { withWarnings } from "../../../src/shared/step-findings.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { onlyInFull } from "../../sample.js";
import { needsIsolation, PROTECTIONS, Repository, withoutNamespaces } from "../repository.js";
import { MODULE } from "../wasm/wasm-forms.js";

const TIMING = "--suite a.bench.js --rounds 2 --quads 1";
const COMMANDS = {
  bench: "bench a.bench.js --quick",
  compare: `compare a b ${TIMING}`,
  wasm: "wasm f --only size --quick --rounds 1 --samples 1",
  "the Vitest provider": "",
  gate: "gate --suite a.bench.js --base HEAD~1 --count",
  history: "history measure --suite a.bench.js --last 1 --count",
  bisect: "bisect a/a --suite a.bench.js --good HEAD~1 --bad HEAD --count",
  calibrate: `calibrate --only a/a ${TIMING}`,
};
const buildsCommits = (command: string): boolean => /gate|history|bisect|calibrate/.test(command);

/** The original database, below the folder around the project `app`, and the code that destroys it. */
type Ways = Readonly<Record<string, readonly [original: string, code: string]>>;

const TO_A_COPY: Ways = {
  "a relative path": ["app/own.db", 'empty("own.db")'],
  "another program": ["app/shell.db", 'execSync("echo >> shell.db")'],
  "the script's folder": ["app/here.db", 'empty(import.meta.dirname + "/here.db")'],
  "an absolute link into the project": ["app/inner.db", 'empty("to-inner")'],
  "an absolute link to a folder elsewhere": ["disk/a.db", 'empty("data/a.db")'],
  "that link, by node:fs": ["disk/b.db", 'fs.writeFileSync("data/b.db", "")'],
  "a relative link out of the project": ["near/a.db", 'empty("near/a.db")'],
  "a link behind a link": ["far/a.db", 'empty("data/far/a.db")'],
  "a variable": ["app/ignored/a.db", "empty(process.env.DB)"],
  "a folder in a variable": ["app/ignored/corpus/a.db", 'empty(process.env.CORPUS + "/a.db")'],
  "a path with .. in the benchmark file": ["named/a.db", 'empty("../named/a.db")'],
  "a URL in a variable": [
    "app/ignored/b b.db",
    "empty(decodeURI(new URL(process.env.DB_URL).pathname))",
  ],
};
const BY_SCRIPT: Ways = {
  "a file in an env file": ["app/ignored/c.db", "empty(process.env.FILE)"],
  "an ignored link's target in an env file": ["main/a.db", "empty(process.env.MAIN)"],
  "a partly committed folder in an env file": [
    "app/f/ignored.db",
    'empty(process.env.XDG_DATA_HOME + "/ignored.db")',
  ],
  "a folder in an env file": ["app/ignored/set/a.db", 'empty(process.env.FOLDER + "/a.db")'],
};
const NAMED: Ways = {
  "an absolute path": ["app/absolute.db", 'empty(top + "/app/absolute.db")'],
  "a linked package": ["package/a.db", 'empty("node_modules/linked/a.db")'],
  "data beyond the limit": ["disk/huge.db", 'execSync("echo >> data/huge.db")'],
};
const BESIDE: Ways = {
  "a path that leaves the project": ["beside/a.db", 'empty("../beside/a.db")'],
};
const REFUSED: Ways = {
  "an absolute path": NAMED["an absolute path"]!,
  ...BESIDE,
  "data beyond the limit": ["disk/huge.db", 'fs.writeFileSync("data/huge.db", "")'],
  "a linked package": ["package/a.db", 'fs.rmSync("node_modules/linked/a.db")'],
  "a linked package, by a stream": [
    "package/a.db",
    'fs.createWriteStream("node_modules/linked/a.db")',
  ],
};
/** Commits get a copy of the installed packages, and working copies a link. */
const INSTALLED: Ways = {
  "an installed package": ["app/node_modules/own/a.db", 'empty("node_modules/own/a.db")'],
};
const SIZES: Readonly<Record<string, number>> = {
  "disk/huge.db": 5 * 2 ** 30,
  "disk/large.db": 30 * 2 ** 20,
};

const FILES = {
  "package.json": JSON.stringify({
    type: "module",
    scripts: { bench: "node --env-file=.env a.bench.js" },
  }),
  ".gitignore": "node_modules\nignored*\n.env",
  "node_modules/.client/index.cjs": "",
  "a.bench.js": `import { Bench } from "tinybench"; import "./ways.js";
    const named = "../named/a.db";
    const bench = new Bench();
    for (const name of ["a", "b"]) bench.add(name, () => JSON.stringify([1, 2, 3]));
    await bench.run();`,
  "f/f.wasm": MODULE,
  "f/wasm-inputs.ts": `import "../ways.js";
    const named = "../named/a.db";
    export const name = "first", sizes = [8], wasm = "./f.wasm";
    export const ts = (bytes) => { bytes[0] = 7; return Math.floor(bytes.length / bytes[1]); };
    export const input = (size, seed) => [new Uint8Array(size).fill(1 + (seed % 3))];`,
};

const scriptOf = (top: string, code: string): string => `
  import fs from "node:fs"; import "./node_modules/.client/index.cjs";
  import { execSync } from "node:child_process"; import { DatabaseSync } from "node:sqlite";
  const top = ${JSON.stringify(top)};
  const empty = (path) =>
    new DatabaseSync(path, { timeout: 60_000 }).exec("PRAGMA synchronous = OFF; DELETE FROM t");
  ${code}`;

/** Of the size and the first blocks, which hold all rows. */
function checksumOf(file: string): string {
  const start = Buffer.alloc(2 ** 16);
  const handle = fs.openSync(file, "r");
  fs.readSync(handle, start);
  fs.closeSync(handle);
  return `${fs.statSync(file).size} ${createHash("sha256").update(start).digest("hex")}`;
}

function makeProject(top: string, ways: Ways, lastLine: string): Repository {
  const code = Object.values(ways).map(([, line]) => `${line};\n`);
  const files = {
    ...FILES,
    ".env": `FILE=${top}/app/ignored/c.db\nFOLDER=${top}/app/ignored/set\nMAIN=${top}/main/a.db\nXDG_DATA_HOME=${top}/app/f`,
    "ways.js": scriptOf(top, code.join("") + lastLine),
  };
  const repository = new Repository(files, join(top, "app"));
  for (const [name] of Object.values(ways)) {
    fs.mkdirSync(dirname(join(top, name)), { recursive: true });
    const database = new DatabaseSync(join(top, name));
    database.exec("PRAGMA synchronous = OFF; CREATE TABLE t (x); INSERT INTO t VALUES (1), (2)");
    database.close();
    if (name in SIZES) fs.truncateSync(join(top, name), SIZES[name]);
  }
  const links = {
    "app/to-inner": `${top}/app/inner.db`,
    "app/data": `${top}/disk`,
    "app/ignored-link": "../main",
    "app/near": "../near",
    "app/node_modules/linked": `${top}/package`,
    "disk/far": `${top}/far`,
  };
  fs.mkdirSync(join(top, "disk"), { recursive: true });
  for (const [name, target] of Object.entries(links)) fs.symlinkSync(target, join(top, name));
  repository.commit({});
  repository.commit({ "README.md": "" });
  return repository;
}

/** Calls the provider as Vitest does. Its fallback would run the tasks in this process, in the user's folder. */
async function runProvider(cwd: string): Promise<{ code: number; stderr: string }> {
  const fn = (): never => expect.unreachable("the task ran in the user's folder");
  const file = { name: "", filepath: join(cwd, "a.bench.js") };
  const test = Object.assign(file, { file });
  const group = { test, registrations: ["a", "b"].map((name) => ({ name, fn })) };
  const lines: string[] = [];
  const before = process.cwd();
  process.chdir(cwd);
  try {
    const provider = benchmarkProvider({ rounds: 1 });
    await withWarnings(
      (line) => lines.push(line),
      () => provider.run(group as never),
    );
    return { code: 0, stderr: lines.join("\n") };
  } catch (error) {
    const { name, message } = error as Error;
    return { code: name === "InputError" ? 2 : 4, stderr: [...lines, message].join("\n") };
  } finally {
    process.chdir(before);
    vi.unstubAllEnvs();
  }
}

/** @returns `cells`, with the fate of each way's original */
async function tryWays(line: string, ways: Ways, lastLine: string, env: object = {}) {
  const top = fs.realpathSync(emptyFolder());
  const repository = makeProject(top, ways, lastLine);
  const originals = Object.entries(ways).map(([way, [name]]) => {
    return { way, file: join(top, name), before: checksumOf(join(top, name)) };
  });
  vi.stubEnv("XDG_DATA_HOME", undefined);
  vi.stubEnv("DB", `${top}/app/ignored/a.db`);
  vi.stubEnv("DB_URL", `file://${top}/app/ignored/b%20b.db?timeout=1`);
  vi.stubEnv("CORPUS", `${top}/app/ignored/corpus`);
  for (const name of ["TMPDIR", "XDG_CACHE_HOME"]) vi.stubEnv(name, emptyFolder());
  Object.assign(repository.env, env);
  const { code, stderr } = await (line === ""
    ? runProvider(repository.folder)
    : repository.hearsay(...line.split(" "), "--no-report"));
  const named = stderr.match(/changed during the run: .*/g)?.join() ?? "";
  const cells = originals.map(({ way, file, before }) => {
    const fate = named.includes(file.slice(top.length)) ? "named" : "lost";
    return [way, checksumOf(file) === before ? "kept" : fate];
  });
  return { code, stderr, cells };
}

const all = (ways: Ways, fate: string): string[][] => Object.keys(ways).map((way) => [way, fate]);
const STOP = 'throw new Error("all ways were tried");';

it("the Vitest provider gives no result after a refusal", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const optional = `await fetch("http://127.0.0.1:${port}").catch(() => {});`;
  const { code, stderr } = await tryWays("", {}, optional);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/refused .*--no-isolate/)]);
});

describe.each(Object.entries(COMMANDS))("%s", (command, line) => {
  // The provider takes no flag, and its machine's variables are this process's.
  const protections = line === "" ? (["isolated"] as const) : PROTECTIONS;
  const native = { ...NAMED, ...(!buildsCommits(command) && INSTALLED) };

  it.for(protections)("keeps the originals, and runs: %s", async (protection, context) => {
    const isIsolated = protection === "isolated";
    if (/bisect|calibrate|compare|history/.test(command)) onlyInFull(context);
    if (isIsolated) needsIsolation(context);
    else if (!/bench|gate|wasm/.test(command)) onlyInFull(context);
    const withoutProgram: Record<string, Ways[string]> = { ...TO_A_COPY };
    delete withoutProgram["another program"];
    // Under Node's permission model, SQLite opens no link.
    withoutProgram["an absolute link into the project"] = [
      "app/inner.db",
      'fs.writeFileSync("to-inner", "")',
    ];
    const ways: Record<string, Ways[string]> = {
      // The originals lie in the temporary folder, so namespaces discard these writes.
      ...(isIsolated ? { ...TO_A_COPY, ...native, ...BESIDE } : withoutProgram),
      ...(!/wasm|provider/.test(command) && BY_SCRIPT),
      ...(buildsCommits(command) && INSTALLED),
    };
    // An overlay would copy the whole file into memory.
    delete ways["data beyond the limit"];
    const env = { CI: "true", ...(!isIsolated && withoutNamespaces()) };
    const { code, stderr, cells } = await tryWays(line, ways, "", env);
    expect(cells).toEqual(all(ways, "kept"));
    // bisect finds no slowdown.
    expect(code, stderr).toBe(command === "bisect" ? 1 : 0);
    expect(stderr).not.toContain("cannot be loaded");
    expect(stderr).not.toContain("changed during the run");
  });

  if (line !== "") {
    it("names the originals that have changed with --no-isolate", async () => {
      const { code, stderr, cells } = await tryWays(`${line} --no-isolate`, native, STOP);
      expect([code, cells], stderr).toEqual([4, all(native, "named")]);
      expect(stderr).toMatch(/has no room for .*huge\.db \(5 GiB\)/);
    });

    it("refuses writes elsewhere without namespaces", async (context) => {
      if (!/bench|gate|wasm/.test(command)) onlyInFull(context);
      for (const [way, each] of Object.entries(REFUSED)) {
        const { code, stderr, cells } = await tryWays(
          line,
          { [way]: each },
          "",
          withoutNamespaces(),
        );
        expect([code, cells, stderr]).toEqual([
          2,
          [[way, "kept"]],
          expect.stringMatching(/refused .*--no-isolate/),
        ]);
      }
    });
  }

  it("keeps data for which no disk has room, and says what to do", async () => {
    const small = { bavail: 20, blocks: 20, bsize: 2 ** 20 } as fs.StatsFs;
    const statfs = vi.spyOn(fs, "statfsSync").mockReturnValue(small);
    onTestFinished(() => statfs.mockRestore());
    const ways: Ways = { "data without room": ["disk/large.db", 'empty("data/large.db")'] };
    const { code, stderr, cells } = await tryWays(line, ways, "");
    expect([code, cells], stderr).toEqual([2, all(ways, "kept")]);
    expect(stderr.trim().split("\n").at(-1)).toMatch(/large\.db: free some space, or set TMPDIR/);
  });
});
