/**
 * Checks the memory map. A layout file has only constants, in sections that a comment begins:
 *
 *   // @offsets BLOCK TYPE[END] or TYPE[FIRST..END]   indexes of TYPE in a block. `// length N` behind one marks a table
 *   // @bits WORD, WORD                               masks in these words
 *   // @values                                        sizes, limits and codes
 */
import * as ts from "typescript/ast";
import { syntaxTree } from "../../tools/build/syntax-tree.ts";
import type { Sources } from "./modules.js";

const BYTES: Readonly<Record<string, number>> = { u8: 1, i16: 2, u16: 2, u32: 4, f64: 8 };
/** An offset in bytes may begin a table of doubles. */
const TABLE_ALIGNMENT = 8;

interface Constant {
  readonly name: string;
  readonly path: string;
  readonly place: string;
  readonly value: number;
  /** The comment that begins its section, without the slashes. */
  readonly section: string;
  readonly length: string;
}

interface Offset extends Constant {
  readonly block: string;
  readonly type: string;
  /** Bytes [from, to) of the block. */
  readonly from: number;
  readonly to: number;
  /** The indexes that its section allows. */
  readonly range: readonly [first: number, end: number];
}

export interface MemoryMap {
  readonly constants: readonly Constant[];
  readonly offsets: readonly Offset[];
  /** Lines that could not be read. */
  readonly unread: readonly string[];
}

