/**
 * Gives each node its own `globalThis`. A bare name is still looked up on the thread's real global object, so after
 * `globalThis.x = 1`, reading `x` would fail. Each name that a node defines is therefore "forwarded": the real global
 * object gets an accessor for it, which uses the value of whichever node is running.
 */
import { perNode, runningOrNone } from "./loop.js";

/** The real global object of this thread. */
export const realm = globalThis as unknown as Record<PropertyKey, unknown>;

/**
 * The global keys under which undici (Node's `fetch`) stores its connection pool. They are never forwarded, because
 * they cannot be redefined on the real global object.
 */
const CONNECTION_POOL_KEYS: readonly PropertyKey[] = [1, 2].map((version) =>
  Symbol.for(`undici.globalDispatcher.${version}`),
);

/** Defines a global whose value `get` supplies for the running node. A node that assigns to it affects only itself. */
export function defineForEachNode(name: string, get: () => unknown): void {
  Object.defineProperty(realm, name, {
    // The value is undefined while no node is running.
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

/** The names that have been forwarded in this trial. */
const forwarded = new Map<PropertyKey, { readonly existedBefore: boolean }>();

/** Whether the real global object has this name, other than only as an accessor that `forward` added. */
function isRealGlobal(name: PropertyKey): boolean {
  return forwarded.get(name)?.existedBefore ?? name in realm;
}

/** Makes a bare identifier resolve to the value in the running node's `globalThis`. */
function forward(name: PropertyKey): void {
  if (forwarded.has(name)) return;
  const original = Reflect.getOwnPropertyDescriptor(realm, name);
  forwarded.set(name, { existedBefore: name in realm });
  Reflect.defineProperty(realm, name, {
    configurable: true,
    get: (): unknown => {
      if (runningOrNone() !== undefined) {
        const { values } = nodeScope();
        if (Object.hasOwn(values, name)) return values[name];
      }
      // No node is running, or the running node has not defined this name.
      if (original?.get !== undefined) return original.get.call(realm);
      return original?.value;
    },
    set: (value: unknown) =>
      void Object.defineProperty(nodeScope().values, name, dataDescriptor(value)),
  });
}

/**
 * Returns two objects of the running node, which are created on first use:
 * - `values` holds the globals that the node has defined, and inherits the real ones;
 * - `global` is the node's `globalThis`, a proxy of `values` that forwards each name that the node defines.
 */
const nodeScope = perNode(() => {
  const values = Object.create(realm) as typeof realm;
  const global = new Proxy(values, {
    defineProperty: (target, name, descriptor) => {
      if (!CONNECTION_POOL_KEYS.includes(name)) forward(name);
      return Reflect.defineProperty(target, name, descriptor);
    },
    // A name that is on the real global object only because another node defined it must stay invisible.
    has: (target, name) => Object.hasOwn(target, name) || isRealGlobal(name),
    // With this trap, a getter that is inherited from the real global object has `values` as `this`, not the proxy.
    get: (target, name): unknown => target[name],
  });
  const itself = { value: global, writable: true, configurable: true };
  Object.defineProperties(values, { globalThis: itself, global: itself });
  // Hide the thread's connection pool, so that the node creates its own.
  for (const name of CONNECTION_POOL_KEYS)
    Object.defineProperty(values, name, { value: undefined, writable: true, configurable: true });
  return { values, global };
});

/** The running node's `globalThis`, which no other node can see. */
export function ownGlobal(): object {
  return nodeScope().global;
}

/** Call this after a trial, once the real global object has been restored. */
export function resetForwarding(): void {
  forwarded.clear();
}
