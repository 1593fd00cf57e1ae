/** Counts one thread's executed JavaScript blocks and WebAssembly instructions, and records the files that it reads. */
import { Session, type Profiler } from "node:inspector";
import { uniform } from "../timing/random.js";
import { FunctionText, type Span } from "./blocks.js";
import { FileLog } from "./files.js";
import { SideFolder } from "./folder.js";
import type { Counts, FunctionCount, SourceLocation } from "./messages.js";
import { post, Scripts, type Script } from "./scripts.js";
import { WasmCounts } from "./wasm-counts.js";

interface ScriptFunctions {
  /** Every function of the script that V8 has reported so far. */
  readonly spans: Map<string, Span>;
  /** The tokens and location of each function that has run, by its span. */
  readonly parsed: Map<string, { readonly text: FunctionText; readonly place: SourceLocation }>;
}

/** Which functions to count. "own" means only named JavaScript functions outside node_modules. */
type Wanted = "all" | "own";

export class ThreadCounter {
  readonly session = new Session();
  readonly files: FileLog;
  readonly scripts: Scripts;
  readonly #wasm: WasmCounts;
  readonly #functionsByScript = new WeakMap<Script, ScriptFunctions>();
  #random = uniform(1);

  /**
   * Code that was compiled before is not counted.
   * @param root folder of the side
   */
  constructor(root: string) {
    const folder = new SideFolder(root);
    this.session.connect();
    this.scripts = new Scripts(this.session, folder);
    this.files = new FileLog(folder);
    this.#wasm = new WasmCounts(folder, this.files);
    post(this.session, "Profiler.enable");
    post(this.session, "Profiler.startPreciseCoverage", { callCount: true, detailed: true });
    this.files.watch();
    // With --jitless there is no WebAssembly.
    if ("WebAssembly" in globalThis) this.#wasm.watch();
    // Finalizers run whenever V8 collects, so their work would not be repeatable.
    Object.assign(FinalizationRegistry.prototype, { register: () => undefined });
    Object.assign(Math, { random: () => this.#random() });
  }

  /** Resets Math.random, so that a row does not depend on how many numbers earlier rows used. */
  reseed(): void {
    this.#random = uniform(2);
  }

  /**
   * The counts since the last call.
   * @param wanted "own" selects only named JavaScript functions outside node_modules, which is faster after loading
   */
  take(wanted: Wanted = "all"): Counts {
    const { result } = post<Profiler.TakePreciseCoverageReturnType>(
      this.session,
      "Profiler.takePreciseCoverage",
    );
    for (const script of this.scripts.takeFresh()) this.files.noteScript(script);
    const javaScript = result.flatMap(({ scriptId, functions }) => {
      const script = this.scripts.get(scriptId);
      return script === null ? [] : this.#countsIn(script, functions, wanted);
    });
    const wasm = this.#wasm.take();
    return {
      functions: wanted === "all" ? [...javaScript, ...wasm] : javaScript,
      ...this.files.take(),
    };
  }

  #countsIn(
    script: Script,
    functions: readonly Profiler.FunctionCoverage[],
    wanted: Wanted,
  ): FunctionCount[] {
    const known: ScriptFunctions = this.#functionsByScript.get(script) ?? {
      spans: new Map(),
      parsed: new Map(),
    };
    this.#functionsByScript.set(script, known);
    // V8's first range of a function spans the whole function. The others are its blocks.
    for (const { ranges } of functions) known.spans.set(keyOf(ranges[0]!), ranges[0]!);
    const spans = [...known.spans.values()];
    const isOwn = !script.file.includes("node_modules/");
    return functions.flatMap(({ functionName, ranges }) => {
      const isWanted = wanted === "all" || (isOwn && functionName !== "");
      if (!isWanted || ranges.every(({ count }) => count === 0)) return [];
      const whole = ranges[0]!;
      const { text, place } = known.parsed.get(keyOf(whole)) ?? {
        text: new FunctionText(script.source, whole),
        place: this.files.unnoted(() => script.placeAt(whole.startOffset, functionName)),
      };
      known.parsed.set(keyOf(whole), { text, place });
      // Nested functions are counted on their own, so their tokens are left out of this function's steps.
      const inner = spans.filter((span) => isInside(span, whole));
      return [{ ...place, offset: whole.startOffset, ...text.weigh(ranges, inner) }];
    });
  }
}

function keyOf({ startOffset, endOffset }: Span): string {
  return `${startOffset} ${endOffset}`;
}

/** False for equal spans. */
function isInside(inner: Span, outer: Span): boolean {
  const before = inner.startOffset - outer.startOffset;
  const after = outer.endOffset - inner.endOffset;
  return before >= 0 && after >= 0 && before + after > 0;
}
