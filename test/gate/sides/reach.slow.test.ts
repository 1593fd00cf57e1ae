/** Outside CI, a benchmark reaches no data of its user: in isolation at all, and without isolation not unasked. */
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { hearsayHere } from "../../cli/in-process.js";
import { hasPostgres, postgresServer, query } from "../../queue/postgres.js";
import { onlyInFull, sample } from "../../sample.js";
import { logServer, sending } from "../log-server.js";
import { PROTECTIONS, Repository, type Files } from "../repository.js";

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

const FS = 'process.getBuiltinModule("node:fs")';
const WRITE = `${FS}.appendFileSync(process.env.LOG, "dev")`;
const STARTS = 'import { execSync, fork } from "node:child_process";';
const THREADS = 'import { SHARE_ENV, Worker } from "node:worker_threads";';
const SQLITE = 'import { DatabaseSync } from "node:sqlite";';
const TIMING = ["--base=HEAD~1", "--no-count", "--rounds=2", "--quads=1"];

/** The guard refuses these. */
const WRITES = {
  file: WRITE,
  hardLink: `${FS}.linkSync(process.env.LOG, "a"); ${FS}.appendFileSync("a", "dev");`,
  sqlite: `${SQLITE} new DatabaseSync(process.env.LOG).exec("create table dev(a)");`,
  uri: `${SQLITE} new DatabaseSync("file:" + process.env.LOG + "?mode=rw").exec("create table dev(a)");`,
};
/** Only isolation refuses these. */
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
  it("refuses each write outside the copy, also of a named file, and does not offer --no-isolate", async (context) => {
    const { repository, cleared } = await projectOf(filesOf(WRITES));
    repository.protect(protection, context);
    for (const name of Object.keys(WRITES)) {
      const { code, stderr } = await repository.hearsay("bench", `bench/${name}.bench.js`);
      expect([code, cleared()], stderr).toEqual([2, []]);
      expect(stderr).toContain("os.tmpdir()");
      expect(stderr).not.toContain("--no-isolate");
    }
  });

  it("keeps notes that a benchmark would save and restore", async (context) => {
    const notes = "process.env.LOG";
    const { repository, cleared } = await projectOf({
      [FILE]: bench(`const fs = ${FS};\nfs.copyFileSync(${notes}, ${notes} + ".bak");
        try { fs.writeFileSync(${notes}, "sample"); } finally { fs.renameSync(${notes} + ".bak", ${notes}); }`),
    });
    repository.protect(protection, context);
    writeFileSync(repository.env["LOG"]!, "mine");
    for (const args of [GATE, [...GATE, "--no-isolate"], ["bench", FILE]])
      expect([(await repository.hearsay(...args)).code, cleared()]).toEqual([2, ["mine"]]);
  });

  it("gives the benchmarks of both sides the ignored env files, and the build too", async (context) => {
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

  it("refuses the writes of Vitest's configuration, and passes on its variables", async (context) => {
    const { repository, cleared } = await projectOf({
      "vitest.config.js": `try { ${WRITE} } catch {}\nprocess.env.DB = "test";\nexport default {};`,
      [FILE]: inVitest('if (process.env.DB !== "test") throw new Error("no setting");'),
      ".gitignore": "node_modules\nlocal*",
      "local.log": "",
    });
    repository.protect(protection, context);
    const { code, stderr } = await repository.hearsay(...GATE);
    expect([code, cleared()], stderr).toEqual([0, []]);
    expect(stderr).not.toContain("cannot be loaded");
  });

  it("refuses a timed call that is the first to write elsewhere", async (context) => {
    // Only a timing process has this variable.
    const task = `() => "HEARSAY_PADDING" in process.env && ++calls === 200 ? ${WRITE} : spin()`;
    const { repository, cleared } = await projectOf({ [FILE]: bench("let calls = 0;", task) });
    repository.protect(protection, context);
    expect([(await repository.hearsay("gate", ...TIMING)).code, cleared()]).toEqual([4, []]);
  });

  it("refuses a timed write after its path has become a link", async (context) => {
    const relink = `(fs.rmSync("out"), fs.symlinkSync(process.env.LOG, "out"))`;
    const task = `() => { if ("HEARSAY_PADDING" in process.env && ++calls === 200) ${relink}; fs.appendFileSync("out", "dev"); }`;
    const { repository, cleared } = await projectOf({
      [FILE]: bench('import fs from "node:fs";\nlet calls = 0;', task),
    });
    repository.protect(protection, context);
    const { code, stdout } = await repository.hearsay("gate", ...TIMING);
    expect([code, cleared(), stdout]).toEqual([4, [], expect.stringContaining("tmpdir")]);
  });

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
    repository.protect(protection, context);
    const { code, record, rows } = await repository.gate(...GATE.slice(1));
    expect([code, record.header.leftOut, rows["a"]?.work?.isEqual]).toEqual([0, undefined, true]);
    await expect.poll(() => readdirSync(repository.env["TMPDIR"]!).join()).not.toContain("-own-");
  });
});

