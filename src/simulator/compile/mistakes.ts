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
 * @returns the names and types that its steps may use, or undefined if it has no model
 * @throws Error whose message names the file and the first error
 */
export type Check = (declared: Mapping) => Vocabulary | undefined;

/** One value of a declaration, with the keys that lead to it, such as ["model", "messages", "ping"]. */
interface Part {
  readonly path: readonly string[];
  readonly value: unknown;
}

/** The sections of a model whose entries have members of their own, as a message has fields. */
const SECTIONS_WITH_MEMBERS = ["types", "node", "messages", "timers"];

/** A part with this value creates an empty mapping, or keeps the mapping that is already at its path. */
const EMPTY = Symbol("empty");

/**
 * Combines the errors of the declaration and the steps into one. It omits follow-on errors: those in code that uses a
 * name whose own declaration was refused.
 * @param first the error of the whole declaration
 */
export function allErrors(first: Error, declared: unknown, check: Check, folder: string): Error {
  if (!isMapping(declared)) return first;
  const hasValidStart = errorOf(check, minimalDeclaration(declared)) === undefined;
  if (!hasValidStart) return first;
  const { valid, refused } = largestValidDeclaration(declared, check);
  const declarationErrors = refused.flatMap((part) => {
    const others = refused.filter((other) => other !== part);
    const isFollowOnError = mentions(textOf(part), others);
    return isFollowOnError ? [] : (errorOf(check, withPart(valid, part)) ?? []);
  });
  const lines = [
    ...new Set([first.message, ...declarationErrors, ...stepErrors(folder, check(valid), refused)]),
  ];
  if (lines.length === 1) return first;
  return inLines(InputError, [`the protocol has ${lines.length} errors:`, ...lines]);
}

/** A part's value as JSON, including the source of its functions. */
function textOf({ value }: Part): string {
  const withSource = (_: string, each: unknown): unknown =>
    typeof each === "function" ? String(each) : each;
  return JSON.stringify(value, withSource) ?? "";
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
  const { measuredAs, messages } = model;
  if (measuredAs !== "rumor") return { summary: "none", model: { measuredAs } };
  // A rumor model must list in `copies` a message that carries the rumor. The user's first message stands in for it.
  const [firstMessage = ""] = isMapping(messages) ? Object.keys(messages) : [];
  return {
    summary: "none",
    model: { measuredAs, messages: { [firstMessage]: {} }, copies: [firstMessage] },
  };
}

/**
 * Grows the minimal declaration by every part of `declared` that keeps it valid. A part that is refused as a whole is
 * split into its entries, so that the valid ones among them are still added.
 * @returns the largest declaration that has no error, and the parts that it lacks
 */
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
  // A missing summary is tried as "", which is an error. Otherwise the placeholder in `valid` would hide its absence.
  let refused = partsOf({ path: [], value: { summary: "", ...declared } });
  for (;;) {
    refused = addWholeParts(refused, tryAdd);
    const smallerParts = splitParts(refused, tryAdd);
    if (smallerParts === undefined) return { valid, refused };
    refused = smallerParts;
  }
}

/** Adds a part to the growing declaration if that stays valid. Returns whether it did. */
type TryAdd = (part: Part) => boolean;

/** Adds all parts that can be added, and returns the others. A part may depend on a later one, so they are retried. */
function addWholeParts(parts: readonly Part[], tryAdd: TryAdd): Part[] {
  const refused = parts.filter((part) => !tryAdd(part));
  return refused.length < parts.length ? addWholeParts(refused, tryAdd) : refused;
}

/**
 * Replaces each part that can be split by its entries, and adds an empty mapping for these entries to go into.
 * @returns undefined if no part can be split
 */
function splitParts(parts: readonly Part[], tryAdd: TryAdd): Part[] | undefined {
  const smallerParts: Part[] = [];
  let hasSplit = false;
  for (const part of parts) {
    if (canSplit(part) && tryAdd({ ...part, value: EMPTY })) {
      smallerParts.push(...partsOf(part));
      hasSplit = true;
    } else {
      smallerParts.push(part);
    }
  }
  return hasSplit ? smallerParts : undefined;
}

/**
 * Whether a part's entries can be tried one by one. The smallest parts are `parameters.NAME`, `model.SECTION.ENTRY`
 * and, in SECTIONS_WITH_MEMBERS, `model.SECTION.ENTRY.MEMBER`.
 */
function canSplit({ path, value }: Part): boolean {
  if (!isMapping(value)) return false;
  const [top, section = ""] = path;
  if (top === "parameters") return section === "";
  if (top !== "model") return false;
  const pathLengthMax = SECTIONS_WITH_MEMBERS.includes(section) ? 4 : 3;
  return path.length < pathLengthMax;
}

function partsOf({ path, value }: Part): Part[] {
  return Object.entries(value as Mapping).map(([name, each]) => ({
    path: [...path, name],
    value: each,
  }));
}

/** A copy of the mapping with the part's value at its path. */
function withPart(to: Mapping, { path: [name = "", ...path], value }: Part): Mapping {
  const old = (to[name] ?? {}) as Mapping;
  if (path.length > 0) return { ...to, [name]: withPart(old, { path, value }) };
  return { ...to, [name]: value === EMPTY ? old : value };
}

/** Whether the text uses a name declared by one of the refused parts, which suggests a follow-on error. */
function mentions(text: string, parts: readonly Part[]): boolean {
  const words = new Set(text.toLowerCase().match(/\w+/g));
  // Steps also use a name through its handler: `onPing` handles the message `ping`.
  return parts
    .flatMap(namesDeclaredBy)
    .some((name) => words.has(name.toLowerCase()) || words.has(`on${name.toLowerCase()}`));
}

/** A section, such as `parameters` or `model.messages`, declares its keys. Any other part declares its own name. */
function namesDeclaredBy({ path, value }: Part): string[] {
  const isSection = path.length === (path[0] === "model" ? 2 : 1);
  if (!isSection) return path.slice(-1);
  return isMapping(value) ? Object.keys(value) : [];
}

/** Compiles the steps to portable code, only to collect their errors. Follow-on errors are left out. */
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
      .filter(({ path, line }) => !mentions(sourceLine(path, line), refused))
      .map(({ message }) => message);
  }
}

function sourceLine(path: string, line: number): string {
  return readTextFile(path).split("\n")[line - 1] ?? "";
}
