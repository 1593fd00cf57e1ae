/** Runs and checks a filter that keeps the state of all nodes itself, and is called for each id. */
import { compileFunction } from "node:vm";
import type { RunningFilter } from "../../../protocols/inspection.js";
import type { FilterFile } from "../../../shared/filter-file.js";
import { collectGarbage } from "../../../shared/free-memory.js";
import type { AddUnseen } from "../../../kernels/filter-slot.js";
import { failure, instantiate, refusal, type Exports } from "./exports.js";
import { filterMachine } from "./machine.js";
import { sampleLoad, type Load } from "./sample-load.js";
import { noteNewMemories, watchMemories, writtenBytes } from "./wasm-memories.js";

interface Functions {
  readonly create: (nodes: number, bits: number) => unknown;
  readonly addUnseen: (node: number, id: number, round: number) => unknown;
  readonly has: (node: number, id: number, round: number) => unknown;
  readonly clear?: (node: number) => void;
  /** Only a WebAssembly module has it. */
  readonly memory?: WebAssembly.Memory;
}

type Loop = (
  words: Uint32Array,
  nodes: number,
  ids: number,
  count: number,
  bytes: DataView,
  at: number,
  round: number,
) => void;

/** Each filter gets its own copy of this loop, so that V8 sees one callee in it, however many filters a sweep has. */
const LOOP = `return function callForEachId(words, nodes, ids, count, bytes, at, round) {
  for (let i = 0; i < count; i++) bytes.setUint8(at + i, addUnseen(words[nodes + i], words[ids + i], round) ? 1 : 0);
}`;
const loops = new WeakMap<Functions["addUnseen"], Loop>();

function loopOver({ addUnseen }: Functions, key: string): Loop {
  return loops.getOrInsertComputed(addUnseen, () => {
    // The comment keeps V8 from reusing the compiled code of another filter.
    const make = compileFunction(`${LOOP} // ${key}`, ["addUnseen"]) as (
      given: typeof addUnseen,
    ) => Loop;
    return make(addUnseen);
  });
}

/** A WebAssembly module gets a new instance, because a memory cannot shrink. Its start may draw random numbers. */
function functionsOf({ file, code }: FilterFile, script: Exports | undefined): Functions {
  return (script ??
    filterMachine.inRound(0, () => instantiate(file, code))) as unknown as Functions;
}

/** The buffers that the import of a script has left. `create` does not give them back. */
const importedBytes = new WeakMap<Exports, number>();

/** Call it for a thread's first import of a script. */
export async function countingBuffers(load: () => Promise<Exports>): Promise<Exports> {
  noteNewMemories();
  const before = liveBytes().buffers;
  const script = await load();
  importedBytes.set(script, liveBytes().buffers - before);
  return script;
}

interface Trial {
  readonly memory: WebAssembly.Memory;
  /** The address of the model's rows, which have one word for each node. */
  readonly rowsAt: number;
}

