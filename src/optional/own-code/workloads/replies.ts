/** Validates, classifies and formats replies in Maelstrom's protocol (see its doc/protocol.md). */
import type { Operation, Workload } from "./workload.js";

export type Body = Readonly<Record<string, unknown>>;

/** The fields that a workload requires of a reply, with their types, such as `{ value: "integer" }`. */
type RequiredFields = Workload["replies"][string];

export const ERROR = {
  notSupported: 10,
  keyDoesNotExist: 20,
  preconditionFailed: 22,
} as const;
/** Error codes which guarantee that the operation had no effect. */
const DEFINITE_ERROR_CODES = new Set<unknown>([
  1, // node-not-found
  ERROR.notSupported,
  11, // temporarily-unavailable
  12, // malformed-request
  14, // abort
  ERROR.keyDoesNotExist,
  21, // key-already-exists
  ERROR.preconditionFailed,
  30, // txn-conflict
]);

const HEADER_FIELDS = ["type", "msg_id", "in_reply_to"];

/** For each field type: how an error message describes it, and its test. */
const TYPES = {
  any: ["present", (value: unknown) => value !== undefined],
  integer: ["an integer", Number.isInteger],
  // Go writes an empty slice as null, and Maelstrom accepts that.
  array: ["an array", (value: unknown) => value === null || Array.isArray(value)],
} as const;

/** @returns what is wrong with a reply to a request of this type */
export function mistakeIn(
  reply: Body,
  type: string,
  fields: RequiredFields = {},
): string | undefined {
  if (reply["type"] === "error")
    return Number.isInteger(reply["code"])
      ? undefined
      : 'the "code" of an error must be an integer';
  if (reply["type"] !== `${type}_ok`) return `the reply to ${type} must have the type "${type}_ok"`;
  for (const [name, kind] of Object.entries(fields)) {
    const [words, fits] = TYPES[kind];
    if (!fits(reply[name])) return `"${name}" of ${type}_ok must be ${words}`;
  }
  return undefined;
}

/** Describes the first field that is neither a header nor in `fields`. Maelstrom allows those only in an error. */
export function extraFieldIn(reply: Body, fields: RequiredFields = {}): string | undefined {
  if (reply["type"] === "error") return undefined;
  const extra = Object.keys(reply).find(
    (name) => !HEADER_FIELDS.includes(name) && !Object.hasOwn(fields, name),
  );
  if (extra === undefined) return undefined;
  return `${String(reply["type"])} must not have the field ${shortened(JSON.stringify(extra))}`;
}

/** Replaces null with an empty array in the fields that must be arrays. */
export function withArrays(reply: Body, fields: RequiredFields): Body {
  const empty = Object.keys(fields).filter((name) => fields[name] === "array" && !reply[name]);
  if (empty.length === 0 || reply["type"] === "error") return reply;
  return { ...reply, ...Object.fromEntries(empty.map((name) => [name, []])) };
}

export function outcomeOf(reply: Body): Operation["outcome"] {
  if (reply["type"] !== "error") return "ok";
  return DEFINITE_ERROR_CODES.has(reply["code"]) ? "failed" : "unknown";
}

/** Printed replies are cut to this length, because a read of a large set would fill the screen. */
const CHARS_MAX = 120;

export const shortened = (text: string, most = CHARS_MAX): string =>
  text.length > most ? `${text.slice(0, most)}…` : text;

export const secondsText = (ms: number): string => `${Number((ms / 1000).toFixed(6))} s`;

/** `2.5 s to 2.6 s, node 1: read key=0 → ok value=3` */
export function operationText({ node, request, start, end, outcome, reply }: Operation): string {
  const fieldsText = (body: Body): string =>
    Object.entries(body)
      .filter(([name]) => !HEADER_FIELDS.includes(name))
      .map(([name, value]) => ` ${name}=${shortened(JSON.stringify(value), CHARS_MAX / 3)}`)
      .join("");
  const span = start === end ? secondsText(start) : `${secondsText(start)} to ${secondsText(end)}`;
  const result = reply === undefined ? ", no reply" : shortened(fieldsText(reply));
  return `${span}, node ${node}: ${request.type}${fieldsText(request)} → ${outcome}${result}`;
}
