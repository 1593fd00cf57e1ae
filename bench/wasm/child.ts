/**
 * A process of `hearsay wasm`: starts one backend by hand and times each step, or watches its memory.
 * Built into dist/bench/wasm-child.js.
 */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { artifact } from "../../src/shared/artifacts.js";
import type { Kernels } from "../../src/kernels/functions.js";
import { moduleImports } from "../../src/kernels/backend/instance.js";
import type { Bundle } from "../../src/kernels/backend/ts.js";
import { workspace } from "../../src/kernels/backend/workspace.js";
import type {
  MemoryReply,
  Reply,
  Request,
  RowSource,
  StartReply,
} from "../../src/harness/tasks/wasm/messages.js";
import { BlockTimer } from "../../src/harness/tasks/timer/block-timer.js";
import { prepareTask } from "../../src/harness/tasks/suites/task.js";
import { Allocator } from "../../src/shared/memory/allocator.js";
import { FIELDS_START, PAGE_BYTES } from "../../src/shared/memory/layout.js";
import { createMemory } from "../../src/shared/memory/memory.js";
import { median } from "../../src/shared/statistics/quantile.js";
import { resultDigest, wholeOf, workOf, type KernelMemory } from "../kernels/scopes.js";

/** The memory for the kernel of a start. Batches have 16 KiB. */
const START_MEMORY_BYTES = 2 ** 22;
const START_BLOCK_NS = 5e5;
const STEADY_BLOCKS = 16;
const MARSHAL_MS = 20;
const NS_PER_MS = 1e6;

const sink = new Int32Array(new SharedArrayBuffer(4));

process.on("message", (request: Request) => {
  void answer(request).then(
    (reply) => process.send!(reply),
    (error: unknown) => process.send!({ failure: String((error as Error).message ?? error) }),
  );
});
process.on("disconnect", () => process.exit(0));

async function answer(request: Request): Promise<Reply> {
  switch (request.ask) {
    case "start":
      return { start: await startOf(request.source, request.warmUpMs) };
    case "memory":
      return { memory: memoryOf(request.source) };
  }
}

/** Warmed up until times are steady, then the median of some blocks. */
async function steadyNs(run: () => unknown, warmUpMs: number): Promise<number> {
  const timer = new BlockTimer(await prepareTask({ name: "step", run, options: {} }));
  const { calls } = await timer.calibrate({ blockNs: START_BLOCK_NS, settledNs: 0 });
  await timer.warmUp(calls, { msMin: warmUpMs, blocksMin: STEADY_BLOCKS });
  const ns: number[] = [];
  while (ns.length < STEADY_BLOCKS) ns.push((await timer.block(calls)).ns);
  return median(ns);
}

/** Times every step of a start once. The process is new, so nothing is compiled yet. */
async function startOf(
  { kernel, backend: name, bytes }: RowSource,
  warmUpMs: number,
): Promise<StartReply> {
  const file = artifact(name === "wasm" ? "hearsay.wasm" : "backend-ts.js");
  const require = createRequire(import.meta.url);
  const memory = createMemory(START_MEMORY_BYTES);
  const ns: number[] = [];
  let start = 0;
  const timed = <T>(step: () => T): T => {
    start = performance.now();
    const made = step();
    ns.push((performance.now() - start) * NS_PER_MS);
    return made;
  };
  const bytesRead = timed(() => readFileSync(file));
  let kernels: Kernels;
  if (name === "wasm") {
    const module = timed(() => new WebAssembly.Module(bytesRead));
    const instance = timed(() => new WebAssembly.Instance(module, moduleImports(memory)));
    kernels = instance.exports as unknown as Kernels;
  } else {
    const bundle = timed(() => require(file) as Bundle);
    timed(() => bundle.bindMemory(memory.buffer));
    kernels = bundle;
  }
  const allocator = new Allocator(FIELDS_START);
  const kernelMemory: KernelMemory = {
    kernels,
    u8: new Uint8Array(memory.buffer),
    u32: new Uint32Array(memory.buffer),
    allocate: (_, size) => allocator.allocate(size),
  };
  const steps = workOf(kernel).steps!(kernelMemory, {}, bytes);
  steps.marshalIn();
  timed(() => steps.compute());
  const digest = resultDigest(steps.marshalOut());
  ns.push(await steadyNs(steps.compute, warmUpMs));
  ns.push(await steadyNs(steps.marshalIn, MARSHAL_MS));
  ns.push(await steadyNs(steps.marshalOut, MARSHAL_MS));
  const [read, compile, instantiate, first, steady, marshalIn, marshalOut] = ns;
  return {
    digest,
    tier:
      name === "wasm"
        ? tierOf((kernels as unknown as Record<string, unknown>)[steps.exportName])
        : null,
    phases: {
      read: read!,
      compile: compile!,
      instantiate: instantiate!,
      "first-call": first!,
      steady: steady!,
      "marshal-in": marshalIn!,
      "marshal-out": marshalOut!,
    },
  };
}

/** Only a process with V8's native functions can answer this. */
function tierOf(exported: unknown): "baseline" | "top" | "unknown" {
  const is = (name: string): boolean => {
    try {
      // oxlint-disable-next-line typescript/no-implied-eval -- natives have no other spelling
      return (new Function("of", `return %${name}(of)`) as (of: unknown) => boolean)(exported);
    } catch {
      return false;
    }
  };
  if (is("IsTurboFanFunction")) return "top";
  return is("IsLiftoffFunction") ? "baseline" : "unknown";
}

/** One large batch through the class that a user calls, on a memory that grows for it. */
function memoryOf({ kernel, backend, bytes }: RowSource): MemoryReply {
  const external = (): number => process.memoryUsage().external;
  const externalBefore = external();
  let grows = 0;
  let growNs = 0;
  // oxlint-disable-next-line typescript/unbound-method -- called with its memory below
  const grow = WebAssembly.Memory.prototype.grow;
  WebAssembly.Memory.prototype.grow = function (pages) {
    const start = performance.now();
    const before = grow.call(this, pages);
    growNs += (performance.now() - start) * NS_PER_MS;
    grows++;
    return before;
  };
  const space = workspace(backend);
  const pagesBefore = space.u8.length / PAGE_BYTES;
  const whole = wholeOf(kernel, backend, bytes);
  const result = whole.run();
  const reply = {
    workBytes: bytes,
    pagesBefore,
    pagesAfter: space.u8.length / PAGE_BYTES,
    grows,
    growNs,
    liveBytes: space.liveBytes,
    externalBefore,
    externalAfter: external(),
  };
  sink[0] = result.length;
  whole.dispose();
  return { ...reply, liveBytesEnd: space.liveBytes };
}
