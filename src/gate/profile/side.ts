/** Profiles a variant in a child process: V8 samples the main thread while it runs the usual timing loop. */
import { globSync, readFileSync, statSync } from "node:fs";
import { Session, type Profiler, type Runtime } from "node:inspector";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { fileOf, SideFolder } from "../count/folder.js";
import type { SourceLocation } from "../count/messages.js";
import { isHarness, post, Scripts } from "../count/scripts.js";
import type { ReadyVariant } from "../count/side.js";
import { WasmModule } from "../binary/module.js";
import { wasmPlaces } from "../count/wasm-places.js";
import { moment, ranShare } from "../timing/waiting.js";
import { sum } from "../../shared/statistics/sum.js";

export interface VariantProfile {
  /** The content of a .cpuprofile file. */
  readonly profile: Profiler.Profile;
  /** For each node of the profile: its function, and whether that is part of a WebAssembly module. */
  readonly frames: readonly (SourceLocation & { readonly isWasm: boolean })[];
  /** For each function: its self time in nanoseconds, per call of the variant. */
  readonly functions: readonly (SourceLocation & { readonly ns: number })[];
}

/** About 2,500 samples: a share of 10 % is then known to within 1.2 %. */
const INTERVAL_US = 200;
const SAMPLED_MS = 500;
const WARM_UP_MS = 200;
const BLOCK_MS = 5;

/** V8's names for samples in which no function ran. */
const IDLE = new Set(["(root)", "(idle)"]);
/** The functions that `taskLoop` in ../suites/task.ts generates. They have no URL. */
const GENERATED_LOOP_NAMES = /^(loop\d+|keep|flatten)$/;
export const HARNESS: SourceLocation = { name: "(harness)", file: "", line: null };

export interface ProfileSide {
  readonly root: string;
  /** Paths in the profile are rewritten to this folder, because the temporary checkout will be removed. */
  readonly repository: string;
  /** true for the kernels of hearsay, which share their built files with the harness. */
  readonly isOwn: boolean;
}

export async function profileVariant(
  variant: ReadyVariant,
  { root, repository, isOwn }: ProfileSide,
): Promise<VariantProfile> {
  const session = new Session();
  session.connect();
  post(session, "Profiler.enable");
  post(session, "Profiler.setSamplingInterval", { interval: INTERVAL_US });
  const loop = variant.newLoop();
  // A block is one run of the loop. Its calls double until it lasts BLOCK_MS, and carry over from the warm-up.
  const block = { calls: 1 };
  /** Calls the variant for `ms` of running time, and returns the nanoseconds per call. */
  const runFor = async (ms: number): Promise<number> => {
    const start = moment();
    let calls = 0;
    let end = start;
    // `ranShare` is the share of an interval that was not spent waiting for a CPU. The outer loop makes up for waits.
    // Keep moment() out of the inner loop: it makes a system call, which would show in the profile.
    let leftMs = ms;
    while (leftMs > 0) {
      let blockStart = end.ms;
      const until = blockStart + leftMs;
      while (blockStart < until) {
        await loop(variant.run, block.calls);
        calls += block.calls;
        if (performance.now() - blockStart < BLOCK_MS) block.calls *= 2;
        blockStart = performance.now();
      }
      end = moment();
      leftMs = ms - (end.ms - start.ms) * ranShare(start, end);
    }
    return (1e6 * (end.ms - start.ms) * ranShare(start, end)) / calls;
  };
  // Profile the warm-up too: V8 attributes samples to inlined functions only in code optimised during profiling.
  post(session, "Profiler.start");
  await runFor(WARM_UP_MS);
  post(session, "Profiler.stop");
  post(session, "Profiler.start");
  const callNs = await runFor(SAMPLED_MS);
  const { profile } = post<Profiler.StopReturnType>(session, "Profiler.stop");
  // The debugger would slow WebAssembly, so it starts only now.
  const includesEarlierScripts = true;
  const isSkipped = (url: string): boolean => !isOwn && isHarness(url);
  const scripts = new Scripts(session, new SideFolder(root), includesEarlierScripts, isSkipped);
  const wasmLocationOf = wasmFinder(session, root);
  const locations = profile.nodes.map(({ callFrame }) =>
    callFrame.url.startsWith("wasm:")
      ? wasmLocationOf(callFrame)
      : scriptLocationOf(callFrame, scripts),
  );
  session.disconnect();
  const top = new SideFolder(repository).top;
  const nodes = profile.nodes.map((node, at) => withSourceLocation(node, locations[at]!, top));
  const frames = profile.nodes.map(({ callFrame }, at) => ({
    ...locations[at]!,
    isWasm: callFrame.url.startsWith("wasm:"),
  }));
  return {
    profile: { ...profile, nodes },
    frames,
    functions: selfTimes(profile, locations, callNs),
  };
}

