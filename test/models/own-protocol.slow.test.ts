/**
 * Protocols of users: folders in the portable form, the messages about files that are wrong, and
 * the laws. The compilers are loaded once, and their output is cached in a temporary folder.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";
import { writeProtocol } from "../../src/cli/new/protocol.js";
import { unshared } from "../../src/shared/unshared.js";
import { buildTasks } from "../../src/cli/run/sweep/tasks.js";
import { compileFolder } from "../../src/simulator/compile/folder.js";
import { outsideSubset } from "../../src/simulator/compile/subset.js";
import { moduleImports } from "../../src/kernels/backend/instance.js";
import { behaviourRows } from "../../src/harness/measures/exact/behaviour.js";
import { checkProtocol } from "../../src/optional/hunt/search/mild.js";
import { loadProtocol } from "../../src/runs/own-protocol.js";
import { runProtocol } from "../../src/runs/run-protocol.js";
import { runSweepTasks } from "../../src/runs/sweeps/sweep.js";
import { resolveVariants } from "../../src/simulator/scenario/resolve.js";
import { onlyInFull } from "../sample.js";

let folder = "";
let own = "";

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "hearsay-own-"));
  process.env["XDG_CACHE_HOME"] = join(folder, "cache");
  own = join(folder, "my-gossip");
  copyWritten("my-gossip", own);
});

afterAll(() => {
  delete process.env["XDG_CACHE_HOME"];
  // A process that was killed may still write into it.
  rmSync(folder, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
});

/** A protocol in the portable form, as users wrote it for an earlier release. */
function copyWritten(name: string, to: string): void {
  mkdirSync(to);
  for (const file of ["protocol.ts", "steps.ts"]) {
    cpSync(join(packageRoot, "test/promises/written", name, `${file}.txt`), join(to, file));
  }
}

/** Copies the folder under another name, with `from` replaced in one file. */
function changed(name: string, file: string, from: string, to: string): string {
  const copy = join(folder, name);
  mkdirSync(copy);
  cpSync(own, copy, { recursive: true });
  const text = readFileSync(join(copy, file), "utf8");
  expect(text).toContain(from);
  writeFileSync(join(copy, file), text.replace(from, to));
  return copy;
}

describe("a protocol in the portable form", () => {
  it("informs 10,000 nodes as push-pull does, with equal digests, and is compiled once", async () => {
    const record = await runProtocol(own, { nodes: 10_000, trials: 3 });
    expect(record.agreement.digestsEqual).toBe(true);
    // log3 n + ln ln n (Karp et al. 2000).
    expect(Math.abs(record.arms[0]!.summary["timeTo99"]!.mean! - 10.6)).toBeLessThan(2);
    let compiled = 0;
    const again = await compileFolder(own, () => {
      compiled++;
      return Promise.resolve();
    });
    expect(compiled).toBe(0);
    const module = await WebAssembly.compile(
      unshared(readFileSync(join(again.built!, "hearsay.wasm"))),
    );
    const memory = new WebAssembly.Memory({ initial: 2, maximum: 65_536 });
    const { exports } = await WebAssembly.instantiate(module, moduleImports(memory));
    expect(exports).toHaveProperty("myGossipReceive");
  });

  it("is run by its own module in a sweep", async () => {
    const { id } = await loadProtocol(own);
    const settings = { protocol: id, nodes: [50, 100], trials: 1, backend: "wasm" as const };
    const { variants } = resolveVariants([{ settings, label: (field) => field }]);
    const coverages: (number | null | undefined)[] = [];
    await runSweepTasks(await buildTasks(variants, ""), ({ summary }) => {
      coverages.push(summary["coverage"]?.mean);
    });
    expect(coverages).toEqual([1, 1]);
  });

  it("keeps the general laws and its own, and only durable state survives a restart", async (context) => {
    onlyInFull(context);
    const kept = await checkProtocol(await loadProtocol(own), { seed: 1, cases: 8 });
    expect(kept.cases).toBe(8);
    const law = changed(
      "restarting",
      "protocol.ts",
      "fields: {",
      `never: { hasLost: "a node that knows less than its disk" },
  fields: {
    onDisk: { type: "u8", meaning: "messages", durable: true },
    inMemory: { type: "u8", meaning: "messages" },`,
    );
    const steps = join(law, "steps.ts");
    const text = readFileSync(steps, "utf8")
      .replace("copies, copiesMax", "copies, copiesMax, inMemory, onDisk, setInMemory, setOnDisk")
      .replace(
        "  if (receive",
        "  setOnDisk(c, node, 1);\n  setInMemory(c, node, 1);\n  if (receive",
      );
    const hasLost =
      "export function hasLost(c: u32, node: u32): u32 {\n  return onDisk(c, node) > inMemory(c, node) ? 1 : 0;\n}\n";
    writeFileSync(steps, `${text}\n${hasLost}`);
    const broken =
      /never: a node that knows less than its disk; node \d+ violated this in tick \d+/;
    await expect(checkProtocol(await loadProtocol(law), { seed: 1, cases: 40 })).rejects.toThrow(
      broken,
    );
    const run = { nodes: 500, trials: 1, backend: "wasm" } as const;
    const outage = { from: 5, until: 8, share: 0.5 };
    expect((await runProtocol(law, run)).status).toBe("complete");
    const resumed = { environment: { outages: [{ ...outage, state: "kept" as const }] } };
    expect((await runProtocol(law, { ...run, ...resumed })).status).toBe("complete");
    const lost = { environment: { outages: [{ ...outage, state: "lost" as const }] } };
    // Half of all nodes come back at once: the first of them is named.
    await expect(runProtocol(law, { ...run, ...lost })).rejects.toThrow(
      /node 0 violated this in tick 16 /,
    );
  });
});

