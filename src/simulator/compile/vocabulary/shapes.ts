/**
 * The vocabulary is a table of the types ("shapes") and members that steps can use. Steps compile to "portable code",
 * which is valid as both AssemblyScript and TypeScript. There, a node is its id, a link is its index, and a record or
 * list is its address.
 *
 * Each member has a template for its portable code. For example, `node.hops` has the template `$hops(c$, %0)`.
 * - `%0` is the member's owner, here `node`.
 * - `%1`, `%2`, … are the arguments of a method.
 * - `%v` is the assigned value.
 * - `%@`, `%p` and `%f` belong to `Member.row`, `Member.checkedSelf` and `Member.loop`, and are described there.
 * - `c$` is the address of the worker's context.
 * - `$name` is an export of assembly/internal.ts.
 */
import type { Model } from "../../../protocols/model.js";
import type { Layout } from "../../../protocols/model-layout.js";

/** A parameter of a method. */
export interface Argument {
  readonly name: string;
  readonly type: string;
  /** Code for an argument that is left out. */
  readonly otherwise?: string;
}
/** A property or method of a type, or a global. */
export interface Member {
  /** Ends in `?` if nullable. */
  readonly type: string;
  /**
   * The template that reads a property or calls a method. It is "" if there is no such code: for a namespace, or for a
   * method whose code comes from `sends` or `loop`.
   */
  readonly get: string;
  /** The template that assigns a property; absent if it cannot be assigned. */
  readonly set?: string;
  /** The parameters, if the member is a method. */
  readonly takes?: readonly Argument[];
  /**
   * Set for a member of a "row", a record that holds the state of one node or link. `address` is code that finds the
   * owner's row, and replaces `%@` in `get` and `set`. So if `node` is a constant, and `node.a` and `node.b` are in one
   * row, their address is computed only once.
   */
  readonly row?: { readonly name: string; readonly address: string };
  /** Code for the exclusive upper bound of the index `%1`. */
  readonly bound?: string;
  /** Replaces `%0` in "checked steps", which are compiled with runtime checks. `%p` is the location in the source. */
  readonly checkedSelf?: string;
  /** Set for a method that sends a message or sets a timer. */
  readonly sends?: Sending;
  /** Set for a list's method that takes a callback, such as `some` or `sort`. */
  readonly loop?: {
    /** The types of the callback's parameters. */
    readonly takes: readonly string[];
    /** The callback's return type. */
    readonly result: string;
    /** The method's statements. They see their owner as the variable `list`, and call the callback as in `%f(x, i)`. */
    readonly body: string;
  };
  /**
   * For `push`: code that appends a zeroed entry and returns its address, or 0 if the list is full.
   */
  readonly grows?: string;
  /** Set for `node.pick`, which chooses an entry of a list at random. Its `get` only draws the index. */
  readonly picks?: boolean;
  /** The error to report if the member is unavailable in this model. */
  readonly refusal?: string;
}
/** How a method sends a "letter" (a message or a timer). `route` is the name before it, as in `node.send.ping`. */
export interface Sending {
  readonly letter: Layout["letters"][number];
  readonly route: "send" | "gossip" | "reply" | "later" | "inTicks";
  /** The letter's members, which the sender passes by name. */
  readonly members: readonly (Argument & { readonly isOptional: boolean })[];
  /** Code for the wire size, used unless the send specifies `bytes`. */
  readonly bytes: string;
  /** Options that would have no effect, each with the reason. */
  readonly refusals: Readonly<Record<string, string>>;
  /** Code for the flags that the option `overTcp` adds. */
  readonly connection: string;
  /**
   * Generates the writes of the `given` members. `payload` is code for the first word after the header, which is passed
   * to the engine's send function. `rest` is the statements that store the other words in the message `m`.
   */
  readonly writes: (given: readonly string[]) => { payload: string; rest: string };
}
/**
 * Templates for a `for…of` loop over `%0`. Here `%1` and `%2` are the loop's variables, its counter and its limit:
 *
 *     for (%1 = from, %2 = end; %1 < %2; %1 = next) { const x = item; … }
 */
