import { readdirSync, readFileSync } from "node:fs";
import { afterEach, describe, expect, it } from "vitest";
import { VariantProcess } from "../processes/variant-process.js";
import { canShareCore, coresOf, shareCore } from "./cores.js";

const started: VariantProcess[] = [];
afterEach(() => started.splice(0).forEach((side) => side.stop()));

/** Cores that each thread of a process may use; the main thread comes first. */
function coresOfThreads(pid: number): number[][] {
  const threads = readdirSync(`/proc/${pid}/task`).map(Number);
  return threads
    .toSorted((a, b) => a - b)
    .map((thread) => {
      const status = readFileSync(`/proc/${pid}/task/${thread}/status`, "utf8");
      return coresOf(/^Cpus_allowed_list:\s*(\S+)/m.exec(status)![1]!);
    });
}

describe("cores", () => {
  it("are read from the system's lists", () => {
    expect(coresOf("0-2,5")).toEqual([0, 1, 2, 5]);
    expect(coresOf("7")).toEqual([7]);
    expect(coresOf("")).toEqual([]);
  });

  it("are shared by the main threads of both sides, while V8's threads may use all", async (context) => {
    if (!canShareCore()) return context.skip("needs two cores and taskset");
    started.push(new VariantProcess(), new VariantProcess());
    const source = { root: null, bench: "canary/js-integer", variant: "same", smallest: true };
    for (const side of started) await side.ask({ ask: "prepare", source });
    const pids = started.map(({ pid }) => pid);
    for (const choice of [0, 0.999]) {
      await shareCore(pids, choice);
      const [main, ...others] = coresOfThreads(pids[0]!);
      expect(main).toHaveLength(1);
      expect(coresOfThreads(pids[1]!)[0]).toEqual(main);
      expect(others.length).toBeGreaterThan(0);
      for (const cores of others) expect(cores.length).toBeGreaterThan(1);
    }
  });
});
