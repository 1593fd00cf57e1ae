/**
 * Profiles a variant in a child process. V8 samples the main thread while it runs the usual timing loop, and the
 * samples are then mapped to source files. Samples in the harness, which is hearsay's timing code, are all charged to
 * one entry.
 */
import { globSync, readFileSync, statSync } from "node:fs";
import { console as inspectorConsole, Session, type Profiler, type Runtime } from "node:inspector";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { fileOf, SideFolder } from "../count/folder.js";
import type { SourceLocation } from "../count/messages.js";
import { post, Scripts } from "../count/scripts.js";
import type { ReadyVariant } from "../count/side.js";
import { packageRoot } from "../../shared/artifacts.js";
import { UNNAMED_MODULE } from "../../shared/unnamed-module.js";
import { WasmModule } from "../binary/module.js";
import { wasmPlaces } from "../count/wasm-places.js";
import { moment, ranShare } from "../timing/waiting.js";
import { sum } from "../../shared/statistics/sum.js";
import { BuildSources } from "./build-sources.js";
import { pathsOf, type Stack } from "./stacks.js";

export interface VariantProfile {
  /** The content of a .cpuprofile file. */
  readonly profile: Profiler.Profile;
  /** For each node of the profile: its function, and whether that is part of a WebAssembly module. */
  readonly frames: readonly (SourceLocation & { readonly isWasm: boolean })[];
  /** The time of one call of the variant. */
  readonly callNs: number;
}

/** About 2,500 samples: a share of 10 % is then known to within 1.2 %. */
const INTERVAL_US = 200;
const SAMPLED_MS = 500;
const WARM_UP_MS = 200;
/** A block is one run of the timing loop. Its number of calls doubles until it lasts this long. */
const BLOCK_MS = 5;

/** V8's names for samples in which no function ran. */
const IDLE = new Set(["(root)", "(idle)"]);
/** The functions that `taskLoop` in ../suites/task.ts generates. They have no URL. */
const GENERATED_LOOP_NAMES = /^(loop\d+|keep|flatten)$/;
export const HARNESS: SourceLocation = { name: "(harness)", file: "", line: null };

export interface ProfileSide {
  /** The temporary checkout from which the variant was loaded. */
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
  const runFor = createRunner(variant);
  // Profile the warm-up too: V8 attributes samples to inlined functions only in code optimised during profiling.
  // This first profile goes on beside the second, because a new profiler would not know all of that code.
  inspectorConsole.profile();
  await runFor(WARM_UP_MS);
  post(session, "Profiler.start");
  const callNs = await runFor(SAMPLED_MS);
  const { profile } = post<Profiler.StopReturnType>(session, "Profiler.stop");
  inspectorConsole.profileEnd();
  const locations = isOwn ? locateOwnNodes(profile, root) : locateNodes(profile, session, root);
  session.disconnect();
  const repositoryTop = isOwn && root === packageRoot ? root : new SideFolder(repository).top;
  const nodes = profile.nodes.map((node, at) =>
    withSourceLocation(node, locations[at]!, repositoryTop),
  );
  const frames = profile.nodes.map(({ callFrame }, at) => ({
    ...locations[at]!,
    isWasm: isWasmFrame(callFrame),
  }));
  return { profile: { ...profile, nodes }, frames, callNs };
}

/**
 * Returns a function that calls the variant for `ms` milliseconds, and gives the nanoseconds per call. Time that the
 * thread spends waiting for a CPU counts towards neither. The block size carries over from one use to the next.
 */
function createRunner(variant: ReadyVariant): (ms: number) => Promise<number> {
  const loop = variant.newLoop();
  let blockCalls = 1;
  return async function runFor(ms) {
    // A moment is a reading of the clock (`ms`) and of the time spent waiting. `ranShare` is the share of the time
    // between two moments that was not spent waiting.
    const start = moment();
    let end = start;
    let calls = 0;
    let leftMs = ms;
    // The inner loop runs for `leftMs` by the clock, and the outer loop repeats it to make up for the waiting.
    // Keep moment() out of the inner loop: it makes a system call, which would show in the profile.
    while (leftMs > 0) {
      let blockStart = end.ms;
      const until = blockStart + leftMs;
      while (blockStart < until) {
        await loop(variant.run, blockCalls);
        calls += blockCalls;
        if (performance.now() - blockStart < BLOCK_MS) blockCalls *= 2;
        blockStart = performance.now();
      }
      end = moment();
      leftMs = ms - (end.ms - start.ms) * ranShare(start, end);
    }
    return (1e6 * (end.ms - start.ms) * ranShare(start, end)) / calls;
  };
}

/** The source location of each profile node, for a benchmark of hearsay itself. */
function locateOwnNodes({ nodes }: Profiler.Profile, root: string): SourceLocation[] {
  const { locate } = new BuildSources({ root });
  return nodes.map(({ callFrame }) => {
    const frame = locate(callFrame);
    return frame.file.startsWith("src/gate/") ? HARNESS : frame;
  });
}

/** The same for a user's task. This starts the debugger, which slows WebAssembly, so call it last. */
function locateNodes(
  { nodes }: Profiler.Profile,
  session: Session,
  root: string,
): SourceLocation[] {
  const includesEarlierScripts = true;
  const scripts = new Scripts(session, new SideFolder(root), includesEarlierScripts);
  const wasmLocationOf = wasmFinder(session, root);
  return nodes.map(({ callFrame }) =>
    isWasmFrame(callFrame) ? wasmLocationOf(callFrame) : scriptLocationOf(callFrame, scripts),
  );
}

