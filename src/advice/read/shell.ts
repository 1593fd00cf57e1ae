/** Command lines, scripts, env files and systemd units: their variables and flags. Nothing is run or expanded. */
import { readHcl } from "./hcl.js";
import type { Sink, Text } from "./text.js";

/** A word: quoted parts, escaped characters and others. */
const WORD = /(?:"(?:[^"\\]|\\[^])*"|'[^']*'|\\[^\n]|[^\s"'\\;|&])+/y;
/** systemd skips a comment between continued lines. */
const BLANK = /(?:[^\S\n]|\\[ \t]*(?:\n|$)(?:[ \t]*[#;].*\n)*|#.*)*/y;
const HEREDOC = /<<-?[ \t]*["']?(\w+)["']?.*\n((?:.*\n)*?)[ \t]*\1$/dmy;
const PARTS = /"((?:[^"\\]|\\[^])*)"|'([^']*)'|\\([^])|([^"'\\]+)/dg;
const SERVER = /^(?:redis|valkey)-server$/;
const CONFIG_FLAGS = ["config-file", "config-dir", "include"];

/** @throws InputError for a quote that is not closed */
export function readShell(source: Text, sink: Sink): void {
  for (const words of commandsOf(source, sink)) readCommand(words, sink);
}

/** Reads a systemd unit: only its commands and variables. */
export function readUnit(source: Text, sink: Sink): void {
  const settings = /^[ \t]*(\w+)[ \t]*=((?:.*\\[ \t]*\n(?:[ \t]*[#;].*\n)*)*.*)/dgm;
  const found = [...source.text.matchAll(settings)];
  const valuesOf = (name: string): Text[] => {
    const values = found.filter((match) => match[1] === name).map((each) => source.group(each, 2));
    // An empty value removes the earlier ones.
    return values.slice(values.findLastIndex(({ text }) => text.trim() === "") + 1);
  };
  for (const value of valuesOf("Environment")) readShell(value, sink);
  for (const value of valuesOf("EnvironmentFile")) {
    sink.follow(value.slice(/^\s*-?/.exec(value.text)![0].length), false);
  }
  for (const value of valuesOf("ExecStart")) readShell(value, sink);
}

function commandsOf(source: Text, sink: Sink): Text[][] {
  const commands: Text[][] = [[]];
  const matchAt = (pattern: RegExp, index: number): RegExpExecArray | null => {
    pattern.lastIndex = index;
    return pattern.exec(source.text);
  };
  let at = 0;
  while ((at += matchAt(BLANK, at)![0].length) < source.text.length) {
    const heredoc = matchAt(HEREDOC, at);
    const word = heredoc ?? matchAt(WORD, at);
    if (heredoc !== null) sink.embedded(source.group(heredoc, 2));
    else if (word !== null) commands.at(-1)!.push(unquoted(source.slice(at, at + word[0].length)));
    else if (/["']/.test(source.text[at]!)) throw source.failure("this quote is not closed", at);
    else commands.push([]);
    at += word?.[0].length ?? 1;
  }
  return commands;
}

function unquoted(word: Text): Text {
  if (!/["'\\]/.test(word.text)) return word;
  const indexes: number[] = [];
  for (const match of word.text.matchAll(PARTS)) {
    const [from, to] = match.indices![[1, 2, 3, 4].find((group) => match[group] !== undefined)!]!;
    for (let index = from; index < to; index++) {
      const isEscape = match[1] !== undefined && /^\\["\\]/.test(word.text.slice(index, index + 2));
      indexes.push(isEscape ? ++index : index);
    }
  }
  return word.pick(indexes.map((index) => word.text[index]).join(""), indexes, 0);
}

/** Reads one command, or the items of `command`, `args` or `environment` of a container. */
export function readCommand(words: readonly Text[], sink: Sink): void {
  for (const [index, word] of words.entries()) {
    const variable = /^([A-Za-z_]\w*)=([^]*)$/d.exec(word.text);
    const flag = /^--?([A-Za-z][\w.-]*)(?:=([^]*)|\s+(\S+))?$/d.exec(word.text);
    const next = words[index + 1];
    if (flag !== null) readFlag(word, flag, next, sink);
    else if (variable !== null && !/^[^=]*=(?!\s*\{).*\n./.test(word.text)) {
      const [key, value] = [word.group(variable, 1), word.group(variable, 2)];
      sink.add({ path: [key.text], origin: "env", syntax: "word", key, value });
      sink.embedded(value);
    } else if (!/\s/.test(word.text)) {
      const name = word.text.replace(/.*\//, "");
      sink.add({ path: [name], origin: "program", syntax: "word", key: word, value: word });
      if (SERVER.test(name) && next?.text.startsWith("-") === false) sink.follow(next, false);
    } else if (words[index - 1]?.text !== "-hcl") sink.embedded(word);
  }
}

function readFlag(word: Text, match: RegExpExecArray, next: Text | undefined, sink: Sink): void {
  const name = match[1]!.toLowerCase();
  const key = word.slice(0, match.indices![1]![1]);
  const group = [2, 3].find((each) => match[each] !== undefined);
  const isNext = group === undefined && next?.text.startsWith("-") === false;
  const own = group === undefined ? word.slice(word.text.length) : word.group(match, group);
  const value = isNext ? next : own;
  const entry = { path: [name], origin: "flag", syntax: "word", key, value } as const;
  sink.add(isNext ? { ...entry, holds: "next" } : entry);
  if (name === "hcl") readHcl(value, sink);
  if (CONFIG_FLAGS.includes(name)) sink.follow(value, false);
}
