/**
 * Parses one command line: its variables, flags and program, and the files that it refers to. Results go to a `Sink`:
 * `add` records an entry, `refer` records a reference to a file or variable, and `embedded` parses nested text.
 */
import { isStatement } from "./templates.js";
import { Path, type RawEntry, type Sink, type Text } from "./text.js";

/** The entry names for the first word of a container's command, and for a Redis server's file argument. */
export const START = "first word";
export const FILE = "file argument";
/** The name of the entries for the node addresses of `redis-cli --cluster create`. Unrelated to `Scope.member`. */
export const MEMBER = "created member";
/** The name of the entry for each list of arguments that k3s or RKE2 passes to its own etcd. */
const EMBEDDED = "embedded etcd";

const VARIABLE = /^([A-Za-z_]\w*)\+?=/;
const FLAG = /^--?([A-Za-z][\w.-]*)(?:=|\s+(?=\S+$)|$)/;
const KNOWN_PROGRAM = /^(?:(?:redis|valkey)[\w.-]*|etcd\w*|consul|cassandra)$/;
const SERVER = /^(?:(?:redis|valkey)-server|etcd|consul|cassandra)$/;
/** Typical first arguments of a server. They show that the word before them is the server's program. */
const FIRST_ARGUMENT =
  /^--(?:name|data-dir|listen|initial|config|advertise|election|heartbeat|port|cluster|append)|\.conf$/;
