/** Detects the syntax of a text by a majority vote of its lines, and returns its parser. */
import { readHcl } from "./hcl.js";
import { readDockerfile, readUnit } from "./launchers.js";
import { PASTED_LINE, readDirectives, readPaste } from "./redis.js";
import { readShell } from "./shell.js";
import type { Reader, Text } from "./text.js";
import { readYaml } from "./yaml.js";

/** Each line votes for the first syntax that it matches. Ties go to the earlier syntax. */
const SYNTAXES: readonly (readonly [line: RegExp, reader: Reader])[] = [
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
  // `name value`, as in redis.conf.
  [/^(?:[a-z]+(?:-[a-z]+)+|port|bind|dir|save|include|append\w+|user)\s+\S/i, readDirectives],
];
/** A line that identifies a systemd unit. */
const UNIT_LINE = /^\[(?:Unit|Service|Install)\]|^(?:ExecStart|Environment(?:File)?)=/;
const LINE_CHARS = 200;

export function readerOf({ text }: Text): Reader {
  if (text.trimStart().startsWith("#!")) return readShell;
  const votes = SYNTAXES.map(() => 0);
  let isDockerfile = false;
  let hasBraceOrSpacedEquals = false;
  let firstLine: string | undefined;
  for (const line of outerLines(text)) {
    if (UNIT_LINE.test(line)) return readUnit;
    firstLine ??= line;
    isDockerfile ||= line.startsWith("FROM ") && /^FROM \S/.test(line);
    hasBraceOrSpacedEquals ||= /\s=|\{/.test(line);
    const index = SYNTAXES.findIndex(([form]) => form.test(line));
    if (index >= 0) votes[index]!++;
  }
  if (isDockerfile) return readDockerfile;
  const isJson = /^(?:\{|\[\s*(?:[{"]|$))/.test(firstLine ?? "");
  // The YAML parser reads JSON too.
  if (isJson) return readYaml;
  const mostVotes = Math.max(...votes);
  if (mostVotes === 0) return readDirectives;
  const reader = SYNTAXES[votes.indexOf(mostVotes)]![1];
  const votesFor = (wanted: Reader): number => votes[SYNTAXES.findIndex(([, r]) => r === wanted)]!;
  // `readPaste` handles directives too.
  if (reader === readDirectives && votesFor(readPaste) > 0) return readPaste;
  // Lines such as a="b" vote for HCL, but are valid in shell scripts too.
  if (reader === readHcl && !hasBraceOrSpacedEquals && votesFor(readShell) > 0) return readShell;
  return reader;
}

/** The lines that are not comments, not indented below another line, and not in a here-document. */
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
