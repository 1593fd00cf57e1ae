/** Errors for misuse of the library: use after `dispose`, and unknown options. */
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

/**
 * Rejects an unknown option, because a misspelt one would silently leave its default in force.
 * @param callee the name to show in the error, such as "BloomFilter" or "PeerSampler.round"
 */
export function refuseUnknown<T extends object, const Names extends readonly (keyof T & string)[]>(
  callee: string,
  options: T,
  known: Names & Complete<T, Names>,
): void {
  const names: readonly string[] = known;
  for (const name in options) {
    if (names.includes(name) || options[name] === undefined) continue;
    const hint = meantName(name, names) || `; its options are ${names.join(", ")}`;
    throw new InputError(`${callee} has no option ${shown(name)}${hint}`);
  }
}
