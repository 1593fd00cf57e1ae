/**
 * Undoes what a trial changes in objects that outlive it. The host replaces clocks and timers there, and libraries add
 * polyfills. The next trial of the thread must find none of this.
 */

type Descriptors = Map<PropertyKey, PropertyDescriptor>;

/** Node adds these to the global object when a part of it loads, and needs them from then on. */
const NODES_OWN = /^Symbol\((undici|nodejs)\./;

const isObject = (value: unknown): value is object =>
  typeof value === "function" || (typeof value === "object" && value !== null);

export class Kept {
  readonly #objects = new Map<object, Descriptors>();
  readonly #undos: (() => void)[] = [];

  /** Notes the properties of an object as they are now. @param depth also those of its members, this many levels down */
  keep(object: unknown, depth = 0): void {
    if (!isObject(object) || this.#objects.has(object)) return;
    const descriptors: Descriptors = new Map();
    this.#objects.set(object, descriptors);
    for (const key of Reflect.ownKeys(object)) {
      const descriptor = Reflect.getOwnPropertyDescriptor(object, key)!;
      descriptors.set(key, descriptor);
      if (key === "prototype") this.keep(descriptor.value);
      else if (depth > 0) this.keep(descriptor.value, depth - 1);
    }
  }

  /** For state that is no property. */
  atRestore(undo: () => void): void {
    this.#undos.push(undo);
  }

  has(object: object): boolean {
    return this.#objects.has(object);
  }

  /** Replaces properties until `restore`. */
  replace(object: object, values: object): void {
    this.keep(object);
    for (const [key, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(values))) {
      const enumerable = Object.prototype.propertyIsEnumerable.call(object, key);
      Object.defineProperty(object, key, { ...descriptor, enumerable });
    }
  }

  /** @returns false when a property could not be restored, because a node froze it */
  restore(): boolean {
    let isWhole = true;
    for (const [object, descriptors] of this.#objects) {
      for (const key of Reflect.ownKeys(object)) {
        if (!descriptors.has(key) && !NODES_OWN.test(String(key)))
          isWhole = Reflect.deleteProperty(object, key) && isWhole;
      }
      for (const [key, before] of descriptors) {
        if (isSame(before, Reflect.getOwnPropertyDescriptor(object, key))) continue;
        isWhole = Reflect.defineProperty(object, key, before) && isWhole;
      }
    }
    this.#objects.clear();
    for (const undo of this.#undos.splice(0)) undo();
    return isWhole;
  }
}

/** Writing a property of a built-in object slows down optimised code, also when the value is the same. */
function isSame(one: PropertyDescriptor, other: PropertyDescriptor | undefined): boolean {
  const fields = ["value", "get", "set"] as const;
  return (
    other !== undefined &&
    fields.every((field) => Object.is(Reflect.get(one, field), Reflect.get(other, field)))
  );
}
