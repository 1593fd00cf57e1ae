/**
 * Tracks which reads saw or missed each value in a set workload. Reads are summarised as they complete, so memory does
 * not grow with the size of the replies. Lost values and stable latency are defined as in Jepsen's `set-full` checker.
 */
import { canonical } from "./json.js";
import type { Body } from "./replies.js";
import type { Operation, Violation } from "./workload.js";

/** The names that a set workload uses in its messages. */
export interface SetNames {
  /** The type of the request that adds a value. */
  readonly add: string;
  /** The field of that request that holds the value. */
  readonly element: string;
  /** The field of a read's reply that lists the values. */
  readonly elements: string;
}

interface ValueLog {
  readonly value: number;
  readonly add: Operation;
  /** The earliest completed operation that proves the value was added: its acknowledgement, or a read. */
  provenBy: Operation | undefined;
  /** The most recently started read that missed the value. */
  lastMiss: Operation | undefined;
  /** A final read that missed the value after it was known to be added. */
  finalMiss: Operation | undefined;
}

/** The history keeps this many values of each read, which is more than the report of a violation prints. */
const VALUES_KEPT = 24;

export class SetLog {
  /** Indexed by value, because clients add the values 0, 1, 2 and so on. */
  readonly values: ValueLog[] = [];
  /**
   * For each value, the time at which all nodes had it; Infinity if they never did. Some trials poll the nodes with
   * probes: extra reads that are not part of the history. Those fill this array. In other trials it stays empty.
   */
  readonly everywhereMs: number[] = [];
  readonly #names: SetNames;
  /** The violation by the first read that returned a value which no client had added. */
  #invented: Violation | undefined;

  constructor(names: SetNames) {
    this.#names = names;
  }

  valuesIn(reply: Body): readonly unknown[] {
    return (reply[this.#names.elements] ?? []) as unknown[];
  }

  started(operation: Operation): void {
    if (operation.request.type !== this.#names.add) return;
    const value = operation.request[this.#names.element] as number;
    this.values[value] = {
      value,
      add: operation,
      provenBy: undefined,
      lastMiss: undefined,
      finalMiss: undefined,
    };
  }

  /**
   * Records a successful add or read. Call it in the order in which operations end.
   * @returns the part of the reply that the history needs to keep
   */
  succeeded(operation: Operation, reply: Body): Body {
    const { add, element, elements } = this.#names;
    if (operation.request.type === add) {
      this.values[operation.request[element] as number]!.provenBy ??= operation;
      return reply;
    }
    const values = this.valuesIn(reply);
    this.#recordRead(operation, values);
    return { ...reply, [elements]: values.slice(0, VALUES_KEPT) };
  }

  #recordRead(read: Operation, values: readonly unknown[]): void {
    const present = new Uint8Array(this.values.length);
    for (const value of values) {
      if (typeof value === "number" && this.values[value] !== undefined) present[value] = 1;
      else this.#invented ??= unexpected(read, value, "which was never written");
    }
    for (let value = 0; value < present.length; value++) {
      const log = this.values[value];
      if (log === undefined) continue;
      if (present[value] === 1) {
        log.provenBy ??= read;
        continue;
      }
      if (read.start >= (log.lastMiss?.start ?? 0)) log.lastMiss = read;
      const wasKnownBeforeRead = log.provenBy !== undefined && log.provenBy.end < read.start;
      if (read.isFinal && wasKnownBeforeRead) log.finalMiss ??= read;
    }
  }

  /** Finds a value that was read although its add failed or was never requested. */
  unwritten(): Violation | undefined {
    const failed = this.#knownValues().find(({ add }) => add.outcome === "failed");
    if (failed === undefined) return this.#invented;
    const { value, add, provenBy } = failed;
    return { ...unexpected(provenBy!, value, "whose write failed"), proof: [add, provenBy!] };
  }

  /** Finds a value that was known to be added, but is missing from a final read. */
  lost(): Violation | undefined {
    const all = this.#knownValues();
    const missing = all.filter(({ finalMiss }) => finalMiss !== undefined);
    if (missing.length === 0) return undefined;
    const { value, add, provenBy, finalMiss } = missing[0]!;
    const count = missing.length === 1 ? "" : ` (${missing.length} of ${all.length} are missing)`;
    return {
      message: `node ${finalMiss!.node} is missing the value ${value} at the end${count}`,
      proof: add.outcome === "ok" ? [add, finalMiss!] : [add, provenBy!, finalMiss!],
    };
  }

  /**
   * For each value, the time (`ms`) from when it was known to be added (`at`) to the last read that missed it. Values
   * that are missing at the end are left out.
   */
  stableLatencies() {
    return this.#knownValues().flatMap(({ provenBy, lastMiss }) => {
      const at = provenBy!.end;
      const isMissingAtEnd = lastMiss?.isFinal;
      return isMissingAtEnd ? [] : { at, ms: Math.max(0, (lastMiss?.start ?? 0) - at) };
    });
  }

  /**
   * For each value, the time (`ms`) from the start of its add (`at`) until all nodes have it. Without probes, only the
   * last read that missed the value is known, which gives a lower bound.
   */
  spreadTimes() {
    return this.#knownValues().map(({ value, add: { start }, lastMiss }) => {
      const endMs = Math.max(start, lastMiss?.start ?? 0, this.everywhereMs[value] ?? 0);
      const isMissingAtEnd = lastMiss?.isFinal;
      return { at: start, ms: isMissingAtEnd ? Infinity : endMs - start };
    });
  }

  /** The values that are known to have been added. */
  #knownValues(): ValueLog[] {
    return this.values.filter(({ provenBy }) => provenBy !== undefined);
  }
}

function unexpected(read: Operation, value: unknown, why: string): Violation {
  return { message: `node ${read.node} has the value ${canonical(value)}, ${why}`, proof: [read] };
}
