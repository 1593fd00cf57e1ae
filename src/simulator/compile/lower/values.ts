/**
 * The types with which the step compiler describes expressions and variables, while it lowers (compiles) a protocol's
 * steps to portable code. A type of that code is a string, such as "u32", "f64" or "Node"; a final `?` allows null.
 */
import type { StepError } from "./source.js";
import type { Ast } from "./syntax.js";

/** Inclusive bounds of a value. If either bound is infinite, the value may also be NaN or -0. */
export type Range = readonly [least: number, most: number];

/** A lowered expression. Its code is a name, a call, or parenthesised, so it is safe to use as an operand. */
export interface Value {
  readonly code: string;
  readonly type: string;
  /** Whether the expression may have side effects, and so must be evaluated exactly once. */
  readonly acts?: boolean;
  /** Set if the expression is a plain variable. */
  readonly local?: Local;
  /**
   * Set for an integer that may overflow its type, such as the product of two u32s. `code` then gives a 32-bit result,
   * and `exact` is other code that gives the full result as an f64. Each evaluates the expression, so emit only one.
   */
  readonly exact?: string;
  /** The values that the expression can have. Defaults to the range of `type`. */
  readonly range?: Range;
  /** Whether `code` clamps `exact` to the u32 range, instead of taking its low bits. */
  readonly isClamped?: boolean;
  /** Whether this reads a list entry. Unlike in JavaScript, that is never undefined, so a null test is an error. */
  readonly isEntry?: boolean;
  /** Whether the value is non-null only by assertion (`!` or `as`). */
  readonly wasNullable?: boolean;
  /** For `a / b`: the two operands. */
  readonly quotient?: readonly [Value, Value];
}

/** The literal `null`. It has no code until it is converted to a nullable type, which decides how null is stored. */
export const NULL: Value = { code: "", type: "null" };

/**
 * What is inferred so far about a variable, or a function's result, that has no declared type. The type must hold every
 * value that is assigned, so each assignment may widen the guess. The code is lowered again until no guess changes.
 */
export interface Guess {
  /** The index in `Guesses.all`. */
  readonly id: number;
  /** The type that covers all assignments so far. It is "null" while only null has been assigned. */
  type?: string;
  /** The variable may lack a value, because it is declared without an initialiser: `let x;`. */
  mayLack?: boolean;
  /**
   * The compiler has tried to take the type of `let x = null` from a later assignment, such as `x = peer`. If that
   * failed, the assignment has reported the error, so the declaration does not report a missing type too.
   */
  isTried?: boolean;

  // The next fields decide whether an integer fits 32 bits, or must be stored as an f64.
  /** An upper bound on the assigned values, apart from increments and values that may overflow. */
  most: number;
  /** The variable counts upwards with `++`, so it may grow beyond `most`. */
  counts?: boolean;
  /** An assigned value may be negative. */
  isNegative?: boolean;
  /** An assigned value may overflow, and storing it in 32 bits would keep only its low bits. */
  wraps?: boolean;
  /** An assigned value may overflow, and storing it in 32 bits would clamp it to the u32 range. */
  clamps?: boolean;
  /** The variable is read in full: some code needs more than its low 32 bits. If it also `wraps`, it must be an f64. */
  isRead?: boolean;

  // The remaining fields are only for a function's result.
  /** "open" while the result is being inferred, and "known" afterwards. */
  state?: "open" | "known";
  /** The first error in the function's body. */
  error?: StepError | undefined;
}

/** All guesses, by declaration (`of`) and by id (`all`). */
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
  /** For a constant: the range of its value. */
  readonly range?: Range;
  /** For a constant: whether its value was read from a list entry. */
  readonly isEntry?: boolean;
  /**
   * Whether the variable holds the address of a record, and runtime checks are on. The checks warn if the variable is
   * used after the record may have moved within its list.
   */
  readonly isReference?: boolean;
  /** Whether the code being lowered is a callback, and the variable belongs to the function around it. */
  readonly isOuter?: boolean;
  /**
   * The rows that the code accesses through this variable: each row's name, and code for its address. A row is the
   * record that holds the state of one node or link. Each address is computed once, where the variable is declared.
   */
  readonly rows: Map<string, string>;
}
