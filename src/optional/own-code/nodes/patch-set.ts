/**
 * Snapshots and restores objects that outlive a trial, such as built-ins. The simulator patches their clocks and
 * timers, and libraries add polyfills; none of that may leak into the thread's next trial.
 */

type Descriptors = Map<PropertyKey, PropertyDescriptor>;

/** Global symbols that Node's lazily loaded internals add, and that must not be removed. */
const NODEJS_SYMBOLS = /^Symbol\((undici|nodejs)\./;

const isObject = (value: unknown): value is object =>
  typeof value === "function" || (typeof value === "object" && value !== null);

/** Caches each object's first snapshot for later trials. It is undefined until `rememberOriginals` enables it. */
let originals: WeakMap<object, Descriptors> | undefined;

/** Enables the snapshot cache. Call it only in a thread where nothing but trials changes these objects. */
export function rememberOriginals(): void {
  originals = new WeakMap();
}

function descriptorsOf(object: object): Descriptors {
  const known = originals?.get(object);
  if (known !== undefined) return known;
  const descriptors: Descriptors = new Map();
  for (const key of Reflect.ownKeys(object))
    descriptors.set(key, Reflect.getOwnPropertyDescriptor(object, key)!);
  originals?.set(object, descriptors);
  return descriptors;
}

export class PatchSet {
  /** The recorded objects, each with the properties that `restore` gives back to it. */
  readonly #objects = new Map<object, Descriptors>();
  readonly #undos: (() => void)[] = [];

  /**
   * Records an object's current properties, including inherited ones and, for a class, those of its `prototype`.
   * @param depth how many levels of its members to record too: 1 adds `object.a`, and 2 also adds `object.a.b`
   */
  snapshot(object: unknown, depth = 0): void {
    if (!isObject(object) || this.#objects.has(object)) return;
    const descriptors = descriptorsOf(object);
    this.#objects.set(object, descriptors);
    this.snapshot(Object.getPrototypeOf(object));
    if (depth === 0) {
      this.snapshot(descriptors.get("prototype")?.value);
      return;
    }
    descriptors.forEach(({ value }, key) => {
      // Do not descend into the methods of a class.
      const memberDepth = key === "prototype" ? 0 : depth - 1;
      this.snapshot(value, memberDepth);
    });
  }

  /** Registers a cleanup for state that is not a property. */
  atRestore(undo: () => void): void {
    this.#undos.push(undo);
  }

  has(object: object): boolean {
    return this.#objects.has(object);
  }

  /** Copies the properties of `values`, including accessors, onto `object` until `restore`. */
  replace(object: object, values: object): void {
    this.snapshot(object);
    for (const [key, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(values))) {
      const enumerable = Object.prototype.propertyIsEnumerable.call(object, key);
      Object.defineProperty(object, key, { ...descriptor, enumerable });
    }
  }

  /**
   * Restores every recorded object and runs the cleanups.
   * @returns the name of the first property that could not be restored, because a node froze it
   */
  restore(): string | undefined {
    let frozen: string | undefined;
    for (const [object, descriptors] of this.#objects) {
      // Delete the properties that were added.
      for (const key of Reflect.ownKeys(object)) {
        if (descriptors.has(key) || NODEJS_SYMBOLS.test(String(key))) continue;
        if (!Reflect.deleteProperty(object, key)) frozen ??= propertyName(object, key);
      }
      // Put back those that were changed or deleted.
      descriptors.forEach((before, key) => {
        if (isSame(before, Reflect.getOwnPropertyDescriptor(object, key))) return;
        if (!Reflect.defineProperty(object, key, before)) frozen ??= propertyName(object, key);
      });
    }
    this.#objects.clear();
    for (const undo of this.#undos.splice(0)) undo();
    return frozen;
  }
}

/** Names a property for a message, such as "the property map of Array.prototype". */
function propertyName(object: object, key: PropertyKey): string {
  // "[object Math]" gives "Math".
  const tag = Object.prototype.toString.call(object).slice("[object ".length, -1);
  const name = typeof object === "function" ? object.name : tag;
  const isPrototype = Object.hasOwn(object, "constructor");
  const owner = isPrototype ? `${object.constructor.name}.prototype` : name;
  return `the property ${String(key)} of ${owner}`;
}

/** Used to skip unchanged properties: writing to a built-in object deoptimises code even if the value is the same. */
function isSame(one: PropertyDescriptor, other: PropertyDescriptor | undefined): boolean {
  if (other === undefined || !Object.is(one.value, other.value)) return false;
  return one.get === other.get && one.set === other.set;
}
