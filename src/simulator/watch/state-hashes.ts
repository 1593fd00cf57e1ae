/**
 * Detects cheaply which fields of a node's state have changed. It runs after every turn and is only
 * used to aim a hunt's faults, so it samples a large state and may miss a change.
 */

/** The maximum number of fields that are hashed separately. */
const FIELDS_MAX = 16;
/** The maximum number of values read per field, and of characters read from the end of a string. */
const VALUES_MAX = 96;
/** A list is hashed by its length and this many of its last items. */
const ITEMS_MAX = 12;
const DEPTH_MAX = 4;

export class StateHashes {
  /** The previous hash of each field. */
  readonly #hashes = new Map<string, number>();
  /** The running hash of the field that is being read. */
  #hash = 0;
  #valuesLeft = 0;

  /** @param onChange gets the name of each field that has changed, or "" for a state without fields */
  update(state: unknown, onChange: (field: string) => void): void {
    const isRecord = typeof state === "object" && state !== null && !(Symbol.iterator in state);
    const fields = isRecord ? Object.keys(state).slice(0, FIELDS_MAX) : [""];
    for (const field of fields) {
      this.#hash = 0;
      this.#valuesLeft = VALUES_MAX;
      this.#add(isRecord ? (state as Record<string, unknown>)[field] : state, 0);
      if (this.#hashes.get(field) !== this.#hash) onChange(field);
      this.#hashes.set(field, this.#hash);
    }
  }

  #add(value: unknown, depth: number): void {
    this.#valuesLeft--;
    // A number is hashed by its integer part and 30 bits of its fraction.
    if (typeof value === "number") this.#mix((value | 0) ^ ((value % 1) * 2 ** 30));
    else if (typeof value === "object" && value !== null) this.#addItems(value, depth);
    else if (typeof value !== "function") {
      const text = String(value);
      this.#mix(text.length);
      for (let at = Math.max(0, text.length - VALUES_MAX); at < text.length; at++)
        this.#mix(text.charCodeAt(at));
    }
  }

  #addItems(value: object, depth: number): void {
    let items: ArrayLike<unknown>;
    if (Array.isArray(value) || value instanceof Uint8Array) items = value;
    else if (value instanceof Map || value instanceof Set) items = [...value.values()];
    else items = Object.values(value);
    this.#mix(items.length);
    if (depth === DEPTH_MAX) return;
    const first = Math.max(0, items.length - ITEMS_MAX);
    for (let at = items.length - 1; at >= first && this.#valuesLeft > 0; at--)
      this.#add(items[at], depth + 1);
  }

  #mix(word: number): void {
    const hash = Math.imul(this.#hash ^ word, 0x9e3779b1);
    this.#hash = (hash ^ (hash >>> 15)) + 1;
  }
}
