/** Parses YAML and JSON into a tree. Each scalar is a `Text`: a string that knows where each character was written. */
import { getScalarValue, SCALAR_STYLE, type ScalarEvent } from "js-yaml";
import { eventsOf, treeOf, type Collection } from "../../../../shared/text/yaml-tree.js";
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

/** Decodes a scalar. js-yaml gives only the decoded string, so the position of each character must be found again. */
function textOf(source: Text, scalar: ScalarEvent): Text {
  const { valueStart: from, valueEnd: to, style } = scalar;
  const written = source.slice(from, to);
  // js-yaml calls a scalar "fast" if it needs no decoding.
  if (scalar.fast) return written;
  const value = getScalarValue(source.text, scalar);
  const padded =
    style === SCALAR_STYLE.DOUBLE_QUOTED
      ? written.text.replace(ESCAPE, decodeAndPad)
      : written.text;
  return written.pick(value, indexesIn(padded, value), 0);
}

/**
 * For each character of `value`, its index in `padded`. The two strings have the same visible characters in the same
 * order, apart from doubled single quotes. Only their whitespace differs:
 *
 *     written  a\x41b
 *     padded   a   Ab
 *     value    aAb      gives [0, 4, 5]
 */
function indexesIn(padded: string, value: string): number[] {
  const indexes: number[] = [];
  let searchFrom = 0;
  for (let index = 0; index < value.length; index++) {
    const character = value[index]!;
    // Whitespace may have no counterpart, so it is placed right after the previous visible character.
    if (character <= " ") {
      indexes.push(searchFrom);
      continue;
    }
    let found = searchFrom;
    while (padded[found] !== character && isFiller(padded[found])) found++;
    indexes.push(found);
    if (found < padded.length) searchFrom = found + 1;
  }
  return indexes;
}

/** Whether decoding may drop the character: whitespace, a control character, or one of two single quotes. */
const isFiller = (character: string | undefined): boolean =>
  character !== undefined && (character <= " " || character === "'");

const ESCAPE = /\\(?:U\w{8}|u\w{4}|x\w{2}|[^])/g;
/** The one-letter escapes that stand for a character above the space, by their letter. */
const LETTER_ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  "\\": "\\",
  "/": "/",
  N: "\x85",
  _: "\xa0",
  L: "\u2028",
  P: "\u2029",
};

/** Decodes an escape, and pads it with spaces to its original length. An escape such as \n becomes only spaces. */
function decodeAndPad(escape: string): string {
  const isHexadecimal = escape.length > 2;
  const character = isHexadecimal
    ? String.fromCodePoint(parseInt(escape.slice(2), 16))
    : (LETTER_ESCAPES[escape[1]!] ?? "");
  return character.padStart(escape.length);
}
