/**
 * Tests that times by kernel give the right ratios, and only if both backends did the same work.
 */
import { expect, it } from "vitest";
import {
  alone,
  kernelRecords,
  lead,
  timedRecord,
  variants,
} from "../../../../test/report/kernel-fixture.js";
import { terminalText } from "../../../../test/terminal.js";
import { renderPage } from "../../formats/render-page.js";
import { runContent } from "./document.js";

it("answers with each kernel and the whole round, also where TypeScript is faster", () => {
  const content = runContent(kernelRecords());
  expect(content.answer).toBe("WASM runs a gossip round 2.5× as fast as TypeScript.");
  expect(
    renderPage(content, "")
      .match(/(?<=<b>)[\d.]+×(?= <small)/g)
      ?.slice(0, 4),
  ).toEqual(["6.0×", "4.0×", "0.50×", "2.5×"]);
  expect(content.picture).toContain('id="picture-play"');
  expect(content.sections.slice(0, 3).map(({ id }) => id)).toEqual([
    "backends",
    "ranking",
    "spread",
  ]);
  expect(JSON.stringify(content.sections)).toContain("threads-time");
  const terminal = terminalText(content);
  expect(terminal).toMatch(/Model and messages +100 ms +250 ms\n/);
  expect(terminal.match(/6\.0×/g)).toHaveLength(1);
  expect(terminal).toContain("2 worker threads are 1.8 times as fast as one");
  const remains = /plain\s+JavaScript\s+loop,\s+WASM\s+was\s+\d+\.\d×[^]+earlier\s+measurement/;
  expect(terminal).toMatch(remains);
  expect(renderPage(content, "")).toMatch(remains);
  expect(terminal.split("\n").slice(-5)).toEqual([
    content.answer,
    "  Peer sampling    6.0×",
    "  Bloom dedup      4.0×",
    "  Merkle diffing   0.50×",
    "  The whole round  2.5×",
  ]);
});

it("gives the time of a round, nodes per second and memory", () => {
  const arms = lead.arms.map((arm) => {
    const elapsedMs = arm.backend === "wasm" ? 1000 : 2500;
    const trials = arm.trials.map((trial) => ({ ...trial, elapsedMs, rounds: 20 }));
    return { ...arm, trials, memoryBytes: 2 ** 29 };
  });
  const record = { ...lead, arms, observed: null, scenario: { ...lead.scenario, nodes: 1e6 } };
  expect(runContent([record]).notes[0]).toBe(
    "With 1,000,000 nodes and 2 worker threads, a round takes 50 ms on WASM (20 million nodes per second) and 125 ms on TypeScript. Simulator memory: 512 MiB per trial.",
  );
});

it("does not compare threads with a run of different trials", () => {
  const trials = alone.arms[0]!.trials.map((trial) => ({ ...trial, digest: "0".repeat(16) }));
  const other = { ...alone, arms: [{ ...alone.arms[0]!, trials }] };
  expect(JSON.stringify(runContent([lead, other]).sections)).not.toContain("threads-time");
});

it("gives no ratio when the digests differ", () => {
  const content = runContent([{ ...lead, agreement: { digestsEqual: false } }]);
  expect(terminalText(content)).not.toMatch(/\d×|times as fast/);
  expect(content.state).toBe("wrong");
});

it("keeps the model's answer where time is not the question, and shows the kernels below", () => {
  const content = runContent([timedRecord("sync", variants, ["timeTo99"])]);
  expect(content.answer).toMatch(/^99\s% know after/);
  expect(terminalText(content)).toMatch(/Peer sampling +10 ms +60 ms +6\.0×/);
});
