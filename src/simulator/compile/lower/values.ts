/** The types with which the step compiler describes expressions, variables and their inferred types. */
import type { StepError } from "./source.js";
import type { Ast } from "./syntax.js";

/** Inclusive bounds of a value. If either bound is infinite, the value may also be NaN or -0. */
export type Range = readonly [least: number, most: number];

/** A lowered expression. Its code is a name, a call, or parenthesised. */
export interface Value {
  readonly code: string;
  readonly type: string;
  /** Whether the expression may have side effects, and so must be evaluated exactly once. */
  readonly acts?: boolean;
  /** Set if the expression is a plain variable. */
  readonly local?: Local;
  /**
   * For an integer that may overflow its type: code for its exact value as an f64. Emit either this
   * or `code`, not both.
   */
  readonly exact?: string;
  /** Defaults to the range of `type`. */
  readonly range?: Range;
  /** Whether `code` clamps `exact` to the u32 range, instead of taking its low bits. */
  readonly isClamped?: boolean;
  /** Whether this reads an entry of a bounded list, which in JavaScript would be undefined past the end. */
  readonly isEntry?: boolean;
  /** Whether the value is non-null only by assertion (`!` or `as`). */
  readonly wasNullable?: boolean;
  /** For `a / b`: the two operands. */
  readonly quotient?: readonly [Value, Value];
}
export const NULL: Value = { code: "", type: "null" };
/** The inferred type and range of a variable or function result that has no declared type. */
export interface Guess {
  /** The index in `Guesses.all`. */
  readonly id: number;
  type?: string;
  /** The variable has no initialiser. */
  mayLack?: boolean;
  /** The variable was initialised to null and later assigned a value, even if that assignment had an error. */
  isTried?: boolean;
  /** An upper bound on the assigned values that fit the type. */
  most: number;
  /** The variable is incremented with `++`. */
  counts?: boolean;
  /** An assigned value may be negative. */
  isNegative?: boolean;
  /** An assigned value may overflow the type, and is reduced to its low bits (`wraps`) or clamped (`clamps`). */
  wraps?: boolean;
  clamps?: boolean;
  /** Some code needs the exact value, not only the low 32 bits. */
  isRead?: boolean;
  /** For a function: "open" while its result is being inferred, and "known" afterwards. */
  state?: "open" | "known";
  /** For a function: the first error in its body. */
  error?: StepError | undefined;
}
/** All inferred types, by declaration (`of`) and by id (`all`). */
export interface Guesses {
  readonly of: Map<Ast, Guess>;
  readonly all: Guess[];
  /** Incremented whenever a guess changes. */
  version: number;
}
/** A variable or parameter in scope. */
export interface Local {
  readonly type: string;
  /** Set if the variable's declaration has an error, which leaves its type unknown. */
  readonly error?: StepError;
  /** Whether the variable is never reassigned. */
  readonly isFixed: boolean;
  /** Set if the type is inferred. */
  readonly guess?: Guess;
  /** For a constant: `range` and `isEntry` of its initial Value. */
  readonly range?: Range;
  readonly isEntry?: boolean;
  /** In checked steps, whether the variable refers to a record. `NAME$$since` records when it was bound. */
  readonly isReference?: boolean;
  /** Whether a callback captures the variable from its enclosing function. */
  readonly isOuter?: boolean;
  /** The addresses of state rows accessed through the variable, by name. Each is computed once, at the declaration. */
  readonly rows: Map<string, string>;
}
