/** Observes this thread's calls of Node's functions. Named imports follow after `syncBuiltinESMExports`. */
import fs from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";

type Observer = (this: unknown, ...args: unknown[]) => void;

/** For each function that `interceptCalls` has made, its observers. The latest comes first. */
const observersOf = new WeakMap<object, Observer[]>();

/**
 * Runs `before` ahead of each call of a method, where it exists. Properties such as `promisify.custom` stay.
 * The calls are timed, so a method gets only one wrapper, and an observer must not allocate for arguments that it has seen.
 */
export function interceptCalls(owner: object, name: string, before: Observer): void {
  const methods = owner as Record<string, (...args: unknown[]) => unknown>;
  const method = methods[name];
  if (typeof method !== "function") return;
  if (observersOf.has(method)) return void observersOf.get(method)!.unshift(before);
  const observers = [before];
  function observed(this: unknown, ...args: unknown[]): unknown {
    for (let at = 0; at < observers.length; at++) observers[at]!.apply(this, args);
    return method!.apply(this, args);
  }
  observersOf.set(observed, observers);
  const { prototype: _, ...properties } = Object.getOwnPropertyDescriptors(method);
  methods[name] = Object.defineProperties(observed, properties);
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

/** A text that tells such arguments apart. Only a buffer needs a new string. */
export function textOf(target: unknown): string {
  if (typeof target === "string") return target;
  if (target instanceof URL) return target.href;
  return Buffer.isBuffer(target) ? String(target) : "";
}
