/** Gives each node its own `globalThis`, and forwards bare global names to it while the node runs. */
import { perNode, runningOrNone } from "./loop.js";

/** The real global object of this thread. */
export const realm = globalThis as unknown as Record<PropertyKey, unknown>;

/** The keys under which undici stores its connection pool. They cannot be redefined on the real global object. */
const DISPATCHERS: readonly PropertyKey[] = [1, 2].map((version) =>
  Symbol.for(`undici.globalDispatcher.${version}`),
);

/** A global whose value depends on the running node, which may also replace it. */
export function defineForEachNode(name: string, get: () => unknown): void {
  Object.defineProperty(realm, name, {
    get: () => runningOrNone() && get(),
    set: (value: unknown) => void Object.defineProperty(ownGlobal(), name, dataDescriptor(value)),
    configurable: true,
  });
}

const dataDescriptor = (value: unknown): PropertyDescriptor => ({
  value,
  writable: true,
  enumerable: true,
  configurable: true,
});

/** The globals that are forwarded to the running node, and whether each existed before. */
const forwarded = new Map<PropertyKey, boolean>();

/** Makes a bare identifier resolve to the value in the running node's `globalThis`. */
function forward(name: PropertyKey): void {
  if (forwarded.has(name)) return;
  const before = Reflect.getOwnPropertyDescriptor(realm, name);
  forwarded.set(name, name in realm);
  Reflect.defineProperty(realm, name, {
    configurable: true,
    get: (): unknown => {
      const own = runningOrNone() && ownGlobals().values;
      if (own !== undefined && Object.hasOwn(own, name)) return own[name];
      return before?.get === undefined ? before?.value : before.get.call(realm);
    },
    set: (value: unknown) =>
      void Object.defineProperty(ownGlobals().values, name, dataDescriptor(value)),
  });
}

/**
 * `values` holds the node's own globals, and inherits the real ones. `global` is the node's `globalThis`: a proxy of
 * `values` that starts forwarding each name that the node defines.
 */
const ownGlobals = perNode(() => {
  const values = Object.create(realm) as typeof realm;
  const global = new Proxy(values, {
    defineProperty: (target, name, descriptor) => {
      if (!DISPATCHERS.includes(name)) forward(name);
      return Reflect.defineProperty(target, name, descriptor);
    },
    // A name that is on the real global object only because another node defined it must stay invisible.
    has: (target, name) => Object.hasOwn(target, name) || (forwarded.get(name) ?? name in realm),
    get: (target, name): unknown => target[name],
  });
  const itself = { value: global, writable: true, configurable: true };
  Object.defineProperties(values, { globalThis: itself, global: itself });
  for (const name of DISPATCHERS)
    Object.defineProperty(values, name, { ...itself, value: undefined });
  return { values, global };
});

/** The running node's `globalThis`, which no other node can see. */
export function ownGlobal(): object {
  return ownGlobals().global;
}

/** Call this after a trial, once the real global object has been restored. */
export function resetForwarding(): void {
  forwarded.clear();
}
