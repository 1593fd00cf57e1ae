/**
 * Generates the code of the methods of lists in steps. Most methods become one function per list type, which the
 * method's template calls. For example, `fill` on a list of numbers becomes, in outline:
 *
 *     function fill$TYPE$(c$: u32, list: u32, value: u32): void { for (let i: u32 = 0; i < LENGTH; i++) STORE; }
 *     template: fill$TYPE$(c$, %0, %1)
 *
 * In a template, `%0` is the list's address, `%1` the first argument or the index, and `%v` the assigned value. `c$` is
 * the worker's context, and `$name` is a function of the engine.
 *
 * A fixed-length list can only be searched and reordered. A bounded list can also grow up to its capacity, and shrink.
 * It is stored as a length word followed by its entries. Unused entries are zero, so equal lists have equal bytes.
 */
import { NONE, INDEX_PARAMETER, method, portableType, withoutNull } from "./shapes.js";
import type { Member, Shape, Vocabulary } from "./shapes.js";

/**
 * Code fragments that describe a list. In them, the variable `list` is the list's address, so replacing "list" with
 * "%0" turns a fragment into a template.
 */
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

/** Whether an entry is a record, list or set. Those have no setter: they are passed by address and copied as bytes. */
const isComposite = (entry: Member): boolean => entry.set === undefined;

/** Code for a null entry, or undefined if entries cannot be null. */
function nullCodeOf(entry: Member): string | undefined {
  if (isComposite(entry)) return "0";
  return portableType(entry.type) === "u32" ? NONE : undefined;
}

/** Helpers that write the code of one list type's methods. */
function toolsOf(
  { functions, checkedFunctions }: Vocabulary,
  { text, entry, entryBytes, start, length }: ListCode,
) {
  const fillTemplate = (template: string, index: string): string =>
    template.replaceAll("%0", "list").replaceAll("%1", index);
  // The type name, escaped for use in an identifier: "u8[4]" becomes "u8_914_93".
  const typeSuffix = text.replace(/\W/g, (sign) => `_${sign.charCodeAt(0)}`);
  const functionName = (name: string): string => `${name}$${typeSuffix}$`;
  const address = (index: string): string => `(${start} + $mul32(${index}, ${entryBytes}))`;
  return {
    address,
    functionName,
    /** Code that reads an entry. */
    get: (index: string): string => fillTemplate(entry.get, index),
    /** A statement that writes an entry. */
    put: (index: string, value: string): string =>
      isComposite(entry)
        ? `$copyShort(${address(index)}, ${value}, ${entryBytes});`
        : `${fillTemplate(entry.set!, index).replace("%v", () => value)};`,
    forEachIndex: `for (let i: u32 = 0; i < ${length}; i++)`,
    /**
     * Adds a version of the function `name` for steps that are compiled with checks. It reports the index ranges
     * [from, end) whose records it moves, so that a stale reference to one of them is detected.
     */
    reportMoves: (name: string, ...ranges: (readonly [string, string])[]): void => {
      if (!isComposite(entry)) return;
      const callee = functionName(name);
      const notes = ranges.map(([from, end]) => `check$moved(${address(from)}, ${address(end)});`);
      // The checked version is the same function, with the reports inserted after the opening brace of its body.
      checkedFunctions[callee] = functions[callee]!.replace("{", () => `{ ${notes.join(" ")}`);
    },
    /**
     * Adds a function to the vocabulary, and returns a method whose `get` is the template of a call to it. Generated
     * code can also call the function through `functionName`, so internal helpers discard the method.
     * @param type the return type
     * @param takes the parameters, each as "name type"
     */
    define: (name: string, type: string, body: string, ...takes: string[]): Member => {
      const callee = functionName(name);
      const parameters = takes
        .map((each) => each.split(" "))
        .map(([parameter, itsType]) => `, ${parameter}: ${portableType(itsType!)}`)
        .join("");
      functions[callee] =
        `function ${callee}(c$: u32, list: u32${parameters}): ${portableType(type)} { ${body} }`;
      const placeholders = takes.map((_, i) => `, %${i + 1}`).join("");
      return method(type, `${callee}(c$, %0${placeholders})`, ...takes);
    },
  };
}
type Tools = ReturnType<typeof toolsOf>;

export function listMethods(vocabulary: Vocabulary, list: ListCode): Shape["members"] {
  const tools = toolsOf(vocabulary, list);
  return {
    ...searchMethods(tools, list),
    ...orderMethods(tools, list),
    ...(list.capacity !== undefined && {
      ...addMethods(tools, list),
      ...removeMethods(tools, list),
    }),
  };
}

/** Joins lines of generated code into one. */
const joinCode = (...lines: string[]): string => lines.join(" ");