/** Words that run the next word as a program. */
const WRAPPER = /^(?:exec|nohup|sudo|env|time|setsid|\$)$/;
/** The arguments of these programs are search patterns, so a key among them sets nothing. */
const SEARCHER = /^(?:sed|awk|perl|[ef]?grep)$/;
/** The flag before an inline script, as in `sh -c` or `bash -ec`. */
const SCRIPT_FLAG = /^-[a-z]*c$/;
/** NAME=VALUE followed by more lines: the content of a file, unless the value is JSON. */
const SEVERAL_LINES = /^[^=]*=(?!\s*\{).*\n./;
const TEST = /^(?:\[\[?|test)$/;
const DECLARATION = /^(?:export|local|readonly|declare)$/;
const CONFIG_FLAGS = ["config-file", "config-dir", "include"];
/** Paths that the systems' container images read by default. */
export const IMAGE_PATH =
  /^\/consul\/config|\/mounted-etc|\/(?:etc\/cassandra|cassandra\/conf)\/?$|\/cassandra(?:\.yaml|-env\.sh)$|\/jvm[\w-]*\.options$|^(?:\/opt)?\/bitnami\/.*\.(?:conf|ya?ml|json|hcl)$/;
/** HOST:PORT. Here and below, \ue000 is `MASK`, which stands for each character of a placeholder. */
const ADDRESS = /^[^-\s][^\s{},]*:[\w$\ue000]+$/;
/** The redis-cli and redis-trib flags that take a value. */
const TAKES_VALUE = /^(?:-[ahpu]|--user|--pass|--(?:cluster-)?replicas)$/;
const ONLY_PLACEHOLDERS = /^(?:\$?\ue000+|\$+\w+)$/;
/** Names of variables that hold flags, and not the value of one flag. */
const FLAGS_VARIABLE = /opts|args|flags|options|extra/i;

/** The program's name without its folder, image tag or digest. */
function programOf({ text }: Text): string {
  if (!/[/:@]/.test(text)) return text;
  return text.slice(text.lastIndexOf("/") + 1).split(/[:@]/, 1)[0]!;
}

/** An entry about a program. The word is both its key and its value. */
function programEntry(name: string, word: Text): RawEntry {
  return { path: Path.of(name), origin: "program", syntax: "word", key: word, value: word };
}

/**
 * Reads one script command, or a container's `command`, `args` or `environment` list. A command gets its own scope id
 * (`unit`), and `docker run` also gets a container id (`member`).
 * @param staysLocal whether a bare assignment to this variable is local to the script
 */
export function readCommand(
  words: readonly Text[],
  outer: Sink,
  staysLocal?: (name: string) => boolean,
): void {
  // The program is the first word after any assignments and wrappers. The index is -1 if there is none.
  const programIndex = words.findIndex(({ text }) => !VARIABLE.test(text) && !WRAPPER.test(text));
  const program = programIndex < 0 ? "" : programOf(words[programIndex]!);
  if (SEARCHER.test(program)) return;
  const isContainer =
    /^(?:docker|podman|nerdctl)$/.test(program) && words[programIndex + 1]?.text === "run";
  const onlySetsVariables = programIndex < 0 || DECLARATION.test(program);
  const sink = onlySetsVariables
    ? outer
    : outer.within({
        unit: outer.fresh(),
        member: isContainer ? outer.fresh() : outer.scope.member,
      });
  // In a list of bare arguments, the first word is a flag or a placeholder instead of a program.
  const hasProgram =
    programIndex >= 0 &&
    !/^[-$\ue000]/.test(words[programIndex]!.text) &&
    !/^[$\ue000]/.test(program);
  // The word that starts a server, or -1. It need not be the program, as in `docker run IMAGE redis-server ...`.
  const serverIndex = words.findIndex((_, index) =>
    startsServer(words, index, index === programIndex),
  );
  if (/^(?:source|\.)$/.test(program) && words[programIndex + 1] !== undefined) {
    sink.refer({ kind: "script", name: words[programIndex + 1]! });
  }
  const isTrib = words.some((word) => programOf(word).startsWith("redis-trib"));
  const command = { sink, hasProgram, isContainer, isTrib };
  // A word is a flag, an inline script, an assignment, nested text, a placeholder for flags, or a plain word.
  for (let index = 0; index < words.length; index++) {
    const word = words[index]!;
    const previous = words[index - 1]?.text ?? "";
    const isArgument = index > Math.max(serverIndex, programIndex);
    const flag = FLAG.exec(word.text);
    const variable = flag === null ? VARIABLE.exec(word.text)?.[1] : undefined;
    if (flag !== null) readFlag(word, flag, words[index + 1], command);
    else if (SCRIPT_FLAG.test(previous) && /\s/.test(word.text)) {
      sink.embedded(word, "shell");
    } else if (variable !== undefined && !SEVERAL_LINES.test(word.text)) {
      const isLocal = program === "local" || (programIndex < 0 && staysLocal?.(variable) === true);
      readVariable(word, isLocal ? "local" : "env", sink);
    } else if (/\s/.test(word.text)) {
      // A word with spaces may be a script or a file's content. `readFlag` has already parsed the value of -hcl.
      const text = program === "printf" || previous === "-e" ? word.unescaped : word;
      if (previous !== "-hcl") sink.embedded(text, index === programIndex ? "shell" : undefined);
    } else if (isArgument && !TEST.test(program) && mayBeFlags(word, previous)) {
      sink.refer({ kind: "words", name: word });
    } else readWord(word, index === serverIndex, sink);
  }
  // Redis also has positional arguments: the addresses of a new cluster, and a server's configuration file.
  if (isTrib || words.some(({ text }) => text === "--cluster")) readCreateAddresses(words, sink);
  const startsRedis = /-server$/.test(words[serverIndex]?.text ?? "");
  const file = startsRedis ? words[serverIndex + 1] : undefined;
  if (file !== undefined && !/^-./.test(file.text)) readFileArgument(file, sink);
}

/** Adds an entry for each address in a Redis `create` command, provided that all addresses are written out. */
function readCreateAddresses(words: readonly Text[], sink: Sink): void {
  const start = words.findIndex(({ text }) => text === "create");
  const rest = words.filter(
    (_, index) => index > start && !TAKES_VALUE.test(words[index - 1]?.text ?? ""),
  );
  const members = start < 0 ? [] : rest.filter(({ text }) => ADDRESS.test(text));
  const isUnresolved = ({ text }: Text): boolean => /[${`\ue000]/.test(text) && !ADDRESS.test(text);
  // Redis needs three masters, so fewer addresses must be fragments of a command substitution.
  if (members.length < 3 || rest.some(isUnresolved)) return;
  for (const key of members) sink.add(programEntry(MEMBER, key));
}

/**
 * Reads `etcd-arg` items. k3s and RKE2 split each at "=" and strip leading dashes (ToConfigFile in
 * pkg/daemons/executor).
 * @param list the list's key if it replaces earlier lists; undefined if it is appended to them
 */
export function readEtcdArgs(items: readonly Text[], list: Text | undefined, sink: Sink): void {
  if (list !== undefined) sink.add({ ...programEntry(EMBEDDED, list), holds: "command" });
  for (const item of items) {
    const match = /^-*([\w-]+)=/d.exec(item.text);
    if (match !== null) {
      const key = item.group(match, 1);
      const value = item.slice(match[0].length);
      sink.add({ path: Path.of(key.text), origin: "flag", syntax: "word", key, value });
    } else if (ONLY_PLACEHOLDERS.test(item.text)) sink.refer({ kind: "words", name: item });
  }
}

/** Reads the first argument of a Redis server: its configuration file, or "-" for stdin. */
function readFileArgument(file: Text, sink: Sink): void {
  sink.add(programEntry(FILE, file));
  // A redirection, the script's own arguments ($@ or $*) and "-" are not file names.
  const isShellSyntax = /^(?:\d?[<>]|\$[@*]|-$)/.test(file.text);
  if (!isShellSyntax && !FLAGS_VARIABLE.test(file.plain)) {
    sink.refer({ kind: "config", name: file });
  }
}

/** Reads the command of a container: a list of words, or one string for a shell. */
export function readStart(words: readonly Text[], sink: Sink): void {
  const [first] = words;
  if (first === undefined) return;
  sink.add(programEntry(START, first));
  // Redis images prepend the server command if the first argument ends in .conf.
  const file = /^\S+\.conf(?!\S)/.exec(first.text)?.[0];
  if (file !== undefined) readFileArgument(first.slice(0, file.length), sink);
  if (words.length === 1) sink.embedded(first, "shell");
  else readCommand(words, sink);
}

/** Whether the word at `index` is the program of a server that this command starts. */
function startsServer(words: readonly Text[], index: number, isProgramWord: boolean): boolean {
  const name = programOf(words[index]!);
  if (!SERVER.test(name)) return false;
  const next = words[index + 1]?.text ?? "";
  if (name === "consul") return next === "agent";
  if (/^(?:--version|--help|-v|-h|gateway|grpc-proxy)$/.test(next)) return false;
  if (isProgramWord) return true;
  // Elsewhere the word is often the name of a user, a folder or a container.
  const isValueOfFlag = /^--\w[^=]*$/.test(words[index - 1]?.text ?? "");
  return !isValueOfFlag && FIRST_ARGUMENT.test(next);
}

/** Whether a placeholder may expand to flags. After a flag, a server or a redirection it is probably one value. */
function mayBeFlags(word: Text, previous: string): boolean {
  if (!ONLY_PLACEHOLDERS.test(word.text) || isStatement(word.plain)) return false;
  return FLAGS_VARIABLE.test(word.plain) || !/^-[^=]*$|-server$|^\d?[<>]+$/.test(previous);
}

/** Records a plain word if it names a program of a supported system, or a shell script. */
function readWord(word: Text, isServer: boolean, sink: Sink): void {
  const name = programOf(word);
  // `holds: "command"` marks the entry that stands for the start of a server.
  const holds = isServer ? "command" : undefined;
  if (KNOWN_PROGRAM.test(name)) sink.add({ ...programEntry(name, word), holds });
  if (name.endsWith(".sh")) sink.refer({ kind: "script", name: word, isOptional: true });
}

export function readImage(image: Text, sink: Sink): void {
  sink.add({ ...programEntry(programOf(image), image), syntax: "yaml" });
}

/** @param word NAME=VALUE */
export function readVariable(word: Text, origin: "env" | "local", sink: Sink): void {
  const [whole, name] = VARIABLE.exec(word.text)!;
  const key = word.slice(0, name!.length);
  const value = word.slice(whole.length);
  sink.add({ path: Path.of(key.text), origin, syntax: "word", key, value });
  sink.embedded(value);
}

/** @param text SOURCE:TARGET, and perhaps options */
export function readMount(text: Text, sink: Sink): void {
  const [source, target] = text.text.split(":");
  if (target !== undefined && /^[./~$\ue000]/.test(source!)) {
    sink.mount(text.slice(0, source!.length), target);
  }
}

interface Command {
  readonly sink: Sink;
  readonly hasProgram: boolean;
  /** Whether this is `docker run`, whose flags refer to files and variables. */
  readonly isContainer: boolean;
  /** Whether this is redis-trib, the predecessor of `redis-cli --cluster`. */
  readonly isTrib: boolean;
}

function readFlag(
  word: Text,
  [whole, written]: RegExpExecArray,
  next: Text | undefined,
  { sink, hasProgram, isContainer, isTrib }: Command,
): void {
  const name = isTrib && written === "replicas" ? "cluster-replicas" : written!.toLowerCase();
  const key = word.slice(0, word.text.indexOf(written!) + written!.length);
  const takesNextWord = key.text === word.text && next?.text.startsWith("-") === false;
  const value = takesNextWord ? next : word.slice(whole.length);
  // `holds: "next"` marks an entry whose value is the following word.
  const holds = takesNextWord ? "next" : undefined;
  // Skip single-letter flags, which are common in scripts and are never keys.
  if (name.length > 1)
    sink.add({
      path: Path.of(name),
      origin: "flag",
      syntax: "word",
      key,
      value,
      holds,
      hasProgram,
    });
  if (name === "etcd-arg") readEtcdArgs([value], key, sink);
  // Inline HCL and --include are "late": they override the server's configuration files.
  if (name === "hcl") sink.within({ isLate: true }).embedded(value, "hcl");
  if (CONFIG_FLAGS.includes(name) && value.text !== "") {
    const inner = name === "include" ? sink.within({ isLate: true }) : sink;
    inner.refer({ kind: "config", name: value });
  }
  // The Java option -Dcassandra.config=URL, in lower case.
  if (name === "dcassandra.config") {
    sink.refer({
      kind: "config",
      name: value.slice(/^(?:file:(?:\/\/)?)?/.exec(value.text)![0].length),
    });
  }
  if (!isContainer) return;
  if (name === "env-file") sink.refer({ kind: "variables", name: value });
  if (name === "v" || name === "volume") readMount(value, sink);
  if (name === "env" && !takesNextWord && VARIABLE.test(value.text))
    readVariable(value, "env", sink);
}