interface Iteration {
  /** The type of `item`. */
  readonly type: string;
  readonly from: string;
  readonly end: string;
  /** Compare the counter with `end` using `!=` instead of `<`. */
  readonly isOpen?: boolean;
  /** Whether `end` may change within the loop. */
  readonly isLive?: boolean;
  /** Default: `%1 + 1`. */
  readonly next?: string;
  /** Default: `%1`. */
  readonly item?: string;
}
/** A type that steps can use. */
export interface Shape {
  /** The type whose members this one inherits. */
  readonly base?: string;
  /** Whether the type is only a namespace for its members, and cannot be stored or passed. */
  readonly isScope?: boolean;
  /** Whether values are addresses, so that null is represented by 0. */
  readonly isAddress?: boolean;
  readonly members: Record<string, Member>;
  /** Set if the type is iterable. */
  readonly each?: Iteration;
}
export interface Vocabulary {
  readonly model: Model;
  readonly shapes: Record<string, Shape>;
  /** The invariants that the protocol's declaration lists under `never`. The steps must have a function for each. */
  readonly laws: readonly string[];
  /** Whether the declaration also has invariants under `always`, which read the state of all nodes. */
  readonly hasInvariants: boolean;
  /** Other names of types. */
  readonly aliases: Record<string, string>;
  /** The values and functions of model.ts. */
  readonly globals: Record<string, Member>;
  /** Messages and timers. */
  readonly letters: (Layout["letters"][number] & {
    /** The name of the letter's type. */
    readonly shape: string;
    /**
     * A timer may carry a copy of the tick at which its node started, so that it can be dropped after a restart. This
     * is code that reads the copy from the timer `m`, or undefined if the letter has none.
     */
    readonly startedAt: string | undefined;
  })[];
  /** Portable functions that members call, by their names, which end in `$`. */
  readonly functions: Record<string, string>;
  /** Replacements for some of `functions`, used in checked steps. */
  readonly checkedFunctions: Record<string, string>;
  /** The names of fields, settings, cells and sizes. Generated code refers to each by its index in the list. */
  readonly numbered: Readonly<Record<"field" | "setting" | "cell" | "modelSize", string[]>>;
}

/** The member that stands for `list[i]`. */
export const INDEX = "[index: number]";
/** A u32 parameter with this name is an index into a list. It also accepts an i32, such as the result of `indexOf`. */
export const INDEX_PARAMETER = "index";
/** Code for null, in every type that is not an address. */
export const NONE = "(0xffffffff as u32)";
/** The types that portable code has too. All others become u32. */
export const PLAIN = ["u32", "i32", "f64", "bool", "void"];

export const portableType = (type: string): string => (PLAIN.includes(type) ? type : "u32");
export const withoutNull = (type: string): string => type.replace(/\?$/, "");
/** Code that reads the u32 called `name` from the worker's context. */
export const contextWord = (name: string): string => `$getU32(c$, $${name})`;
/** A type that is only a namespace for these members. */
export const scope = (members: Shape["members"] = {}): Shape => ({ isScope: true, members });

/**
 * A method that returns `type` and compiles to the template `get`.
 * @param takes its parameters, each as "name type" or "name type default"
 */
export function method(type: string, get: string, ...takes: string[]): Member {
  const parameters = takes.map((each) => {
    const [name = "", parameterType = "", otherwise] = each.split(" ");
    return { name, type: parameterType, ...(otherwise === undefined ? {} : { otherwise }) };
  });
  return { type, get, takes: parameters };
}

/** A read-only list of the numbers in [from, end), each typed as `type`. */
export function range(type: string, from: string, end: string): Shape {
  const length = { type: "u32", get: from === "0" ? end : `(${end} - ${from})` };
  const entry = { type, get: from === "0" ? "%1" : `(${from} + %1)`, bound: length.get };
  // One unsigned comparison tests both bounds, because a number below `from` wraps around to a large one.
  const has = method("bool", `(((%1 - ${from}) >>> 0) < ${length.get})`, "value u32");
  return { ...scope({ length, has, [INDEX]: entry }), each: { type, from, end } };
}

/** Like `Object.assign`, but throws if a name is already taken. */
export function addAll<T>(to: Record<string, T>, entries: Readonly<Record<string, T>>): void {
  for (const [name, entry] of Object.entries(entries)) {
    if (Object.hasOwn(to, name)) throw new Error(`the name ${name} is taken`);
    to[name] = entry;
  }
}

/** Adds an enum: its type, and a global of the same name that holds its values, as in `Kind.turn`. */
export function addEnumeration(
  { shapes, globals }: Vocabulary,
  type: string,
  values: readonly (readonly [string, number])[],
): void {
  const members = values.map(
    ([name, value]) => [name, { type, get: `(${value} as u32)` }] as const,
  );
  addAll(shapes, {
    [type]: { members: {} },
    [`typeof ${type}`]: scope(Object.fromEntries(members)),
  });
  addAll(globals, { [type]: { type: `typeof ${type}`, get: "" } });
}
