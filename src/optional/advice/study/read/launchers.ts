/** Parses systemd units and Dockerfiles for their commands, variables and files. */
import { readImage, readVariable } from "./command.js";
import { isInstalled } from "./locate.js";
import { readShell } from "./shell.js";
import { Path, type Sink, type Text } from "./text.js";

/** A systemd setting, `NAME=value`, or a Dockerfile instruction, `NAME value`. */
interface Statement {
  readonly name: string;
  readonly value: Text;
}

/** Reads a systemd unit. */
export function readUnit(source: Text, sink: Sink): void {
  const statements = statementsOf(source, /^[ \t]*(\w+)[ \t]*=[ \t]*/);
  // To "excuse" a text is to declare that a key's name in it has no effect.
  for (const { name, value } of statements) {
    if (name === "Description" || name === "Documentation") sink.excuse(value);
  }
  for (const value of applyResets(statements, "Environment", sink)) readShell(value, sink);
  for (const value of applyResets(statements, "EnvironmentFile", sink)) {
    readEnvironmentFile(value, source.file.path, sink);
  }
  for (const value of applyResets(statements, "ExecStart", sink)) {
    // systemd allows prefixes such as "-" before the program's path.
    const prefix = /^[-@+!:]*(?=\/)/.exec(value.text)?.[0] ?? "";
    readShell(value.slice(prefix.length), sink);
  }
}

/** In systemd, an empty value clears a setting's earlier values. Excuses the cleared ones, and returns the rest. */
function applyResets(statements: readonly Statement[], name: string, sink: Sink): Text[] {
  const values = statements.filter((each) => each.name === name).map(({ value }) => value);
  const firstInEffect = values.findLastIndex(({ text }) => text.trim() === "") + 1;
  for (const value of values.slice(0, firstInEffect)) {
    sink.excuse(value, `a later empty ${name}= removes it`);
  }
  return values.slice(firstInEffect);
}

/** Reports the file that an EnvironmentFile= setting refers to. */
function readEnvironmentFile(value: Text, unitPath: string, sink: Sink): void {
  const hasOptionalPrefix = value.text.startsWith("-");
  const writtenPath = value.slice(hasOptionalPrefix ? 1 : 0);
  // %p and %N stand for the unit's name: "etcd" in etcd.service or etcd@1.service.
  const unitName = /([^/\\@]+)(?:@[^/\\]*)?\.service/.exec(unitPath)?.[1];
  const path = writtenPath.plain.replace(/%[pN]/g, (specifier) => unitName ?? specifier);
  // If the unit is installed on this machine, a missing optional file is missing for systemd too.
  const isOptional = isInstalled(unitPath) && hasOptionalPrefix;
  // `isLate` makes the file's variables override those of Environment=.
  sink.within({ isLate: true }).refer({ kind: "variables", name: writtenPath, path, isOptional });
}

/** Reads a Dockerfile into the enclosing container, or into a new one if there is none. */
export function readDockerfile(source: Text, outer: Sink): void {
  // `member` is the id of a container, and `fresh` allocates one.
  const isInContainer = outer.scope.member > 0;
  const sink = isInContainer ? outer : outer.within({ member: outer.fresh() });
  for (const { name, value } of statementsOf(source, /^[ \t]*(\w+)[ \t]+/)) {
    readInstruction(name.toUpperCase(), value, sink);
  }
}

function readInstruction(instruction: string, value: Text, sink: Sink): void {
  switch (instruction) {
    case "ENV":
      readEnv(value, sink);
      break;
    case "RUN":
      sink.embedded(value, "shell");
      break;
    case "ARG":
      // A build argument is "local": it fills placeholders, but is not passed to the container's programs.
      if (/^\w+=[^"']*$/.test(value.text)) readVariable(value, "local", sink);
      break;
    case "FROM":
      readImage(wordsOf(value)[0] ?? value, sink);
      break;
    case "COPY":
    case "ADD":
      readCopy(wordsOf(value), sink);
      break;
    case "CMD":
    case "ENTRYPOINT": {
      const words = value.text.startsWith("[") ? wordsOf(value) : [value];
      // Reports this part of the container's start command. `isOfImage` says that it comes from a Dockerfile.
      sink.start({
        part: instruction === "CMD" ? "command" : "entrypoint",
        words,
        isOfImage: true,
      });
    }
  }
}

/** Reads `ENV NAME=value ...`, which has the syntax of the shell, or the legacy form `ENV NAME value`. */
function readEnv(operands: Text, sink: Sink): void {
  const legacy = /^(\w+)[ \t]+"?([^"]*[^"\s])/d.exec(operands.text);
  if (legacy === null) {
    sink.embedded(operands, "shell");
    return;
  }
  const key = operands.group(legacy, 1);
  const value = operands.group(legacy, 2);
  sink.add({ path: Path.of(key.text), origin: "env", syntax: "directive", key, value });
  // The value may itself hold flags or a configuration.
  sink.embedded(value);
}

/**
 * Splits a file into statements. A statement continues on the next line if its line ends in a backslash. Both formats
 * skip comments between such lines.
 * @param form matches a statement up to its value; group 1 is the statement's name
 */
function statementsOf(source: Text, form: RegExp): Statement[] {
  // A comment becomes a lone backslash, padded to the same length, so it continues a statement and keeps all offsets.
  const text = source.text.replace(/^[ \t]*[#;].*/gm, (line) => "\\".padEnd(line.length));
  const withoutComments = source.masked(text);
  const statements: Statement[] = [];
  // The offset of the current statement, or undefined between statements.
  let statementStart: number | undefined;
  let nextLineStart = 0;
  for (const line of text.split("\n")) {
    const lineStart = nextLineStart;
    const lineEnd = lineStart + line.length;
    nextLineStart = lineEnd + 1;
    const trimmed = line.trim();
    const isCommentBetweenStatements = statementStart === undefined && trimmed === "\\";
    if (isCommentBetweenStatements) continue;
    statementStart ??= lineStart;
    const isContinued = trimmed.endsWith("\\") && lineEnd < text.length;
    if (isContinued) continue;
    const match = form.exec(text.slice(statementStart, lineEnd));
    if (match !== null) {
      const value = withoutComments.slice(statementStart + match[0].length, lineEnd);
      statements.push({ name: match[1]!, value });
    }
    statementStart = undefined;
  }
  return statements;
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
    // A name with an extension is taken to be a file. Copied into a folder, it keeps its name.
    const isFileIntoFolder = target.endsWith("/") && /\.\w/.test(name);
    sink.mount(path, isFileIntoFolder ? target + name : target);
  }
}
