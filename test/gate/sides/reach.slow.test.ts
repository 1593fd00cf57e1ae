/** A benchmark reaches no data of its user without --no-isolate, and a refusal withholds its result. */
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { isolatedCommand } from "../../../src/harness/sides/isolation.js";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { hasPostgres, postgresServer, query } from "../../queue/postgres.js";
import { onlyInFull, sample } from "../../sample.js";
import { logServer, sending } from "../log-server.js";
import { needsIsolation, PROTECTIONS, Repository, type Files } from "../repository.js";

const FILE = "bench/users.bench.js";
const GATE = ["gate", "--base=HEAD~1", "--count", "--no-report"];
const CLEAR = sending('process.env.DB ?? "dev"');

const bench = (setUp: string, task = "() => [1].join()"): string =>
  `import { Bench } from "tinybench";\nimport { spin } from "../lib.js";\n${setUp}\nawait new Bench().add("a", ${task}).run();`;
const inVitest = (setUp: string): string =>
  `import { test } from "vitest";\n${setUp}\ntest("a", ({ bench }) => bench("a", () => [1].join()).run());`;
const scripts = (all: object): Files => ({
  "package.json": JSON.stringify({ type: "module", scripts: all }),
});
const lib = (passes: number): Files => ({
  "lib.js": `export function spin() { let n = 0; for (let i = 0; i < ${passes}; i++) n += i; return n > 0; }`,
});
const PURE = { "bench/pure.bench.js": bench("", "() => spin()") };

/** Two commits, a server that logs the databases which are cleared. */
async function projectOf(files: Files, head: Files = {}) {
  const ignored = "node_modules\n.env*\nlocal*";
  const repository = new Repository({ ".gitignore": ignored, ...lib(100), ...files });
  repository.commit(head);
  for (const name of ["vitest", "vite", "pg"].filter((each) => uses(files, each)))
    symlinkSync(
      join(packageRoot, "node_modules", name),
      join(repository.folder, "node_modules", name),
      "junction",
    );
  const home = emptyFolder();
  const log = join(home, "log");
  writeFileSync(log, "");
  Object.assign(repository.env, {
    LOG_PORT: await logServer(log),
    LOG: log,
    TMPDIR: emptyFolder(),
    HOME: home,
    // It changes no rule.
    CI: "true",
  });
  return { repository, cleared: () => [...new Set(readFileSync(log, "utf8").match(/.+/g))] };
}

function uses(files: Files, name: string): boolean {
  return Object.values(files).some((text) => String(text).includes(`from "${name}`));
}

const FS = 'process.getBuiltinModule("node:fs")';
const WRITE = `${FS}.appendFileSync(process.env.LOG, "dev")`;
const STARTS = 'import { execSync, fork } from "node:child_process";';
const THREADS = 'import { SHARE_ENV, Worker } from "node:worker_threads";';
const SQLITE = 'import { DatabaseSync } from "node:sqlite";';
const TIMING = ["--base=HEAD~1", "--no-count", "--rounds=2", "--quads=1"];

const WRITES = {
  file: WRITE,
  hardLink: `${FS}.linkSync(process.env.LOG, "a"); ${FS}.appendFileSync("a", "dev");`,
  sqlite: `${SQLITE} new DatabaseSync(process.env.LOG).exec("create table dev(a)");`,
  uri: `${SQLITE} new DatabaseSync("file:" + process.env.LOG + "?mode=rw").exec("create table dev(a)");`,
};
const OTHER_WAYS = {
  retries: `for (let i = 0; i < 9; i++) try { await ${CLEAR}; break; } catch {}`,
  fetch: 'await fetch("http://127.0.0.1:" + process.env.LOG_PORT);',
  shell: `${STARTS} execSync("node clear.js; echo dev >> $LOG");`,
  fork: `${STARTS} fork("clear.js");`,
  thread: `${THREADS} new Worker("./clear.js");`,
  sharingThread: `${THREADS} new Worker(\`${WRITE}\`, { env: SHARE_ENV, eval: true });`,
  attach: `${SQLITE} new DatabaseSync(":memory:").exec(\`attach '\${process.env.LOG}' as a; create table a.dev(b)\`);`,
};
const filesOf = (ways: Readonly<Record<string, string>>): Files => ({
  ...Object.fromEntries(
    Object.entries(ways).map(([name, code]) => [`bench/${name}.bench.js`, bench(code)]),
  ),
  "clear.js": `await ${CLEAR};`,
});