/** @param script the exports of a script; undefined for a WebAssembly module */
export function openOwnState(
  filter: FilterFile,
  script: Exports | undefined,
  { nodes, bits }: Load,
  trial: Trial,
): RunningFilter {
  const { file, mustClear } = filter;
  const functions = functionsOf(filter, script);
  const { create, has, clear, memory: ownMemory } = functions;
  const emptyBytes = ownMemory?.buffer.byteLength ?? 0;
  const hiddenBytes = script
    ? watchMemories(script)
    : () => (ownMemory ? writtenBytes(ownMemory, emptyBytes) : 0);
  filterMachine.call(0, file, "create", () => create(nodes, bits));
  const loop = loopOver(functions, filter.key);
  const words = new Uint32Array(trial.memory.buffer);
  // A Uint8Array is slow from the index 2^31 on.
  const bytes = new DataView(trial.memory.buffer);
  // The engine zeroes the row of a node that loses its state. So a row of 0 says that `clear` is due.
  const clearIfLost = (node: number, round: number): void => {
    const row = trial.rowsAt / 4 + node;
    if (words[row] === 1) return;
    filterMachine.call(round, file, "clear", () => clear!(node));
    words[row] = 1;
  };
  const addUnseen: AddUnseen = (_rowsAt, _rowBytes, nodesAt, idsAt, count, resultAt, round) => {
    if (mustClear)
      for (let at = 0; at < count; at++) clearIfLost(words[(nodesAt >>> 2) + at]!, round);
    try {
      filterMachine.inRound(round, () =>
        loop(words, nodesAt >>> 2, idsAt >>> 2, count, bytes, resultAt, round),
      );
    } catch (error) {
      throw failure(file, `addUnseen failed in round ${round}`, error);
    }
  };
  return {
    addUnseen,
    state: {
      has(node, id, round) {
        if (mustClear) clearIfLost(node, round);
        return Boolean(filterMachine.call(round, file, "has", () => has(node, id, round)));
      },
      fixedBytes: (script && importedBytes.get(script)) ?? 0,
      hiddenBytes,
      usedBytes: () => (script ? liveBytes().all : (ownMemory?.buffer.byteLength ?? 0)),
      release() {
        if (script === undefined) return emptyBytes;
        filterMachine.endTrial();
        // Timers would keep the filters alive.
        filterMachine.restart(0);
        filterMachine.call(0, file, "create", () => create(1, bits));
        return liveBytes().all;
      },
    },
  };
}

/** Of this thread. V8's own count of external memory would leave out shared buffers. */
function liveBytes(): { readonly buffers: number; readonly all: number } {
  collectGarbage();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return { buffers: arrayBuffers, all: heapUsed + arrayBuffers };
}

/** At this share of the nodes, the check makes fewer calls than a trial. */
const CHECKED_SHARE = 1 / 8;

/**
 * Runs the sample load three times: twice as it is, and once with a call of `has` before each push.
 * @throws InputError if trials would not be repeatable, or if `has` could not measure the false positives
 */
export function checkOwnState(filter: FilterFile, script: Exports | undefined, load: Load): void {
  const { file } = filter;
  const { nodes, batches } = sampleLoad(load, Math.ceil(CHECKED_SHARE * load.nodes));
  const run = (asksFirst: boolean): string => {
    filterMachine.restart(0);
    const { create, addUnseen, has } = functionsOf(filter, script);
    const answerOf = (name: string, round: number, call: () => unknown): boolean => {
      const answer = filterMachine.call(round, file, name, call);
      if (typeof answer === "boolean" || typeof answer === "number") return Boolean(answer);
      throw refusal(
        file,
        `${name} must return true or false, got ${answer instanceof Promise ? "a promise" : typeof answer}`,
      );
    };
    if (filterMachine.call(0, file, "create", () => create(nodes, load.bits)) instanceof Promise)
      throw refusal(file, "create must not be async; use await at the top of the file");
    const firstIds = new Map<number, number>();
    const answers = batches.flatMap(({ round, nodes: receivers, ids }) =>
      ids.map((id, at) => {
        const node = receivers[at]!;
        if (!firstIds.has(node)) firstIds.set(node, id);
        // If asking for its oldest id renews that id, a cache evicts others.
        if (asksFirst) answerOf("has", round, () => has(node, firstIds.get(node)!, round));
        const isKnown = !asksFirst || answerOf("has", round, () => has(node, id, round));
        const isNew = answerOf("addUnseen", round, () => addUnseen(node, id, round));
        if (isNew || isKnown) return Number(isNew);
        throw refusal(
          file,
          "addUnseen rejects an id that has does not know; it must return true for a new id",
        );
      }),
    );
    return answers.join("");
  };
  const first = run(false);
  const { timerCount } = filterMachine;
  const second = run(false);
  if (filterMachine.timerCount < timerCount)
    throw refusal(file, "timers end with their trial, so each create must start them again");
  if (second !== first)
    throw refusal(
      file,
      "the same ids get other answers after create; it must drop all earlier state",
    );
  if (run(true) !== first) throw refusal(file, "has changes later answers; it must only read");
}
