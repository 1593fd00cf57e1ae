import { Writable } from "node:stream";
import { describe, expect, it } from "vitest";
import type { TrialProgress } from "../../runs/types.js";
import { createProgress, type ProgressStream } from "./progress.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";

const scenario = {
  name: "push",
  nodes: 1_000_000,
  trials: 2,
  backends: ["wasm", "ts"],
  observe: false,
  protocol: {},
  stop: { maxRounds: 1000 },
} as unknown as Scenario;

function watch(isTTY: boolean, quiet = false, columns = 80): { text: string; run: () => void } {
  const written = { text: "", run: (): void => undefined };
  const sink = new Writable({
    write(chunk, _encoding, done) {
      written.text += String(chunk);
      done();
    },
  });
  const stream: ProgressStream = Object.assign(sink, { isTTY, columns });
  let ms = 0;
  const progress = createProgress(stream, quiet, () => ms);
  written.run = () => {
    progress.begin(scenario, 0, 4);
    for (let step = 1; step <= 20; step++) {
      ms += 1000;
      const at: TrialProgress = {
        backend: step <= 10 ? "wasm" : "ts",
        trial: 0,
        trials: 2,
        round: (step - 1) % 10,
        coverage: ((step - 1) % 10) / 10,
      };
      progress.update(at);
    }
    progress.end();
  };
  return written;
}

describe("progress", () => {
  it("prints nothing when quiet", () => {
    const seen = watch(true, true);
    seen.run();
    expect(seen.text).toBe("");
  });

  it("names the warm-up, and logs the first speed-up at once, without a rate", () => {
    const lines: string[] = [];
    const stream = { write: (line: string) => lines.push(line.trim()) };
    let ms = 0;
    const progress = createProgress(stream as unknown as ProgressStream, false, () => ms);
    const at = { backend: "wasm", trial: 0, trials: 2, round: 3, coverage: 0 } as const;
    progress.begin(scenario, 0, 1);
    ms = 5000;
    progress.update({ ...at, isWarmUp: true });
    progress.update({ ...at, isInLockstep: true });
    for (const round of [1, 2])
      progress.update({ ...at, isInLockstep: true, trial: 1, round, speedup: 2.74 });
    expect(lines.slice(1)).toEqual([
      "wasm warm-up, round 3",
      "both trial 2/2, speed-up so far 2.7×, round 1",
    ]);
  });

  it("counts each round once when two trials run side by side", () => {
    let text = "";
    let ms = 0;
    const sink = new Writable({
      write(chunk, _encoding, done) {
        text += String(chunk);
        done();
      },
    });
    const progress = createProgress(Object.assign(sink, { isTTY: false }), false, () => ms);
    progress.begin(scenario, 0, 1);
    for (let step = 0; step < 20; step++) {
      ms += 1000;
      const round = Math.floor(step / 2) + 1;
      progress.update({ backend: "wasm", trial: step % 2, trials: 2, round, coverage: 0 });
    }
    progress.end();
    expect(new Set(text.match(/[\d.]+ M node-rounds/g))).toEqual(new Set(["1 M node-rounds"]));
  });

  it("writes few plain lines, and no escape codes, where there is no terminal", () => {
    const seen = watch(false);
    seen.run();
    const lines = seen.text.trimEnd().split("\n");
    expect(lines[0]).toBe("1/4 push: 1,000,000 nodes, 2 trials on wasm and ts");
    expect(lines.at(-1)).toBe("  ended after 20 s");
    expect(lines).toHaveLength(2 + 20 / 5);
    expect(lines[1]).toBe("  wasm trial 1/2, round 4, 40.0 %, 800 k node-rounds/s");
    expect(seen.text).not.toMatch(/[\x1b\r]/);
  });

  it("draws the curve of one trial, not of the one before", () => {
    const seen = watch(true);
    seen.run();
    const curves = [...seen.text.matchAll(/\[[■·]+\] (?:\x1b\[\d+m)?([▁▂▃▄▅▆▇█]+)/g)];
    expect(curves.map(([, bars]) => bars!.length)).toEqual(
      [1, 2].flatMap(() => [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]),
    );
  });
});

it("shows a step's line breaks and escape codes as dots", () => {
  let text = "";
  const stream = { write: (chunk: string) => (text += chunk) } as unknown as ProgressStream;
  createProgress(stream, false).step("timing a\nb\x1b[31m", 0, 1);
  expect(text).toBe("  1/1 timing a·b·[31m\n");
});
