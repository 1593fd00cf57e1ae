/** The streams that are compared with real TCP, their figures, and the same streams over a connection of the engine. */
import { TICK } from "../../assembly/runtime/layout/context.js";
import { PACKET_HANDLE } from "../../assembly/runtime/layout/message.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { sum } from "../../src/shared/statistics/sum.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import { buildEnvironment } from "../../src/simulator/network/environment.js";
import { completeGraph, settingsOf } from "../inline-trial.js";
import type { Samples } from "./samples.js";

/** Messages in one direction of one connection. Loss hits both directions. */
export interface Stream {
  readonly bytes: number;
  readonly everyMs: number;
  /** One way. */
  readonly latencyMs: number;
  readonly lossRatio: number;
  /** It begins a second after the warm-up. With `ofAcks` it cuts only the way back. */
  readonly cut?: { readonly ms: number; readonly ofAcks?: true };
}

/** The messages of the first seconds do not count. Those of the last seconds only keep the connection in use. */
export const WARM_UP_MS = 15_000;
export const RUN_MS = 240_000;
const TAIL_MS = 15_000;
/** Linux gives up after this time (tcp_retries2). */
const BREAK_AFTER = "924.6 s";
const MODEL_SEEDS = 400;

const SMALL = { bytes: 100, everyMs: 100, latencyMs: 30, lossRatio: 0 };
/** Each latency has a stream without faults, which shows whether the machine was too busy. */
export const STREAMS: readonly Stream[] = [
  ...[0, 0.01, 0.05, 0.1, 0.2].map((lossRatio) => ({ ...SMALL, lossRatio })),
  ...[{ ms: 1000 }, { ms: 10_000 }, { ms: 3000, ofAcks: true as const }].map((cut) => ({
    ...SMALL,
    cut,
  })),
  // These were first measured when the rules were finished.
  ...[0, 0.03, 0.08].map((lossRatio) => ({ bytes: 500, everyMs: 40, latencyMs: 8, lossRatio })),
  ...[0, 0.07].map((lossRatio) => ({ bytes: 200, everyMs: 400, latencyMs: 75, lossRatio })),
  { bytes: 8000, everyMs: 1000, latencyMs: 75, lossRatio: 0.02 },
  { bytes: 200, everyMs: 400, latencyMs: 75, lossRatio: 0, cut: { ms: 4000 } },
];

export function labelOf({ bytes, everyMs, latencyMs, lossRatio, cut }: Stream): string {
  const percent = Math.round(100 * lossRatio);
  const fault =
    cut === undefined
      ? `${percent} % loss`
      : `${cut.ofAcks ? "acks cut" : "cut"} for ${cut.ms / 1000} s`;
  return `${bytes} B every ${everyMs} ms over ${latencyMs} ms, ${fault}`;
}

/**
 * One value for each connection. A message that has not arrived at the end counts with the time that it has waited.
 * @param connections the delays of the messages that arrived, in their order
 */
export function figuresOf(
  { everyMs, cut }: Stream,
  connections: readonly (readonly number[])[],
): Samples {
  const first = Math.ceil(WARM_UP_MS / everyMs);
  // After a cut only its surroundings count, because a busy machine has pauses too.
  const end = Math.floor(
    (cut === undefined ? RUN_MS - TAIL_MS : WARM_UP_MS + 3 * cut.ms + 10_000) / everyMs,
  );
  const counted = connections.map((delays) =>
    Array.from(
      { length: end - first },
      (_, index) => delays[first + index] ?? RUN_MS - (first + index) * everyMs,
    ),
  );
  if (cut === undefined)
    return { mean_delay_ms: counted.map((delays) => sum(delays) / delays.length) };
  return { longest_delay_ms: counted.map((delays) => Math.max(...delays)) };
}

/** The figures of the engine. Each seed is one connection. */
export function modelStream(stream: Stream, seeds = MODEL_SEEDS): Samples {
  const { bytes, everyMs } = stream;
  const settings = streamSettings(stream);
  const { plan, memory } = prepareTrial(settings);
  const { kernels } = wasmBackend(compileWasm(), memory);
  const words = new Uint32Array(memory.buffer);
  const connections = Array.from({ length: seeds }, (_, seed) => {
    const delays: number[] = [];
    let next = Math.floor(((seed + 0.5) / seeds) * everyMs);
    const receive = (c: number): void => {
      kernels.openInbox(c);
      for (let m = kernels.nextMessage(c); m !== 0; m = kernels.nextMessage(c)) {
        delays.push(words[c / 4 + TICK]! - words[m / 4 + PACKET_HANDLE]!);
      }
    };
    const act = (c: number): void => {
      if (words[c / 4 + TICK] !== next) return;
      kernels.sendOnStream(c, 0, 1, next, bytes, 0);
      next += everyMs;
    };
    const steps = { receive, act, nextWork: () => next };
    runInline(
      { settings, plan, memory, backend: { name: "wasm", kernels, steps: () => steps } },
      seed + 1,
    );
    return delays;
  });
  return figuresOf(stream, connections);
}

/** Two nodes whose steps the caller supplies. A tick is 1 ms. */
function streamSettings({ everyMs, latencyMs, lossRatio, cut }: Stream) {
  const from = WARM_UP_MS + 1000;
  const partitions = (cut === undefined ? [] : [cut]).map(({ ms, ofAcks }) => {
    return {
      from: `${from} ms`,
      until: `${from + ms} ms`,
      first: 1,
      ...(ofAcks && { direction: "out" as const }),
    };
  });
  const { environment } = buildEnvironment(
    { partitions, breakAfter: BREAK_AFTER },
    { nodes: 2, zones: undefined, clock: "event" },
  );
  const usual = settingsOf({
    protocol: "flood",
    nodes: 2,
    network: {
      ...completeGraph(2, lossRatio),
      latency: { kind: "constant", ms: latencyMs },
      environment,
    },
    clock: { kind: "event", tickMs: 1, periodTicks: RUN_MS / 4, timer: "periodic" },
    maxRounds: 4,
    minRounds: 4,
  });
  const protocol = {
    ...usual.protocol,
    overTcp: true,
    payloadWords: 2,
    endless: true,
    dies: false,
    rests: () => true,
    wireBytes: () => ({ rumor: 0, control: 0 }),
    traffic: () => ({ perTick: 1, inFlight: RUN_MS / everyMs }),
  };
  return { ...usual, protocol };
}