function searchMethods(tools: Tools, list: ListCode): Shape["members"] {
  const { define, forEachIndex, get } = tools;
  const { entry, length } = list;
  /**
   * A method that passes each entry `x` and its index `i` to the callback `%f`. It returns `found` at the first match,
   * and `notFound` if there is none. A method with a callback has no template: the compiler generates it from `loop`.
   * @param negation code to put before the call: "!" makes an entry match when the callback returns false
   */
  const searchMethod = (type: string, found: string, notFound: string, negation = ""): Member => {
    const body = joinCode(
      `${forEachIndex} { const x = ${get("i")}; if (${negation}%f(x, i)) return ${found}; }`,
      `return ${notFound};`,
    );
    return { type, get: "", takes: [], loop: { takes: [entry.type, "u32"], result: "bool", body } };
  };
  const methods: Shape["members"] = {
    some: searchMethod("bool", "true", "false"),
    every: searchMethod("bool", "false", "true", "!"),
    findIndex: searchMethod("i32", "(i as i32)", "-1"),
  };
  const nullCode = nullCodeOf(entry);
  if (nullCode !== undefined) {
    const entryOrNull = `${withoutNull(entry.type)}?`;
    // A negative offset counts from the end.
    const atBody = joinCode(
      `const i: u32 = ((offset < 0 ? offset + ((${length}) as i32) : offset) as u32) >>> 0;`,
      `return i < ${length} ? ${get("i")} : ${nullCode};`,
    );
    methods["find"] = searchMethod(entryOrNull, "x", nullCode);
    methods["at"] = define("at", entryOrNull, atBody, "offset i32");
  }
  return isComposite(entry) ? methods : { ...methods, ...valueMethods(tools, list) };
}

/** The methods that only lists of numbers and booleans have. Composite entries have no `==`. */
function valueMethods(
  { define, forEachIndex, get, put }: Tools,
  { entry }: ListCode,
): Shape["members"] {
  const valueParameter = `value ${entry.type}`;
  const indexOfBody = `${forEachIndex} if (${get("i")} == value) return (i as i32); return -1;`;
  // Unlike `indexOf`, `includes` finds NaN, as in JavaScript.
  const orBothAreNaN = entry.type === "f64" ? " || (x != x && value != value)" : "";
  const includesBody = joinCode(
    `${forEachIndex} { const x = ${get("i")}; if (x == value${orBothAreNaN}) return true; }`,
    "return false;",
  );
  return {
    indexOf: define("indexOf", "i32", indexOfBody, valueParameter),
    includes: define("includes", "bool", includesBody, valueParameter),
    fill: define("fill", "void", `${forEachIndex} ${put("i", "value")}`, valueParameter),
  };
}

/**
 * `sort` and `reverse`, both built on the helper `swap`. Insertion sort is stable, in place, and fast for short lists.
 * `sort` has two forms: a call with a comparator `%f` is generated from `loop`, and one without from its template.
 */
function orderMethods(
  { address, define, get, put, functionName, reportMoves }: Tools,
  list: ListCode,
): Shape["members"] {
  const { entry, entryBytes, length } = list;
  // `swap` exchanges the entries at the indexes `a` and `b`: composite ones byte by byte, and numbers as values.
  const swapBytes = joinCode(
    `for (let k: u32 = 0; k < ${entryBytes}; k++) {`,
    `const x = $getU8(${address("a")}, k);`,
    `$setU8(${address("a")}, k, $getU8(${address("b")}, k));`,
    `$setU8(${address("b")}, k, x);`,
    "}",
  );
  const swapValues = `const x = ${get("a")}; ${put("a", get("b"))} ${put("b", "x")}`;
  define("swap", "void", isComposite(entry) ? swapBytes : swapValues, "a u32", "b u32");
  reportMoves("swap", ["a", "a + 1"], ["b", "b + 1"]);

  // Swaps each entry towards the front while `isOutOfOrder`, a condition on the entries j - 1 and j, holds.
  const insertionSort = (isOutOfOrder: string): string =>
    joinCode(
      `for (let i: u32 = 1; i < ${length}; i++)`,
      `for (let j = i; j > 0 && ${isOutOfOrder}; j--)`,
      `${functionName("swap")}(c$, list, j, j - 1);`,
    );
  const later = get("j");
  const earlier = get("(j - 1)");
  const sortWithComparator = {
    takes: [entry.type, entry.type],
    result: "f64",
    body: `${insertionSort(`0.0 > %f(${later}, ${earlier})`)} return list;`,
  };
  // NaN comes last, as in a typed array.
  const orOnlyEarlierIsNaN =
    entry.type === "f64" ? ` || (${earlier} != ${earlier} && ${later} == ${later})` : "";
  // For entries without a natural order, the template is empty, which makes the compiler require a comparator.
  const hasOrder = !isComposite(entry) && entry.type !== "bool";
  const sortAscending = hasOrder
    ? define(
        "sort",
        list.text,
        `${insertionSort(`(${earlier} > ${later}${orOnlyEarlierIsNaN})`)} return list;`,
      )
    : { type: list.text, get: "", takes: [] };

  // Swaps each entry of the first half with its counterpart in the second.
  const reverseLoop = joinCode(
    `for (let i: u32 = 0; i < ${length} >>> 1; i++)`,
    `${functionName("swap")}(c$, list, i, ${length} - 1 - i);`,
  );
  return {
    sort: { ...sortAscending, loop: sortWithComparator },
    reverse: define("reverse", list.text, `${reverseLoop} return list;`),
  };
}

