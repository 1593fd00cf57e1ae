import { readdirSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { quickStartEnv } from "../../../src/harness/tasks/processes/quick-start.js";
import { VariantProcess } from "../../../src/harness/tasks/processes/variant-process.js";
import { projectWith } from "../project.js";

const BENCH = `import { test } from "vitest";
import { once } from "node:events";
import { flushCompileCache } from "node:module";
import { Worker } from "node:worker_threads";
flushCompileCache();
gc();
await once(new Worker("gc()", { eval: true }), "exit");
const input = Math.random();
test("t", ({ bench }) => bench("x", { digest: (result) => result }, () => input).run());`;

test("a timing process has gc and its seed, and cannot add a benchmark to the cache of bytecode", async () => {
  vi.stubEnv("NODE_COMPILE_CACHE", undefined);
  onTestFinished(() => void vi.unstubAllEnvs());
  const root = projectWith(["vitest"], {
    "a.bench.js": BENCH,
    "b.bench.js": BENCH,
    "c.bench.js": BENCH,
  });
  const run = async (name: string, seed: number) => {
    const source = {
      root,
      suite: `${name}.bench.js`,
      bench: `${name}/t`,
      variant: "x",
      smallest: false,
    };
    const child = new VariantProcess({ source, seed });
    const { digest } = await child.ask({ ask: "prepare", source }).finally(() => child.close());
    return {
      digest,
      cached: readdirSync(quickStartEnv()["HEARSAY_BYTECODE"]!, { recursive: true }).length,
    };
  };
  const first = await run("a", 1);
  expect(first.cached).toBeGreaterThan(10);
  expect(await run("b", 1)).toEqual(first);
  expect((await run("c", 2)).digest).not.toBe(first.digest);
});
