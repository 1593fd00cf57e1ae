/**
 * Collects all errors of a protocol whose declaration is invalid. The declaration checks stop at
 * their first error, so the declaration is rebuilt part by part, leaving out the parts that fail.
 * The steps are then checked against what remains.
 */
import { InputError, inLines } from "../../shared/errors.js";
import { isMapping, type Mapping } from "../../shared/json.js";
import { readTextFile } from "../../shared/text/file.js";
import { errorsIn } from "./lower/lower.js";
import { loweredFiles } from "./readable.js";
import type { Vocabulary } from "./vocabulary/shapes.js";

/**
 * Validates a declaration.
 * @throws Error whose message names the file and the first error
 */
export type Check = (declared: Mapping) => Vocabulary | undefined;

/** One value of a declaration, with the keys that lead to it. */
interface Part {
  readonly path: readonly string[];
  readonly value: unknown;
}

/** Model sections whose entries can be split further, into individual members. */
const WITH_MEMBERS = ["types", "node", "messages", "timers"];

/**
 * Combines the errors of the declaration and the steps into one, without follow-on errors.
 * @param first the error of the whole declaration
 */
export function allErrors(first: Error, declared: unknown, check: Check, folder: string): Error {
  if (!isMapping(declared) || errorOf(check, minimalDeclaration(declared)) !== undefined)
    return first;
  const { valid, refused } = largestValidDeclaration(declared, check);
  const declarationErrors = refused.flatMap((part) => {
    const text = JSON.stringify(part.value, (_, each: unknown) =>
      typeof each === "function" ? String(each) : each,
    );
    const others = refused.filter((other) => other !== part);
    const isFollowOnError = mentions(text ?? "", others);
    return isFollowOnError ? [] : (errorOf(check, withPart(valid, part)) ?? []);
  });
  const lines = [
    ...new Set([first.message, ...declarationErrors, ...stepErrors(folder, check(valid), refused)]),
  ];
  if (lines.length === 1) return first;
  return inLines(InputError, [`the protocol has ${lines.length} errors:`, ...lines]);
}

function errorOf(check: Check, declared: Mapping): string | undefined {
  try {
    check(declared);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/** A minimal declaration of the same kind, whose placeholders are then replaced by the user's entries. */
function minimalDeclaration({ model }: Mapping): Mapping {
  if (!isMapping(model)) return { summary: "none" };
  // A rumor model needs a message that carries the rumor, so the user's first message stands in for it.
  const { measuredAs, messages } = model;
  const [copy = ""] = isMapping(messages) ? Object.keys(messages) : [];
  const ofRumor = measuredAs === "rumor" && { messages: { [copy]: {} }, copies: [copy] };
  return { summary: "none", model: { measuredAs, ...ofRumor } };
}

/** @returns the largest declaration that has no error, and the parts that it lacks */
function largestValidDeclaration(
  declared: Mapping,
  check: Check,
): { valid: Mapping; refused: Part[] } {
  let valid = minimalDeclaration(declared);
  const tryAdd = (part: Part): boolean => {
    const larger = withPart(valid, part);
    if (errorOf(check, larger) !== undefined) return false;
    valid = larger;
    return true;
  };
  // Adds an empty mapping at the part's path (EMPTY; see `withPart`), and returns the part's entries. If that is not
  // possible, the part stays whole.
  const trySplit = (part: Part): Part[] =>
    canSplit(part) && tryAdd({ ...part, value: EMPTY }) ? partsOf(part) : [part];
  // A missing summary is tried as "", which is an error. Otherwise the placeholder in `valid` would hide its absence.
  let refused = partsOf({ path: [], value: { summary: "", ...declared } });
  for (;;) {
    // A part may depend on a later one, so each pass retries all refused parts.
    const stillRefused = refused.filter((part) => !tryAdd(part));
    // Once no whole part can be added, the parts are split into their entries.
    const isStuck = stillRefused.length === refused.length;
    const remaining = isStuck ? stillRefused.flatMap(trySplit) : stillRefused;
    const isUnchanged =
      remaining.length === refused.length && remaining.every((part, at) => part === refused[at]);
    if (isUnchanged) return { valid, refused };
    refused = remaining;
  }
}

/** Whether a part's entries can be tried one by one. `parameters` splits once, `model` down to entries or members. */
function canSplit({ path: [top, entry = "", ...within], value }: Part): boolean {
  if (!isMapping(value)) return false;
  if (top === "parameters") return entry === "";
  const depthMax = WITH_MEMBERS.includes(entry) ? 2 : 1;
  return top === "model" && within.length < depthMax;
}

function partsOf({ path, value }: Part): Part[] {
  return Object.entries(value as Mapping).map(([name, each]) => ({
    path: [...path, name],
    value: each,
  }));
}

/** A part with this value creates an empty mapping, or keeps the mapping that is already at its path. */
const EMPTY = Symbol("empty");

/** A copy of the mapping with the part's value at its path. */
function withPart(to: Mapping, { path: [name = "", ...path], value }: Part): Mapping {
  const old = (to[name] ?? {}) as Mapping;
  if (path.length > 0) return { ...to, [name]: withPart(old, { path, value }) };
  return { ...to, [name]: value === EMPTY ? old : value };
}

/** Whether the text uses a name declared by one of the refused parts, which suggests a follow-on error. */
function mentions(text: string, parts: readonly Part[]): boolean {
  const words = new Set(text.toLowerCase().match(/\w+/g));
  return parts
    .flatMap(({ path, value }) => {
      // A section, such as `parameters` or `model.messages`, declares its keys. A deeper part declares its own name.
      const isSection = path.length === (path[0] === "model" ? 2 : 1);
      return isSection ? Object.keys(isMapping(value) ? value : {}) : path.slice(-1);
    })
    .some((name) => words.has(name.toLowerCase()) || words.has(`on${name.toLowerCase()}`));
}

function stepErrors(
  folder: string,
  vocabulary: Vocabulary | undefined,
  refused: readonly Part[],
): string[] {
  try {
    loweredFiles(folder, vocabulary);
    return [];
  } catch (error) {
    return errorsIn(error)
      .filter(
        ({ path, line }) => !mentions(readTextFile(path).split("\n")[line - 1] ?? "", refused),
      )
      .map(({ message }) => message);
  }
}
