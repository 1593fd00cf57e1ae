/**
 * Expressions of GitHub Actions, as far as our files use them: literals, contexts, == != && || ! (
 * ), status functions. Comparison is loose, as in the runner: it ignores case, and null is "".
 * Source: docs.github.com/actions/reference/workflows-and-actions/expressions.
 */

export type Value = string | number | boolean | null | { readonly [key: string]: Value };

export interface Scope {
  readonly contexts: { readonly [name: string]: Value };
  /** The results of success(), failure() and cancelled(). */
  readonly status: "success" | "failure" | "cancelled";
}

const TOKEN =
  /\s*(?:('(?:[^']|'')*')|(\d+(?:\.\d+)?)|([A-Za-z_][\w-]*(?:\.[\w-]+)*)|(==|!=|&&|\|\||!|\(|\)))/y;

/** @throws if the text is not such an expression, or names an unknown context */
export function evaluate(text: string, scope: Scope): Value {
  const tokens = tokensOf(text);
  let next = 0;
  const take = (symbol: string): boolean => (tokens[next] === symbol ? ++next > 0 : false);
  const either = (): Value => {
    let left = both();
    while (take("||")) {
      const right = both();
      left = isTrue(left) ? left : right;
    }
    return left;
  };
  const both = (): Value => {
    let left = equal();
    while (take("&&")) {
      const right = equal();
      left = isTrue(left) ? right : left;
    }
    return left;
  };
  const equal = (): Value => {
    const left = unary();
    if (take("==")) return same(left, unary());
    if (take("!=")) return !same(left, unary());
    return left;
  };
  const unary = (): Value => {
    if (take("!")) return !isTrue(unary());
    if (take("(")) {
      const inner = either();
      if (!take(")")) throw new Error(`${text}: ) is missing`);
      return inner;
    }
    const token = tokens[next++];
    if (token === undefined) throw new Error(`${text}: ends too early`);
    if (token.startsWith("'")) return token.slice(1, -1).replaceAll("''", "'");
    if (/^\d/.test(token)) return Number(token);
    if (take("(")) {
      if (!take(")")) throw new Error(`${text}: ${token} takes nothing here`);
      return called(token, scope);
    }
    return token === "true" || token === "false" ? token === "true" : contextValue(token, scope);
  };
  const value = either();
  if (next !== tokens.length) throw new Error(`${text}: ${tokens[next]} is not expected`);
  return value;
}

function tokensOf(text: string): string[] {
  const tokens: string[] = [];
  TOKEN.lastIndex = 0;
  while (text.slice(TOKEN.lastIndex).trim() !== "") {
    const from = TOKEN.lastIndex;
    const found = TOKEN.exec(text);
    if (found === null) throw new Error(`${text}: what is ${text.slice(from)}?`);
    tokens.push(found[0].trim());
  }
  return tokens;
}

function called(name: string, { status }: Scope): boolean {
  switch (name) {
    case "always":
      return true;
    case "success":
    case "failure":
      return status === name;
    case "cancelled":
      return status === "cancelled";
    default:
      throw new Error(`${name}() is not known here`);
  }
}

/** A missing property of a known context is null, as in the runner. */
function contextValue(path: string, { contexts }: Scope): Value {
  const [name = "", ...keys] = path.split(".");
  if (!(name in contexts)) throw new Error(`${path}: there is no context ${name}`);
  return keys.reduce<Value>(
    (value, key) => (typeof value === "object" && value !== null ? (value[key] ?? null) : null),
    contexts[name]!,
  );
}

function same(a: Value, b: Value): boolean {
  return textOf(a).toLowerCase() === textOf(b).toLowerCase();
}

function isTrue(value: Value): boolean {
  return value !== null && value !== false && value !== "" && value !== 0;
}

function textOf(value: Value): string {
  if (value === null) return "";
  return typeof value === "object" ? "Object" : String(value);
}

/** A text with its ${{ }} filled in. */
export function interpolate(text: string, scope: Scope): string {
  return text.replace(/\$\{\{(.*?)\}\}/g, (_, inner: string) => textOf(evaluate(inner, scope)));
}

/**
 * `if:` of a step or job, with or without ${{ }}; without a status function it also requires
 * success.
 */
export function holds(condition: string | undefined, scope: Scope): boolean {
  const text = (condition ?? "success()").replace(/^\s*\$\{\{(.*)\}\}\s*$/, "$1");
  const asksStatus = /\b(?:always|success|failure|cancelled)\(\)/.test(text);
  return (asksStatus || scope.status === "success") && isTrue(evaluate(text, scope));
}
