/** Parses YAML and JSON into a tree. Scalars remain text, and keep the file position of each character. */
import { getScalarValue, SCALAR_STYLE, type ScalarEvent } from "js-yaml";
import { eventsOf, treeOf, type Collection } from "../../shared/text/yaml-tree.js";
import type { Text } from "./text.js";

export type Node = Collection<Text> | Text;

/**
 * @param onName is called with the name of each anchor and alias
 * @returns the content of each document
 * @throws InputError with line and column, and without text of the file
 */
export function documentsOf(source: Text, onName?: (name: Text) => void): Node[] {
  const failure = source.failure.bind(source);
  return treeOf(eventsOf(source.text, failure), {
    failure,
    // A negative `valueStart` marks an empty scalar.
    scalarOf: (event, at) => (event.valueStart < 0 ? source.slice(at, at) : textOf(source, event)),
    nameAt(from, to) {
      const name = source.slice(from, to);
      onName?.(name);
      return name.text;
    },
  });
}

/** Decodes a scalar and maps each character back to its source position, skipping escapes and whitespace. */
function textOf(source: Text, scalar: ScalarEvent): Text {
  const { valueStart: from, valueEnd: to, style } = scalar;
  const written = source.slice(from, to);
  // A "fast" scalar needs no decoding: its value is its source text.
  if (scalar.fast) return written;
  const value = getScalarValue(source.text, scalar);
  // Decode the escapes in place, so that `raw` has the characters of `value` at their source offsets.
  const raw =
    style === SCALAR_STYLE.DOUBLE_QUOTED ? written.text.replace(ESCAPE, unescaped) : written.text;
  const indexes: number[] = [];
  let at = 0;
  for (let index = 0; index < value.length; index++) {
    // Skip whitespace, escapes and doubled quotes to find this character in the source.
    let found = at;
    const isVisible = value[index]! > " ";
    if (isVisible) while (raw[found] !== value[index] && isFiller(raw[found])) found++;
    indexes.push(Math.min(found, raw.length));
    if (isVisible && found < raw.length) at = found + 1;
  }
  return written.pick(value, indexes, 0);
}

const isFiller = (character: string | undefined): boolean =>
  character !== undefined && (character <= " " || character === "'");

const ESCAPE = /\\(?:U\w{8}|u\w{4}|x\w{2}|[^])/g;
const NAMED_ESCAPES: Readonly<Record<string, string>> = {
  N: "\x85",
  _: "\xa0",
  L: "\u2028",
  P: "\u2029",
};

/** Decodes an escape, padded to its original length. Whitespace and control characters become padding too. */
function unescaped(escape: string): string {
  const letter = escape[1]!;
  const character =
    escape.length > 2 ? String.fromCodePoint(parseInt(escape.slice(2), 16)) : NAMED_ESCAPES[letter];
  return (character ?? (/["\\/]/.test(letter) ? letter : "")).padStart(escape.length);
}
