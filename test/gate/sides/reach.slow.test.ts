/** Outside CI, a benchmark file that hearsay has found reaches no data unasked, and a harmless one gets no question. */
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { hasPostgres, postgresServer, query } from "../../queue/postgres.js";
import { onlyInFull, sample } from "../../sample.js";
import { logServer, sending } from "../log-server.js";
import { Repository, type Files } from "../repository.js";

const FILE = "bench/users.bench.js";
const GATE = ["gate", "--base=HEAD~1", "--count", "--no-report"];
const CLEAR = sending('process.env.DB ?? "dev"');

const bench = (setUp: string, task = "() => [1].join()"): string =>
  `import { Bench } from "tinybench";\nimport { spin } from "../lib.js";\n${setUp}\nnew Bench().add("a", ${task});`;
const inVitest = (setUp: string): string =>
  `import { test } from "vitest";\n${setUp}\ntest("a", ({ bench }) => bench("a", () => [1].join()).run());`;
const scripts = (all: object): Files => ({
  "package.json": JSON.stringify({ type: "module", scripts: all }),
});
const lib = (passes: number): Files => ({
  "lib.js": `export function spin() { let n = 0; for (let i = 0; i < ${passes}; i++) n += i; return n > 0; }`,
});
const PURE = { "bench/pure.bench.js": bench("", "() => spin()") };

/** Two commits, a server that logs the databases which are cleared, and a home folder outside the temporary one. */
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
  });
  return { repository, cleared: () => [...new Set(readFileSync(log, "utf8").match(/.+/g))] };
}

function uses(files: Files, name: string): boolean {
  return Object.values(files).some((text) => String(text).includes(`from "${name}`));
}

