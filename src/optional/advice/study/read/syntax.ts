/** Detects the syntax of a text by a majority vote of its lines, and returns the reader (parser) for it. */
import { readHcl } from "./hcl.js";
import { readDockerfile, readUnit } from "./launchers.js";
import { PASTED_LINE, readDirectives, readPaste } from "./redis.js";
import { readShell } from "./shell.js";
import type { Reader, Text } from "./text.js";
import { readYaml } from "./yaml.js";

/** Each line votes for the first syntax that it matches. Ties go to the earlier syntax. */
const SYNTAXES: readonly (readonly [line: RegExp, reader: Reader])[] = [
  // Pasted output of redis-cli.
  [PASTED_LINE, readPaste],
  // A document marker, a list item or `key:`.
  [/^(?:---|%YAML|-(?: |$)|["']?[^\s"'=]+["']?\s*:(?:\s|$))/, readYaml],
  // A C-style comment, `key = value` or `block "label" {`.
  [/^(?:\/[/*]|"?[a-z_]+"?(?:\s+=|=\s*(?:["[{\d]|true|false)|(?:\s+"[^"]*")*\s*\{))/, readHcl],
  // An assignment, a function, a known command, a path, a flag or a continued line.
  [
    /^(?:\w+\+?=|\w+ ?\(\)|(?:export|set|exec|sudo|docker|if|for|cat|echo|source|consul|agent|etcd|\w+-server|[$.])(?: |$)|-|[^\s/]*\/)|\s--[a-z]|\\$/,
    readShell,
  ],
  // A directive of redis.conf: `name value`.
  [/^(?:[a-z]+(?:-[a-z]+)+|port|bind|dir|save|include|append\w+|user)\s+\S/i, readDirectives],
];
/** A line that identifies a systemd unit. */
const UNIT_LINE = /^\[(?:Unit|Service|Install)\]|^(?:ExecStart|Environment(?:File)?)=/;
/** The most characters of a line that are examined. */
const LINE_CHARS = 200;

export function readerOf({ text }: Text): Reader {
  if (text.trimStart().startsWith("#!")) return readShell;
  // The map keeps the order of `SYNTAXES`, which breaks ties.
  const votes = new Map(SYNTAXES.map(([, reader]) => [reader, 0]));
  let isDockerfile = false;
  let hasBraceOrSpacedEquals = false;
  let firstLine: string | undefined;
  for (const line of outerLines(text)) {
    if (UNIT_LINE.test(line)) return readUnit;
    firstLine ??= line;
    isDockerfile ||= line.startsWith("FROM ") && /^FROM \S/.test(line);
    hasBraceOrSpacedEquals ||= /\s=|\{/.test(line);
    const reader = SYNTAXES.find(([pattern]) => pattern.test(line))?.[1];
    if (reader !== undefined) votes.set(reader, votes.get(reader)! + 1);
  }
  if (isDockerfile) return readDockerfile;
  const isJson = /^(?:\{|\[\s*(?:[{"]|$))/.test(firstLine ?? "");
  // The YAML parser reads JSON too.
  if (isJson) return readYaml;
  const mostVotes = Math.max(...votes.values());
  if (mostVotes === 0) return readDirectives;
  const winner = [...votes.keys()].find((reader) => votes.get(reader) === mostVotes)!;
  // `readPaste` reads directives too, so it suits a text that has both.
  if (winner === readDirectives && votes.get(readPaste)! > 0) return readPaste;
  // Lines such as a="b" vote for HCL, but are valid in shell scripts too. A brace or `a = b` indicates real HCL.
  if (winner === readHcl && !hasBraceOrSpacedEquals && votes.get(readShell)! > 0) return readShell;
  return winner;
}

/**
 * The trimmed lines that may vote. Skips comments, and also here-documents and indented lines, because those may hold
 * an embedded text in another syntax.
 */
function* outerLines(text: string): Generator<string> {
  let outerIndent = Infinity;
  let heredocDelimiter: string | undefined;
  for (let from = 0, to = 0; from < text.length; from = to + 1) {
    to = text.indexOf("\n", from);
    if (to < 0) to = text.length;
    const whole = text.slice(from, to);
    const line = whole.trim();
    if (heredocDelimiter !== undefined) {
      if (line === heredocDelimiter) heredocDelimiter = undefined;
      continue;
    }
    if (line.includes("<<") && !line.startsWith("#"))
      heredocDelimiter = /<<-?\s?["']?([A-Za-z_]\w*)/.exec(line)?.[1];
    const lineIndent = whole.length - whole.trimStart().length;
    // redis-cli aligns the numbers of a list to the right, so their indentation means nothing.
    const isNested = lineIndent > outerIndent && !/^\d+[)#] /.test(line);
    if (line === "" || /^[#;]/.test(line) || isNested) continue;
    outerIndent = Math.min(outerIndent, lineIndent);
    // A long line is cut, but keeps its last character, which may be a backslash.
    yield line.length > LINE_CHARS ? line.slice(0, LINE_CHARS - 1) + line.at(-1)! : line;
  }
}
