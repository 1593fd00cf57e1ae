/**
 * Detects which fields of a TypeScript node's state have changed, by comparing hashes. It runs after every turn of the
 * node's event loop, so it must be cheap: it samples a large state, and may miss a change. That is acceptable, because
 * the changes only suggest moments at which `hearsay hunt` injects faults.
 */

/** Only this many fields of a state are hashed. Further ones are ignored. */
const FIELDS_MAX = 16;
/** The maximum number of values read per field, including nested ones. */
const VALUES_MAX = 96;
/** A string is hashed by its length and this many of its last characters. */
const CHARACTERS_MAX = 96;
/** A collection or an object is hashed by its size and this many of its last items. */
const ITEMS_MAX = 12;
/** A collection or an object that is nested this deep is hashed only by its size. */
const DEPTH_MAX = 4;
/** The field name for a state that has no named fields, such as a number or a list. */
const WHOLE_STATE = "";

export class StateHashes {
  /** The previous hash of each field. */
  readonly #hashes = new Map<string, number>();
  /** The running hash of the field that is being read. */
  #hash = 0;
  /** How many more values of that field may be read. */
  #valuesLeft = 0;

  /** Hashes the state, and calls `onChange` for each field that is new or differs from the previous call. */
  update(state: unknown, onChange: (field: string) => void): void {
    const hasFields = typeof state === "object" && state !== null && !(Symbol.iterator in state);
    if (!hasFields) {
      this.#updateField(WHOLE_STATE, state, onChange);
      return;
    }
    for (const field of Object.keys(state).slice(0, FIELDS_MAX)) {
      this.#updateField(field, (state as Record<string, unknown>)[field], onChange);
    }
  }

  #updateField(field: string, value: unknown, onChange: (field: string) => void): void {
    this.#hash = 0;
    this.#valuesLeft = VALUES_MAX;
    this.#add(value, 0);
    if (this.#hashes.get(field) !== this.#hash) onChange(field);
    this.#hashes.set(field, this.#hash);
  }

  /** Adds a value to the running hash. Functions are skipped. */
  #add(value: unknown, depth: number): void {
    this.#valuesLeft--;
    // A number is hashed by its integer part and 30 bits of its fraction.
    if (typeof value === "number") this.#mix((value | 0) ^ ((value % 1) * 2 ** 30));
    else if (typeof value === "object" && value !== null) this.#addItems(value, depth);
    else if (typeof value !== "function") this.#addText(String(value));
  }

  #addText(text: string): void {
    this.#mix(text.length);
    const first = Math.max(0, text.length - CHARACTERS_MAX);
    for (let at = first; at < text.length; at++) this.#mix(text.charCodeAt(at));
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

  /** One round of a multiplicative hash. Without the + 1, a hash of 0 would stay 0 after any number of zero words. */
  #mix(word: number): void {
    const hash = Math.imul(this.#hash ^ word, 0x9e3779b1);
    this.#hash = (hash ^ (hash >>> 15)) + 1;
  }
}
