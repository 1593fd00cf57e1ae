/** The packed file, installed by npm: its three uses, and the guard for real data. */
import { execFileSync, spawnSync } from "node:child_process";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { packageRoot, packageVersion } from "../../src/shared/artifacts.js";
import { emptyFolder, hearsay as inClone } from "../cli/hearsay.js";
import { gitVariables } from "../git-environment.js";
import { needsIsolation, PROTECTIONS } from "../gate/repository.js";
import { HANG_MS } from "../time-limits.js";
import { onlyInFull } from "../sample.js";

/** Without "Sync". Before adding a name, see whether it belongs in READERS of src/harness/sides/copies/left-out.ts. */
const KNOWN_IN_FS =
  `access appendFile chmod chown close copyFile cp createReadStream createWriteStream exists fchmod fchown fdatasync
  fstat fsync ftruncate futimes glob lchmod lchown link lstat lutimes mkdir mkdtemp mkdtempDisposable mkstemp open
  openAsBlob opendir read readFile readdir readlink readv realpath rename rm rmdir stat statfs symlink truncate unlink
  unwatchFile utimes watch watchFile write writeFile writev constants promises`.split(/\s+/);

const HEAD = `import { Bench } from "tinybench";
import sqlite from "node:sqlite";
import fs from "node:fs";
import { once } from "node:events";
import { Worker } from "node:worker_threads";
const Database = sqlite.Database ?? sqlite.DatabaseSync;
const settings = () => { try { process.loadEnvFile(); } catch {} return process.env.DB ?? process.env.REAL; };
const inThread = (code) => new Worker(\`const settings = \${settings}; \${code}\`, { eval: true });\n`;
const OPEN = 'new (require("node:sqlite").DatabaseSync)(settings()).exec("create table a(b)")';
const MEMORY = 'new Database(":memory:")';
const CREATE = "create table real.a(b)";

/** Each creates the file that `settings` gives. Without an ignored .env, that is `REAL`. */
const WAYS = {
  class: 'new Database(settings()).exec("create table a(b)")',
  "former-name": "new sqlite.DatabaseSync(settings())",
  bytes: "new Database(new TextEncoder().encode(settings()))",
  backup: `await sqlite.backup(${MEMORY}, settings())`,
  attach: `${MEMORY}.exec(\`select 1; /* a */ ATTACH DATABASE '\${settings()}' AS real; ${CREATE}\`)`,
  parameter: `${MEMORY}.prepare("attach ? as real").run(settings())`,
  vacuum: `${MEMORY}.exec(\`vacuum main into '\${settings()}'\`)`,
  tag: `const db = ${MEMORY}, file = settings(); db.createTagStore().run\`attach \${file} as real\``,
  mkstemp: '(fs.mkstempSync ?? fs.writeFileSync)(settings(), "utf8")',
  wasi: `const path = await import("node:path"), memory = new WebAssembly.Memory({ initial: 1 });
    const wasi = new (await import("wasi")).WASI({ version: "preview1", preopens: { "/": path.dirname(settings()) } });
    wasi.initialize({ exports: { memory } });
    const length = Buffer.from(memory.buffer).write(path.basename(settings()), 8), CREATE = 1, WRITE = 64n;
    wasi.wasiImport.path_open(3, 0, 8, length, CREATE, WRITE, 0n, 0, 0)`,
  "web-worker": `const code = \`try { process.getBuiltinModule("fs").writeFileSync("\${settings()}", "") } finally { postMessage(0) }\`;
    const worker = globalThis.Worker && new globalThis.Worker("data:text/javascript," + encodeURIComponent(code));
    if (worker) (await once(worker, "message"), worker.terminate()); else new Database(settings())`,
  snapshot: '(await import("node:v8")).writeHeapSnapshot(settings())',
  report: "process.report.writeReport(settings())",
  "in-thread": `await once(inThread('${OPEN}'), "exit")`,
  "main-waits": `inThread('${OPEN}').on("error", () => {}); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)`,
};

const WEB_WORKERS = "NODE_OPTIONS=$(node --help | grep -o -e --experimental-web-worker)";

const work = (passes: number): string =>
  `export default () => { let n = 0; for (let i = 0; i < ${passes}; i++) n = (n * 31 + i) | 0; return n === 1; };`;

