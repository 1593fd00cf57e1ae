import { resolve } from "node:path";
import { defineConfig } from "vitest/config";

/**
 * Files of a project without isolation share their process and its modules: half a second less for each. A test that puts
 * something in place of a module belongs to test/.
 */
const project = (name: string, include: string[], isolate: boolean, exclude: string[] = []) => ({
  extends: true as const,
  test: { name, include, exclude, isolate },
});

export default defineConfig({
  test: {
    // They run in the order of their names: what takes longest first, so that no core idles at the end.
    projects: [
      project("commands", ["test/**/*.test.ts"], true, ["test/{published,report}/**"]),
      // They share a browser and its pages.
      project("pages", ["test/report/**/*.test.ts"], false),
      project("published", ["test/published/**/*.test.ts"], false),
      project("units", ["src/**/*.test.ts"], false),
    ],
    setupFiles: ["test/seed.ts"],
    // Commands that tests start take a sixth less time with it.
    env: { NODE_COMPILE_CACHE: resolve("node_modules/.cache/node-compile") },
    testTimeout: 180_000,
    hookTimeout: 60_000,
    // A page is as quick as its machine is quiet.
    expect: { poll: { timeout: 30_000 } },
    pool: "forks",
    // One more than the cores of a small machine: some tests wait for a browser, a database or a measurement.
    maxWorkers: 3,
  },
});
