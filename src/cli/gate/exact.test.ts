/**
 * Tests which exact rows the flags select. A size that the user named or limited is never ignored
 * silently.
 */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { TimingRow } from "../../records/timing/record.js";
import { packageRoot } from "../../shared/artifacts.js";
import { exactRows, type ExactFlags } from "./exact.js";
import { listTargets, type Side } from "./targets.js";
import { createContext } from "../frame/context.js";
import { SYSTEM } from "../frame/host.js";
import { stagesOf } from "./stages.js";

/** Two folders with an a.js of 100 and of `bytes` bytes, and no command line. */
function asked(
  flags: Omit<ExactFlags, "floor" | "seed">,
  bytes = 100,
): Promise<readonly TimingRow[]> {
  const [base, head] = [100, bytes].map((length) => {
    const root = mkdtempSync(join(tmpdir(), "hearsay-exact-"));
    onTestFinished(() => rmSync(root, { recursive: true, force: true }));
    writeFileSync(join(root, "a.js"), "1".repeat(length));
    return { root, variant: null, commit: "c" };
  });
  return exactRows(
    stagesOf("gate"),
    { base: base!, head: head! },
    { floor: 2, seed: 1, ...flags },
    createContext(SYSTEM, [], true),
  );
}

it("compares named files together with any bench, but not with other exact rows", async () => {
  const size = ["a.js"];
  expect(await asked({ only: ["random"], size })).toHaveLength(3);
  expect(await asked({ only: ["size/a"], size })).toHaveLength(3);
  await expect(asked({ only: ["size/b"], size })).rejects.toThrow(
    '--only "size/b" matches no benchmark',
  );
});

it("takes a limit in percent, and accepts growth by exactly that much", async () => {
  const flags = { size: ["a.js"], sizeLimit: 5 };
  const states = [105, 106].map(async (bytes) => (await asked(flags, bytes))[0]!.verdict.state);
  expect(await Promise.all(states)).toEqual(["advisory", "regressed"]);
});

it("refuses a limit that applies to no file", async () => {
  const flags = { suite: ["x.bench.js"], sizeLimit: 5 };
  await expect(asked(flags)).rejects.toThrow("--size-limit requires --size FILE");
});

it("times the messages of a program that a commit changed, on the side that has it", async () => {
  const root = mkdtempSync(join(tmpdir(), "hearsay-exact-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const programs = join(packageRoot, "test", "programs");
  const side = (commit: string, files: Readonly<Record<string, string>>): Side => {
    for (const [name, from] of Object.entries(files)) {
      cpSync(join(programs, `${from}.wasm`), join(root, commit, `${name}.wasm`));
    }
    return { root: join(root, commit), variant: null, commit };
  };
  const base = side("a", { same: "node", changed: "node" });
  const head = side("b", { same: "node", changed: "watch", fresh: "watch" });
  const flags = { only: ["protocol/"], floor: 5, suite: [] };
  const printed = await listTargets({ base, head }, flags, null);
  expect(printed.map((one) => [one.id, one.base.suite, one.head.suite])).toEqual([
    ["protocol/changed.wasm/message", "changed.wasm", "changed.wasm"],
    ["protocol/fresh.wasm/message", null, "fresh.wasm"],
  ]);
  // Equal code shows the noise.
  expect(await listTargets({ base, head: base }, flags, null)).toHaveLength(2);
});

it("advises --suite when a build has neither benchmarks nor protocols", async () => {
  await expect(asked({ suite: [], only: ["protocol/"] })).rejects.toThrow("with --suite FILE");
});