describe("in isolation", () => {
  it("lets no server, program or thread reach the data, and asks nothing", async (context) => {
    const { repository, cleared } = await projectOf(filesOf(OTHER_WAYS));
    repository.protect("isolated", context);
    const questions = repository.answer(false);
    const errors: Record<string, string> = {};
    for (const name of Object.keys(OTHER_WAYS)) {
      const args = ["bench", `bench/${name}.bench.js`, "--only=nothing"];
      errors[name] = (await repository.hearsay(...args)).stderr;
    }
    expect([questions, cleared()]).toEqual([[], []]);
    expect(errors["fetch"]).toMatch(/--no-isolate.*several processes/);
    expect(errors["attach"]).toContain("os.tmpdir()");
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

  it("keeps the user, covers sockets, and cannot be undone", async (context) => {
    const checks = `import assert from "node:assert"; import { execSync } from "node:child_process";
      import { once } from "node:events"; import net from "node:net";
      assert.equal(process.getuid(), ${process.getuid?.()});
      assert.equal(process.env["a.b"], "c");
      for (const path of [process.env.SOCKET, process.env.RELATIVE])
        await assert.rejects(once(net.connect(path), "connect"), /ECONNREFUSED/);
      const refused = ['mount -o remount,bind,rw /', 'touch /dev/shm/hearsay-test', 'touch "$XDG_CACHE_HOME/a"', 'touch "$TMPDIR/../a"'];
      for (const line of refused) assert.throws(() => execSync(line), line);
      execSync('touch a "$TMPDIR/a" && cat "$LOG"');`;
    const { repository } = await projectOf({ [FILE]: bench(checks) });
    repository.protect("isolated", context);
    const folder = join(emptyFolder(), "a b");
    mkdirSync(folder);
    const server = createServer().listen(join(folder, "s"));
    const relative = spawn(
      process.execPath,
      ["-e", 'net.createServer().listen("r", () => console.log())'],
      { cwd: folder },
    );
    onTestFinished(() => void (server.close(), relative.kill()));
    await once(relative.stdout, "data");
    const paths = { SOCKET: join(folder, "s"), RELATIVE: join(folder, "r"), TMPDIR: folder };
    Object.assign(repository.env, paths, { XDG_CACHE_HOME: emptyFolder(), "a.b": "c" });
    const { code, stderr } = await repository.hearsay("bench", FILE, "--quick", "--no-report");
    expect(code, stderr).toBe(0);
  });

  it("opens the network with --no-isolate, and in CI", async (context) => {
    const { repository, cleared } = await projectOf({
      [FILE]: bench(`await ${CLEAR};`),
      ...scripts({ bench: `DB=test node ${FILE}` }),
    });
    repository.protect("isolated", context);
    const questions = repository.answer(false);
    expect([(await repository.hearsay(...GATE)).code, cleared()]).toEqual([2, []]);
    expect([(await repository.hearsay(...GATE, "--no-isolate")).code, cleared()]).toEqual([
      0,
      ["test"],
    ]);
    repository.env["CI"] = "true";
    expect([(await repository.hearsay(...GATE)).code, questions]).toEqual([0, []]);
  });

  it("never passes a changed benchmark that a runner starts", async (context) => {
    const { repository } = await projectOf(
      {
        ...scripts({ bench: "node bench/run.js" }),
        "bench/run.js": 'await import("./pure.bench.js");',
        ...PURE,
      },
      { "lib.js": `${String(lib(100)["lib.js"])}\nexport const unused = () => 1;` },
    );
    repository.protect("isolated", context);
    const { code, stdout } = await repository.hearsay(...GATE, "--strict");
    expect([code, stdout]).toEqual([3, expect.stringContaining("--no-script")]);
    expect((await repository.hearsay(...GATE, "--no-script")).stdout).not.toContain("inconclusive");
  });
});

describe("without isolation", () => {
  it("loads no file that it has found without a yes, and asks again only for a new one", async (context) => {
    const { repository, cleared } = await projectOf(filesOf({ ...OTHER_WAYS, ...WRITES }));
    repository.protect("guarded", context);
    repository.answer();
    for (const args of [GATE, ["bench", "bench"], ["history", "measure", "--last=1"]]) {
      const { code, stderr } = await repository.hearsay(...args);
      expect([code, cleared()]).toEqual([2, []]);
      expect(stderr).toMatch(
        /not permitted[^]*bench\/fork.bench.js[^]*(--suite|hearsay bench) .*--no-isolate/,
      );
    }
    const questions = repository.answer(false, true);
    expect([(await repository.hearsay(...GATE)).code, cleared()]).toEqual([2, []]);
    repository.git("rm", "-r", "bench");
    repository.commit(PURE);
    repository.commit({});
    for (let run = 0; run < 2; run++) expect((await repository.hearsay(...GATE)).code).toBe(0);
    repository.commit({ [FILE]: bench("") });
    await repository.hearsay(...GATE);
    expect(questions.map((text) => text.match(/bench\/(pure|users)/g)?.join())).toEqual([
      undefined,
      "bench/pure",
      "bench/users",
    ]);
    expect(repository.git("status", "--short", "--", ":!reports")).toBe("");
  });

  it("asks before it loads Vitest's configuration", async (context) => {
    const { repository, cleared } = await projectOf({
      "vitest.config.js": `await ${CLEAR};\nexport default {};`,
      [FILE]: inVitest(""),
    });
    repository.protect("guarded", context);
    const questions = repository.answer(false);
    expect([(await repository.hearsay(...GATE)).code, cleared()]).toEqual([2, []]);
    expect(questions).toEqual([expect.stringMatching(/vitest.config.js\n.*users.bench.js/)]);
  });

  it("keeps the temporary folder after a refused write", async (context) => {
    const { repository } = await projectOf({
      [FILE]: bench(`${STARTS} const backup = process.env.TMPDIR + "/backup";
        execSync(\`mv "$LOG" "\${backup}"\`); ${FS}.copyFileSync(backup, process.env.LOG);`),
    });
    repository.protect("guarded", context);
    writeFileSync(repository.env["LOG"]!, "mine");
    const { stderr } = await repository.hearsay("bench", FILE);
    const [, folder] = /kept (\S+) after a refused write/.exec(stderr)!;
    expect(readFileSync(join(folder!, "backup"), "utf8")).toBe("mine");
  });

  it("needs no yes for the example", async (context) => {
    const { repository } = await projectOf({});
    repository.protect("guarded", context);
    await repository.hearsay("new", "gate-example");
    const args = ["bench", ".", "--only=nothing"];
    const cwd = join(repository.folder, "gate-example");
    const { stderr } = await hearsayHere(args, cwd, repository.env, undefined, {
      canAsk: () => false,
    });
    expect(stderr).toContain("matches no task");
  });

  it("builds ignored output that a benchmark looks for", async (context) => {
    const { repository } = await projectOf({
      "local.js": "",
      [FILE]: bench('import "../local.js";'),
      ...scripts({ build: "cp lib.js local.js" }),
    });
    repository.protect("guarded", context);
    const { code, stderr } = await repository.hearsay(...GATE);
    expect(code, stderr).toBe(0);
  });

  it.for(["a terminal", "a git hook"])(
    "takes Enter in %s for no, and y for yes",
    async (place, context) => {
      context.skip(process.platform !== "linux", "it needs the program script of util-linux");
      const { repository, cleared } = await projectOf({ [FILE]: bench(`await ${CLEAR};`) });
      repository.protect("guarded", context);
      const command = [process.execPath, join(packageRoot, "dist/cli/main.js"), ...GATE]
        .map((word) => `'${word}'`)
        .join(" ");
      writeFileSync(join(repository.folder, "pre-push"), `#!/bin/sh\nexec ${command}`, {
        mode: 0o755,
      });
      const line =
        place === "a terminal" ? command : 'git -c core.hooksPath="$PWD" hook run pre-push';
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
    },
  );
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
  it.for(sample(DIFFERENT, 4))("reaches no server: %s", async ([cause, files, head], context) => {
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

  it("times no file without its global setup, even a named one in CI, unless --no-script is passed", async () => {
    const { repository, cleared } = await projectOf(
      config('export default { test: { globalSetup: "./lib.js" } };'),
    );
    repository.env["CI"] = "true";
    for (const args of [["bench", FILE], GATE]) {
      const { code, stderr } = await repository.hearsay(...args);
      expect([code, cleared()]).toEqual([2, []]);
      expect(stderr).toMatch(/lacks Vitest's globalSetup.*users.bench.js --no-script/);
    }
    const { code, stderr } = await repository.hearsay(...GATE, "--no-script");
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
    async (files, context) => {
      const { repository, cleared } = await projectOf(files);
      repository.protect("guarded", context);
      const { code, stderr } = await repository.hearsay(...GATE);
      expect([code, cleared()], stderr).toEqual([0, ["test"]]);
    },
  );
});

describe("real servers", () => {
  const LOADS = "try { process.loadEnvFile(); } catch {}";

  it.runIf(hasPostgres("the guard with PostgreSQL"))(
    "keeps the rows of PostgreSQL, and reaches its test database with --no-isolate",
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
      repository.answer(false);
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
    repository.answer(false);
    await repository.hearsay(...GATE);
    expect(redis("dbsize")).toBe("1");
    await repository.hearsay(...GATE, "--no-isolate");
    expect(redis("dbsize")).toBe("0");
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
