/**
 * Tests `npm run fidelity` without real systems: missing ones are reported, waits are bounded, and
 * no process is left. Also tests how real and modelled figures are judged.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { comparedCase, labCase, meansOf } from "../../bench/fidelity/compare.js";
import { onLoopbackOnly } from "../../bench/fidelity/npm/loopback.js";
import { findProgram, Fleet } from "../../bench/fidelity/fleet.js";
import { packageRoot } from "../../src/shared/artifacts.js";

const PATIENCE_MS = 20_000;
const shell = findProgram("sh")!;
const fleets: Fleet[] = [];

function fleetOf(members: number, script: string, signal = AbortSignal.timeout(60_000)): Fleet {
  const fleet = new Fleet(/word/, signal);
  fleets.push(fleet);
  for (let i = 0; i < members; i++) fleet.start(`member-${i}`, shell, ["-c", script]);
  return fleet;
}
afterEach(() => fleets.splice(0).forEach((fleet) => fleet[Symbol.dispose]()));

const isAlive = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
};
const pidsOf = (fleet: Fleet): number[] =>
  fleet.lines.map(({ text }) => Number(text.slice("word ".length)));

describe("a fleet", () => {
  it("keeps the requested lines, and leaves no process and no file behind", async () => {
    const fleet = fleetOf(3, "echo noise; echo word $$; exec sleep 1000");
    await fleet.until("three words", PATIENCE_MS, () => {
      return fleet.firstLines(0, () => true).size === 3;
    });
    expect(fleet.lines).toHaveLength(3);
    const pids = pidsOf(fleet);
    expect(pids.every(isAlive)).toBe(true);
    fleet.kill("member-1");
    expect(fleet.members).toEqual(["member-0", "member-2"]);
    fleet[Symbol.dispose]();
    await expect.poll(() => pids.some(isAlive), { timeout: PATIENCE_MS }).toBe(false);
    expect(existsSync(fleet.folder)).toBe(false);
  });

  it("waits no longer than its limit, and reports what it waited for", async () => {
    const fleet = fleetOf(1, "exec sleep 1000");
    await expect(fleet.until("a word", 50, () => false)).rejects.toThrow("a word");
  });

  it("ends its waits when the run is stopped", async () => {
    const stop = new AbortController();
    const fleet = fleetOf(1, "exec sleep 1000", stop.signal);
    const wait = fleet.until("a word", PATIENCE_MS, () => false);
    stop.abort();
    await expect(wait).rejects.toThrow("a word");
  });

  it("sends nothing while it is frozen", async () => {
    const fleet = fleetOf(1, "while :; do echo word; sleep 0.02; done");
    const count = (): number => fleet.lines.length;
    await fleet.until("a word", PATIENCE_MS, () => count() > 0);
    fleet.freeze("member-0");
    // What was in the pipe arrives first.
    await new Promise((resolve) => setTimeout(resolve, 300));
    const frozen = count();
    await new Promise((resolve) => setTimeout(resolve, 300));
    expect(count()).toBe(frozen);
    fleet.thaw("member-0");
    await fleet.until("another word", PATIENCE_MS, () => count() > frozen);
  });
});

describe("npm run fidelity", () => {
  it("reports what is missing and how to get it, and writes nothing", () => {
    const out = mkdtempSync(join(tmpdir(), "hearsay-fidelity-"));
    const main = join(packageRoot, "dist", "bench", "fidelity.js");
    const run = (args: readonly string[]) =>
      spawnSync(process.execPath, [main, "--out", out, ...args], {
        encoding: "utf8",
        env: { PATH: "" },
      });
    try {
      const all = run(["serf", "redis", "gossipsub", "etcd"]);
      expect(all.stderr).toContain("serf: left out, because serf is not installed");
      expect(all.stderr).toContain("apt-get install redis-server");
      expect(all.stderr).toContain("apt-get install etcd-server");
      expect(all.stderr).toContain("gossipsub: left out, because npm is not installed");
      expect(all.status).toBe(2);
      for (const [args, text] of [
        [
          ["consul"],
          "SYSTEM must be one of serf, memberlist, redis, gossipsub, bittorrent-dht, etcd, tcp, advise-consul, advise-redis, advise-etcd, stalls-etcd, stalls-consul, got consul",
        ],
        [["--minutes", "0"], "--minutes must be above 0"],
        [["--fast"], "--fast"],
      ] as const) {
        const { status, stderr } = run(args);
        expect(stderr).toContain(text);
        expect(stderr.trim().split("\n")).toHaveLength(1);
        expect(status).toBe(2);
      }
      expect(readdirSync(out)).toEqual([]);
    } finally {
      rmSync(out, { recursive: true });
    }
  });
});

it("nodes from npm send only to loopback", () => {
  // No real socket: what it is asked to send is recorded.
  const sent: unknown[] = [];
  const send = (...given: unknown[]): void => void sent.push(given[4]);
  const socket = onLoopbackOnly({ send });
  const message = Buffer.from("word");
  socket.send(message, 0, 4, 1, "127.0.0.1");
  expect(() => socket.send(message, 0, 4, 1, "203.0.113.1")).toThrow("203.0.113.1");
  expect(() => socket.send(message, 1, "203.0.113.1")).toThrow("not sent");
  expect(sent).toEqual(["127.0.0.1"]);
});

describe("real and modelled figures", () => {
  const judgedOf = (real: number[], model: number[]): string =>
    comparedCase(
      {
        source: "serf",
        label: "",
        parameters: {},
        elapsedMs: 1,
        real: { ms: real, only: [1, 2] },
        model: meansOf({ ms: model }),
      },
      0,
    ).verdict;

  it("agree within a tenth and the errors of both", () => {
    expect(judgedOf([100, 101, 99], [108, 109, 107])).toBe("pass");
    expect(judgedOf([100, 101, 99], [119, 120, 121])).toBe("off");
    expect(judgedOf([100, 101, 99], [200, 201, 199])).toBe("fail");
    // A wide spread of a few real runs allows a larger difference, and proves nothing.
    expect(judgedOf([60, 100, 140], [119, 120, 121])).toBe("open");
  });
});

it.each([
  // The real delay, that of the case without faults, and the verdict. The model has 8 and 13 ms.
  [19, 14, "pass"],
  [16, 8, "off"],
  [33, 28, "open"],
  [14, 14, "shown"],
])("a lab's %i ms, with %i ms without faults, is %s", (ms, realMs, verdict) => {
  const sides = { real: { delay: [ms] }, model: meansOf({ delay: [13] }), isCalm: ms === realMs };
  const given = { source: "lab", label: "", parameters: {}, elapsedMs: 0, ...sides };
  expect(labCase(given, 0, () => ({ realMs, rightMs: 8 })).verdict).toBe(verdict);
});