function isWasmFrame({ url }: Runtime.CallFrame): boolean {
  return url.startsWith("wasm:");
}

function scriptLocationOf(frame: Runtime.CallFrame, scripts: Scripts): SourceLocation {
  const { functionName: name, url, scriptId, lineNumber, columnNumber } = frame;
  if (url.startsWith("node:")) return { name, file: url, line: null };
  const script = scripts.get(scriptId);
  // The harness's generated loops have no URL, so they are recognised by name. Its files are skipped by `scripts`, so
  // their `script` is null.
  const isHarnessFrame = url === "" ? GENERATED_LOOP_NAMES.test(name) : script === null;
  if (isHarnessFrame) return HARNESS;
  if (script === null) return { name, file: "", line: null };
  // `placeAt` follows the script's source map, if it has one.
  return script.placeAt(script.offsetOf(lineNumber, Math.max(0, columnNumber)), name);
}

/** Finds the function of a WASM module that contains a byte offset. */
type FunctionLookup = (offset: number) => SourceLocation | undefined;

/**
 * Makes a function that finds the source location of a WASM frame, whose column is a byte offset in its module. V8
 * itself knows only the names from the module's name section.
 */
function wasmFinder(session: Session, root: string): (frame: Runtime.CallFrame) => SourceLocation {
  const lookups = new Map<string, FunctionLookup>();
  return ({ functionName, scriptId, columnNumber: byteOffset }) => {
    const fallback = { name: functionName.replace(/^\$/, ""), file: UNNAMED_MODULE, line: null };
    // The code that calls into a module has a frame too, but is not one of its functions.
    if (/^(js|wasm)-to-/.test(functionName)) return fallback;
    try {
      if (!lookups.has(scriptId)) lookups.set(scriptId, readModule(session, root, scriptId));
    } catch {
      // V8 has garbage-collected the module.
      return fallback;
    }
    const location = lookups.get(scriptId)!(byteOffset);
    return location === undefined
      ? fallback
      : { ...location, name: location.name || fallback.name };
  };
}

/** Fetches the bytes of a loaded WASM module from the debugger, and indexes its functions. */
function readModule(session: Session, root: string, scriptId: string): FunctionLookup {
  const source = post<{ bytecode: string }>(session, "Debugger.getScriptSource", { scriptId });
  const bytes = Buffer.from(source.bytecode, "base64");
  // V8 does not know which file the module came from, so look for one with the same bytes.
  const path = globSync("**/*.wasm", { cwd: root, exclude: ["**/node_modules/**"] })
    .map((file) => join(root, file))
    .find((file) => statSync(file).size === bytes.length && readFileSync(file).equals(bytes));
  const module = new WasmModule(bytes);
  // Both arrays have one entry per function, in the module's order. Each `body` is a view into `bytes`.
  const locations = wasmPlaces(new SideFolder(root), module, bytes, path);
  const endOffsets = module.functions.map(
    ({ body }) => body.byteOffset - bytes.byteOffset + body.length,
  );
  return (offset) => locations[endOffsets.findIndex((end) => offset < end)];
}

/** Points a profile node to its source file in the repository, so that a profile viewer can open it. */
function withSourceLocation(
  node: Profiler.ProfileNode,
  location: SourceLocation,
  repositoryTop: string,
): Profiler.ProfileNode {
  // Without a real file, only the name can be improved. "(generated code)" and the like are not real files.
  if (/^$|^\(|^node:/.test(location.file)) {
    const url = location === HARNESS ? "" : node.callFrame.url;
    return { ...node, callFrame: { ...node.callFrame, functionName: location.name, url } };
  }
  // `fileOf` is null for a relative path.
  const url = pathToFileURL(fileOf(location.file) ?? join(repositoryTop, location.file)).href;
  // V8 counts lines from 0, and a `SourceLocation` from 1.
  const lineNumber = (location.line ?? 0) - 1;
  const callFrame = { ...node.callFrame, functionName: location.name, url, lineNumber };
  if (lineNumber === node.callFrame.lineNumber) return { ...node, callFrame };
  // The samples per line refer to the built file, whose lines differ from those of the source, so drop them.
  return { ...node, callFrame, positionTicks: [] };
}

/**
 * The sampled stacks below the harness, weighted by their share of the samples. It counts samples instead of adding
 * their intervals, so that time spent waiting for a CPU is excluded.
 */
export function variantStacks({ profile, frames }: VariantProfile): Stack[] {
  const paths = pathsOf(profile, frames);
  const sampled = profile.nodes.filter(
    ({ hitCount = 0, callFrame }) => hitCount > 0 && !IDLE.has(callFrame.functionName),
  );
  const totalHits = sum(sampled, ({ hitCount }) => hitCount!);
  return sampled.map(({ id, hitCount }) => {
    const path = paths.get(id)!;
    // Frames without a file are Node's, between the harness's own.
    const first = path.findIndex(({ file }) => file !== "" && !file.startsWith("node:"));
    return { frames: path.slice(first), weight: hitCount! / totalHits };
  });
}
