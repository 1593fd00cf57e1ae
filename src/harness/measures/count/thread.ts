/** Counts one thread's executed JavaScript blocks and WebAssembly instructions, and records the files that it reads. */
import { Session, type Profiler } from "node:inspector";
import { uniform } from "../../verdicts/random.js";
import { FunctionText, type Span } from "./blocks.js";
import { FileLog } from "./files.js";
import { SideFolder } from "../../project/folder.js";
import { sumCounts, type Counts, type FunctionCount, type SourceLocation } from "./messages.js";
import { post, Scripts, type Script } from "./scripts.js";
import { WasmCounts } from "./wasm-counts.js";

interface ParsedFunction {
  readonly text: FunctionText;
  readonly place: SourceLocation;
}

/** What is cached about the functions of one script. A span is a range of its source, and `keyOf` makes it a key. */
interface ScriptFunctions {
  /** Every function of the script that V8 has reported so far. */
  readonly spans: Map<string, Span>;
  /** The tokens and location of each function that has run. */
  readonly parsed: Map<string, ParsedFunction>;
}

/** Which JavaScript functions to count. "own" means only named ones outside node_modules. */
type Wanted = "all" | "own";

export class ThreadCounter {
  readonly session = new Session();
  readonly files: FileLog;
  readonly scripts: Scripts;
  readonly #wasm: WasmCounts;
  readonly #functionsByScript = new WeakMap<Script, ScriptFunctions>();
  /** A generator with a fixed seed. It replaces Math.random, so that counts are repeatable. */
  #random = uniform(1);
  /** What `markTimedPart` has taken early, for the next `take`. */
  #taken: Counts[] = [];
  #hasTimedPartEnded = false;
  /** The work that calls have done around their timed parts. It is in no other count. */
  untimed: Counts | undefined;

  /**
   * Starts counting. Code that was compiled before is not counted.
   * @param root the folder of the side (base or head)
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

  /** Resets Math.random, so that a benchmark does not depend on how many numbers earlier benchmarks used. */
  reseed(): void {
    this.#random = uniform(2);
  }

  /**
   * The counts since the last call.
   * @param wanted "own" saves time after a benchmark has loaded, because the packages that ran need not be parsed
   */
  take(wanted: Wanted = "all"): Counts {
    if (this.#hasTimedPartEnded) this.markTimedPart("start");
    const latest = this.#takeLatest(wanted);
    return this.#taken.length === 0 ? latest : sumCounts([...this.#taken.splice(0), latest]);
  }

  /** Leaves the steps before a start, and after an end, out of the counts. The files that were read there stay. */
  markTimedPart(edge: "start" | "end"): void {
    const counts = this.#takeLatest("all");
    this.#hasTimedPartEnded = edge === "end";
    if (edge === "start") this.untimed = sumCounts([this.untimed ?? [], counts].flat());
    this.#taken = [
      sumCounts([...this.#taken, edge === "end" ? counts : { ...counts, functions: [] }]),
    ];
  }

  #takeLatest(wanted: Wanted): Counts {
    const { result } = post<Profiler.TakePreciseCoverageReturnType>(
      this.session,
      "Profiler.takePreciseCoverage",
    );
    // Log the scripts that were compiled since the last call.
    for (const script of this.scripts.takeFresh()) this.files.noteScript(script);
    const javaScript = result.flatMap(({ scriptId, functions }) => {
      const script = this.scripts.get(scriptId);
      return script === null ? [] : this.#countsIn(script, functions, wanted);
    });
    return { functions: [...javaScript, ...this.#wasm.take()], ...this.files.take() };
  }

  /** Converts V8's coverage of one script into a count for each wanted function that has run. */
  #countsIn(
    script: Script,
    functions: readonly Profiler.FunctionCoverage[],
    wanted: Wanted,
  ): FunctionCount[] {
    const known = this.#knownFunctionsOf(script);
    // V8's first range of a function spans the whole function. The others are its blocks.
    for (const { ranges } of functions) known.spans.set(keyOf(ranges[0]!), ranges[0]!);
    const spans = [...known.spans.values()];
    const isOwn = !script.file.includes("node_modules/");
    return functions.flatMap(({ functionName, ranges }) => {
      const isWanted = wanted === "all" || (isOwn && functionName !== "");
      if (!isWanted || ranges.every(({ count }) => count === 0)) return [];
      const whole = ranges[0]!;
      const parsed = known.parsed.get(keyOf(whole)) ?? this.#parse(script, whole, functionName);
      known.parsed.set(keyOf(whole), parsed);
      // `weigh` counts a step for each executed token. Nested functions are left out, as they have their own counts.
      const nested = spans.filter((span) => isInside(span, whole));
      return [{ ...parsed.place, offset: whole.startOffset, ...parsed.text.weigh(ranges, nested) }];
    });
  }

  #knownFunctionsOf(script: Script): ScriptFunctions {
    if (!this.#functionsByScript.has(script)) {
      this.#functionsByScript.set(script, { spans: new Map(), parsed: new Map() });
    }
    return this.#functionsByScript.get(script)!;
  }

  #parse(script: Script, span: Span, name: string): ParsedFunction {
    return {
      text: new FunctionText(script.source, span),
      // Finding the location may read a source map. `unnoted` keeps that out of the benchmark's list of files.
      place: this.files.unnoted(() => script.placeAt(span.startOffset, name)),
    };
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
