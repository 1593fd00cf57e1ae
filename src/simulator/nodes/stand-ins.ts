/**
 * Gives each node its own copy of the simulated functions and objects, because libraries store state on them (gun does
 * so on `setTimeout`). Like Node's own classes, the copies can be called without `new`.
 */
import { perNode, type Callback } from "./loop.js";

type Members = Record<string, unknown>;
type Class = new (...values: never[]) => object;

const IS_INHERITABLE = Symbol("inheritable");
/** During an ES5-style super call such as `Server.call(this)`, the existing object that must be initialised. */
let pendingThis: object | undefined;

/**
 * Wraps a base class so that its subclasses also support ES5-style inheritance (`util.inherits`). The wrapper returns
 * `pendingThis` from `super()`, so the subclass's fields, including private ones, are added to that existing object.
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
      // The base class from `inheritable` takes `pendingThis` when the constructor below calls `super()`.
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

/** A capitalised name, or "constants", marks one of Node's own classes or constants, which all nodes share. */
const SHARED_NAME = /^[A-Z]|^constants$/;

/** Maps each original to the running node's copy. */
const copies = perNode(() => new Map<unknown, unknown>());

/**
 * The running node's copy of a simulated function or object.
 * @param name the value's name. If it matches `SHARED_NAME`, the value is copied only if it is an `inheritable` class.
 */
export function ownCopy(name: string, value: unknown): unknown {
  if (!(value instanceof Object)) return value;
  const known = copies().get(value);
  if (known !== undefined) return known;
  let copy: object | undefined;
  if (typeof value === "function" && IS_INHERITABLE in value)
    copy = copyOfClass(value as unknown as Class);
  else if (SHARED_NAME.test(name)) return value;
  else if (typeof value === "function") copy = copyOfFunction(value as Callback);
  else if (value.constructor === Object) copy = withOwnCopies(value);
  if (copy === undefined) return value;
  // Map the copy to itself too, so that it is never copied again.
  copies().set(value, copy).set(copy, copy);
  return copy;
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
