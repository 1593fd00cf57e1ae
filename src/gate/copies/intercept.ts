/** Observes this thread's calls of node:fs. Named imports follow after `syncBuiltinESMExports`. */
import fs from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";

/** Runs `before` ahead of each call of a function, in all its forms. Properties such as `promisify.custom` stay. */
export function interceptFs(name: string, before: (args: readonly unknown[]) => void): void {
  for (const owner of [fs, fs.promises]) {
    for (const form of [name, `${name}Sync`].filter((each) => each in owner)) {
      const observed = new Proxy(Reflect.get(owner, form) as (...args: unknown[]) => unknown, {
        apply(original, self, args) {
          before(args);
          return Reflect.apply(original, self, args);
        },
      });
      Reflect.set(owner, form, observed);
    }
  }
}

/** The absolute path that an argument names. Null for a descriptor, which was checked when it was opened. */
export function pathOf(target: unknown): string | null {
  if (target instanceof URL) return fileURLToPath(target);
  return typeof target === "string" || Buffer.isBuffer(target) ? resolve(String(target)) : null;
}
