/**
 * `broadcast` and `g-set`: clients add distinct integers to a set, and read it. The two differ only in the names of their
 * messages. The definitions of a lost value and of its stable time are those of Jepsen's checker `set-full`.
 */
import { canonical } from "./json.js";
import type { Operation, Violation, Workload } from "./workload.js";

interface Names {
  /** The type of the request that adds, its field with the value, and the field of a read's reply. */
  readonly add: string;
  readonly element: string;
  readonly elements: string;
}

export const broadcast: Workload = {
  ...setWorkload({ add: "broadcast", element: "message", elements: "messages" }),
  hasTopology: true,
};
export const gSet = setWorkload({ add: "add", element: "element", elements: "value" });

function setWorkload(names: Names): Workload {
  return {
    replies: { [names.add]: {}, read: { [names.elements]: "array" } },
    generator({ random }) {
      let next = 0;
      return () =>
        random(2) === 0 ? { type: names.add, [names.element]: next++ } : { type: "read" };
    },
    final: { type: "read" },
    always: { "only written values are read": (history) => unwritten(history, names) },
    eventually: { "no value is lost": (history) => lost(history, names) },
    times: {
      stable: {
        meaning: "until a value is everywhere",
        samples: (history) =>
          fatesOf(history, names).flatMap(({ known, lastMiss }) =>
            lastMiss?.isFinal
              ? []
              : { at: known.end, ms: Math.max(0, (lastMiss?.start ?? 0) - known.end) },
          ),
      },
    },
  };
}

const readsOf = (history: readonly Operation[]): Operation[] =>
  history.filter(({ request, outcome }) => request.type === "read" && outcome === "ok");

const addsOf = (history: readonly Operation[], { add, element }: Names): Map<unknown, Operation> =>
  new Map(history.flatMap((op) => (op.request.type === add ? [[op.request[element], op]] : [])));

const valuesOf = (read: Operation, { elements }: Names): unknown[] =>
  read.reply![elements] as unknown[];

function unwritten(history: readonly Operation[], names: Names): Violation | undefined {
  const adds = addsOf(history, names);
  for (const read of readsOf(history)) {
    for (const value of valuesOf(read, names)) {
      const add = adds.get(value);
      if (add !== undefined && add.outcome !== "failed" && add.start <= read.end) continue;
      const why = add?.outcome === "failed" ? "whose write failed" : "which nobody had written";
      const message = `node ${read.node} has the value ${canonical(value)}, ${why}`;
      return { message, proof: add === undefined ? [read] : [add, read] };
    }
  }
  return undefined;
}

interface Fate {
  readonly value: unknown;
  readonly add: Operation;
  /** The first operation to end that shows that the value was added: its acknowledgement, or a read. */
  known: Operation;
  lastMiss?: Operation;
  /** A final read that misses it although it was known before. */
  finalMiss?: Operation;
}

/** What became of each value that was acknowledged or read. */
function fatesOf(history: readonly Operation[], names: Names): Fate[] {
  const adds = addsOf(history, names);
  const reads = readsOf(history);
  const fates = new Map<unknown, Fate>();
  const note = (value: unknown, known: Operation): void => {
    const [fate, add] = [fates.get(value), adds.get(value)];
    if (fate === undefined && add !== undefined) fates.set(value, { value, add, known });
    else if (fate !== undefined && known.end < fate.known.end) fate.known = known;
  };
  for (const [value, add] of adds) if (add.outcome === "ok") note(value, add);
  for (const read of reads) for (const value of valuesOf(read, names)) note(value, read);
  for (const read of reads) {
    const present = new Set(valuesOf(read, names));
    for (const fate of fates.values()) {
      if (present.has(fate.value)) continue;
      fate.lastMiss = read;
      if (read.isFinal && fate.known.end < read.start) fate.finalMiss ??= read;
    }
  }
  return [...fates.values()];
}

function lost(history: readonly Operation[], names: Names): Violation | undefined {
  const fates = fatesOf(history, names);
  const missing = fates.filter(({ finalMiss }) => finalMiss !== undefined);
  if (missing.length === 0) return undefined;
  const { value, add, known, finalMiss } = missing[0]!;
  const count = missing.length === 1 ? "" : ` (${missing.length} of ${fates.length} are missing)`;
  return {
    message: `node ${finalMiss!.node} lacks the value ${canonical(value)} in the end${count}`,
    proof: add.outcome === "ok" ? [add, finalMiss!] : [add, known, finalMiss!],
  };
}
