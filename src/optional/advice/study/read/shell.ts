/**
 * Parses shell scripts and env files into commands, here-documents and conditional branches. Nothing is executed or
 * expanded.
 */
import { readCommand } from "./command.js";
import type { Branch, Sink, Text } from "./text.js";

/** A part of a word that is not in double quotes: in single quotes, escaped or plain. */
const PART = /'([^']*)'|\\([^\s]|[ \t](?![ \t]*\n))|([^\s"'\\;|&()]+)/y;
/** A whole word without quotes and escapes. */
const PLAIN = /[^\s"'\\;|&()]+(?![^\s;|&()])/y;
/** What lies between words: spaces, line continuations and comments. It may be empty. */
const BLANK = /(?:[^\S\n]+|\\[ \t]*(?:\n|$)|#.*)*/y;
/** The opening of a here-document, such as <<-'EOF'. Captures the dash, the quote and the delimiter. */
const HEREDOC = /<<(-?)[ \t]*(["'\\]?)(\w+)["']?/y;
/** What ends a command: "&&", "||", ";;", or else one character, such as a line end. */
const SEPARATOR = /&&|\|\||;;|[^]/y;
/** A line continuation that is followed by a comment line, which ends the command early. */
const COMMENT_AFTER_CONTINUATION = /\\\n[ \t]*#/;
const KEYWORD = /^(?:if|then|elif|else|fi|case|esac|do|done|while|until|[{}!])$/;

interface Command {
  readonly words: Text[];
  /** Empty for the first command. */
  readonly separatorBefore: string;
  /** The offset in the script at which the command begins. */
  readonly from: number;
  /** The bodies of the command's here-documents. */
  readonly heredocs: Text[];
  /**
   * Whether a comment inside a continued line cut these words off from their command, as it does with `--b` here:
   *
   *     etcd --a \
   *       # comment
   *       --b
   */
  readonly isCut: boolean;
}

/** @throws InputError for a quote that is not closed */
export function readShell(source: Text, sink: Sink): void {
  // `isLocal` tells whether a variable stays inside the script. It is set up on first use, which parses it all again.
  let cachedIsLocal: ((name: string) => boolean) | undefined;
  const isLocal = (name: string): boolean => (cachedIsLocal ??= localVariableTest(source))(name);
  const openBranches: Branch[] = [];
  let previousProgram = "";
  for (const command of commandsOf(source)) {
    const keywordCount = countLeadingKeywords(command.words);
    updateBranches(openBranches, command, keywordCount, source);
    const words = keywordCount === 0 ? command.words : command.words.slice(keywordCount);
    const first = words[0];
    if (first === undefined) continue;
    // Flags that a comment cut off from their command never reach the program.
    if (command.isCut && first.text.startsWith("-")) continue;
    const branch = runsConditionally(command, previousProgram)
      ? { file: first.file, start: first.start, end: words.at(-1)!.end }
      : openBranches.at(-1);
    const inner = branch === undefined ? sink : sink.within({ branch });
    // A here-document may hold a configuration file.
    for (const heredoc of command.heredocs) inner.embedded(heredoc);
    readCommand(words, inner, isLocal);
    previousProgram = first.text;
  }
}

function countLeadingKeywords(words: readonly Text[]): number {
  const firstOther = words.findIndex(({ text }) => !KEYWORD.test(text));
  return firstOther < 0 ? words.length : firstOther;
}

/** Updates the stack of enclosing `if` and `case` branches, according to the keywords that start a command. */
function updateBranches(
  openBranches: Branch[],
  { words, separatorBefore, from }: Command,
  keywordCount: number,
  script: Text,
): void {
  const endBranchAt = ({ start }: Text): void => {
    const ended = openBranches.pop();
    if (ended !== undefined) ended.end = start;
  };
  // A new branch extends to the end of the script until something ends it.
  const startBranchAt = ({ file, start }: Text): void => {
    openBranches.push({ file, start, end: script.end });
  };
  // ";;" ends one branch of a case, and starts the next.
  if (separatorBefore === ";;" && openBranches.length > 0) {
    const separator = script.slice(from - separatorBefore.length, from);
    endBranchAt(separator);
    startBranchAt(separator);
  }
  for (const keyword of words.slice(0, keywordCount)) {
    if (/^(?:elif|else|fi|esac)$/.test(keyword.text)) endBranchAt(keyword);
    if (/^(?:if|elif|else|case)$/.test(keyword.text)) startBranchAt(keyword);
  }
}

/** Whether the command is a conditional branch of its own, as in `a || command` and `[ -f x ] && command`. */
function runsConditionally({ separatorBefore }: Command, previousProgram: string): boolean {
  if (separatorBefore === "||") return true;
  return separatorBefore === "&&" && /^(?:\[+|test)$/.test(previousProgram);
}

/** Splits text into words, as Compose does with a command that is given as a string. */
export function wordsIn(source: Text): Text[] {
  return [...commandsOf(source)].flatMap(({ words }) => words);
}

/**
 * Returns a test for whether a variable stays local to the script, and so never reaches etcd, which reads settings
 * from its environment. A script that starts etcd passes on only the variables that it exports. Any other text may be
 * an env file, so none of its variables counts as local.
 */
function localVariableTest(source: Text): (name: string) => boolean {
  if (!source.text.includes("etcd")) return () => false;
  const exported = new Set<string>();
  let startsEtcd = false;
  let exportsAll = false;
  for (const { words } of commandsOf(source)) {
    if (!/^(?:export|set|exec)$|etcd$/.test(words[0]?.text ?? "")) continue;
    const [head, ...rest] = words.map(({ text }) => text);
    if (head === "export") for (const word of rest) exported.add(word.split("=", 1)[0]!);
    // `set -a` and `set -o allexport` export every variable.
    if (head === "set") exportsAll ||= rest.some((word) => /^-[a-z]*a|^allexport$/.test(word));
    startsEtcd ||= /(?:^|\/)etcd$/.test((head === "exec" ? rest[0] : head) ?? "");
  }
  return (name) => startsEtcd && !exportsAll && !exported.has(name);
}

function newCommand(separatorBefore: string, from: number, isCut: boolean): Command {
  return { words: [], separatorBefore, from, heredocs: [], isCut };
}

/**
 * Yields the commands in order. The body of a here-document starts only on the next line, as after `cat <<EOF | tee x`.
 * So once a here-document is opened, the commands of that line are held back until its body has been read.
 */
function* commandsOf(source: Text): Generator<Command> {
  const { text } = source;
  let command = newCommand("", 0, false);
  let heldBack = [command];
  let openHeredocs: { opening: RegExpExecArray; owner: Command }[] = [];
  for (let at = 0; ;) {
    const blankStart = at;
    at = endOf(BLANK, text, at);
    if (at >= text.length) return yield* heldBack;
    HEREDOC.lastIndex = at;
    const heredoc = text[at] === "<" ? HEREDOC.exec(text) : null;
    if (heredoc !== null) {
      openHeredocs.push({ opening: heredoc, owner: command });
      at += heredoc[0].length;
      continue;
    }
    const [word, end] = wordAt(source, at);
    if (word !== undefined) {
      command.words.push(word);
      at = end;
      continue;
    }
    // No word starts here, so a separator ends the command.
    const isNextCommandCut =
      at > blankStart && COMMENT_AFTER_CONTINUATION.test(text.slice(blankStart, at));
    const separator = text.slice(at, endOf(SEPARATOR, text, at));
    at += separator.length;
    if (separator === "\n") {
      for (const { opening, owner } of openHeredocs) {
        const [body, bodyEnd] = heredocAt(source, at, opening);
        owner.heredocs.push(body);
        at = bodyEnd;
      }
      openHeredocs = [];
    }
    if (openHeredocs.length === 0) {
      for (const each of heldBack) yield each;
      heldBack = [];
    }
    command = newCommand(separator, at, isNextCommandCut);
    heldBack.push(command);
  }
}

/** The body of a here-document, and the end of its closing line. */
function heredocAt(
  source: Text,
  from: number,
  [, dash, quote, delimiter]: RegExpExecArray,
): readonly [body: Text, end: number] {
  const closing = new RegExp(`^[ \\t]*${delimiter}$`, "gm");
  closing.lastIndex = from;
  const found = closing.exec(source.text);
  let body = source.slice(from, found?.index);
  // <<- strips leading tabs.
  if (dash !== "") body = body.without(/^\t+/gm);
  // With an unquoted delimiter, two backslashes at the end of a line collapse into one.
  if (quote === "") body = body.without(/\\(?=\\$)/gm);
  return [body, found === null ? source.text.length : closing.lastIndex];
}

/**
 * The end of a match that starts at `from`.
 * @param pattern with the flag "y"
 * @returns -1 if it does not match
 */
function endOf(pattern: RegExp, text: string, from: number): number {
  pattern.lastIndex = from;
  return pattern.test(text) ? pattern.lastIndex : -1;
}

/**
 * The word that starts at `from`, if any, and its end. A word may join several parts: a"b c"'d' gives `ab cd`.
 * @throws InputError for a quote that is not closed
 */
function wordAt(source: Text, from: number): readonly [word: Text | undefined, end: number] {
  const { text } = source;
  const end = endOf(PLAIN, text, from);
  if (end >= 0) return [source.slice(from, end), end];
  // The offsets of the characters that remain after quotes and escapes are removed.
  const kept: number[] = [];
  let at = from;
  for (;;) {
    if (text[at] === '"') {
      at = keepDoubleQuoted(source, at, kept);
      continue;
    }
    PART.lastIndex = at;
    const match = PART.exec(text);
    if (match === null) break;
    const [, singleQuoted, escaped, plain] = match;
    // Skip the opening quote or the backslash.
    const start = plain === undefined ? at + 1 : at;
    const { length } = singleQuoted ?? escaped ?? plain!;
    for (let index = start; index < start + length; index++) kept.push(index);
    at = PART.lastIndex;
  }
  if (text[at] === "'") throw source.failure("this quote is not closed", at);
  if (at === from) return [undefined, at];
  const word = kept.map((index) => text[index]).join("");
  // `pick` makes the word a `Text` whose characters keep their positions in the file.
  return [source.pick(word, kept, from), at];
}

/** Appends the offsets of a double-quoted part's content to `kept`, and returns the offset after its closing quote. */
function keepDoubleQuoted(source: Text, openingQuote: number, kept: number[]): number {
  const { text } = source;
  let at = openingQuote + 1;
  for (; text[at] !== '"'; at++) {
    if (at >= text.length) throw source.failure("this quote is not closed", openingQuote);
    // In double quotes, a backslash escapes a quote, a backslash or a line end. An escaped line end is dropped.
    const isEscape = text[at] === "\\" && /["\\\n]/.test(text[at + 1] ?? "");
    if (isEscape) at++;
    if (!isEscape || text[at] !== "\n") kept.push(at);
  }
  return at + 1;
}