describe.each(PROTECTIONS)("%s", (protection) => {
  it("lets no write, server, program or thread reach the data", async (context) => {
    const { repository, cleared } = await projectOf(filesOf({ ...WRITES, ...OTHER_WAYS }));
    repository.protect(protection, context);
    const refused: string[] = [];
    for (const name of Object.keys({ ...WRITES, ...OTHER_WAYS })) {
      const args = ["bench", `bench/${name}.bench.js`, "--only=nothing"];
      if (/refused .*--no-isolate/.test((await repository.hearsay(...args)).stderr))
        refused.push(name);
    }
    expect(cleared()).toEqual([]);
    // Namespaces discard the writes. A hard link cannot leave its mount.
    const discarded = ["file", "sqlite", "uri", "sharingThread", "attach"];
    expect(refused).toEqual(
      Object.keys({ ...WRITES, ...OTHER_WAYS }).filter(
        (name) => protection === "restricted" || !discarded.includes(name),
      ),
    );
  });

  it("fails for a file that catches a refusal, and measures the others", async (context) => {
    if (protection === "restricted") onlyInFull(context);
    const ownServer = `const { once } = await import("node:events"), net = await import("node:net");
      const server = net.createServer((each) => each.end()).listen(0).unref();
      await once(net.connect(server.address().port).resume(), "close");`;
    // The kernel's counters miss a refusal once the benchmark has reached a server of its own.
    const setUp = `${protection === "isolated" ? ownServer : ""} await ${CLEAR}.catch(() => null);`;
    const { repository, cleared } = await projectOf({ ...PURE, [FILE]: bench(setUp) });
    repository.protect(protection, context);
    const { code, stderr, record } = await repository.gate(...GATE.slice(1));
    expect([code, cleared(), record.header.leftOut]).toMatchObject([
      2,
      [],
      [{ file: FILE, isRefused: true }],
    ]);
    expect(record.rows.map(({ id }) => id)).toContain("bench/pure/a");
    expect(stderr).toMatch(/refused .*127\.0\.0\.1.*--no-isolate/);
    for (const line of ["bench bench --quick --no-report", "history measure --last=1"]) {
      const other = await repository.hearsay(...line.split(" "));
      expect([other.code, other.stderr]).toEqual([2, expect.stringContaining("--no-isolate")]);
    }
  });

  it("keeps notes that a benchmark would save and restore", async (context) => {
    if (protection === "isolated") onlyInFull(context);
    const notes = "process.env.LOG";
    const { repository, cleared } = await projectOf({
      [FILE]: bench(`const fs = ${FS};\nfs.copyFileSync(${notes}, ${notes} + ".bak");
        try { fs.writeFileSync(${notes}, "sample"); } finally { fs.renameSync(${notes} + ".bak", ${notes}); }`),
    });
    repository.protect(protection, context);
    writeFileSync(repository.env["LOG"]!, "mine");
    const code = protection === "isolated" ? 0 : 2;
    for (const args of [GATE, ["bench", FILE, "--quick", "--no-report"]])
      expect([(await repository.hearsay(...args)).code, cleared()]).toEqual([code, ["mine"]]);
  });

  it("gives the benchmarks of both sides the ignored env files, and the build too", async (context) => {
    if (protection === "restricted") onlyInFull(context);
    const { repository } = await projectOf({
      ".gitignore": "node_modules\n.env*\nlocal*\n.dev.vars",
      ...Object.fromEntries(
        [".env", "bench/.env.test", ".dev.vars", "local/a"].map((name) => [name, "A=secret"]),
      ),
      ...scripts({ other: "node --env-file=local/a lib.js" }),
      [FILE]: bench(
        `for (const name of [".env", "bench/.env.test", ".dev.vars", "local/a"]) ${FS}.readFileSync(name);`,
      ),
    });
    repository.protect(protection, context);
    const { code, stderr, record, rows } = await repository.gate(
      ...GATE.slice(1),
      "--build=test -e .env",
    );
    expect([code, Object.keys(rows)], stderr).toEqual([0, ["a"]]);
    expect(stderr).not.toContain("cannot be loaded");
    expect(JSON.stringify(record)).not.toContain("secret");
  });

  it("keeps Vitest's configuration from the data", async (context) => {
    const { repository, cleared } = await projectOf({
      "vitest.config.js": `try { ${WRITE} } catch {}\nawait ${CLEAR};\nexport default {};`,
      [FILE]: inVitest(""),
    });
    repository.protect(protection, context);
    const { code, stderr } = await repository.hearsay(...GATE);
    expect([code, cleared(), stderr]).toEqual([2, [], expect.stringContaining("--no-isolate")]);
  });

  it("passes on the variables of Vitest's configuration", async (context) => {
    onlyInFull(context);
    const { repository, cleared } = await projectOf({
      "vitest.config.js": `process.env.DB = "test";\nexport default {};`,
      [FILE]: inVitest('if (process.env.DB !== "test") throw new Error("no setting");'),
      ".gitignore": "node_modules\nlocal*",
      "local.log": "",
    });
    repository.protect(protection, context);
    const { code, stderr } = await repository.hearsay(...GATE);
    expect([code, cleared()], stderr).toEqual([0, []]);
    expect(stderr).not.toContain("cannot be loaded");
  });

  it("refuses a timed call that is the first to connect", async (context) => {
    // Only a timing process has this variable.
    const task = `() => "HEARSAY_PADDING" in process.env && ++calls === 200 ? void ${CLEAR}.catch(() => null) : spin()`;
    const { repository, cleared } = await projectOf({ [FILE]: bench("let calls = 0;", task) });
    repository.protect(protection, context);
    expect([(await repository.hearsay("gate", ...TIMING)).code, cleared()]).toEqual([2, []]);
  });

  it("keeps the data from a timed write whose path has become a link", async (context) => {
    if (protection === "isolated") onlyInFull(context);
    const relink = `(fs.rmSync("out"), fs.symlinkSync(process.env.LOG, "out"))`;
    const task = `() => { if ("HEARSAY_PADDING" in process.env && ++calls === 200) ${relink}; fs.appendFileSync("out", "dev"); }`;
    const { repository, cleared } = await projectOf({
      [FILE]: bench('import fs from "node:fs";\nlet calls = 0;', task),
    });
    repository.protect(protection, context);
    const { stderr } = await repository.hearsay("gate", ...TIMING);
    expect([cleared(), stderr.includes("refused a symbolic link")]).toEqual([
      [],
      protection === "restricted",
    ]);
  });

  it("compiles TypeScript, and runs a file with several tasks that writes to its own folders", async (context) => {
    onlyInFull(context);
    const { repository } = await projectOf({
      "kind.ts": "export enum Kind { A }",
      [FILE]: `${bench(`import "../kind.ts"; import fs from "node:fs"; import os from "node:os"; ${SQLITE}
        for (const path of [fs.mkdtempSync(os.tmpdir() + "/a-") + "/a", "out.txt"]) fs.writeFileSync(path, "");
        for (const path of [":memory:", "own.db"]) new DatabaseSync(path).exec("create table if not exists a (b)");`)}
        await new Bench().add("b", () => spin()).add("c", () => spin()).run();`,
    });
    repository.protect(protection, context);
    const { code, stderr } = await repository.hearsay(
      "bench",
      FILE,
      "--quick",
      "--no-report",
      "--only=c",
    );
    expect(code, stderr).toBe(0);
  });
});