describe("in a terminal", () => {
  it("asks once, leaves the file out after no, and runs it after yes", async () => {
    const { repository, cleared } = await projectOf({
      ...PURE,
      ".env": "DB=test",
      [FILE]: bench(`try { process.loadEnvFile(); } catch {}\nawait ${CLEAR};`),
    });
    const questions = repository.answer(false);
    const refused = await repository.gate(...GATE.slice(1));
    expect([refused.code, questions.length, cleared()]).toEqual([0, 1, []]);
    expect(refused.stderr).toMatch(
      /users.bench.js" is about to connect to 127.*\n.*lacks your \.env/,
    );
    expect(refused.record.header.leftOut).toMatchObject([{ file: FILE }]);
    expect(refused.record.header.chosen?.suites).toEqual(["bench/pure.bench.js"]);

    repository.answer(true);
    const { code, record } = await repository.gate(...GATE.slice(1));
    expect([code, record.header.leftOut, cleared()]).toEqual([0, undefined, ["dev"]]);
  });

  it("asks again after a yes, if the file then misses a setting", async () => {
    const setUp = `process.getBuiltinModule("node:child_process").execSync("node --version");
      try { process.loadEnvFile("local"); } catch {}\nawait ${CLEAR};`;
    const { repository, cleared } = await projectOf({ local: "DB=test", [FILE]: bench(setUp) });
    const questions = repository.answer(true, false);
    const { code, stderr } = await repository.hearsay(...GATE);
    expect([code, questions.length, cleared()]).toEqual([2, 2, []]);
    expect(stderr).toMatch(
      /about to start the program node[^]*has begun to start.*\n.*lacks your local/,
    );
  });

  it("does not take a yes to a driver for a yes to its lacking setting", async () => {
    const setUp = `try { process.dlopen({}, "libsql.node"); } catch {}
      try { process.loadEnvFile(); } catch {}`;
    const { repository } = await projectOf({ ".env": "DB=test", [FILE]: bench(setUp) });
    const questions = repository.answer(true, false);
    const { code, stderr } = await repository.hearsay(...GATE);
    expect([code, questions.length]).toEqual([2, 2]);
    expect(stderr).toMatch(/about to load.*\n.*this shell[^]*has begun to load.*\n.*your \.env/);
    repository.answer(true);
    expect((await repository.hearsay(...GATE)).code).toBe(0);
  });

  const WRITE = 'process.getBuiltinModule("node:fs").appendFileSync(process.env.LOG, "dev")';
  const STARTS = 'import { execSync, fork } from "node:child_process";';
  it("stops each way to the data, also if the file catches errors", async () => {
    const ways = {
      retries: [`for (;;) try { await ${CLEAR}; break; } catch {}`, "connect to 127.0.0.1"],
      fetch: ['await fetch("http://127.0.0.1:" + process.env.LOG_PORT);', "connect to 127.0.0.1"],
      file: [WRITE, "write to "],
      shell: [`${STARTS} execSync("git status; node clear.js");`, "start the program node"],
      fork: [`${STARTS} fork("clear.js");`, "start the program node"],
      thread: [
        'import { Worker } from "node:worker_threads"; new Worker("./clear.js");',
        "connect to 127.0.0.1",
      ],
      unwatchedThread: [
        'import { SHARE_ENV, Worker } from "node:worker_threads"; new Worker("./clear.js", { env: SHARE_ENV });',
        "start a thread",
      ],
      datagram: [
        'import dgram from "node:dgram"; dgram.createSocket("udp4").send("a", +process.env.LOG_PORT, "127.0.0.1");',
        "send to 127.0.0.1",
      ],
      sqlite: [
        'import { DatabaseSync } from "node:sqlite"; new DatabaseSync(process.env.LOG);',
        "write to ",
      ],
      driver: ['process.dlopen({}, "node_modules/a/libquery_engine.so.node");', "load a native"],
    };
    const files = Object.entries(ways).map(
      ([name, [code]]) => [`bench/${name}.bench.js`, bench(code!)] as const,
    );
    const { repository, cleared } = await projectOf({
      ...Object.fromEntries(files),
      "clear.js": `await ${CLEAR};`,
    });
    repository.answer(false);
    const { code, stderr } = await repository.hearsay("bench", "bench", "--quick");
    expect([code, cleared()]).toEqual([2, []]);
    for (const [name, [, action]] of Object.entries(ways))
      expect(stderr).toContain(`"bench/${name}.bench.js" is about to ${action}`);
    expect(stderr).toContain("run hearsay bench bench/fork.bench.js");
  });

  const TIMING = ["--base=HEAD~1", "--no-count", "--rounds=2", "--quads=1"];
  // Only a timing process has this variable.
  const late = (action: string): Files => ({
    [FILE]: bench(
      "let calls = 0;",
      `() => "HEARSAY_PADDING" in process.env && ++calls === 20000 ? ${action} : spin()`,
    ),
  });

  it("stops a timed call that is the first to write elsewhere, and keeps no record of it", async () => {
    const { repository, cleared } = await projectOf(late(WRITE));
    const questions = repository.answer(false);
    const { code } = await repository.hearsay("gate", ...TIMING);
    expect([code, questions.length, cleared()]).toEqual([2, 1, []]);
    expect(readdirSync(join(repository.folder, "reports"))).toEqual([]);
  });

  it("checks a timed write again after its path has become a link", async () => {
    const relink = `(fs.rmSync("../out"), fs.symlinkSync(process.env.LOG, "../out"))`;
    const task = `() => { if ("HEARSAY_PADDING" in process.env && ++calls === 200) ${relink}; fs.appendFileSync("../out", "dev"); }`;
    const { repository, cleared } = await projectOf({
      [FILE]: bench('import fs from "node:fs";\nlet calls = 0;', task),
    });
    const { code, stdout } = await repository.hearsay("gate", ...TIMING);
    expect([code, cleared(), stdout]).toEqual([4, [], expect.stringContaining("blocked")]);
  });

  it("measures the other files after a timed call was stopped", async (context) => {
    onlyInFull(context);
    const { repository, cleared } = await projectOf({ ...PURE, ...late(CLEAR) });
    repository.answer(false);
    const { code, record } = await repository.gate(...TIMING);
    expect([code, cleared(), record.header.leftOut]).toMatchObject([0, [], [{ file: FILE }]]);
    const ids = record.rows.filter(({ scope }) => scope !== "canary").map(({ id }) => id);
    expect(ids).toEqual(["bench/pure/a"]);
  });

  it("asks about a file of which only the base reaches out, once for a whole history", async () => {
    const { repository, cleared } = await projectOf(
      { ...PURE, [FILE]: bench('import "../db.js";'), "db.js": `await ${CLEAR};` },
      { "db.js": "" },
    );
    const questions = repository.answer(false);
    const { code, stderr } = await repository.hearsay(
      "history",
      "measure",
      "--last=2",
      "--count",
      "--no-report",
    );
    expect([code, questions.length, cleared()], stderr).toEqual([0, 1, []]);
  });

  it("asks nothing about a file that keeps to itself", async () => {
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
      "bench/b.bench.js": inVitest(""),
      ".env": "DB=test",
      "vitest.config.js": 'export default { test: { globalSetup: "./lib.js" } };',
      ...scripts({ bench: "sh bench.sh" }),
    });
    const questions = repository.answer(false);
    const { code, record } = await repository.gate(...GATE.slice(1));
    expect([code, questions, record.header.leftOut]).toEqual([0, [], undefined]);
  });

  it("takes Enter in a real terminal for no, and y for yes", async (context) => {
    context.skip(process.platform !== "linux", "it needs the program script of util-linux");
    const { repository, cleared } = await projectOf({ [FILE]: bench(`await ${CLEAR};`) });
    const line = [process.execPath, join(packageRoot, "dist/cli/main.js"), ...GATE]
      .map((word) => `'${word}'`)
      .join(" ");
    const codeAfter = async (keys: string): Promise<unknown> => {
      const env = { ...process.env, ...repository.env };
      const terminal = spawn("script", ["-qec", line, "/dev/null"], {
        cwd: repository.folder,
        env,
      });
      // A line that is typed before the question is no answer.
      terminal.stdin.write("y\n");
      terminal.stdout.on(
        "data",
        (text) => String(text).includes("[y/N]") && terminal.stdin.write(keys),
      );
      return (await once(terminal, "exit"))[0];
    };
    expect([await codeAfter("\n"), await codeAfter("\x03"), cleared()]).toEqual([2, 130, []]);
    expect([await codeAfter("y\n"), cleared()]).toEqual([0, ["dev"]]);
  });
});

