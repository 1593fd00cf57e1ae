/** A build gets the env files, and under namespaces only its writes to the commit's folder last. */
import fs from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { wantProtection } from "../../../src/harness/project/protection.js";
import { NeedsCommand } from "../../../src/harness/sides/commits/build-step.js";
import { buildCommit, type Recipe } from "../../../src/harness/sides/commits/checkout.js";
import { LONG_COPY } from "../../../src/harness/sides/copies/copying.js";
import { CopyStore } from "../../../src/harness/sides/copies/store.js";
import { flushCleanup } from "../../../src/shared/cleanup.js";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { needsIsolation, Repository, withoutNamespaces } from "../repository.js";

const SECRET = "k3y-of-the-user";
const ASKED = { build: "node build.js", buildFlag: "node build.js" };
const USUAL_LONG_COPY = { ...LONG_COPY };

beforeEach(() => {
  for (const name of ["HOME", "XDG_CACHE_HOME", "TMPDIR"]) vi.stubEnv(name, emptyFolder());
  wantProtection("isolated");
});
afterEach(() => {
  Object.assign(LONG_COPY, USUAL_LONG_COPY);
  vi.unstubAllEnvs();
  wantProtection("isolated");
});

/** A project whose build script is this code, and whose home folder has a site. */
function projectWith(code: string, env = "") {
  const repository = new Repository({
    ".gitignore": "node_modules\n.env",
    "build.js": `import fs from "node:fs";\nif (fs.existsSync(".env")) process.loadEnvFile();\n${code}`,
  });
  repository.write({ ".env": env });
  const page = join(process.env["HOME"]!, "site", "index.html");
  fs.mkdirSync(join(page, ".."), { recursive: true });
  fs.writeFileSync(page, "precious");
  /** @returns the names in the commit's folder */
  const build = async (recipe: Recipe = ASKED): Promise<string[]> => {
    const built = await buildCommit(repository.folder, "HEAD", recipe);
    const names = fs.readdirSync(built.root);
    await built.remove();
    return names;
  };
  return { repository, build, page };
}

const REPLACE_SITE = `const site = process.env.SITE ?? process.env.HOME + "/site";
  fs.rmSync(site, { recursive: true, force: true });
  fs.mkdirSync(site);`;

it("writes where the env file says, also without namespaces", async () => {
  for (const [name, value] of Object.entries(withoutNamespaces())) vi.stubEnv(name, value);
  const { build, page } = projectWith(REPLACE_SITE, "SITE=preview");
  expect(await build()).toContain("preview");
  expect(fs.readFileSync(page, "utf8")).toBe("precious");
});

const ASIDE = `const page = process.env.HOME + "/site/index.html";
  const back = () => fs.renameSync(page + ".bak", page);
  process.on("SIGINT", () => { back(); process.exit(1); });
  fs.copyFileSync(page, page + ".bak");
  fs.writeFileSync(page, "sample");`;

it("runs one at a time if it is not confined", async () => {
  wantProtection("one at a time");
  const { build, page } = projectWith(`${ASIDE} setTimeout(back, 1000);`);
  await Promise.all([build(), build()]);
  expect(fs.readFileSync(page, "utf8")).toBe("precious");
});

it("can clean up after Ctrl-C if it is not confined", async () => {
  wantProtection("one at a time");
  const { repository, page } = projectWith(`${ASIDE} setTimeout(back, 60_000);`);
  const interrupt = new AbortController();
  const built = buildCommit(repository.folder, "HEAD", ASKED, interrupt.signal);
  await expect.poll(() => fs.readFileSync(page, "utf8"), { timeout: 60_000 }).toBe("sample");
  interrupt.abort(new Error("interrupted"));
  await expect(built).rejects.toThrow("interrupted");
  expect(fs.readFileSync(page, "utf8")).toBe("precious");
});

it.for(["isolated", "one at a time"] as const)(
  "gets the other ignored files, and leaves the benchmarks only those that it wrote: %s",
  async (wanted) => {
    wantProtection(wanted);
    const { repository, build, page } = projectWith(
      `if (!fs.existsSync(["local", "mine.json"].join("/"))) { ${REPLACE_SITE} }
    if (!fs.existsSync("a.tsbuildinfo")) fs.writeFileSync("new.out", "");`,
    );
    repository.commit({ ".gitignore": "node_modules\n.env\nmine.json\n*.out\n*.tsbuildinfo" });
    repository.write({
      "local/mine.json": "{}",
      "old.out": "",
      "new.out": "",
      "a.tsbuildinfo": "",
    });
    expect((await build()).filter((name) => name.endsWith(".out"))).toEqual(["new.out"]);
    expect(fs.readFileSync(page, "utf8")).toBe("precious");
  },
);

it.for(["isolated", "one at a time"] as const)(
  "gets ignored settings, also from an ignored folder: %s",
  async (wanted) => {
    wantProtection(wanted);
    const settings = { "config/local.json": "one", ".local/build": "two", ".apprc": "three" };
    const { repository, build } = projectWith(
      `for (const file of ${JSON.stringify(Object.keys(settings))}) fs.writeFileSync(fs.readFileSync(file, "utf8"), "");
    if (fs.existsSync("dist")) throw new Error("it got old output");`,
    );
    repository.commit({
      ".gitignore": ".env\nlocal.json\n.local\n.apprc\ndist",
      "config/default.json": "",
    });
    repository.write({ ...settings, "dist/config.js": "" });
    const names = await build();
    expect(names).toEqual(expect.arrayContaining(Object.values(settings)));
    expect(names.filter((name) => name === ".local" || name === ".apprc")).toEqual([]);
  },
);

