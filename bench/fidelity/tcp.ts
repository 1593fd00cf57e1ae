/** Linux's TCP under loss and cuts, beside the connections of the engine. */
import { loadavg, release } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { packageRoot } from "../../src/shared/artifacts.js";
import { labCase, meansOf } from "./compare.js";
import { Fleet } from "./fleet.js";
import type { Plan, Received } from "./hosts/stream.js";
import { hostAddress, Lab, LAB_LINES, labRefusal } from "./lab.js";
import type { FidelitySystem } from "./system.js";
import {
  figuresOf,
  labelOf,
  modelStream,
  RUN_MS,
  STREAMS,
  WARM_UP_MS,
  type Stream,
} from "./tcp-model.js";

const PROGRAM = join(packageRoot, "bench/fidelity/hosts/stream.ts");
const LINES = new RegExp(`${LAB_LINES.source}|^stream `);
const SENDER = 0;
const RECEIVER = 1;
const FIRST_PORT = 26_000;
const CONNECTIONS = 10;
const PATIENCE_MS = 60_000;

/**
 * All streams have the same latency, and run at the same time.
 * @returns for each stream the delays of each connection
 */
async function measureStreams(
  streams: readonly Stream[],
  signal: AbortSignal,
): Promise<(readonly number[])[][]> {
  using fleet = new Fleet(LINES, signal);
  const printed = (text: string, ms: number): Promise<void> =>
    fleet.until(text, ms, () => fleet.lines.some((line) => line.text === text));
  const lab = await Lab.open(fleet, 2, streams[0]!.latencyMs);
  const ported = streams.map((stream, index) => ({
    ...stream,
    port: FIRST_PORT + index,
    connections: CONNECTIONS,
  }));
  const args = [
    hostAddress(RECEIVER),
    JSON.stringify({ streams: ported, ms: RUN_MS } satisfies Plan),
  ];
  lab.start(RECEIVER, "receiver", process.execPath, [PROGRAM, "receive", ...args]);
  await printed("stream listening", PATIENCE_MS);
  lab.start(SENDER, "sender", process.execPath, [PROGRAM, "send", ...args]);
  await printed("stream open", PATIENCE_MS);
  const warm = pause(WARM_UP_MS, undefined, { signal });
  for (const { port, lossRatio } of ported.filter((each) => each.lossRatio > 0)) {
    await lab.lose(RECEIVER, `tcp dport ${port}`, lossRatio);
    await lab.lose(SENDER, `tcp sport ${port}`, lossRatio);
  }
  await warm;
  await pause(1000);
  for (const { port, cut } of ported) {
    if (cut === undefined) continue;
    const hosts = cut.ofAcks === true ? [SENDER] : [SENDER, RECEIVER];
    await Promise.all(hosts.map((host) => lab.cutPort(host, port, cut.ms)));
  }
  await printed("stream done", RUN_MS + PATIENCE_MS);
  const received = fleet.lines
    .filter(({ text }) => text.startsWith("stream {"))
    .map(({ text }) => JSON.parse(text.slice("stream ".length)) as Received);
  return ported.map(({ port }) =>
    received.filter((each) => each.port === port).map(({ delays }) => delays),
  );
}

export const tcp: FidelitySystem = {
  id: "tcp",
  prepare: labRefusal,
  describe: () => `TCP of Linux ${release()} with CUBIC`,
  async measure(signal, firstIndex, onStep) {
    const start = performance.now();
    onStep(`${STREAMS.length * CONNECTIONS} connections for ${RUN_MS / 1000} s`);
    const groups = [...Map.groupBy(STREAMS, ({ latencyMs }) => latencyMs).values()];
    const delays = (await Promise.all(groups.map((group) => measureStreams(group, signal)))).flat();
    const elapsedMs = performance.now() - start;
    const load = loadavg()[1];
    const all = groups.flat();
    return all.map((stream, index) => {
      const shared = {
        source: "tcp",
        label: labelOf(stream),
        parameters: { ...stream, load },
        elapsedMs,
      };
      const sides = {
        real: figuresOf(stream, delays[index]!),
        model: meansOf(modelStream(stream)),
      };
      const calm = all.findIndex(
        (each) => each.latencyMs === stream.latencyMs && each.lossRatio === 0 && !each.cut,
      );
      const calmMs = meansOf(figuresOf(all[calm]!, delays[calm]!))["mean_delay_ms"]!.value;
      return labCase({ ...shared, ...sides, isCalm: index === calm }, firstIndex + index, () => ({
        realMs: calmMs,
        rightMs: stream.latencyMs,
      }));
    });
  },
};
