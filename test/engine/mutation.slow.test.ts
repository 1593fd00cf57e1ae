/**
 * Proof that the differential law can fail: with one operator swapped in the TypeScript backend,
 * the digests differ.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { artifact, packageRoot } from "../../src/shared/artifacts.js";
import { resetControl } from "../../src/simulator/engine/control.js";
import { executeTrial } from "../../src/simulator/engine/trial.js";
import { findSteps } from "../../src/kernels/backend/backend.js";
import type { Kernels } from "../../src/kernels/functions.js";
import { inlineExecutor, settingsOf } from "../../bench/inline-trial.js";

const OPTIONS = { protocol: "push-pull", nodes: 3001, observe: true, digestEachRound: true };

describe("a mutant of one backend", () => {
  it("is caught by unequal digests", async () => {
    const executor = await inlineExecutor("wasm", OPTIONS);
    const { digests: whole, origin } = executor.runTrial(11);
    const source = readFileSync(artifact("backend-ts.js"), "utf8");
    // The bundler numbers names that are in several modules.
    const original = /since\(c, node\) <= (round\d* \+ TIME_OFFSET\d*)/g;
    expect(source.match(original)?.length).toBe(1);
    for (const [name, text] of [
      ["unchanged", source],
      ["swapped", source.replaceAll(original, "since(c, node) < $1")],
    ] as const) {
      const file = join(packageRoot, "dist", `mutant-${process.pid}-${name}.js`);
      writeFileSync(file, text);
      try {
        const exports = (await import(pathToFileURL(file).href)) as Kernels & {
          bindMemory(buffer: ArrayBufferLike): void;
        };
        exports.bindMemory(executor.memory.buffer);
        resetControl(executor.memory.buffer, executor.plan.fields.control!.at);
        const steps = (symbol: string): ReturnType<typeof findSteps> =>
          findSteps(exports as unknown as Record<string, unknown>, symbol);
        const backend = { name: "ts" as const, kernels: exports, steps };
        const task = {
          plan: executor.plan,
          seed: 11,
          origin,
          reachable: OPTIONS.nodes,
          worker: 0,
          digestEachRound: true,
          now: () => 0,
        };
        const { digests } = executeTrial(
          task,
          settingsOf(OPTIONS).protocol,
          backend,
          executor.memory,
        );
        if (name === "unchanged") expect(digests).toEqual(whole);
        else expect(digests).not.toEqual(whole);
      } finally {
        rmSync(file);
      }
    }
  });
});
