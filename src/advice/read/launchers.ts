/** Parses systemd units and Dockerfiles for their commands, variables and files. */
import { readImage, readVariable } from "./command.js";
import { isInstalled } from "./locate.js";
import { readShell } from "./shell.js";
import { Path, type Sink, type Text } from "./text.js";

/**
 * Splits a file into statements, joining continued lines. Both formats skip comments between such lines.
 * @param form matches a statement up to its value; group 1 is the statement's name
 */
function statementsOf(source: Text, form: RegExp): (readonly [name: string, value: Text])[] {
  // A comment becomes a lone backslash of the same length, so it continues a statement and keeps all offsets.
  const text = source.text.replace(/^[ \t]*[#;].*/gm, (line) => "\\".padEnd(line.length));
  const blanked = source.masked(text);
  const statements: (readonly [string, Text])[] = [];
  // -1 between statements.
  let statementStart = -1;
  let nextLineStart = 0;
  for (const line of text.split("\n")) {
    const trimmed = line.trim();
    if (statementStart < 0 && trimmed !== "\\") statementStart = nextLineStart;
    nextLineStart += line.length + 1;
    const isLastLine = nextLineStart > text.length;
    const isContinued = trimmed.endsWith("\\") && !isLastLine;
    if (statementStart < 0 || isContinued) continue;
    const match = form.exec(text.slice(statementStart, nextLineStart - 1));
    if (match !== null)
      statements.push([
        match[1]!,
        blanked.slice(statementStart + match[0].length, nextLineStart - 1),
      ]);
    statementStart = -1;
  }
  return statements;
}

/** Reads a systemd unit. An empty value clears the earlier values of that setting. */
export function readUnit(source: Text, sink: Sink): void {
  const found = statementsOf(source, /^[ \t]*(\w+)[ \t]*=[ \t]*/);
  const valuesOf = (name: string): Text[] => {
    const values = found.filter(([each]) => each === name).map(([, value]) => value);
    const reset = values.findLastIndex(({ text }) => text.trim() === "");
    for (const value of values.slice(0, reset + 1)) {
      sink.excuse(value, `a later empty ${name}= removes it`);
    }
    return values.slice(reset + 1);
  };
  for (const [name, value] of found) {
    if (name === "Description" || name === "Documentation") sink.excuse(value);
  }
  for (const value of valuesOf("Environment")) readShell(value, sink);
  for (const value of valuesOf("EnvironmentFile")) {
    // A leading "-" marks the file as optional. %p and %N stand for the unit's name.
    const name = value.slice(/^-?/.exec(value.text)![0].length);
    const unit = /([^/\\@]+)(?:@[^/\\]*)?\.service/.exec(source.file.path)?.[1];
    const path = name.plain.replace(/%[pN]/g, (sign) => unit ?? sign);
    // If the unit is installed on this machine, a missing optional file is missing for systemd too.
    const isOptional = isInstalled(source.file.path) && value.text.startsWith("-");
    sink.within({ isLate: true }).refer({ kind: "variables", name, path, isOptional });
  }
  for (const value of valuesOf("ExecStart")) {
    // Skip systemd's prefixes before the program's path.
    readShell(value.slice(/^[-@+!:]*(?=\/)|/.exec(value.text)![0].length), sink);
  }
}

/** Reads a Dockerfile into the enclosing container (`scope.member`), or into a new one if there is none. */
export function readDockerfile(source: Text, outer: Sink): void {
  const sink = outer.scope.member > 0 ? outer : outer.within({ member: outer.fresh() });
  for (const [written, value] of statementsOf(source, /^[ \t]*(\w+)[ \t]+/)) {
    const name = written.toUpperCase();
    // The legacy form "ENV NAME value", without "=".
    const legacy = /^(\w+)[ \t]+"?([^"]*[^"\s])/d.exec(value.text);
    if (name === "ENV" && legacy !== null) {
      const key = value.group(legacy, 1);
      const envValue = value.group(legacy, 2);
      sink.add({
        path: Path.of(key.text),
        origin: "env",
        syntax: "directive",
        key,
        value: envValue,
      });
      sink.embedded(envValue);
    } else if (name === "ENV" || name === "RUN") sink.embedded(value, "shell");
    else if (name === "ARG" && /^\w+=[^"']*$/.test(value.text)) readVariable(value, "local", sink);
    else if (name === "FROM") readImage(wordsOf(value)[0] ?? value, sink);
    else if (name === "COPY" || name === "ADD") readCopy(wordsOf(value), sink);
    else if (name === "CMD" || name === "ENTRYPOINT") {
      const words = value.text.startsWith("[") ? wordsOf(value) : [value];
      sink.start({ part: name === "CMD" ? "command" : "entrypoint", words, isOfImage: true });
    }
  }
}

/** Splits a Dockerfile value, which is either a JSON array or whitespace-separated words. */
function wordsOf(value: Text): Text[] {
  const form = value.text.startsWith("[") ? /"((?:[^"\\]|\\.)*)"/dg : /([^\s\\]+)/dg;
  return [...value.text.matchAll(form)].map((match) => value.group(match, 1).unescaped);
}

/** Treats COPY and ADD as mounts. A copy from another image or stage (--from) has no local source, so it is skipped. */
function readCopy(words: readonly Text[], sink: Sink): void {
  if (words.some(({ text }) => text.startsWith("--from"))) return;
  const paths = words.filter(({ text }) => !text.startsWith("--"));
  const target = paths.pop()?.text ?? "";
  for (const path of paths) {
    const name = path.text.slice(path.text.lastIndexOf("/") + 1);
    sink.mount(path, target.endsWith("/") && /\.\w/.test(name) ? target + name : target);
  }
}
