/** Trials whose messages a test lists itself. The runtime is bundled from the sources, and carries them. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import { build, type Plugin } from "esbuild";
import * as CONTEXT from "../../assembly/runtime/layout/context.js";
import {
  COPY,
  KIND_NUMBER,
  MESSAGE_FROM,
  MESSAGE_INFO,
  MESSAGE_PAYLOAD,
} from "../../assembly/runtime/layout/message.js";
import { settingsOf } from "../../bench/inline-trial.js";
import type { Protocol } from "../../src/protocols/protocol.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import type { Bundle } from "../../src/kernels/backend/ts.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import { completeNetwork } from "../../src/simulator/network/complete.js";
import { buildEnvironment, type EnvironmentSpec } from "../../src/simulator/network/environment.js";
import type { Latency } from "../../src/simulator/network/network.js";
import { reachableOverlay } from "../../src/simulator/network/topology.js";

export interface Message {
  /** Times are in ms, and a tick is 1 ms. */
  readonly at?: number;
  readonly from?: number;
  readonly to?: number;
  readonly bytes: number;
  readonly isDatagram?: boolean;
}

export interface Script {
  readonly messages: readonly Message[];
  readonly environment?: EnvironmentSpec;
  readonly lossRatio?: number;
  /** A pair is the range of a uniform latency. With "rounds" the clock is a round clock, and times are rounds. */
  readonly latencyMs?: number | readonly [number, number] | "rounds";
  /** Entries of the declaration. */
  readonly declared?: Pick<Protocol, "inOrder" | "breakAfterMs" | "onBreak">;
  /** The length of the trial. */
  readonly seconds?: number;
  readonly seed?: number;
  readonly nodes?: number;
  /** This many nodes, spread over the ids, can be dialled. Without it the network is complete. */
  readonly reachable?: number;
}

interface Runtime extends Bundle {
  post(c: number, from: number, to: number, kind: number, payload: number, bytes: number): number;
}

export const LATENCY_MS = 60;
const NODES = 12;
const CONNECTED = 1;
const DATAGRAM = 2;
const BROKEN = 16;
const CLOCK = { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" } as const;

/** Resolves kernels and memory to their TypeScript twins, as the build does. */
const twins: Plugin = {
  name: "twins",
  setup(builder) {
    builder.onResolve({ filter: /\/(memory|witness|kernels\/[\w-]+)$/ }, ({ path }) => {
      const twin = join(packageRoot, "src/kernels", `${basename(path)}.ts`);
      return existsSync(twin) ? { path: twin } : undefined;
    });
  },
};

async function bundled(): Promise<Runtime> {
  const folder = mkdtempSync(join(tmpdir(), "hearsay-runtime-"));
  const outfile = join(folder, "runtime.mjs");
  const contents =
    'export * from "./engine"; export { post } from "./steps"; export { bindMemory } from "./memory";';
  const stdin = { contents, resolveDir: join(packageRoot, "assembly"), loader: "ts" } as const;
  try {
    await build({
      stdin,
      bundle: true,
      platform: "node",
      format: "esm",
      outfile,
      plugins: [twins],
    });
    return (await import(pathToFileURL(outfile).href)) as Runtime;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const runtime = await bundled();

function latencyOf(given: NonNullable<Script["latencyMs"]>): Latency {
  if (given === "rounds") return { kind: "round" };
  if (typeof given === "number") return { kind: "constant", ms: given };
  const [least, most] = given;
  const at = (_: unknown, index: number): number => least + ((most - least) * (index + 0.5)) / 1024;
  return { kind: "quantiles", quantilesMs: Float64Array.from({ length: 1024 }, at) };
}

function scriptSettings({
  messages,
  environment: spec = {},
  lossRatio = 0,
  latencyMs = LATENCY_MS,
  declared,
  seconds = 30,
  nodes = NODES,
  reachable,
}: Script) {
  const { environment } = buildEnvironment(spec, {
    nodes,
    zones: undefined,
    clock: latencyMs === "rounds" ? "round" : "event",
  });
  const usual = settingsOf({
    protocol: "flood",
    nodes,
    network: {
      ...completeNetwork(nodes, lossRatio),
      latency: latencyOf(latencyMs),
      environment,
      ...(reachable !== undefined && {
        topology: { kind: "graph", nodes, csr: reachableOverlay(nodes, 2, reachable, 1) },
      }),
    },
    ...(latencyMs !== "rounds" && { clock: CLOCK }),
    maxRounds: seconds,
    minRounds: seconds,
  });
  const protocol = {
    ...usual.protocol,
    ...declared,
    ...(declared?.onBreak !== undefined && { model: { timers: { broken: { peer: "Node" } } } }),
    overTcp: [CONNECTED],
    endless: true,
    dies: false,
    rests: () => true,
    wireBytes: () => ({ rumor: 0, control: 0 }),
    traffic: () => ({ perTick: messages.length, inFlight: messages.length }),
  };
  return { ...usual, protocol };
}

/**
 * @returns for each message the time of its delivery, or undefined; their indices in that order; drops of full queues and
 *   tables; the reports of breaks; the series of the trial
 */
export function deliver(script: Script) {
  const { messages, seed = 1 } = script;
  const settings = scriptSettings(script);
  const { plan, memory } = prepareTrial(settings);
  runtime.bindMemory(memory.buffer);
  const words = new Uint32Array(memory.buffer);
  const now = (c: number): number => words[c / 4 + CONTEXT.TICK]!;
  const times = new Array<number | undefined>(messages.length).fill(undefined);
  const order: number[] = [];
  const breaks: { at: number; node: number; peer: number }[] = [];
  let next = 0;
  const steps = {
    receive: (c: number): void => {
      runtime.openInbox(c);
      for (let m = runtime.nextMessage(c); m !== 0; m = runtime.nextMessage(c)) {
        const index = words[m / 4 + MESSAGE_PAYLOAD]!;
        if ((words[m / 4 + MESSAGE_INFO]! & KIND_NUMBER) === BROKEN) {
          breaks.push({ at: now(c), node: words[m / 4 + MESSAGE_FROM]!, peer: index });
          continue;
        }
        if (words[m / 4 + MESSAGE_FROM] === (messages[index]!.from ?? 0)) times[index] = now(c);
        order.push(index);
        // Steps may change a message that they receive.
        words.fill(0, m / 4, m / 4 + 4);
      }
    },
    act: (c: number): void => {
      for (; next < messages.length && (messages[next]!.at ?? 0) === now(c); next++) {
        const { from = 0, to = 1, bytes, isDatagram = false } = messages[next]!;
        runtime.post(c, from, to, (isDatagram ? DATAGRAM : CONNECTED) | COPY, next, bytes);
      }
    },
    nextWork: (): number => messages[next]?.at ?? 2 ** 31 - 1,
  };
  const backend = { name: "ts" as const, kernels: runtime, steps: () => steps };
  const {
    queueDrops = 0,
    busyClosed = 0,
    fullTableMessages = 0,
    series,
  } = runInline({ settings, plan, backend, memory }, seed);
  return { times, order, queueDrops, busyClosed, fullTableMessages, breaks, series };
}
