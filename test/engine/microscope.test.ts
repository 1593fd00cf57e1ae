/**
 * Tests that the microscope records what the trial did: the same final state, every message and
 * every loss.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  parseRecording,
  type Recording,
  type SeenMessage,
} from "../../src/optional/microscope/records/record.js";
import { recordTrial } from "../../src/optional/microscope/recorder/record-trial.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../../src/simulator/scenario/schema.js";
import { traceOf, StateCursor } from "../../src/optional/microscope/report/trace.js";
import { recordingLines } from "../../src/optional/microscope/report/lines.js";
import { inlineExecutor } from "../../bench/inline-trial.js";
import { sum } from "../../src/shared/statistics/sum.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";

const messagesOf = ({ events }: Recording): SeenMessage[] =>
  events.filter((event) => "message" in event);

const CASES: Readonly<Record<string, Partial<ScenarioSettings>>> = {
  "rounds with losses": { protocol: "push-pull", nodes: 20, network: { lossRatio: 0.2 } },
  "times, a crash and a cut": {
    protocol: "push",
    nodes: 30,
    network: { latency: "uniform", latencyMsMin: 20, latencyMsMax: 900, lossRatio: 0.1 },
    environment: {
      outages: [{ from: 1, until: 4, share: 0.2, state: "lost" }],
      partitions: [{ from: 2, until: 5, share: 0.5 }],
    },
  },
  "a third that pauses": {
    protocol: "push-pull",
    nodes: 12,
    network: { latency: "constant", latencyMs: 30 },
    environment: { outages: [{ from: 1, until: 3, share: 0.3, effect: "pause" }] },
  },
  "votes of a committee": { protocol: "raft-gossip", nodes: 7, crash: ["0@300ms"] },
};

it.each(Object.keys(CASES))("counts what the trial counts: %s", async (name) => {
  const layer = { settings: { trials: 1, ...CASES[name] }, label: (field: string) => field };
  const scenario = await resolveScenario([layer]).build();
  const { recording, digest } = await recordTrial(scenario, scenario.seed);
  const executor = await inlineExecutor("wasm", {
    protocol: scenario.protocol.id,
    nodes: scenario.nodes,
    parameters: scenario.parameters,
    network: scenario.network,
    clock: scenario.clock,
    coverage: scenario.stop.coverage,
    maxRounds: scenario.stop.maxRounds,
  });
  const { series, digest: unseen } = executor.runTrial(scenario.seed);
  expect(digest).toBe(unseen);
  const messages = messagesOf(recording);
  expect(messages.length).toBe(sum(series.sent) + sum(series.requests));
  const lost = messages.filter((message) => message.lost !== undefined);
  expect(lost.length).toBeGreaterThanOrEqual(sum(series.lost));
  const { marks } = traceOf(recording);
  expect(marks.length > 0).toBe(scenario.network.environment !== undefined);
  const end = new StateCursor(traceOf(recording));
  end.goTo(traceOf(recording).steps.length - 1);
  const informed = end.now.filter((known) => known["informed"] === true).length;
  if (scenario.protocol.id !== "raft-gossip") expect(informed).toBe(series.informed.at(-1));
  end.goTo(-1);
  expect(end.now).toEqual(traceOf(recording).first);
  expect(parseRecording("it", [...recordingLines(recording)].join(""))).toEqual(recording);
});

it("is a command that writes a page and JSON lines, for up to 100 nodes", async () => {
  const cwd = emptyFolder();
  const run = ["run", "push", "--microscope"];
  const many = await hearsayHere([...run, "--nodes", "101"], cwd);
  expect(many).toMatchObject({ code: 2, stdout: "" });
  expect(many.stderr).toBe(
    "hearsay: --microscope can show at most 100 nodes, got 101; try --nodes 7\n",
  );
  expect(await hearsayHere([...run, "--nodes", "7,9"], cwd)).toMatchObject({ code: 2 });
  const { code, stdout } = await hearsayHere([...run, "--nodes", "7", "-o", "made"], cwd);
  expect(code).toBe(0);
  expect(stdout).toMatch(/^All 7 nodes know the rumor after \d+ rounds\.\n {2}Messages in /);
  const files = ["index.html", "push-messages.jsonl", "push-microscope.html"];
  expect(readdirSync(join(cwd, "made")).sort()).toEqual(files);
  const lines = join(cwd, "made", "push-messages.jsonl");
  const again = await hearsayHere(["report", lines, "--json"], cwd);
  expect(again.stdout).toBe(readFileSync(lines, "utf8"));
});
