/** Parses shell scripts and env files into commands, here-documents and branches. Nothing is executed or expanded. */
import { readCommand } from "./command.js";
import type { Branch, Sink, Text } from "./text.js";

/** A part of a word that is not in double quotes: in single quotes, escaped or plain. */
const PART = /'([^']*)'|\\([^\s]|[ \t](?![ \t]*\n))|([^\s"'\\;|&()]+)/y;
/** A whole word without quotes and escapes. */
const PLAIN = /[^\s"'\\;|&()]+(?![^\s;|&()])/y;
const BLANK = /(?:[^\S\n]+|\\[ \t]*(?:\n|$)|#.*)*/y;
const HEREDOC = /<<(-?)[ \t]*(["'\\]?)(\w+)["']?/y;
const SEPARATOR = /&&|\|\||;;|[^]/y;
const KEYWORD = /^(?:if|then|elif|else|fi|case|esac|do|done|while|until|[{}!])$/;

interface Command {
  readonly words: Text[];
  /** The separator before the command. */
  readonly after: string;
  /** The bodies of the command's here-documents. */
  readonly documents: Text[];
  /** Whether a comment after a line continuation cut this text off from the previous command. */
  readonly isCut: boolean;
}

/** @throws InputError for a quote that is not closed */
export function readShell(source: Text, sink: Sink): void {
  // Built on first use, because it parses the whole script again.
  let cachedLocalTest: ((name: string) => boolean) | undefined;
  const isLocal = (name: string): boolean => (cachedLocalTest ??= localTest(source))(name);
  const openBranches: Branch[] = [];
  const branchAt = (at: Text): Branch => ({ file: at.file, start: at.start, end: source.end });
  let previousProgram: string | undefined;
  for (const command of commandsOf(source)) {
    const { words: allWords, after: precedingSeparator, documents, isCut } = command;
    const firstNonKeyword = allWords.findIndex(({ text }) => !KEYWORD.test(text));
    const keywords = firstNonKeyword < 0 ? allWords : allWords.slice(0, firstNonKeyword);
    // Track the enclosing if and case branches. ";;" starts the next branch of a case.
    if (precedingSeparator === ";;" && openBranches.length > 0)
      openBranches[openBranches.length - 1] = branchAt(allWords[0] ?? source);
    for (const word of keywords) {
      const ended = /^(?:elif|else|fi|esac)$/.test(word.text) ? openBranches.pop() : undefined;
      if (ended !== undefined) ended.end = word.start;
      if (/^(?:if|elif|else|case)$/.test(word.text)) openBranches.push(branchAt(word));
    }
    const words = firstNonKeyword === 0 ? allWords : allWords.slice(keywords.length);
    if (words.length === 0) continue;
    // Flags that a comment cut off from their command never reach the program.
    if (isCut && words[0]!.text.startsWith("-")) continue;
    // A command after "||", or after a test and "&&", is a conditional branch of its own.
    const isConditional =
      precedingSeparator === "||" ||
      (precedingSeparator === "&&" && /^(?:\[+|test)$/.test(previousProgram ?? ""));
    const branch = isConditional
      ? { ...branchAt(words[0]!), end: words.at(-1)!.end }
      : openBranches.at(-1);
    const inner = branch === undefined ? sink : sink.within({ branch });
    for (const document of documents) inner.embedded(document);
    readCommand(words, inner, isLocal);
    previousProgram = words[0]!.text;
  }
}

/** Splits text into words, as Compose does with a command that is given as a string. */
export function wordsIn(source: Text): Text[] {
  return [...commandsOf(source)].flatMap(({ words }) => words);
}

/** Returns a test for script-local variables. A script that starts etcd passes on only the variables that it exports. */
function localTest(source: Text): (name: string) => boolean {
  if (!source.text.includes("etcd")) return () => false;
  const exported = new Set<string>();
  let startsEtcd = false;
  let exportsAll = false;
  for (const { words } of commandsOf(source)) {
    if (!/^(?:export|set|exec)$|etcd$/.test(words[0]?.text ?? "")) continue;
    const [head, ...rest] = words.map(({ text }) => text);
    if (head === "export") for (const word of rest) exported.add(word.split("=", 1)[0]!);
    if (head === "set") exportsAll ||= rest.some((word) => /^-[a-z]*a|^allexport$/.test(word));
    startsEtcd ||= /(?:^|\/)etcd$/.test((head === "exec" ? rest[0] : head) ?? "");
  }
  return (name) => startsEtcd && !exportsAll && !exported.has(name);
}

/** Yields the commands. Those of one line are buffered until its here-documents have been read. */
function* commandsOf(source: Text): Generator<Command> {
  const { text } = source;
  let command: Command = { words: [], after: "", documents: [], isCut: false };
  let lineCommands = [command];
  let pendingHeredocs: (readonly [opening: RegExpExecArray, command: Command])[] = [];
  for (let at = 0; ;) {
    const blankStart = at;
    at = endOf(BLANK, text, at);
    if (at >= text.length) return yield* lineCommands;
    HEREDOC.lastIndex = at;
    const heredoc = text[at] === "<" ? HEREDOC.exec(text) : null;
    if (heredoc !== null) {
      pendingHeredocs.push([heredoc, command]);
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
    const isCut = at > blankStart && /\\\n[ \t]*#/.test(text.slice(blankStart, at));
    const separatorEnd = endOf(SEPARATOR, text, at);
    const separator = text.slice(at, separatorEnd);
    at = separatorEnd;
    for (const [opening, { documents }] of separator === "\n" ? pendingHeredocs : []) {
      const [document, documentEnd] = hereDocumentAt(source, at, opening);
      documents.push(document);
      at = documentEnd;
    }
    if (separator === "\n" || pendingHeredocs.length === 0) {
      for (const each of lineCommands) yield each;
      lineCommands = [];
      pendingHeredocs = [];
    }
    lineCommands.push((command = { words: [], after: separator, documents: [], isCut }));
  }
}

/** The body of a here-document, and the end of its closing line. */
function hereDocumentAt(
  source: Text,
  from: number,
  [, dash, quote, delimiter]: RegExpExecArray,
): readonly [document: Text, end: number] {
  const closing = new RegExp(`^[ \\t]*${delimiter}$`, "gm");
  closing.lastIndex = from;
  const found = closing.exec(source.text);
  // <<- strips leading tabs. With an unquoted delimiter, two trailing backslashes collapse into one.
  let document = source.slice(from, found?.index);
  if (dash !== "") document = document.without(/^\t+/gm);
  if (quote === "") document = document.without(/\\(?=\\$)/gm);
  return [document, found === null ? source.text.length : closing.lastIndex];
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
 * The word without its quotes, and its end.
 * @throws InputError for a quote that is not closed
 */
function wordAt(source: Text, from: number): readonly [word: Text | undefined, end: number] {
  const { text } = source;
  const end = endOf(PLAIN, text, from);
  if (end >= 0) return [source.slice(from, end), end];
  // The offsets of the characters that remain after quotes and escapes are removed.
  const indexes: number[] = [];
  let at = from;
  for (;;) {
    const isQuoted = text[at] === '"';
    PART.lastIndex = at;
    const match = isQuoted ? null : PART.exec(text);
    if (!isQuoted && match === null) break;
    if (match === null) {
      // A part in double quotes.
      const opened = at++;
      for (; text[at] !== '"'; at++) {
        if (at >= text.length) throw source.failure("this quote is not closed", opened);
        // In double quotes, a backslash escapes a quote, a backslash or a line end. The line end is dropped.
        const isEscape = text[at] === "\\" && /["\\\n]/.test(text[at + 1] ?? "");
        if (isEscape) at++;
        if (!isEscape || text[at] !== "\n") indexes.push(at);
      }
      at++;
      continue;
    }
    const [, singleQuoted, escaped, plain] = match;
    // Skip the opening quote or the backslash.
    const start = plain === undefined ? at + 1 : at;
    const { length } = singleQuoted ?? escaped ?? plain!;
    for (let index = start; index < start + length; index++) indexes.push(index);
    at = PART.lastIndex;
  }
  if (text[at] === "'") throw source.failure("this quote is not closed", at);
  if (at === from) return [undefined, at];
  return [source.pick(indexes.map((index) => text[index]).join(""), indexes, from), at];
}
