/**
 * What a queue of runners costs, and whether it loses anything:
 *   node bench/queue.ts postgres://USER@HOST/DATABASE               1,000 small trials on this machine, one and two runners
 *   node bench/queue.ts postgres://USER@HOST/DATABASE --kills 100   runners that are killed at random moments
 * The database should be empty. Every sweep's digests are compared with those of a run without a queue.
 */
import { randomInt } from "node:crypto";
import { spawn, type ChildProcess } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import type { SweepRecord } from "../src/records/sweep/record.js";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { kills: { type: "string", default: "0" } },
});
const [url = ""] = positionals;
const kills = Number(values.kills);
const main = join(import.meta.dirname, "..", "dist", "cli", "main.js");
const folder = mkdtempSync(join(tmpdir(), "hearsay-queue-"));

/** One thread each, so that two runners have two cores. */
function startRunner(): ChildProcess {
  const flags = ["runner", "--queue", url, "--threads", "1", "--quiet"];
  return spawn(process.execPath, [main, ...flags], { stdio: ["ignore", "ignore", "inherit"] });
}

interface SweepResult {
  readonly seconds: number;
  readonly trials: number;
  /** The digests of all runs of the sweep. */
  readonly digests: string;
}

async function runTrial(
  name: string,
  sweep: readonly string[],
  queue: readonly string[] = [],
): Promise<SweepResult> {
  const out = join(folder, name);
  const startedAt = performance.now();
  const flags = ["run", "push", ...sweep, "--no-report", "--quiet", "--out", out, ...queue];
  const child = spawn(process.execPath, [main, ...flags], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  const code = await new Promise((resolve) => child.on("exit", resolve));
  if (code !== 0) throw new Error(`${name} exited with ${String(code)}`);
  const seconds = (performance.now() - startedAt) / 1000;
  const file = readdirSync(out).find((each) => each.endsWith(".json"));
  const { runs } = JSON.parse(readFileSync(join(out, file!), "utf8")) as SweepRecord;
  return {
    seconds,
    digests: runs.map(({ digest }) => digest).join(),
    trials: runs.reduce((sum, each) => sum + each.trials, 0),
  };
}

async function waitForExit(child: ChildProcess): Promise<void> {
  const exit = new Promise((resolve) => child.on("exit", resolve));
  child.kill("SIGTERM");
  await exit;
}

/** Each run has different seeds, because the queue does not run a trial twice. */
const small = (seed: number): string[] => [
  "--set",
  "fanout=1..10",
  "--loss",
  "0,0.1",
  "--trials",
  "50",
  "--nodes",
  "1000",
  "--seed",
  `${seed}`,
];

async function measure(): Promise<void> {
  for (const count of [1, 2]) {
    const sweep = small(count * 1000);
    const alone = await runTrial(`alone-${count}`, [
      ...sweep,
      "--workers",
      count === 1 ? "2" : "1",
    ]);
    const runners = Array.from({ length: count }, startRunner);
    await delay(3000);
    const queued = await runTrial(`queued-${count}`, sweep, ["--queue", url]);
    await Promise.all(runners.map(waitForExit));
    const overhead = ((queued.seconds - alone.seconds) * 1000 * count) / queued.trials;
    console.log(
      `${count} runner(s): ${queued.trials} trials in ${queued.seconds.toFixed(1)} s, without a queue ${alone.seconds.toFixed(1)} s: ` +
        `${overhead.toFixed(1)} ms overhead per trial; digests ${queued.digests === alone.digests ? "equal" : "DIFFER"}`,
    );
  }
}

async function killRunners(): Promise<void> {
  const sweep = ["--set", "fanout=1..20", "--trials", "100", "--nodes", "20000", "--seed", "7"];
  const alone = await runTrial("alone", sweep);
  let isOver = false;
  let killed = 0;
  const killing = async (): Promise<void> => {
    while (!isOver) {
      const runner = startRunner();
      const exit = new Promise((resolve) => runner.on("exit", resolve));
      // A runner may also be killed while it starts.
      await delay(killed < kills ? randomInt(300, 2300) : 1e9, undefined, {
        ref: false,
      }).catch(() => undefined);
      runner.kill("SIGKILL");
      await exit;
      killed++;
    }
  };
  const all = [killing(), killing()];
  const queued = await runTrial("killed", sweep, ["--queue", url]);
  isOver = true;
  console.log(
    `${killed} runners killed; ${queued.trials} trials in ${queued.seconds.toFixed(0)} s; digests ${queued.digests === alone.digests ? "equal" : "DIFFER"}`,
  );
  void all;
}

try {
  await (kills > 0 ? killRunners() : measure());
} finally {
  rmSync(folder, { recursive: true, force: true });
  process.exit();
}
