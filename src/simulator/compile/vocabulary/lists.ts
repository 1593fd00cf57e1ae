/**
 * Generates the methods of lists. A bounded list is stored as a length word followed by its
 * entries. Unused entries are zero, so equal lists have equal bytes.
 */
import { NONE, PLACE, method, portableType, withoutNull } from "./shapes.js";
import type { Member, Shape, Vocabulary } from "./shapes.js";

/** Code fragments that describe a list. In them, the variable `list` is the list's address. */
export interface ListCode {
  /** The list's type name. */
  readonly text: string;
  /** Accesses entry `%1` of the list at address `%0`. */
  readonly entry: Member;
  readonly entryBytes: string;
  /** The address of its first entry. */
  readonly start: string;
  readonly length: string;
  /** Set only for a bounded list. */
  readonly capacity: string | undefined;
}

function toolsOf(
  { functions, checkedFunctions }: Vocabulary,
  { text, entry, entryBytes, start, length }: ListCode,
) {
  const placed = (template: string, index: string): string =>
    template.replaceAll("%0", "list").replaceAll("%1", index);
  const prefix = text.replace(/\W/g, (sign) => `_${sign.charCodeAt(0)}`);
  const address = (index: string): string => `(${start} + $mul32(${index}, ${entryBytes}))`;
  return {
    address,
    get: (index: string): string => placed(entry.get, index),
    put: (index: string, value: string): string =>
      entry.set === undefined
        ? `$copyShort(${address(index)}, ${value}, ${entryBytes});`
        : `${placed(entry.set, index).replace("%v", () => value)};`,
    each: `for (let i: u32 = 0; i < ${length}; i++)`,
    /** Code for a null entry, or undefined if entries cannot be null. */
    none: entry.set === undefined ? "0" : portableType(entry.type) === "u32" ? NONE : undefined,
    call: (name: string): string => `${name}$${prefix}$`,
    /** In checked steps, makes a method report the index ranges of the records that it moves. */
    moves: (name: string, ...ranges: (readonly [string, string])[]): void => {
      if (entry.set !== undefined) return;
      const called = `${name}$${prefix}$`;
      const notes = ranges.map(([from, end]) => `check$moved(${address(from)}, ${address(end)});`);
      checkedFunctions[called] = functions[called]!.replace("{", () => `{ ${notes.join(" ")}`);
    },
    /**
     * Defines a method that is implemented by a generated function.
     * @param takes each as "name type"
     */
    define: (name: string, type: string, body: string, ...takes: string[]): Member => {
      const called = `${name}$${prefix}$`;
      const list = takes.map((each) => each.split(" "));
      const typed = list.map(([each, given]) => `, ${each}: ${portableType(given!)}`).join("");
      functions[called] =
        `function ${called}(c$: u32, list: u32${typed}): ${portableType(type)} { ${body} }`;
      return method(
        type,
        `${called}(c$, %0${list.map((_, i) => `, %${i + 1}`).join("")})`,
        ...takes,
      );
    },
  };
}
type Tools = ReturnType<typeof toolsOf>;

export function listMethods(words: Vocabulary, list: ListCode): Shape["members"] {
  const tools = toolsOf(words, list);
  return {
    ...searching(tools, list),
    ...ordering(tools, list),
    ...(list.capacity !== undefined && { ...adding(tools, list), ...removing(tools, list) }),
  };
}

function searching(
  { define, each, get, none, put }: Tools,
  { entry, length }: ListCode,
): Shape["members"] {
  const tested = (type: string, found: string, other: string, not = ""): Member => {
    const body = `${each} { const x = ${get("i")}; if (${not}%f(x, i)) return ${found}; } return ${other};`;
    return { type, get: "", takes: [], loop: { takes: [entry.type, "u32"], result: "bool", body } };
  };
  const value = `value ${entry.type}`;
  const place = `const i: u32 = ((offset < 0 ? offset + ((${length}) as i32) : offset) as u32) >>> 0;`;
  return {
    some: tested("bool", "true", "false"),
    every: tested("bool", "false", "true", "!"),
    findIndex: tested("i32", "(i as i32)", "-1"),
    ...(none !== undefined && {
      find: tested(`${withoutNull(entry.type)}?`, "x", none),
      at: define(
        "at",
        `${withoutNull(entry.type)}?`,
        `${place} return i < ${length} ? ${get("i")} : ${none};`,
        "offset i32",
      ),
    }),
    // Records and lists have no ==.
    ...(entry.set !== undefined && {
      indexOf: define(
        "indexOf",
        "i32",
        `${each} if (${get("i")} == value) return (i as i32); return -1;`,
        value,
      ),
      includes: define(
        "includes",
        "bool",
        `${each} { const x = ${get("i")}; if (x == value${entry.type === "f64" ? " || (x != x && value != value)" : ""}) return true; } return false;`,
        value,
      ),
      fill: define("fill", "void", `${each} ${put("i", "value")}`, value),
    }),
  };
}