export function readMemoryMap(layouts: Sources): MemoryMap {
  const constants: Constant[] = [];
  const unread: string[] = [];
  for (const [path, text] of layouts) {
    let section = "";
    const code = text.replace(/\/\*[^]*?\*\//g, (comment) => comment.replace(/.+/g, ""));
    code.split("\n").forEach((line, index) => {
      const place = `${path}:${index + 1}`;
      if (line.startsWith("// @")) section = line.slice(3);
      if (/^(\/\/.*)?$/.test(line)) return;
      const [, name, value = "", length = "1"] =
        /^export const (\w+): u32 = (\d\w*);(?: \/\/ length (.+))?$/.exec(line) ?? [];
      if (name === undefined) unread.push(`${place}: expected export const NAME: u32 = NUMBER;`);
      else if (!/^@(values$|bits \w|offsets .+ (u8|i16|u16|u32|f64)\[.+\]$)/.test(section)) {
        unread.push(`${place}: ${name} is in no section of @offsets, @bits or @values`);
      } else {
        const number = Number(value.replaceAll("_", ""));
        constants.push({ name, path, place, value: number, section, length });
      }
    });
  }
  return { constants, offsets: constants.flatMap((each) => offsetOf(each, constants)), unread };
}

function offsetOf(constant: Constant, all: readonly Constant[]): Offset[] {
  const [, block, type = "", first = "0", end = ""] =
    /^@offsets (.+) (\w+)\[(?:(.+)\.\.)?(.+)\]$/.exec(constant.section) ?? [];
  if (block === undefined) return [];
  const known = [...all.filter(({ path }) => path === constant.path), ...all];
  const from = constant.value * BYTES[type]!;
  const to = from + evaluate(constant.length, known) * BYTES[type]!;
  const range = [evaluate(first, known), evaluate(end, known)] as const;
  return [{ ...constant, block, type, from, to, range }];
}

/** Numbers and names with `+`, `-`, `*` and `/`. An unknown name gives NaN. */
function evaluate(text: string, known: readonly Constant[]): number {
  const terms = text
    .replaceAll(" - ", " + -1 * ")
    .split(" + ")
    .map((term) =>
      term.split(/ (?=[*/] )/).reduce((product, part) => {
        const word = part.replace(/^[*/] /, "");
        const value = known.find(({ name }) => name === word)?.value ?? Number(word);
        return part.startsWith("/") ? product / value : product * value;
      }, 1),
    );
  return terms.reduce((sum, term) => sum + term, 0);
}

/** Offsets that overlap or leave their block, and bits that have two names. */
export function layoutViolations({ constants, offsets, unread }: MemoryMap): string[] {
  const found = [...unread];
  offsets.forEach((offset, index) => {
    const { name, place, block, type, from, to, range } = offset;
    if (!(from >= range[0] * BYTES[type]! && to <= range[1] * BYTES[type]!)) {
      found.push(`${place}: ${name} is outside ${block} ${type}[${range.join("..")}]`);
    }
    if (type === "u8" && from % TABLE_ALIGNMENT !== 0) {
      found.push(`${place}: ${name} is no multiple of ${TABLE_ALIGNMENT}`);
    }
    const other = offsets.slice(0, index).find((each) => overlaps(each, offset));
    if (other !== undefined) {
      found.push(`${place}: ${name} overlaps ${other.name}; free: ${freeIndexes(offset, offsets)}`);
    }
  });
  const wordsOf = ({ section }: Constant): string[] =>
    section.startsWith("@bits ") ? section.slice("@bits ".length).split(", ") : [];
  constants.forEach((mask, index) => {
    const other = constants
      .slice(0, index)
      .find(
        (each) =>
          (each.value & mask.value) !== 0 &&
          wordsOf(each).some((word) => wordsOf(mask).includes(word)),
      );
    if (other !== undefined) found.push(`${mask.place}: ${mask.name} has a bit of ${other.name}`);
  });
  return found;
}

function overlaps(one: Offset, other: Pick<Offset, "block" | "from" | "to">): boolean {
  return one.block === other.block && one.from < other.to && other.from < one.to;
}

const FREE_SHOWN = 8;

function freeIndexes({ block, type, range: [first, end] }: Offset, all: readonly Offset[]): string {
  const size = BYTES[type]!;
  const free = Array.from({ length: end - first }, (_, index) => first + index).filter(
    (at) => !all.some((each) => overlaps(each, { block, from: at * size, to: (at + 1) * size })),
  );
  return free.slice(0, FREE_SHOWN).join(", ") || "none";
}

/**
 * Calls of accessors whose index is a number, a step from a single word, or a numbered constant that is not an offset of
 * the accessor's type. The context `c` takes only its own offsets.
 */
export function indexViolations(code: Sources, { constants, offsets }: MemoryMap): string[] {
  const found: string[] = [];
  for (const [path, text] of code) {
    const file = syntaxTree(path, text);
    const isViews = path.startsWith("assembly/views/");
    const isNear = (each: Constant): boolean => each.path.startsWith("assembly/views/") === isViews;
    const context = isViews ? "views" : "context";
    const faultOf = (type: string, base: string, index: ts.Expression): string | undefined => {
      if (ts.isNumericLiteral(index)) return `the index ${index.text} needs a name`;
      if (ts.isBinaryExpression(index) && ts.isNumericLiteral(index.right)) {
        const word = offsets.find((each) => each.name === index.left.getText(file) && isNear(each));
        if (word?.length === "1") return `the index ${index.getText(file)} needs a name`;
      }
      if (!ts.isIdentifier(index) || !/^[A-Z]\w+$/.test(index.text)) return undefined;
      const name = index.text;
      const isOwn = new RegExp(`^(export )?const ${name}: u32 = \\d`, "m").test(text);
      const fitting = offsets.filter((each) => each.name === name && isNear(each));
      // Numbers of fields and cells come from the build, which numbers them in order.
      const isNumbered = isOwn || constants.some((each) => each.name === name && isNear(each));
      if (!isNumbered) return undefined;
      if (isOwn || fitting.length === 0) return `${name} is no offset of a layout file`;
      if (!fitting.some((each) => each.type === type)) return `${name} is no index of a ${type}`;
      const isOfContext = fitting.some((each) => each.block === context);
      return base === "c" && !isOfContext ? `${name} is no word of the context` : undefined;
    };
    const visit = (node: ts.Node): void => {
      if (ts.isCallExpression(node) && node.arguments.length >= 2) {
        const [, type] = /^(?:get|set|add)([UIF]\d+)$/.exec(node.expression.getText(file)) ?? [];
        const [base, index] = node.arguments;
        const fault = type && faultOf(type.toLowerCase(), base!.getText(file), index!);
        const { line } = file.getLineAndCharacterOfPosition(node.getStart(file));
        if (fault) found.push(`${path}:${line + 1}: ${fault}`);
      }
      node.forEachChild(visit);
    };
    visit(file);
  }
  return found;
}