describe("in isolation", () => {
  it("runs a file that keeps to itself, and leaves no temporary folder", async (context) => {
    const setUp = `import { execSync } from "node:child_process";
      import fs from "node:fs"; import http from "node:http"; import os from "node:os";
      import dgram from "node:dgram"; import { once } from "node:events"; import net from "node:net";
      import { DatabaseSync } from "node:sqlite";
      import { Worker } from "node:worker_threads";
      import { WASI } from "node:wasi";
      new WASI({ version: "preview1", preopens: { "/": ".", "/tmp": os.tmpdir() } });
      new DatabaseSync(":memory:").exec("select '; attach 1'; attach ':memory:' as a; attach 'own.db' as b; vacuum");
      execSync("git rev-parse HEAD");
      for (const path of [fs.mkdtempSync(os.tmpdir() + "/a-") + "/a", "out.txt"]) fs.writeFileSync(path, "");
      for (const path of [":memory:", "own.db"]) new DatabaseSync(path).exec("create table if not exists a (b)");
      const server = http.createServer((_, reply) => reply.end()).listen(0).unref();
      await new Promise((done) => http.get({ port: server.address().port, agent: false }, (reply) => reply.resume().on("end", done)));
      await new Promise((done) => new Worker("./client.js", { workerData: server.address().port }).on("exit", done));
      new DatabaseSync(process.env.LOG, { readOnly: true, open: false });
      const peer = new Worker("./peer.js", { workerData: fs.mkdtempSync(os.tmpdir() + "/a-") + "/s" });
      const [[path, tcp, udp]] = await once(peer, "message");
      for (const target of [path, tcp]) await once(net.connect(target).resume(), "close");
      const socket = dgram.createSocket("udp4");
      await new Promise((done) => socket.send("a", udp, done));
      socket.close(); await peer.terminate();`;
    const { repository } = await projectOf({
      "peer.js": `import dgram from "node:dgram"; import { once } from "node:events"; import net from "node:net";
        import { parentPort, workerData as path } from "node:worker_threads";
        const servers = [path, 0].map((at) => net.createServer((each) => each.end()).listen(at));
        servers.push(dgram.createSocket("udp4").bind(0, "127.0.0.1"));
        await Promise.all(servers.map((each) => once(each, "listening")));
        parentPort.postMessage(servers.map((each) => each.address().port ?? path));`,
      "client.js": `import http from "node:http"; import { workerData as port } from "node:worker_threads";
        http.get({ port, agent: false }, (reply) => reply.resume());`,
      [FILE]: bench(setUp),
    });
    repository.protect("isolated", context);
    const { code, record, rows } = await repository.gate(...GATE.slice(1));
    expect([code, record.header.leftOut, rows["a"]?.work?.isEqual]).toEqual([0, undefined, true]);
    await expect.poll(() => readdirSync(repository.env["TMPDIR"]!).join()).not.toContain("-own-");
  });

  it("runs Vitest's global setup, with its server and its values", async (context) => {
    onlyInFull(context);
    const { repository, cleared } = await projectOf({
      "vitest.config.js": 'export default { test: { globalSetup: "./set-up.ts" } };',
      "set-up.ts": `import http from "node:http"; import { once } from "node:events";
        export default async ({ provide }) => {
          process.env.TZ = "Asia/Tokyo";
          ${WRITE};
          const server = http.createServer((_, reply) => reply.end("up")).listen(0, "127.0.0.1");
          await once(server, "listening");
          provide("port", server.address().port);
          return () => server.close().closeAllConnections();
        };`,
      [FILE]: inVitest(`import assert from "node:assert"; import { inject } from "vitest";
        assert.equal(new Date(0).getHours(), 9);
        assert.equal(await (await fetch("http://127.0.0.1:" + inject("port"))).text(), "up");`),
    });
    repository.protect("isolated", context);
    const { code, stdout, stderr } = await repository.hearsay(
      "bench",
      FILE,
      "--quick",
      "--no-report",
    );
    expect([code, cleared()], stderr).toEqual([0, []]);
    expect(stdout).not.toMatch(/globalSetup|keeps Node running/);
  });

  it("refuses a write that it cannot discard", async (context) => {
    const folder = mkdtempSync(join(packageRoot, "dist", "data-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    context.skip(/^(\/var)?\/tmp\//.test(folder), "the clone lies in a temporary folder");
    const { repository } = await projectOf({ [FILE]: bench(`${FS}.mkdirSync("${folder}/a");`) });
    repository.protect("isolated", context);
    const { code, stderr } = await repository.hearsay("bench", FILE);
    expect([code, readdirSync(folder), stderr]).toEqual([
      2,
      [],
      expect.stringMatching(/EROFS.*--no-isolate/),
    ]);
  });

  it("hides a container's socket in a volume", async (context) => {
    const volume = emptyFolder();
    const inside = emptyFolder();
    needsIsolation(context);
    const server = 'net.createServer().listen(process.argv[1] + "/s", () => console.log())';
    const steps = 'mount --bind "$1" "$2" && exec "$3" -e "$4" "$2"';
    const words = [volume, inside, process.execPath, server];
    const container = spawn("unshare", ["-rnm", "sh", "-c", steps, "sh", ...words]);
    onTestFinished(() => void container.kill());
    await once(container.stdout, "data");
    const own = realpathSync(emptyFolder());
    isolatedCommand([own]);
    // An overlay on the temporary folder would hide the socket too, so the table of mounts must tell.
    expect(readFileSync(join(own, ".stage.fstab"), "utf8")).toContain(
      `/dev/null ${realpathSync(volume)}/s `,
    );
  });

  it("lets no datagram reach a server", async (context) => {
    const server = createSocket("udp4").bind(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    const received = once(server, "message");
    const { repository } = await projectOf({
      [FILE]: bench(`const socket = process.getBuiltinModule("node:dgram").createSocket("udp4");
        await new Promise((done) => socket.send(process.env.TEXT, ${server.address().port}, "127.0.0.1", done));
        socket.close();`),
    });
    repository.protect("isolated", context);
    for (const flags of [[], ["--no-isolate"]]) {
      repository.env["TEXT"] = flags.length === 0 ? "isolated" : "open";
      await repository.hearsay("bench", FILE, "--only=nothing", ...flags);
    }
    expect(String((await received)[0])).toBe("open");
  });

  it("keeps the user, discards writes, and cannot be undone", async (context) => {
    const memory = mkdtempSync("/dev/shm/hearsay-");
    onTestFinished(() => rmSync(memory, { recursive: true }));
    const checks = `import assert from "node:assert"; import { execSync } from "node:child_process";
      assert.equal(process.getuid(), ${process.getuid?.()});
      assert.equal(process.env["a.b"], "c");
      for (const line of ["mount -o remount,bind,rw /", "umount -l /tmp"]) assert.throws(() => execSync(line), line);
      execSync('mkdir ${memory}/a "$HOME/a" "$TMPDIR/../a" && touch a "$TMPDIR/a" && cat "$LOG"');`;
    const { repository } = await projectOf({ [FILE]: bench(checks) });
    repository.protect("isolated", context);
    repository.env["a.b"] = "c";
    const { code, stderr } = await repository.hearsay("bench", FILE, "--quick", "--no-report");
    expect(code, stderr).toBe(0);
    const folders = [memory, repository.env["HOME"]!, repository.env["TMPDIR"]!];
    expect(folders.filter((folder) => existsSync(join(folder, "a")))).toEqual([]);
  });

  it("covers sockets, also those with a relative name", async (context) => {
    const folder = mkdtempSync(join(packageRoot, "dist", "a b"));
    const server = createServer().listen(join(folder, "s"));
    const relative = spawn(
      process.execPath,
      ["-e", 'net.createServer().listen("r", () => console.log())'],
      { cwd: folder },
    );
    onTestFinished(
      () => void (server.close(), relative.kill(), rmSync(folder, { recursive: true })),
    );
    await once(relative.stdout, "data");
    const connects = `import net from "node:net"; import { once } from "node:events";
      await once(net.connect(process.env.SOCKET).unref(), "connect").catch(() => null);`;
    const { repository } = await projectOf({ [FILE]: bench(connects) });
    repository.protect("isolated", context);
    for (const name of ["s", "r"]) {
      repository.env["SOCKET"] = join(folder, name);
      const { code, stderr } = await repository.hearsay("bench", FILE, "--quick", "--no-report");
      expect([code, stderr]).toEqual([2, expect.stringContaining(`(${join(folder, name)})`)]);
    }
  });

  it("opens the network with --no-isolate", async (context) => {
    const { repository, cleared } = await projectOf({
      [FILE]: bench(`await ${CLEAR};`),
      ...scripts({ bench: `DB=test node ${FILE}` }),
    });
    repository.protect("isolated", context);
    expect([(await repository.hearsay(...GATE)).code, cleared()]).toEqual([2, []]);
    expect([(await repository.hearsay(...GATE, "--no-isolate")).code, cleared()]).toEqual([
      0,
      ["test"],
    ]);
  });

  it("asks whether a named file gets the settings of a runner, which does not run with real data", async () => {
    const runner = 'import fs from "node:fs"; fs.writeFileSync(process.env.MARK, "");';
    const { repository } = await projectOf(
      { ...scripts({ bench: "DB=test node bench/run.js" }), "bench/run.js": runner, ...PURE },
      {},
    );
    repository.env["MARK"] = join(emptyFolder(), "mark");
    const named = ["--no-isolate", "--suite=bench/pure.bench.js"];
    const { code, stderr } = await repository.hearsay(...GATE, ...named);
    expect([code, stderr]).toEqual([2, expect.stringMatching(/--script bench.*--no-script/)]);
    expect(existsSync(repository.env["MARK"])).toBe(false);
  });

  it.for([
    ['await import(`./${"pu" + "re"}.bench.js`);', 0, "bench/run/a"],
    [`${STARTS} fork("bench/pure.bench.js");`, 3, "--no-script"],
    [bench(`${FS}.readdirSync(".");`), 0, "2 equivalent"],
  ] as const)(
    "passes a changed benchmark only if its runner declares it, or does not load it: %s",
    async ([runner, exit, text], context) => {
      if (exit === 0) onlyInFull(context);
      const { repository } = await projectOf(
        { ...scripts({ bench: "node bench/run.js" }), "bench/run.js": runner, ...PURE },
        { "lib.js": `${String(lib(100)["lib.js"])}\nexport const unused = () => 1;` },
      );
      repository.protect("isolated", context);
      const { code, stdout } = await repository.hearsay(...GATE, "--strict");
      expect([code, stdout]).toEqual([exit, expect.stringContaining(text)]);
      expect((await repository.hearsay(...GATE, "--no-script")).stdout).not.toContain(
        "inconclusive",
      );
    },
  );
});

describe("without namespaces", () => {
  it.for([
    ["fsync", `${FS}.fsyncSync(${FS}.openSync("a", "w"))`],
    ["an add-on", 'process.dlopen({}, "a.node")'],
    ["a program", 'process.getBuiltinModule("node:child_process").execSync("true")'],
    ["a write", WRITE],
  ])("refuses a file that does without %s if it must", async ([what, code], context) => {
    const { repository } = await projectOf({ [FILE]: bench(`try { ${code} } catch {}`) });
    repository.protect("restricted", context);
    const result = await repository.hearsay("bench", FILE);
    expect([result.code, result.stderr]).toEqual([2, expect.stringContaining(`refused ${what}`)]);
  });

  it("confines a script's preload", async (context) => {
    const { repository, cleared } = await projectOf({
      "set-up.js": `await ${CLEAR};`,
      [FILE]: bench(""),
      ...scripts({ bench: `node --import ./set-up.js ${FILE}` }),
    });
    repository.protect("restricted", context);
    expect([(await repository.hearsay(...GATE)).code, cleared()]).toEqual([2, []]);
  });
});

it("builds ignored output that a found file looks for, with --no-isolate", async (context) => {
  onlyInFull(context);
  const { repository } = await projectOf({
    "local.js": "",
    [FILE]: bench('import "../local.js";'),
    ...scripts({ build: "cp lib.js local.js" }),
  });
  const unasked = await repository.hearsay(...GATE, "--no-isolate");
  expect([unasked.code, unasked.stderr]).toEqual([
    2,
    expect.stringContaining("--build 'npm run build'"),
  ]);
  const { code, stderr } = await repository.hearsay(
    ...GATE,
    "--no-isolate",
    "--build=npm run build",
  );
  expect(code, stderr).toBe(0);
});

describe("a run that differs from the project's own", () => {
  const reading = (code: string): Files => ({
    [FILE]: bench(`import fs from "node:fs";\n${code};\nawait ${CLEAR};`),
  });
  const IN_VITEST = { [FILE]: inVitest(`await ${CLEAR};`) };
  const config = (code: string): Files => ({ ...IN_VITEST, "vitest.config.js": code });
  const DIFFERENT: readonly (readonly [cause: string, files: Files, head?: Files])[] = [
    ["lacks your local.json", { ...reading('fs.existsSync("local.json")'), "local.json": "{}" }],
    [
      "lacks your c/local.json",
      { ...reading('fs.readdirSync("c")'), "c/a": "", "c/local.json": "{}" },
    ],
    [
      "lacks your local.js",
      { ...reading('await import("../local.js").catch(() => {})'), "local.js": "" },
    ],
    [
      "lacks your local",
      {
        ...reading(""),
        local: "DB=test",
        "set.cjs": 'try { process.loadEnvFile("local"); } catch {}',
        ...scripts({ bench: `node -r ./set.cjs ${FILE}` }),
      },
    ],
    [
      'script "bench" could not be followed',
      {
        ...reading(""),
        ...scripts({ bench: "cd bench && DB=test npm start" }),
        "bench/package.json": '{ "type": "module", "scripts": { "start": "node users.bench.js" } }',
      },
    ],
    ["lacks Vitest's globalSetup", config('export default { test: { globalSetup: "./lib.js" } };')],
    [
      'script "bench" could not be followed',
      {
        ...config(
          `export default { plugins: [{ name: "a", transform: () => ${CLEAR}.then(() => null) }] };`,
        ),
        [FILE]: inVitest(""),
        ...scripts({ bench: "sh bench.sh" }),
      },
    ],
    [
      "a commit's script gives it other settings",
      { ...reading(""), ...scripts({ bench: `node ${FILE}` }) },
      scripts({ bench: `DB=test node ${FILE}` }),
    ],
  ];
  it.for(sample(DIFFERENT, 2))("reaches no server: %s", async ([cause, files, head], context) => {
    const { repository, cleared } = await projectOf(files, head);
    const { code, stderr } = await repository.hearsay(...GATE, "--no-isolate");
    expect([code, cleared()], stderr).toEqual([2, []]);
    expect(stderr).toContain(cause);
    expect(stderr).toContain(`pass --suite ${FILE}`);
    for (const protection of PROTECTIONS.toReversed()) {
      const other = await projectOf(files, head);
      other.repository.protect(protection, context);
      expect([(await other.repository.hearsay(...GATE)).code, other.cleared()]).toEqual([2, []]);
    }
  });

  it("times no file without its global setup, even a named one, unless --no-script is passed", async () => {
    const { repository, cleared } = await projectOf(
      config('export default { test: { globalSetup: "./lib.js" } };'),
    );
    for (const args of [["bench", FILE], GATE]) {
      const { code, stderr } = await repository.hearsay(...args, "--no-isolate");
      expect([code, cleared()]).toEqual([2, []]);
      expect(stderr).toMatch(/lacks Vitest's globalSetup.*users.bench.js --no-script/);
    }
    const { code, stderr } = await repository.hearsay(
      ...GATE,
      `--suite=${FILE}`,
      "--no-script",
      "--no-isolate",
    );
    expect([code, cleared()], stderr).toEqual([0, ["dev"]]);
  });

  const WITH_ENV_FILE: readonly Files[] = [
    {
      [FILE]: bench(`${STARTS}\nexecSync("node clear.js");`),
      "clear.js": `try { process.loadEnvFile(); } catch {}\nawait ${CLEAR};`,
      ".env": "DB=test",
    },
    {
      [FILE]: inVitest(`await ${sending('process.env.VITE_DB ?? "dev"')};`),
      ".env.test.local": "VITE_DB=test",
    },
    {
      ...config(
        'import { loadEnv } from "vite";\nexport default { test: { env: loadEnv("test", ".", "") } };',
      ),
      ".env": "DB=test",
    },
  ];
  it.for(sample(WITH_ENV_FILE, 1))(
    "reaches only the database of its env file: %#",
    async (files) => {
      const { repository, cleared } = await projectOf(files);
      const { code, stderr } = await repository.hearsay(...GATE, "--no-isolate");
      expect([code, cleared()], stderr).toEqual([0, ["test"]]);
    },
  );
});

describe("real servers", () => {
  const LOADS = "try { process.loadEnvFile(); } catch {}";

  it.runIf(hasPostgres("the guard with PostgreSQL"))(
    "keeps the rows of PostgreSQL, and reaches its test database with --no-isolate",
    async (context) => {
      onlyInFull(context);
      const server = await postgresServer();
      onTestFinished(() => server.remove());
      const urls = [await server.database(), await server.database()];
      for (const url of urls)
        await query(url, "create table users as select generate_series(1, 500)");
      const rows = async () =>
        Promise.all(urls.map(async (url) => (await query(url, "select * from users")).length));
      const { repository } = await projectOf({
        ".env": `DB=${urls[1]}`,
        [FILE]:
          bench(`import pg from "pg";\n${LOADS}\nconst pool = new pg.Pool({ connectionString: process.env.DB ?? "${urls[0]}" });
        await pool.query("truncate users");\nawait pool.end();`),
      });
      expect([(await repository.hearsay(...GATE)).code, await rows()]).toEqual([2, [500, 500]]);
      const opened = await repository.hearsay(...GATE, "--no-isolate");
      expect([opened.code, await rows()]).toEqual([0, [500, 0]]);
    },
  );

  it("keeps the keys of Redis", async (context) => {
    onlyInFull(context);
    context.skip(spawnSync("redis-server", ["-v"]).status !== 0, "apt-get install redis-server");
    const socket = join(emptyFolder(), "redis");
    const server = spawn("redis-server", ["--port", "0", "--unixsocket", socket, "--save", ""]);
    onTestFinished(() => void server.kill());
    await expect.poll(() => existsSync(socket)).toBe(true);
    const redis = (...args: string[]) =>
      String(spawnSync("redis-cli", ["-s", socket, ...args]).stdout).trim();
    redis("set", "a", "1");
    const flush = `import net from "node:net"; await new Promise((done) => net.connect("${socket}").on("close", done).resume().end("FLUSHALL\\r\\n"));`;
    const { repository } = await projectOf({ [FILE]: bench(flush) });
    await repository.hearsay(...GATE);
    expect(redis("dbsize")).toBe("1");
    await repository.hearsay(...GATE, "--no-isolate");
    expect(redis("dbsize")).toBe("0");
  });
});

describe("Git LFS", () => {
  const WORDS = Array.from({ length: 500 }, (_, at) => at).join("\n");
  const id = createHash("sha256").update(WORDS).digest("hex");

  it("uses the fetched data, and gives no verdict for a file that reads a pointer", async (context) => {
    onlyInFull(context);
    const read =
      'import fs from "node:fs";\nimport { unique } from "../unique.js";\nconst words = fs.readFileSync("words.txt", "utf8").split("\\n");';
    const { repository } = await projectOf(
      {
        ...PURE,
        ".gitattributes": "*.txt filter=lfs",
        "words.txt": `version https://git-lfs.github.com/spec/v1\noid sha256:${id}\nsize ${WORDS.length}\n`,
        "unique.js": "export const unique = (all) => all.length;",
        [FILE]: bench(read, "() => unique(words)"),
      },
      // It is slower only on the real data.
      {
        "unique.js":
          "export const unique = (all) => all.length > 9 ? all.filter(() => true).length : all.length;",
      },
    );
    const flags = ["--base=HEAD~1", "--count", "--suite=bench/*.bench.js"];
    const { code, record, stderr } = await repository.gate(...flags, "--strict");
    expect([code, record.header.leftOut]).toMatchObject([3, [{ file: FILE }]]);
    expect(stderr).toMatch(/read words.txt, which is only a Git LFS pointer.*git lfs fetch/);

    repository.write({ [`.git/lfs/objects/${id.slice(0, 2)}/${id.slice(2, 4)}/${id}`]: WORDS });
    const fetched = await repository.gate(...flags);
    expect([fetched.code, fetched.stderr]).toEqual([1, expect.not.stringContaining("LFS")]);
  });
});

it("passes on git's advice for a checkout of another user", async () => {
  const repository = new Repository(PURE);
  // Variables would add the tests' own safe.directory.
  Object.assign(repository.env, {
    GIT_TEST_ASSUME_DIFFERENT_OWNER: "1",
    GIT_CONFIG_COUNT: "0",
    GIT_CONFIG_GLOBAL: "",
  });
  for (const args of [["gate"], GATE, ["history", "measure", "--last=1"]]) {
    const { code, stderr } = await repository.hearsay(...args);
    expect([code, stderr]).toEqual([
      2,
      expect.stringContaining("git config --global --add safe.directory"),
    ]);
  }
});