function npm(cwd: string, ...args: string[]): void {
  // npm passes its own project to the scripts that it runs.
  const env = { ...process.env, npm_config_local_prefix: undefined };
  execFileSync("npm", [...args, "--ignore-scripts", "--loglevel=error"], { cwd, env });
}

describe.skipIf(process.platform !== "linux")("on Linux, the installed package", () => {
  /** The projects lie below it, and so find its packages. */
  let top = "";

  beforeAll(() => {
    top = fs.mkdtempSync(join(tmpdir(), "hearsay-nodes-"));
    fs.writeFileSync(join(top, "package.json"), "{}");
    npm(packageRoot, "pack", "--pack-destination", top);
    const flags = ["--no-audit", "--no-fund", "--no-bin-links"];
    npm(top, "install", ...flags, `./hearsay-${packageVersion()}.tgz`);
    const compiler = join("node_modules", "assemblyscript");
    fs.symlinkSync(join(packageRoot, compiler), join(top, compiler));
  });

  afterAll(() => fs.rmSync(top, { recursive: true, force: true }));

  function projectOf(files: Readonly<Record<string, string>>) {
    const cwd = fs.mkdtempSync(join(top, "project-"));
    const real = join(emptyFolder(), "real.db");
    const { PATH, HOME } = process.env;
    const env = {
      ...gitVariables(),
      PATH: [dirname(process.execPath), PATH].join(delimiter),
      HOME,
      TMPDIR: emptyFolder(),
      REAL: real,
    };
    const run = (line: string) => {
      const full = line.replace(/\bhearsay\b/, `node ${top}/node_modules/hearsay/dist/cli/main.js`);
      const result = spawnSync("sh", ["-c", full], {
        cwd,
        env,
        encoding: "utf8",
        timeout: HANG_MS,
      });
      return { code: result.status, stdout: result.stdout, text: result.stdout + result.stderr };
    };
    const commit = (changed: Readonly<Record<string, string>>): void => {
      for (const [name, text] of Object.entries(changed)) {
        fs.mkdirSync(dirname(join(cwd, name)), { recursive: true });
        fs.writeFileSync(join(cwd, name), text);
      }
      const user = "-c user.name=t -c user.email=t@example.invalid";
      expect(run(`git init && git add -A && git ${user} commit -m edit`).code).toBe(0);
    };
    commit({
      "package.json": '{ "type": "module" }',
      ".gitignore": ".env\nreports",
      ".env": "DB=scratch.db",
      ...files,
    });
    // `mkstemp` adds to the name.
    const isReached = (): boolean => fs.readdirSync(dirname(real)).length > 0;
    return { run, commit, isReached, cwd };
  }

  it("runs the round with the digests of the clone, and times a kernel", () => {
    const { run, cwd } = projectOf({});
    const line = "run replica-sync --nodes 2000 --trials 1 --json --no-report";
    const digestsOf = ({ stdout }: { stdout: string }) =>
      (JSON.parse(stdout) as RunRecord).arms.map(({ trials }) => trials[0]!.digest);
    const [digest] = digestsOf(inClone(line.split(" "), { cwd }));
    expect(digestsOf(run(`hearsay ${line}`))).toEqual([digest, digest]);
    const { code, text } = run("hearsay bench peers/uniform --quick");
    expect(code, text).toBe(0);
  });

  it("compares a function in WASM and TypeScript", () => {
    const { run } = projectOf({});
    expect(run("hearsay new wasm mine").code).toBe(0);
    expect(run("sed -i 's/4, 64, 1024, //' mine/wasm-inputs.ts").code).toBe(0);
    const { code, text } = run("hearsay wasm ./mine --quick --rounds 2 --samples 1");
    expect([code, text]).toEqual([0, expect.stringMatching(/^16,384 .*\d×/m)]);
  });

  it("names an inlined function in a profile", (context) => {
    onlyInFull(context);
    const { run } = projectOf({
      "hash.js": `export function hash(bytes) {
          let sum = 7;
          for (let i = 0; i < bytes.length; i++) sum = Math.imul(sum ^ bytes[i], 16777619);
          return sum;
        }`,
      "a.bench.js": `import { Bench } from "tinybench"; import { hash } from "./hash.js";
          const inputs = Array.from({ length: 64 }, (_, at) => new Uint8Array(64).fill(at));
          let at = 0;
          await new Bench().add("task", () => hash(inputs[at++ & 63])).run();`,
    });
    const { stdout, text } = run("hearsay bench a.bench.js --quick --profile");
    // The table begins with the function that has the most samples.
    expect(/hash\.js|\(harness\)/.exec(stdout)?.[0], text).toBe("hash.js");
  });

  it("fails a slower pool of threads in a CommonJS file, beside an .env that nobody reads", (context) => {
    onlyInFull(context);
    // Piscina's timers and atomics would make its counts vary. A verdict then takes more rounds.
    const { run, commit } = projectOf({
      "work.js": work(1e5),
      "work.cjs": 'module.exports = require.cache && require("./work.js").default;',
      // Piscina requires its file, but only an imported one can get a weak `require` from a module hook.
      "task.js":
        'const loaded = import("./work.cjs"); export default async () => (await loaded).default();',
      "pool.bench.cjs": `const { Bench } = require("tinybench"), { Piscina } = require("piscina");
          require("./work.js");
          const pool = new Piscina({ filename: __dirname + "/task.js", maxThreads: 1, recordTiming: false, atomics: "disabled" });
          new Bench().add("pool", () => pool.run()).run().then(() => pool.destroy());`,
    });
    commit({ "work.js": work(5e5) });
    const { code, text } = run("hearsay gate --base HEAD~1 --count --quads 4 --no-report");
    expect(code, text).toBe(1);
    expect(text).toMatch(/^Benchmark pool\/pool does more work/m);
    expect(text).not.toMatch(/goes on|left out/);
  });

  it("has only ways that reach the database under plain Node", (context) => {
    onlyInFull(context);
    const harmless = Object.entries(WAYS).filter(([, code]) => {
      const { run, isReached } = projectOf({ ".env": "", "way.js": HEAD + code });
      run(`${WEB_WORKERS} node way.js`);
      return !isReached();
    });
    expect(harmless).toEqual([]);
  });

  it.for(PROTECTIONS)("lets no way reach a database: %s", (protection, context) => {
    if (protection === "isolated") needsIsolation(context);
    const files = Object.entries(WAYS).map(
      ([name, code]) =>
        [`${name}.bench.js`, `${HEAD}${code};\nnew Bench().add("a", () => 1);`] as const,
    );
    const { run, commit, isReached } = projectOf({ ...Object.fromEntries(files), ".env": "" });
    commit({ "notes.js": "" });
    const stub = 'mkdir .git/bin; ln -s /bin/false .git/bin/unshare; PATH="$PWD/.git/bin:$PATH"';
    const path = protection === "isolated" ? "" : stub;
    const { text } = run(
      `${path} ${WEB_WORKERS} hearsay gate --base HEAD~1 --count --only nothing`,
    );
    expect([isReached(), text]).toEqual([false, expect.stringContaining("plan: ")]);
    if (protection === "restricted") expect(text).toMatch(/refused .*--no-isolate/);
  });

  it("knows every function of node:fs", () => {
    const { stdout } = projectOf({}).run(`node -p 'Object.keys({ ...fs, ...fs.promises }).join()'`);
    const found = stdout.trim().replaceAll("Sync", "").split(",");
    expect(found).toContain("writeFile");
    expect(found.filter((name) => /^[a-z]/.test(name) && !KNOWN_IN_FS.includes(name))).toEqual([]);
  });

  it("refuses an older Node, and names the remedy", () => {
    const { run } = projectOf({
      "old.cjs": 'Object.defineProperty(process.versions, "node", { value: "25.9.0" });',
    });
    const { code, text } = run("NODE_OPTIONS=--require=./old.cjs hearsay list");
    expect([code, text]).toEqual([2, expect.stringMatching(/needs Node 26 .*node@26/)]);
  });

  it("exits with 2 if its output is cut short", () => {
    const { run } = projectOf({});
    for (const line of ["run --help", "list --json"]) {
      const { code, text } = run(`ulimit -f 1; hearsay ${line} > cut.txt`);
      expect([code, text]).toEqual([2, expect.stringContaining("EFBIG")]);
    }
  });
});
