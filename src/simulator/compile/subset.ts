/**
 * Finds code that AssemblyScript accepts but the portable subset does not allow. Such steps would compile, and then
 * behave differently in TypeScript or keep state from one trial to the next.
 */

interface Rule {
  readonly pattern: RegExp;
  readonly rule: string;
}

const COMMENT = /\/\*[\s\S]*?\*\/|\/\/.*/g;
const IMPORT_OR_REEXPORT = /^(?:import|export)[^;]*?from\s*["'][^"']*["'];?/gm;

/** A line breaks a rule if it matches the rule's pattern. Comments and imports are ignored. */
const RULES: readonly Rule[] = [
  { pattern: /\bclass\b|\bnew\b/, rule: "no classes and no objects: keep state in fields" },
  {
    pattern: /^(?:export )?(?:let|var)\b/,
    rule: "no variables outside functions: keep state in fields",
  },
  {
    pattern: /=>|\bfunction\s*\(/,
    rule: "no functions as values: declare each function, and call it by name",
  },
  { pattern: /["'`]/, rule: "no strings" },
  {
    pattern: /\b(?:i64|u64|f32|i8|u8|i16|u16|usize|isize|v128)\b/,
    rule: "numbers must be u32, i32 or f64",
  },
  {
    pattern: /\b(?:Math|Date|console|process|performance)\b/,
    rule: "no JavaScript built-ins: random numbers come from draw(c, number, node), logarithms from naturalLog(x)",
  },
  { pattern: /(?<!>)>>(?!>)/, rule: "use >>> instead of >> to shift right" },
  {
    pattern: /(?<![\w.])(?:load|store)\s*</,
    rule: "access memory only through accessors such as getU32(base, index)",
  },
];

/** Finds the first line that breaks a rule of the portable subset. */
export function outsideSubset(
  source: string,
): { readonly line: number; readonly rule: string } | undefined {
  const bare = source.replace(COMMENT, blank).replace(IMPORT_OR_REEXPORT, blank);
  for (const [index, text] of bare.split("\n").entries()) {
    const found = RULES.find(({ pattern }) => pattern.test(text));
    if (found !== undefined) return { line: index + 1, rule: found.rule };
  }
  return undefined;
}

/** Replaces everything but line breaks with spaces, which preserves line numbers. */
function blank(text: string): string {
  return text.replace(/[^\n]/g, " ");
}