/** Sorting and reversing. Insertion sort is stable, in place, and fast for short lists. */
function ordering(
  { address, define, get, put, call, moves }: Tools,
  list: ListCode,
): Shape["members"] {
  const { entry, entryBytes, length } = list;
  const bytes = `for (let k: u32 = 0; k < ${entryBytes}; k++) { const x = $getU8(${address("a")}, k); $setU8(${address("a")}, k, $getU8(${address("b")}, k)); $setU8(${address("b")}, k, x); }`;
  const numbers = `const x = ${get("a")}; ${put("a", get("b"))} ${put("b", "x")}`;
  define("swap", "void", entry.set === undefined ? bytes : numbers, "a u32", "b u32");
  moves("swap", ["a", "a + 1"], ["b", "b + 1"]);
  const sorted = (isBefore: string): string =>
    `for (let i: u32 = 1; i < ${length}; i++) for (let j = i; j > 0 && ${isBefore}; j--) ${call("swap")}(c$, list, j, j - 1);`;
  const later = get("j");
  const earlier = get("(j - 1)");
  const loop = {
    takes: [entry.type, entry.type],
    result: "f64",
    body: `${sorted(`0.0 > %f(${later}, ${earlier})`)} return list;`,
  };
  // NaN comes last, as in a typed array.
  const lastNaN =
    entry.type === "f64" ? ` || (${earlier} != ${earlier} && ${later} == ${later})` : "";
  const hasOrder = entry.set !== undefined && entry.type !== "bool";
  const plain = hasOrder
    ? define("sort", list.text, `${sorted(`(${earlier} > ${later}${lastNaN})`)} return list;`)
    : { type: list.text, get: "", takes: [] };
  const reversed = `for (let i: u32 = 0; i < ${length} >>> 1; i++) ${call("swap")}(c$, list, i, ${length} - 1 - i);`;
  return {
    sort: { ...plain, loop },
    reverse: define("reverse", list.text, `${reversed} return list;`),
  };
}

function adding({ address, define, put, call }: Tools, list: ListCode): Shape["members"] {
  const { entry, length, capacity } = list;
  const value = `value ${entry.type}`;
  const lengthen = `const n = ${length}; if (n >= ${capacity}) return 0; $setU32(list, 0, n + 1);`;
  const grows = define("grow", "u32", `${lengthen} return ${address("n")};`).get;
  // The value is copied before entries move, because it may be one of them.
  const moved = `const end = ${call("push")}(c$, list, value); for (let j = end; j > 1 && j - 1 > ${PLACE}; j--) ${call("swap")}(c$, list, j - 1, j - 2); return end;`;
  const push = define("push", "u32", `${lengthen} ${put("n", "value")} return n + 1;`, value);
  return {
    push: { ...push, ...(entry.set === undefined && { grows }) },
    insert: define("insert", "u32", moved, `${PLACE} u32`, value),
    unshift: method("u32", `${call("insert")}(c$, %0, 0, %1)`, value),
    isFull: method("bool", `(${length.replace("list", "%0")} >= ${capacity})`),
  };
}

function removing(
  { address, define, get, none, call, moves }: Tools,
  list: ListCode,
): Shape["members"] {
  const { entry, entryBytes, length } = list;
  const bytesFrom = (index: string): string => `$mul32(${length} - ${index}, ${entryBytes})`;
  define(
    "shorten",
    "void",
    `if (n < ${length}) { $clearShort(${address("n")}, ${bytesFrom("n")}); $setU32(list, 0, n); }`,
    "n u32",
  );
  const closed = `if (${PLACE} >= ${length}) return false; $copy(${address(PLACE)}, ${address(`${PLACE} + 1`)}, ${bytesFrom(`${PLACE} - 1`)}); ${call("shorten")}(c$, list, ${length} - 1); return true;`;
  const removeAt = define("removeAt", "bool", closed, `${PLACE} u32`);
  moves("shorten", [`$min_u32(n, ${length})`, length]);
  moves("removeAt", [`$min_u32(${PLACE}, ${length})`, length]);
  const taking = (name: string, index: string): Member => {
    const removal = `${call("removeAt")}(c$, list, ${index});`;
    if (none === undefined || entry.set === undefined)
      return define(name, "void", `if (${length} > 0) ${removal}`);
    const body = `if (${length} == 0) return ${none}; const x = ${get(index)}; ${removal} return x;`;
    return define(name, `${withoutNull(entry.type)}?`, body);
  };
  const found = `const i = ${call("indexOf")}(c$, list, value); return i >= 0 && ${call("removeAt")}(c$, list, i as u32);`;
  return {
    length: {
      type: "u32",
      get: length.replace("list", "%0"),
      set: `${call("shorten")}(c$, %0, %v)`,
    },
    removeAt,
    pop: taking("pop", `(${length} - 1)`),
    shift: taking("shift", "0"),
    ...(entry.set !== undefined && {
      remove: define("remove", "bool", found, `value ${entry.type}`),
    }),
  };
}
