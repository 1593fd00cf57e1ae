/** Errors and warnings for misuse of the library: use after `dispose`, and unknown options. */
import { meantName, shown } from "../shared/check.js";
import { InputError } from "../shared/errors.js";

/**
 * Rejects a use after `dispose`, because the memory may now belong to another object.
 * @param what the kind of object, such as "filter" or "tree"
 */
export function throwDisposed(what: string): never {
  throw new InputError(`this ${what} has been disposed of and can no longer be used`);
}

/** Resolves to `never` unless Names covers every key of T, so that forgetting a new option is a type error. */
type Complete<T, Names extends readonly unknown[]> = [keyof T] extends [Names[number]]
  ? unknown
  : never;

const warned = new Set<string>();

/**
 * Warns once about each unknown option. It does not throw, because earlier releases accepted such options.
 * @param callee the name to show in the warning, such as "BloomFilter" or "PeerSampler.round"
 */
export function warnOfUnknown<T extends object, const Names extends readonly (keyof T & string)[]>(
  callee: string,
  options: T,
  known: Names & Complete<T, Names>,
): void {
  const names: readonly string[] = known;
  for (const name in options) {
    if (names.includes(name) || options[name] === undefined) continue;
    const hint = meantName(name, names) || `; its options are ${names.join(", ")}`;
    const message = `${callee} ignores the unknown option ${shown(name)}${hint}`;
    if (!warned.has(message)) warn(message);
    warned.add(message);
  }
}

function warn(message: string): void {
  if (globalThis.process?.emitWarning === undefined) console.warn(message);
  else process.emitWarning(message, { code: "HEARSAY_UNKNOWN_OPTION" });
}
