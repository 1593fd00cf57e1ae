/** The clock of a small cluster jumps over ticks without work. That must change nothing but the time that it takes. */
import { expect, it } from "vitest";
import { runNodes } from "../../bench/nodes/trial.js";
import { symbolOf } from "../../src/protocols/protocol.js";
import { protocols } from "../../src/protocols/registry.js";
import type { Steps } from "../../src/kernels/backend/backend.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import { randomSettings } from "./random-settings.js";
import { smallScenario } from "./small-trial.js";
import { scenarioOf, stageOf } from "../trials.js";

/** The digest of a trial, and the ticks that were run. */
function runTrial(scenario: Scenario, jumps: boolean): { digest: string; ticks: number } {
  const stage = stageOf(scenario);
  const own = stage.backend.steps(symbolOf(scenario.protocol.id));
  let ticks = 0;
  const act = (context: number): void => {
    ticks++;
    own.act(context);
  };
  const steps: Steps = { ...own, act };
  if (!jumps) delete steps.nextWork;
  const backend = { ...stage.backend, steps: () => steps };
  return { digest: runInline({ ...stage, backend }, 1).digest, ticks };
}

const { backend } = stageOf(await scenarioOf({ protocol: "push", nodes: 2 }));
const jumping = protocols.filter(
  ({ id, clocks }) => clocks.includes("event") && "nextWork" in backend.steps(symbolOf(id)),
);

/** Random settings on an event clock with periodic timers: outages, pauses and notices; and with a partition. */
it.each(jumping)("$id gives the same digest as when every tick is run", async (protocol) => {
  const base = randomSettings(protocol, protocol.clocks[0] === "event" ? 4 : 5);
  const partitions = [{ from: 4, until: 7, share: 0.3 }];
  const environment = { ...base.environment, partitions };
  const scenario = await smallScenario(protocol, {
    ...base,
    environment,
    stop: { maxRounds: 12 },
  });
  expect(scenario.clock.kind).toBe("event");
  expect(runTrial(scenario, true).digest).toBe(runTrial(scenario, false).digest);
});

it.each(["consul", "etcd", "valkey", "loki", "quickwit", "alertmanager", "metallb", "cometbft"])(
  "%s with 3 nodes and a crash skips most ticks",
  async (preset) => {
    const stop = { maxRounds: 20 };
    const scenario = await scenarioOf({ preset, nodes: 3, crash: ["0@2"], stop });
    const jumped = runTrial(scenario, true);
    const all = runTrial(scenario, false);
    expect(jumped.digest).toBe(all.digest);
    expect(jumped.ticks).toBeLessThan(all.ticks / 2);
  },
);

/** Each node sends datagrams and writes to a connection, and prints all that happens to it. */
const TALKING = `({ id, nodes, addressOf }, need) => {
  const next = addressOf((id + 1) % nodes), say = (text) => console.log(text, Date.now());
  const socket = need("dgram").createSocket("udp4").on("message", () => say("datagram")).bind(1);
  need("net").createServer((each) => each.on("data", () => say("bytes")).on("error", say)).listen(2);
  let link;
  setInterval(() => {
    socket.send("hi", 1, next);
    link ??= need("net").connect(2, next).on("error", () => say("error")).on("close", () => (link = undefined));
    link.write("hello");
  }, 700 + 100 * Math.random());
  say("start");
}`;

it.each([
  { crash: ["1@0s..1234ms", "2@3001ms..4321ms"], kill: ["0@5017ms..5555ms"] },
  { pause: ["1@0s..1507ms", "2@2222ms..5003ms"], skew: ["0:+3s@1111ms..4444ms"] },
  { reset: ["1@2717ms"], partition: ["0@3333ms..5151ms"], slow: ["2:300ms@1001ms..2999ms"] },
  { environment: { churn: { law: "exponential", session: 3, downtime: 1 } } },
])("TypeScript nodes do the same as when every tick is run, with %j", async (faults) => {
  const trial = { nodes: 3, seconds: 8, isDeclared: true, ...faults };
  const jumped = await runNodes(TALKING, trial);
  const all = await runNodes(TALKING, { ...trial, watch: () => undefined });
  expect(jumped.log.length).toBeGreaterThan(10);
  expect([jumped.log, jumped.result.digest]).toEqual([all.log, all.result.digest]);
  expect(jumped.ticks).toBeLessThan(all.ticks / 10);
});