it("is on a branch of its own, whose name a script may put into a path", async () => {
  wantProtection("one at a time");
  const { build, page } = projectWith(`import { execSync } from "node:child_process";
    const branch = execSync("git branch --show-current", { encoding: "utf8" }).trim();
    fs.rmSync(process.env.HOME + "/site/" + branch, { recursive: true, force: true });
    fs.writeFileSync("on-" + branch, "");`);
  expect(await build()).toContain("on-hearsay-copy");
  expect(fs.readFileSync(page, "utf8")).toBe("precious");
});

const ROTATE = `const site = process.env.HOME + "/site";
  fs.rmSync(site + ".old", { recursive: true, force: true });
  fs.renameSync(site, site + ".old");
  fs.mkdirSync(site);`;

it.for([{ flags: [] }, { flags: ["--no-isolate"] }])(
  "does not run unasked if it is not confined, since its second run may replace a backup: %j",
  async ({ flags }) => {
    const { repository, page } = projectWith(ROTATE);
    repository.commit({
      "package.json": JSON.stringify({ type: "module", scripts: { build: "node build.js" } }),
      "a.bench.js": 'import "tinybench"; import "./dist/lib.js";',
    });
    repository.commit({ "README.md": "" });
    if (flags.length === 0) Object.assign(repository.env, withoutNamespaces());
    const { code, stderr } = await repository.hearsay("gate", "--base=HEAD~1", ...flags);
    expect([code, stderr.replaceAll(/\s+/g, " ")]).toEqual([
      2,
      expect.stringMatching(/no build.*overwrite a backup.*--build 'npm run build'/),
    ]);
    expect(fs.readFileSync(page, "utf8")).toBe("precious");
  },
);

it("loses its other writes under namespaces, and has the network only as --build", async (context) => {
  needsIsolation(context);
  const answer = vi.fn<RequestListener>((_, reply) => reply.end("fetched"));
  const server = createServer(answer).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { repository, build, page } = projectWith(`${REPLACE_SITE}
    fs.writeFileSync(process.env.ORIGINAL + "/build.js", "");
    fs.writeFileSync(await (await fetch("${url}")).text(), "");`);
  repository.write({ ".env": `ORIGINAL=${repository.folder}` });
  await expect(build({ build: ASKED.build })).rejects.toBeInstanceOf(NeedsCommand);
  expect(answer).not.toHaveBeenCalled();
  expect(await build()).toContain("fetched");
  expect(fs.readFileSync(page, "utf8")).toBe("precious");
  expect(repository.git("status", "--porcelain")).toBe("");
});

it("is told of --no-isolate for a refused write, unless a variable names that folder as a cache", async (context) => {
  needsIsolation(context);
  const cache = join(packageRoot, "node_modules", ".cache");
  fs.mkdirSync(cache, { recursive: true });
  const outside = fs.mkdtempSync(join(cache, "outside-"));
  onTestFinished(() => fs.rmSync(outside, { recursive: true }));
  if (/^\/(var\/)?tmp\//.test(outside)) context.skip("writes to this checkout are discarded");
  const { build } = projectWith(`fs.writeFileSync(${JSON.stringify(join(outside, "a"))}, "");`);
  await expect(build()).rejects.toThrow(/EROFS.*--no-isolate/);
  vi.stubEnv("TOOL_CACHE", outside);
  await build();
  expect(fs.readdirSync(outside)).toEqual([]);
});

it("blames the network only after a refused connection, whatever the program prints", async (context) => {
  needsIsolation(context);
  const unasked = (code: string) => projectWith(code).build({ build: ASKED.build });
  await expect(unasked("process.exit(1);")).rejects.not.toBeInstanceOf(NeedsCommand);
  // The port is one of the build's private loopback.
  const silent = 'await fetch("http://127.0.0.1:4000").catch(() => process.exit(1));';
  await expect(unasked(silent)).rejects.toBeInstanceOf(NeedsCommand);
});

it("leaves nothing that it wrote in a kept copy", async () => {
  LONG_COPY.files = 0;
  const { repository, build } = projectWith(
    `for (const file of ["out.js", "node_modules/a/changed.js", "node_modules/a/new.js"])
      fs.writeFileSync(file, process.env.KEY);`,
    `KEY=${SECRET}`,
  );
  repository.write({ "node_modules/a/changed.js": "", "node_modules/a/intact.js": "" });
  // A file that has just been written gets no receipt.
  await sleep(30);
  expect(await build()).toContain("out.js");
  flushCleanup();
  const kept = fs
    .readdirSync(new CopyStore().folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile());
  expect(kept.map(({ name }) => name)).toContain("intact.js");
  const texts = kept.map(({ parentPath, name }) => fs.readFileSync(join(parentPath, name), "utf8"));
  expect(texts.join()).not.toContain(SECRET);
});