describe("without a terminal", () => {
  it("goes on with one warning, and with none in CI or with --suite", async () => {
    const { repository, cleared } = await projectOf({
      [FILE]: bench(`await ${CLEAR};`),
      ...scripts({ bench: `DB=test node ${FILE}` }),
    });
    const warningsOf = async (...flags: string[]) => {
      const { code, stderr } = await repository.hearsay(...GATE, ...flags);
      return [code, stderr.split("goes on to connect to 127.0.0.1").length - 1];
    };
    expect([await warningsOf(), await warningsOf(`--suite=${FILE}`)]).toEqual([
      [0, 1],
      [0, 0],
    ]);
    repository.env["CI"] = "true";
    expect([await warningsOf(), cleared()]).toEqual([[0, 0], ["test"]]);
  });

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
      "lacks your .env",
      {
        ...reading(""),
        ".env": "DB=test",
        "set.cjs": "try { process.loadEnvFile(); } catch {}",
        ...scripts({ bench: `node -r ./set.cjs ${FILE}` }),
      },
    ],
    [
      "lacks your .env",
      {
        [FILE]: bench('import { execSync } from "node:child_process";\nexecSync("node clear.js");'),
        "clear.js": `try { process.loadEnvFile(); } catch {}\nawait ${CLEAR};`,
        ".env": "DB=test",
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
    ["lacks your .env.test.local", { ...IN_VITEST, ".env.test.local": "VITE_DB=test" }],
    [
      "lacks your .env",
      {
        ...config(
          'import { loadEnv } from "vite";\nexport default { test: { env: loadEnv("test", ".", "") } };',
        ),
        ".env": "DB=test",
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
      "none of your scripts",
      { ...reading(""), ...PURE, ...scripts({ bench: "node bench/pure.bench.js" }) },
    ],
    [
      "a commit's script gives it other settings",
      { ...reading(""), ...scripts({ bench: `node ${FILE}` }) },
      scripts({ bench: `DB=test node ${FILE}` }),
    ],
  ];
  it.for(sample(DIFFERENT, 4))("stops a run that differs: %s", async ([cause, files, head]) => {
    const { repository, cleared } = await projectOf(files, head);
    const { code, stderr } = await repository.hearsay(...GATE);
    expect([code, cleared()], stderr).toEqual(["bench/pure.bench.js" in files ? 0 : 2, []]);
    expect(stderr).toContain(cause);
    expect(stderr).toContain(`pass --suite ${FILE}`);
  });
});

describe("real servers", () => {
  const LOADS = "try { process.loadEnvFile(); } catch {}";

  it.runIf(hasPostgres("the guard with PostgreSQL"))(
    "keeps the rows of PostgreSQL, until the advice is followed",
    async () => {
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
      repository.env["DB"] = urls[1]!;
      expect([(await repository.hearsay(...GATE, `--suite=${FILE}`)).code, await rows()]).toEqual([
        0,
        [500, 0],
      ]);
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
    for (const [answer, keys] of [
      [false, "1"],
      [true, "0"],
    ] as const) {
      repository.answer(answer);
      await repository.hearsay(...GATE);
      expect(redis("dbsize")).toBe(keys);
    }
  });
});

describe("Git LFS", () => {
  const WORDS = Array.from({ length: 500 }, (_, at) => at).join("\n");
  const id = createHash("sha256").update(WORDS).digest("hex");

  it("uses the fetched data, and gives no verdict for a file that reads a pointer", async () => {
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
    repository.env["CI"] = "true";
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
