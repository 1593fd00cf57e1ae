/** Splits a script of package.json into commands and words. It is no shell: it knows only quotes, `&&` and `;`. */

export interface Word {
  /** As written. */
  readonly raw: string;
  /** Without quotes. */
  readonly text: string;
  /** False if only a shell can give its value, as for `$HOME`, `(a)` or `|`. */
  readonly isLiteral: boolean;
}

const QUOTED = /"((?:\\.|[^"\\])*)"|'([^']*)'/g;
/** An operator, or a word. Quotes and parentheses may enclose spaces and operators. */
const TOKEN = /&&|[&|;<>]+|(?:"(?:\\.|[^"\\])*"|'[^']*'|`[^`]*`|\([^()]*\)|\\.|[^\s&|;<>])+/g;

export function wordsOf(line: string): Word[] {
  return (line.match(TOKEN) ?? []).map((raw) => {
    const text = raw.replace(
      QUOTED,
      (_, double?: string, single?: string) => single ?? double!.replace(/\\(["\\])/g, "$1"),
    );
    const expands = /[$`]|%\w+%/.test(raw.replace(QUOTED, "$1"));
    const hasSyntax = /[&|;<>()\\"']|(^|=)~/.test(raw.replace(QUOTED, "_"));
    return { raw, text, isLiteral: !expands && !hasSyntax };
  });
}

/** The commands that `&&` or `;` joins. In a line with a loop, a condition or a group, `;` may be part of that. */
export function commandsOf(line: string): Word[][] {
  const commands: Word[][] = [[]];
  const all = wordsOf(line);
  const isCompound = all.some(({ raw }) => /^(do|then|esac|\{)$/.test(raw));
  for (const word of all) {
    if (word.raw === "&&" || (word.raw === ";" && !isCompound)) commands.push([]);
    else commands.at(-1)!.push(word);
  }
  return commands.filter((words) => words.length > 0);
}

export function lineOf(words: readonly Word[]): string {
  return words.map(({ raw }) => raw).join(" ");
}

export function isAssignment({ raw }: Word): boolean {
  return /^["']?[A-Za-z_]\w*=/.test(raw);
}