function scriptLocationOf(frame: Runtime.CallFrame, scripts: Scripts): SourceLocation {
  const { functionName: name, url, scriptId, lineNumber, columnNumber } = frame;
  if (url.startsWith("node:")) return { name, file: url, line: null };
  const script = scripts.get(scriptId);
  // The harness is hearsay's timing code. Its generated loops have no URL, so they are recognised by name. Its files
  // are left out of `scripts`, so their `script` is null.
  const isHarnessFrame = url === "" ? GENERATED_LOOP_NAMES.test(name) : script === null;
  if (isHarnessFrame) return HARNESS;
  if (script === null) return { name, file: "", line: null };
  return script.placeAt(script.offsetOf(lineNumber, Math.max(0, columnNumber)), name);
}

/**
 * Makes a function that finds the source location of a WASM frame, whose column is a byte offset in its module. V8
 * itself knows only the names from the module's name section.
 */
function wasmFinder(session: Session, root: string): (frame: Runtime.CallFrame) => SourceLocation {
  /** Reads a loaded module, and returns a lookup of its functions by byte offset. */
  const read = (scriptId: string): ((offset: number) => SourceLocation | undefined) => {
    const source = post<{ bytecode: string }>(session, "Debugger.getScriptSource", { scriptId });
    const bytes = Buffer.from(source.bytecode, "base64");
    const path = globSync("**/*.wasm", { cwd: root, exclude: ["**/node_modules/**"] })
      .map((file) => join(root, file))
      .find((file) => statSync(file).size === bytes.length && readFileSync(file).equals(bytes));
    const module = new WasmModule(bytes);
    const locations = wasmPlaces(new SideFolder(root), module, bytes, path);
    const ends = module.functions.map(
      ({ body }) => body.byteOffset - bytes.byteOffset + body.length,
    );
    return (offset) => locations[ends.findIndex((end) => offset < end)];
  };
  const modules = new Map<string, ReturnType<typeof read>>();
  return ({ functionName, scriptId, columnNumber }) => {
    const unknown = { name: functionName.replace(/^\$/, ""), file: "(WebAssembly)", line: null };
    // The code that calls into a module has a frame too, but is not one of its functions.
    if (/^(js|wasm)-to-/.test(functionName)) return unknown;
    try {
      if (!modules.has(scriptId)) modules.set(scriptId, read(scriptId));
    } catch {
      // V8 has collected the module.
      return unknown;
    }
    const location = modules.get(scriptId)!(columnNumber);
    return location === undefined ? unknown : { ...location, name: location.name || unknown.name };
  };
}

/** Points a profile node to its source file below `top`. Without a line or a real file, it changes at most the name. */
function withSourceLocation(
  node: Profiler.ProfileNode,
  location: SourceLocation,
  top: string,
): Profiler.ProfileNode {
  // A name in parentheses, such as "(generated code)", is not a real file.
  if (location.line === null || location.file.startsWith("(")) {
    return {
      ...node,
      callFrame: {
        ...node.callFrame,
        functionName: location.file === "" ? node.callFrame.functionName : location.name,
      },
    };
  }
  const url = pathToFileURL(fileOf(location.file) ?? join(top, location.file)).href;
  const isMoved = location.line !== node.callFrame.lineNumber + 1;
  const callFrame = {
    ...node.callFrame,
    functionName: location.name,
    url,
    lineNumber: location.line - 1,
  };
  // Per-line samples refer to the built file, so drop them if the line has moved.
  return isMoved ? { ...node, callFrame, positionTicks: [] } : { ...node, callFrame };
}

/** Computes self times from sample counts, not intervals, so that time spent waiting for a CPU is excluded. */
function selfTimes(
  { nodes }: Profiler.Profile,
  locations: readonly SourceLocation[],
  callNs: number,
): VariantProfile["functions"] {
  const sampled = nodes
    .map(({ hitCount = 0 }, at) => ({ location: locations[at]!, hitCount }))
    .filter(({ location, hitCount }) => hitCount > 0 && !IDLE.has(location.name));
  const hitsOf = (all: typeof sampled): number => sum(all, (one) => one.hitCount);
  const hits = hitsOf(sampled);
  return [...Map.groupBy(sampled, ({ location }) => JSON.stringify(location)).values()]
    .map((same) => ({ ...same[0]!.location, ns: (callNs * hitsOf(same)) / hits }))
    .sort((a, b) => b.ns - a.ns);
}