it("is judged in a repository, where a change of its steps is detected", async (context) => {
  onlyInFull(context);
  const [base, head] = ["base", "head"].map((side) => {
    cpSync(own, join(folder, side, "my-gossip"), { recursive: true });
    return join(folder, side);
  }) as [string, string];
  const steps = join(head, "my-gossip", "steps.ts");
  writeFileSync(steps, readFileSync(steps, "utf8").replace("< copiesMax(c)) call", "< 2) call"));
  const rows = await behaviourRows({ base, head }, { isUsersProject: true });
  expect(rows.map(({ id, metric }) => `${id} ${metric}`)).toContain("protocol/my-gossip messages");
  expect(rows.map(({ verdict }) => verdict.state)).toContain("behaviour-changed");
});

it("sends over links that keep state", async (context) => {
  onlyInFull(context);
  const folderOfLinks = join(folder, "tell-once");
  copyWritten("tell-once", folderOfLinks);
  const nodes = 1000;
  const degree = 6;
  const network = { topology: "k-out", degree } as const;
  const record = await runProtocol(folderOfLinks, { nodes, trials: 1, network });
  expect(record.agreement.digestsEqual).toBe(true);
  const { coverage, messagesRumor } = record.arms[0]!.summary;
  expect(coverage!.mean).toBe(1);
  // At most one copy per link, and at least one per node except the origin.
  expect(messagesRumor!.mean! * nodes).toBeLessThanOrEqual(nodes * degree);
  expect(messagesRumor!.mean! * nodes).toBeGreaterThanOrEqual(nodes - 1);
});

describe("a message", () => {
  it.each([
    [
      "name",
      "steps.ts",
      "copiesMax(c))",
      "copyMax(c))",
      /steps\.ts:6: cannot find name 'copyMax'.*did you mean copiesMax\?/,
    ],
    ["type", "steps.ts", "call(c, node)", "call(c, true, 1)", /steps\.ts:6: expected 2 arguments/],
    [
      "subset",
      "steps.ts",
      "/** A node's turn",
      "let turns: u32 = 0;\n/** A node's turn",
      /steps\.ts:4: outside the portable subset: no variables outside functions/,
    ],
    [
      "bounds",
      "protocol.ts",
      "default: 4",
      "default: 400",
      /protocol\.ts: parameters\.copiesMax\.default must be a whole number from 1 to 255, got 400/,
    ],
    [
      "entry",
      "protocol.ts",
      "dies:",
      "dise:",
      /protocol\.ts: unknown declaration entry "dise"; did you mean dies\?/,
    ],
    ["field", "protocol.ts", '"u8"', '"u9"', /protocol\.ts: fields\.copies\.type must be one of/],
    ["syntax", "protocol.ts", "dies: true,", "dies true,", /protocol\.ts:5: Expected "}"/],
    [
      "functions",
      "steps.ts",
      "function onTurn",
      "function onRound",
      /steps\.ts must export onTurn/,
    ],
  ])("names the place and the cause: %s", async (name, file, from, to, message) => {
    await expect(
      compileFolder(changed(`wrong-${name}`, file, from, to), () => Promise.resolve()),
    ).rejects.toThrow(message);
  });

  it("reports which folder lacks which file, and which name exists", async () => {
    mkdirSync(join(folder, "empty"));
    await expect(loadProtocol(join(folder, "empty"))).rejects.toThrow("has no protocol.ts");
    expect(() => writeProtocol(own)).toThrow("already exists");
    expect(() => writeProtocol(join(folder, "push"))).toThrow("a built-in protocol");
  });

  it("finds syntax outside the portable subset, and ignores comments and imports", () => {
    expect(
      outsideSubset("/* new */ // a class\nimport { a } from 'b';\nconst x: u32 = a >>> 2;"),
    ).toBe(undefined);
    expect(outsideSubset("function f(): void {\n  const a = b >> 2;\n}")?.line).toBe(2);
  });
});
