/** What the lowering knows about expressions and variables. */
import type { StepError } from "./source.js";
import type { Ast } from "./syntax.js";

/** An infinite end also stands for NaN and -0. */
export type Range = readonly [least: number, most: number];

/** A lowered expression. Its code is a name, a call, or parenthesised. */
export interface Value {
  readonly code: string;
  readonly type: string;
  /** true: it calls a function or assigns, so it must be evaluated once. */
  readonly acts?: boolean;
  readonly local?: Local;
  /**
   * For an integer that may overflow its type: code for its exact value as an f64. Emit either this
   * or `code`, not both.
   */
  readonly exact?: string;
  /** Default: that of its type. */
  readonly range?: Range;
  /** true: `code` is not the low bits of `exact`, but the nearest u32. */
  readonly isClamped?: boolean;
  /** true: it is an entry of a bounded list, where TypeScript would give undefined beyond the end. */
  readonly isEntry?: boolean;
  /** true: only a `!` or an `as` says that it is not null. */
  readonly wasNullable?: boolean;
  /** For `a / b`: the two operands. */
  readonly quotient?: readonly [Value, Value];
}
export const NULL: Value = { code: "", type: "null" };
/** The inferred type and range of a variable or function result that has no declared type. */
export interface Guess {
  readonly id: number;
  type?: string;
  /** true: it has no initial value. */
  mayLack?: boolean;
  /** true: it began as null, and got another value, which may have been refused. */
  isTried?: boolean;
  /** The largest of its values that fit the type. */
  most: number;
  /** true: it has `++`. */
  counts?: boolean;
  isNegative?: boolean;
  /** true: a value may not fit the type, and gives its low bits or its nearest u32. */
  wraps?: boolean;
  clamps?: boolean;
  /** true: more than its low bits is needed. */
  isRead?: boolean;
  /** For a function: whether its result is still being inferred. */
  state?: "open" | "known";
  /** For a function: the first error in its body. */
  error?: StepError | undefined;
}
export interface Guesses {
  readonly of: Map<Ast, Guess>;
  readonly all: Guess[];
  /** Counts the changes. */
  version: number;
}
export interface Local {
  readonly type: string;
  /** Its declaration has this error, so it has no type. */
  readonly error?: StepError;
  readonly isFixed: boolean;
  readonly guess?: Guess;
  readonly range?: Range;
  readonly isEntry?: boolean;
  /** In checked steps: it refers to a record, and `NAME$$since` tells since when. */
  readonly isReference?: boolean;
  /** true: it belongs to the function around a callback. */
  readonly isOuter?: boolean;
  /** Addresses of its rows that were used, by name. They are computed where the variable gets its value. */
  readonly rows: Map<string, string>;
}
