/** `hearsay/kernels` as users load it: imported in Node and Bun, and bundled for pages without cross-origin isolation. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import type { AddressInfo } from "node:net";
import { basename, join } from "node:path";
import { json } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { buildSync } from "esbuild";
import { expect, it, onTestFinished } from "vitest";
import { browserLaunch } from "../../../src/harness/wasm/engines/browsers.js";
import { isBrowser, type Engine } from "../../../src/harness/wasm/engines/find.js";
import { startEngine } from "../../../src/harness/wasm/engines/process.js";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { ENTRIES } from "../../../tools/build/bundles.ts";
import { emptyFolder } from "../../cli/hearsay.js";
import { ENGINES } from "../engines.js";
import { projectWith } from "../project.js";
import { sample } from "../../sample.js";

const FILES = {
  "work.js": `import * as k from "hearsay/kernels";
    const keys = ["a", "é😀", "é😀\\ud800.".repeat(20), "long".repeat(9000)];
    const ids = (from) => BigUint64Array.from({ length: 50 }, (_, at) => BigInt(from + at));
    const all = ["wasm", "ts"].map((backend) => {
      const filter = new k.BloomFilter({ items: 20, backend });
      new k.BloomFilter({ items: 1e7, backend }); // The memory grows.
      filter.addMany(keys);
      const trees = ["xxh64", "sha256"].map((hash) => {
        const tree = new k.MerkleTree({ leaves: 16, hash, backend });
        tree.build(keys, [1, 2, 3, 4]);
        return [tree.serialise(), k.MerkleTree.load(tree.serialise()).root()];
      });
      return [
        filter.serialise(), k.BloomFilter.load(filter.serialise()).hasMany([...keys, "b"]), trees,
        new k.PeerSampler({ nodes: 20, backend }).round(1),
        k.RECONCILE_METHODS.map((method) => k.reconcile(ids(1), ids(4), { method, backend })),
      ];
    });
    export const text = JSON.stringify(all, (key, value) => /Ms$|^ms$/.test(key) ? 0 : ArrayBuffer.isView(value) ? value.join() : value);`,
  "print.js": 'import { text } from "./work.js"; console.log(text);',
  "worker.js": 'import { text } from "./work.js"; postMessage(text);',
  "page.js": `import { text } from "./work.js";
    const worker = new Worker(new URL("./worker.js", import.meta.url), { type: "module" });
    worker.onmessage = ({ data }) => report({ page: text, worker: data, crossOriginIsolated });`,
  "index.html": `<script>onerror = report = (value) => fetch("/", { method: "POST", body: JSON.stringify(value) });</script>
    <script type="module" src="/page.js"></script>`,
  "bloom.js":
    'import { BloomFilter } from "hearsay/kernels"; console.log(new BloomFilter({ items: 9 }).addUnseen(1));',
  // It drops 3.6 GB of filters. Memory that is reused is not counted twice.
  "drops.js": `import { BloomFilter } from "hearsay/kernels";
    for (let job = 0; job < 300; job++) {
      new BloomFilter({ items: 1e7, falsePositiveRate: 0.01 }).add(job);
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    console.log(process.memoryUsage.rss());`,
  "errors.js": `import { runProtocol } from "hearsay"; import { InputError } from "hearsay/kernels";
    try { await runProtocol("none", {}); } catch (error) { console.log(error instanceof InputError); }`,
  "same.js": `import * as all from "hearsay"; import * as kernels from "hearsay/kernels";
    console.log(Object.keys(kernels).filter((name) => kernels[name] !== all[name]).length);`,
};

function project(): string {
  const cwd = projectWith([], { ...FILES, "dist/index.html": FILES["index.html"] });
  symlinkSync(packageRoot, join(cwd, "node_modules/hearsay"), "junction");
  return cwd;
}

function output(cwd: string, args: readonly string[], program = process.execPath): string {
  return execFileSync(program, args, { cwd, encoding: "utf8", stdio: "pipe", env: {} }).trim();
}

/** Serves a folder to a browser, and returns what its page posts. */
async function postedBy({ engine, program }: Engine, folder: string): Promise<unknown> {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  const server = createServer((request, response) => {
    const isPage = request.url === "/";
    const file = join(folder, isPage ? "index.html" : request.url!);
    response.setHeader("Content-Type", `text/${isPage ? "html" : "javascript"}`);
    if (isPage && request.method === "POST") resolve(json(request));
    else response.end(existsSync(file) ? readFileSync(file) : "");
  });
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const page = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  onTestFinished(startEngine(program, browserLaunch(engine, page, emptyFolder()), resolve));
  return promise;
}

it("exports the same classes as the main entry", () => {
  expect(output(project(), ["same.js"])).toBe("0");
  expect(output(project(), ["errors.js"])).toBe("true");
});

it("has one workspace in all bundles, because the TypeScript kernels are bound to one memory", () => {
  const owners = new Set<string>();
  const files = new Set(
    Object.keys(ENTRIES).map((name) => join(packageRoot, "dist", `${name}.js`)),
  );
  // This loop also visits the files that it adds. Chunks of older builds are not reached.
  for (const file of files) {
    const text = readFileSync(file, "utf8");
    if (text.includes("\n// src/kernels/backend/workspace.ts\n")) owners.add(basename(file));
    for (const [, path] of text.matchAll(
      /"((?:\.\.?\/)+(?:chunks\/)?[\w.-]+-[A-Z\d]{8}\.js|#library-classes)"/g,
    ))
      files.add(createRequire(file).resolve(path!));
  }
  expect([...owners]).toEqual(["library-classes.js"]);
});

it.for(ENGINES.filter(({ engine }) => !isBrowser(engine)))(
  "reuses the memory of dropped filters in $engine",
  ({ program }) => {
    expect(Number(output(project(), ["drops.js"], program))).toBeLessThan(700e6);
  },
);

it("bundles one Bloom filter into 65 KB gzipped, which runs outside the project", () => {
  const outfile = join(emptyFolder(), "bloom.js");
  buildSync({ entryPoints: [join(project(), "bloom.js")], bundle: true, minify: true, outfile });
  expect(gzipSync(readFileSync(outfile)).length).toBeLessThan(65_000);
  expect(output(emptyFolder(), [outfile])).toBe("true");
});

it.each(sample(["esbuild", "vite"], 1))(
  "gives the same bytes in every engine, with %s for browsers",
  async (bundler) => {
    const cwd = project();
    const expected = output(cwd, ["print.js"]);
    expect(expected).toContain('"1,1,1,1,0"');
    if (bundler === "vite")
      output(cwd, [join(packageRoot, "node_modules/vite/bin/vite.js"), "build"]);
    else
      buildSync({
        absWorkingDir: cwd,
        entryPoints: ["page.js", "worker.js"],
        bundle: true,
        format: "esm",
        outdir: "dist",
      });
    for (const engine of ENGINES) {
      if (isBrowser(engine.engine)) {
        const posted = await postedBy(engine, join(cwd, "dist"));
        expect(posted).toEqual({ page: expected, worker: expected, crossOriginIsolated: false });
      } else expect(output(cwd, ["print.js"], engine.program)).toBe(expected);
    }
  },
);
