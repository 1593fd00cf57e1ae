/** Finds the settings on one command line, such as `ETCD_NAME=a etcd --config-file etcd.yaml`. */
import { isStatement } from "./templates.js";
import { Path, type RawEntry, type Sink, type Text } from "./text.js";

/** The name of the entry for the first word of a container's command. */
export const START = "first word";
/** The name of the entry for a Redis server's file argument, as in `redis-server redis.conf`. */
export const FILE = "file argument";
/** The name of the entries for the node addresses of `redis-cli --cluster create`. */
export const MEMBER = "created member";
/** The name of the entry for each list of arguments that k3s or RKE2 passes to its own etcd. */
const EMBEDDED = "embedded etcd";

// --- Patterns that classify a single word

/** Matches "NAME=" or "NAME+=". Captures the name. */
const VARIABLE = /^([A-Za-z_]\w*)\+?=/;
/** Matches "--name", "--name=" or, if one word holds both a flag and its value, "--name ". Captures the name. */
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
/** The shell's commands for conditions. */
const TEST = /^(?:\[\[?|test)$/;
const DECLARATION = /^(?:export|local|readonly|declare)$/;
const CONFIG_FLAGS = ["config-file", "config-dir", "include"];
/** Paths that the systems' container images read by default. */
export const IMAGE_PATH =
  /^\/consul\/config|\/mounted-etc|\/(?:etc\/cassandra|cassandra\/conf)\/?$|\/cassandra(?:\.yaml|-env\.sh)$|\/jvm[\w-]*\.options$|^(?:\/opt)?\/bitnami\/.*\.(?:conf|ya?ml|json|hcl)$/;
/** HOST:PORT, where the port may be a variable or a placeholder. */
const ADDRESS = /^[^-\s][^\s{},]*:[\w$\ue000]+$/;
/** The redis-cli and redis-trib flags that take a value. */
const TAKES_VALUE = /^(?:-[ahpu]|--user|--pass|--(?:cluster-)?replicas)$/;
/** A word that is nothing but placeholders or a shell variable. */
const ONLY_PLACEHOLDERS = /^(?:\$?\ue000+|\$+\w+)$/;
const PLACEHOLDER_START = /^[$\ue000]/;
const FLAG_OR_PLACEHOLDER_START = /^[-$\ue000]/;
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

/** The index of a word that the command does not have, as `findIndex` returns it. */
const NOT_FOUND = -1;

/** What is known about a command as a whole, before its words are read one by one. */
interface Command {
  readonly words: readonly Text[];
  /** The index of the first word after any assignments and wrappers, or `NOT_FOUND`. */
  readonly programIndex: number;
  /** The program name in that word. It is empty if there is no such word. */
  readonly program: string;
  /** Whether that word really names a program. In a list of bare arguments, it is a flag or a placeholder. */
  readonly hasProgram: boolean;
  /** The index of the word that starts a server, or `NOT_FOUND`. In `docker run IMAGE redis-server`, it is 3. */
  readonly serverIndex: number;
  /** Whether this is `docker run`, whose flags refer to files and variables. */
  readonly isContainer: boolean;
  /** Whether this is redis-trib, the predecessor of `redis-cli --cluster`. */
  readonly isTrib: boolean;
  /** Whether a bare assignment to this variable is local to the script. */
  readonly staysLocal: ((name: string) => boolean) | undefined;
}

/**
 * Reads one script command, or a container's `command`, `args` or `environment` list.
 * @param staysLocal whether a bare assignment to this variable is local to the script
 */
export function readCommand(
  words: readonly Text[],
  outer: Sink,
  staysLocal?: (name: string) => boolean,
): void {
  const command = commandOf(words, staysLocal);
  const { program, programIndex } = command;
  if (SEARCHER.test(program)) return;
  const sink = sinkFor(command, outer);
  if (/^(?:source|\.)$/.test(program) && words[programIndex + 1] !== undefined) {
    sink.refer({ kind: "script", name: words[programIndex + 1]! });
  }
  for (let index = 0; index < words.length; index++) readWordAt(index, command, sink);
  readRedisPositionals(command, sink);
}

function commandOf(words: readonly Text[], staysLocal: Command["staysLocal"]): Command {
  const programIndex = words.findIndex(({ text }) => !VARIABLE.test(text) && !WRAPPER.test(text));
  const program = programIndex === NOT_FOUND ? "" : programOf(words[programIndex]!);
  const hasProgram =
    programIndex !== NOT_FOUND &&
    !FLAG_OR_PLACEHOLDER_START.test(words[programIndex]!.text) &&
    !PLACEHOLDER_START.test(program);
  const serverIndex = words.findIndex((_, index) =>
    startsServer(words, index, index === programIndex),
  );
  const isContainer =
    /^(?:docker|podman|nerdctl)$/.test(program) && words[programIndex + 1]?.text === "run";
  const isTrib = words.some((word) => programOf(word).startsWith("redis-trib"));
  return { words, programIndex, program, hasProgram, serverIndex, isContainer, isTrib, staysLocal };
}

/**
 * The sink for a command's entries. It labels them with the id of their command (`unit`) and of their container
 * (`member`). A command that only sets variables gets no id of its own.
 */
function sinkFor({ programIndex, program, isContainer }: Command, outer: Sink): Sink {
  const onlySetsVariables = programIndex === NOT_FOUND || DECLARATION.test(program);
  if (onlySetsVariables) return outer;
  return outer.within({
    unit: outer.fresh(),
    member: isContainer ? outer.fresh() : outer.scope.member,
  });
}

/** Reads one word as a flag, an inline script, an assignment, nested text, a placeholder for flags, or a plain word. */
function readWordAt(index: number, command: Command, sink: Sink): void {
  const { words, program, programIndex, serverIndex, staysLocal } = command;
  const word = words[index]!;
  const previous = words[index - 1]?.text ?? "";

  const flag = FLAG.exec(word.text);
  if (flag !== null) {
    readFlag(word, flag, words[index + 1], command, sink);
    return;
  }
  const hasSpaces = /\s/.test(word.text);
  if (hasSpaces && SCRIPT_FLAG.test(previous)) {
    sink.embedded(word, "shell");
    return;
  }
  const variable = VARIABLE.exec(word.text)?.[1];
  if (variable !== undefined && !SEVERAL_LINES.test(word.text)) {
    const isBareAssignment = programIndex === NOT_FOUND;
    const isLocal = program === "local" || (isBareAssignment && staysLocal?.(variable) === true);
    readVariable(word, isLocal ? "local" : "env", sink);
    return;
  }
  if (hasSpaces) {
    // The word may be a script or a file's content. `readFlag` has already parsed the value of -hcl.
    if (previous === "-hcl") return;
    // printf and `echo -e` decode escapes such as \n.
    const text = program === "printf" || previous === "-e" ? word.unescaped : word;
    sink.embedded(text, index === programIndex ? "shell" : undefined);
    return;
  }
  const isArgument = index > Math.max(serverIndex, programIndex);
  if (isArgument && !TEST.test(program) && mayBeFlags(word, previous)) {
    // The kind "words" stands for arguments whose text is not known yet.
    sink.refer({ kind: "words", name: word });
    return;
  }
  readPlainWord(word, index === serverIndex, sink);
}

/** Reads Redis's positional arguments: the addresses of a new cluster, and a server's configuration file. */
function readRedisPositionals({ words, serverIndex, isTrib }: Command, sink: Sink): void {
  if (isTrib || words.some(({ text }) => text === "--cluster")) readCreateAddresses(words, sink);
  const startsRedis = /-server$/.test(words[serverIndex]?.text ?? "");
  const file = startsRedis ? words[serverIndex + 1] : undefined;
  if (file !== undefined && !/^-./.test(file.text)) readFileArgument(file, sink);
}

/** Adds an entry for each address in a Redis `create` command, provided that all addresses are written out. */
function readCreateAddresses(words: readonly Text[], sink: Sink): void {
  const createIndex = words.findIndex(({ text }) => text === "create");
  if (createIndex === NOT_FOUND) return;
  const isFlagValue = (index: number): boolean => TAKES_VALUE.test(words[index - 1]?.text ?? "");
  const rest = words.filter((_, index) => index > createIndex && !isFlagValue(index));
  const addresses = rest.filter(({ text }) => ADDRESS.test(text));
  // A variable, placeholder or command substitution may expand to further addresses.
  const isUnresolved = ({ text }: Text): boolean => /[${`\ue000]/.test(text) && !ADDRESS.test(text);
  // Redis needs three masters, so fewer addresses must be fragments of a command substitution.
  if (addresses.length < 3 || rest.some(isUnresolved)) return;
  for (const address of addresses) sink.add(programEntry(MEMBER, address));
}

/**
 * Reads the `etcd-arg` items, such as "election-timeout=5000", that the Kubernetes distributions k3s and RKE2 pass to
 * their own etcd. They split each at "=" and strip leading dashes (ToConfigFile in pkg/daemons/executor).
 * @param list the list's key if it replaces earlier lists; undefined if it is appended to them
 */
export function readEtcdArgs(items: readonly Text[], list: Text | undefined, sink: Sink): void {
  // `holds: "command"` marks an entry that stands for the start of a server.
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
  // A template statement, such as {% if tls %}, prints nothing.
  if (!ONLY_PLACEHOLDERS.test(word.text) || isStatement(word.plain)) return false;
  if (FLAGS_VARIABLE.test(word.plain)) return true;
  const followsBareFlag = /^-[^=]*$/.test(previous);
  const followsServer = previous.endsWith("-server");
  const followsRedirection = /^\d?[<>]+$/.test(previous);
  return !(followsBareFlag || followsServer || followsRedirection);
}

/** Records a plain word if it names a program of a supported system, or a shell script. */
function readPlainWord(word: Text, isServer: boolean, sink: Sink): void {
  const name = programOf(word);
  const holds = isServer ? "command" : undefined;
  if (KNOWN_PROGRAM.test(name)) sink.add({ ...programEntry(name, word), holds });
  if (name.endsWith(".sh")) sink.refer({ kind: "script", name: word, isOptional: true });
}

/** Records the program that a container image is named after. */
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

/**
 * Records a container's mount if its source is a path, and not a named volume.
 * @param text SOURCE:TARGET, and perhaps options
 */
export function readMount(text: Text, sink: Sink): void {
  const [source, target] = text.text.split(":");
  if (target !== undefined && /^[./~$\ue000]/.test(source!)) {
    sink.mount(text.slice(0, source!.length), target);
  }
}

/** @param match the match of `FLAG` in `word` */
function readFlag(
  word: Text,
  match: RegExpExecArray,
  next: Text | undefined,
  { hasProgram, isContainer, isTrib }: Command,
  sink: Sink,
): void {
  // For "--Port=1", `beforeValue` is "--Port=", `writtenName` is "Port", `name` is "port" and `key` is "--Port".
  const beforeValue = match[0];
  const writtenName = match[1]!;
  const name =
    isTrib && writtenName === "replicas" ? "cluster-replicas" : writtenName.toLowerCase();
  const key = word.slice(0, word.text.indexOf(writtenName) + writtenName.length);
  const takesNextWord = key.text === word.text && next?.text.startsWith("-") === false;
  const value = takesNextWord ? next : word.slice(beforeValue.length);
  // `holds: "next"` marks an entry whose value is the following word.
  const holds = takesNextWord ? "next" : undefined;
  // Skip single-letter flags, which are common in scripts and are never settings.
  if (name.length > 1) {
    sink.add({
      path: Path.of(name),
      origin: "flag",
      syntax: "word",
      key,
      value,
      holds,
      hasProgram,
    });
  }
  if (name === "etcd-arg") readEtcdArgs([value], key, sink);
  // Inline HCL and --include are "late": they override the server's configuration files.
  if (name === "hcl") sink.within({ isLate: true }).embedded(value, "hcl");
  if (CONFIG_FLAGS.includes(name) && value.text !== "") {
    const inner = name === "include" ? sink.within({ isLate: true }) : sink;
    inner.refer({ kind: "config", name: value });
  }
  // The Java option -Dcassandra.config=URL, in lower case.
  if (name === "dcassandra.config") {
    const scheme = /^(?:file:(?:\/\/)?)?/.exec(value.text)![0];
    sink.refer({ kind: "config", name: value.slice(scheme.length) });
  }
  if (!isContainer) return;
  if (name === "env-file") sink.refer({ kind: "variables", name: value });
  if (name === "v" || name === "volume") readMount(value, sink);
  // This is --env=NAME=VALUE. In `--env NAME=VALUE`, the assignment is read as a word of its own.
  if (name === "env" && !takesNextWord && VARIABLE.test(value.text))
    readVariable(value, "env", sink);
}
