/** Observes this thread's calls of Node's functions. Named imports follow after `syncBuiltinESMExports`. */
import fs from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";

type Observer = (this: unknown, ...args: unknown[]) => void;

/** Runs `before` ahead of each call of a method, where it exists. Properties such as `promisify.custom` stay. */
export function interceptCalls(owner: object, name: string, before: Observer): void {
  const methods = owner as Record<string, (...args: unknown[]) => unknown>;
  if (typeof methods[name] !== "function") return;
  methods[name] = new Proxy(methods[name], {
    apply(method, self, args: unknown[]) {
      before.apply(self, args);
      return Reflect.apply(method, self, args);
    },
  });
}

/** Runs `before` ahead of each construction of a class, or of a subclass. */
export function interceptNew(owner: object, name: string, before: Observer): void {
  const classes = owner as Record<string, new (...args: unknown[]) => object>;
  if (typeof classes[name] !== "function") return;
  classes[name] = new Proxy(classes[name], {
    construct(target, args: unknown[], subclass) {
      before(...args);
      return Reflect.construct(target, args, subclass) as object;
    },
  });
}

/** Like `interceptCalls`, for a function of node:fs, in all its forms. */
export function interceptFs(name: string, before: Observer): void {
  for (const owner of [fs, fs.promises]) {
    for (const form of [name, `${name}Sync`]) interceptCalls(owner, form, before);
  }
}

/** The absolute path that an argument names. Null for a descriptor, which was checked when it was opened. */
export function pathOf(target: unknown): string | null {
  if (target instanceof URL) return fileURLToPath(target);
  return typeof target === "string" || Buffer.isBuffer(target) ? resolve(String(target)) : null;
}