function addMethods(
  { address, define, put, functionName }: Tools,
  list: ListCode,
): Shape["members"] {
  const { entry, length, capacity } = list;
  const valueParameter = `value ${entry.type}`;
  // Returns 0 if the list is full. Otherwise adds 1 to the length, and declares `n`, the index of the new entry.
  const lengthen = `const n = ${length}; if (n >= ${capacity}) return 0; $setU32(list, 0, n + 1);`;
  // The template of a call that appends a zeroed entry and gives its address, or 0 if the list is full. With it,
  // `list.push({ … })` builds the record in place.
  const grows = define("grow", "u32", `${lengthen} return ${address("n")};`).get;
  // `insert` appends the value with `push`, then swaps it towards the front until it is at the given index. Shifting
  // the entries first could overwrite the value, which may be one of them. `end` is the new length, or 0 if the list is
  // full.
  const pushThenSwapDown = joinCode(
    `const end = ${functionName("push")}(c$, list, value);`,
    `for (let j = end; j > 1 && j - 1 > ${INDEX_PARAMETER}; j--)`,
    `${functionName("swap")}(c$, list, j - 1, j - 2);`,
    "return end;",
  );
  const push = define(
    "push",
    "u32",
    `${lengthen} ${put("n", "value")} return n + 1;`,
    valueParameter,
  );
  return {
    push: { ...push, ...(isComposite(entry) && { grows }) },
    insert: define("insert", "u32", pushThenSwapDown, `${INDEX_PARAMETER} u32`, valueParameter),
    unshift: method("u32", `${functionName("insert")}(c$, %0, 0, %1)`, valueParameter),
    isFull: method("bool", `(${length.replace("list", "%0")} >= ${capacity})`),
  };
}

function removeMethods(
  { address, define, get, functionName, reportMoves }: Tools,
  list: ListCode,
): Shape["members"] {
  const { entry, entryBytes, length } = list;
  const nullCode = nullCodeOf(entry);
  const bytesCutOff = `$mul32(${length} - n, ${entryBytes})`;
  // `shorten` cuts the list to `n` entries, and zeroes the rest.
  define(
    "shorten",
    "void",
    `if (n < ${length}) { $clearShort(${address("n")}, ${bytesCutOff}); $setU32(list, 0, n); }`,
    "n u32",
  );
  // `removeAt` moves the later entries one place towards the front, and shortens the list by one.
  const bytesAfterRemoved = `$mul32(${length} - ${INDEX_PARAMETER} - 1, ${entryBytes})`;
  const closeGap = joinCode(
    `if (${INDEX_PARAMETER} >= ${length}) return false;`,
    `$copy(${address(INDEX_PARAMETER)}, ${address(`${INDEX_PARAMETER} + 1`)}, ${bytesAfterRemoved});`,
    `${functionName("shorten")}(c$, list, ${length} - 1);`,
    "return true;",
  );
  const removeAt = define("removeAt", "bool", closeGap, `${INDEX_PARAMETER} u32`);
  reportMoves("shorten", [`$min_u32(n, ${length})`, length]);
  reportMoves("removeAt", [`$min_u32(${INDEX_PARAMETER}, ${length})`, length]);
  /**
   * A method that removes the entry at `index` and returns it, or null if the list is empty. It returns nothing if the
   * entry type cannot be null, or is composite: the removal overwrites the memory of such an entry.
   */
  const removalMethod = (name: string, index: string): Member => {
    const removal = `${functionName("removeAt")}(c$, list, ${index});`;
    if (nullCode === undefined || isComposite(entry))
      return define(name, "void", `if (${length} > 0) ${removal}`);
    const body = `if (${length} == 0) return ${nullCode}; const x = ${get(index)}; ${removal} return x;`;
    return define(name, `${withoutNull(entry.type)}?`, body);
  };
  // The body of `remove`: removes the first entry that equals `value`, and returns whether there was one.
  const findAndRemove = joinCode(
    `const i = ${functionName("indexOf")}(c$, list, value);`,
    `return i >= 0 && ${functionName("removeAt")}(c$, list, i as u32);`,
  );
  return {
    length: {
      type: "u32",
      get: length.replace("list", "%0"),
      set: `${functionName("shorten")}(c$, %0, %v)`,
    },
    removeAt,
    pop: removalMethod("pop", `(${length} - 1)`),
    shift: removalMethod("shift", "0"),
    ...(!isComposite(entry) && {
      remove: define("remove", "bool", findAndRemove, `value ${entry.type}`),
    }),
  };
}
