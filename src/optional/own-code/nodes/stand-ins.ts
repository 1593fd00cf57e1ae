/**
 * Gives each node its own copy of the simulated functions and objects, because libraries store state on them (gun does
 * so on `setTimeout`). Like Node's own classes, the copies can be called without `new`.
 */
import { perNode, type Callback } from "./loop.js";

type Members = Record<string, unknown>;
type Class = new (...values: never[]) => object;

/** Marks the result of `inheritable`. Subclasses inherit the mark as a static member. */
const IS_INHERITABLE = Symbol("inheritable");
/** During an ES5-style super call, the existing object that the simulated class must initialise. */
let pendingThis: object | undefined;

/**
 * Wraps a base class so that libraries can extend its subclasses in ES5 style (`util.inherits`). For example:
 *
 *     class Server extends inheritable(EventEmitter) {}   // in the simulator
 *     function MyServer() { Server.call(this); }          // in a library
 *
 * A class cannot be called like that, so the library gets a function from `copyOfClass` as its `Server`:
 * 1. That function stores its `this` in `pendingThis`, and constructs the actual class.
 * 2. The constructor's `super()` calls `Inheritable` below, which returns `pendingThis`.
 * 3. JavaScript makes that result the constructor's `this`, so the library's object gets all fields, even private ones.
 */
export function inheritable<Base extends Class>(base: Base): Base {
  function Inheritable(this: object, ...values: unknown[]): object {
    const self = pendingThis ?? this;
    pendingThis = undefined;
    Reflect.apply(base, self, values);
    return self;
  }
  Object.assign(Inheritable, { prototype: base.prototype as object, [IS_INHERITABLE]: true });
  return Object.setPrototypeOf(Inheritable, base) as Base;
}

/** A copy of an `inheritable` subclass that works with `new`, without `new`, and as `Class.call(this)`. */
function copyOfClass(original: Class): object {
  // This declares the function `copy`. Defining it inside an object literal gives it the name of the class.
  const { [original.name]: copy } = {
    [original.name]: function (this: unknown, ...values: unknown[]): unknown {
      // `target` is the class after `new`: `copy` itself or a subclass of it. It is undefined in a plain call.
      const target: unknown = new.target;
      const isEs5SuperCall = target === undefined && this instanceof original;
      pendingThis = isEs5SuperCall ? this : undefined;
      try {
        const isSubclass = target !== undefined && target !== copy;
        return Reflect.construct(original, values, (isSubclass ? target : original) as Class);
      } finally {
        pendingThis = undefined;
      }
    },
  };
  copy!.prototype = original.prototype as object;
  return Object.setPrototypeOf(copy, original) as object;
}

/** The copy is not an arrow function, because some code calls functions such as `Buffer.allocUnsafeSlow` with `new`. */
function copyOfFunction(original: Callback): object {
  function copy(this: unknown, ...values: unknown[]): unknown {
    return original.apply(this, values);
  }
  return Object.assign(copy, original);
}

/** Matches the names of classes and constants, such as `Buffer`, `STATUS_CODES` and `constants`. */
const CLASS_OR_CONSTANT_NAME = /^[A-Z]|^constants$/;

/** Maps each original to the running node's copy. */
const copies = perNode(() => new Map<unknown, unknown>());

/**
 * The running node's copy of a simulated function or object, or the value itself if it is of a kind that is not copied.
 * @param name the name under which the node sees the value, such as "setTimeout"
 */
export function ownCopy(name: string, value: unknown): unknown {
  if (!(value instanceof Object)) return value;
  const known = copies().get(value);
  if (known !== undefined) return known;
  const copy = newCopy(name, value);
  if (copy === undefined) return value;
  // Map the copy to itself too, so that it is never copied again.
  copies().set(value, copy).set(copy, copy);
  return copy;
}

/** Copies an `inheritable` class, a function or a plain object. Returns undefined if all nodes use the original. */
function newCopy(name: string, value: object): object | undefined {
  if (typeof value === "function" && IS_INHERITABLE in value)
    return copyOfClass(value as unknown as Class);
  if (CLASS_OR_CONSTANT_NAME.test(name)) return undefined;
  if (typeof value === "function") return copyOfFunction(value as Callback);
  if (value.constructor === Object) return withOwnCopies(value);
  return undefined;
}

/**
 * The running node's version of `shared`, such as a module's exports. Nodes use few members of a module, so the result
 * is a proxy that copies each member on first access.
 * @param fallbacks has the members that `shared` lacks, such as stubs of unsupported functions; they are not copied
 */
export function withOwnCopies(shared: object, fallbacks: object = {}): object {
  // Keep the prototype of `fallbacks`, which may be a proxy that supplies a stub for any name.
  const members = Object.create(Object.getPrototypeOf(fallbacks) as object) as Members;
  const proxy = new Proxy(Object.assign(members, fallbacks, shared), {
    get: (_, name: string) => {
      const value = members[name];
      // Fallbacks, and values that the node has assigned, are returned as they are.
      const isStillShared = value === (shared as Members)[name];
      // Despite its declared type, `name` may be a symbol.
      return isStillShared && typeof name === "string" ? ownCopy(name, value) : value;
    },
  });
  // Map the proxy to itself, so that `ownCopy` never copies it again.
  copies().set(proxy, proxy);
  return proxy;
}
