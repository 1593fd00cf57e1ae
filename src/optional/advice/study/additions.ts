/**
 * Writes the diff hunks that add keys which the user's configuration does not set yet.
 *
 * An entry is a name and value that the input contains. Its `origin` says whether it is a key in a file, a flag or an
 * environment variable, and its `syntax` says how it is written. New keys go before an existing entry, the "anchor",
 * and imitate it.
 *
 * A hunk of the kind "lines" has whole lines that a patch can insert. One of the kind "value" only tells the user what
 * to set, and must be applied by hand.
 */
import type { Hunk } from "../records/record.js";
import { isHarmless } from "./patch.js";
import type { Configuration } from "./read/configuration.js";
import { GIVEN } from "./read/files.js";
import { isAnsibleVariable } from "./read/recognize.js";
import { variableOf } from "./read/resolver.js";
import { Servers } from "./read/servers.js";
import { placeOf, type Entry } from "./read/text.js";

export interface NewKey {
  /** The key's name without its block. */
  readonly name: string;
  /** Its value. */
  readonly text: string;
  /** Whether a file needs that value in quotes. */
  readonly needsQuotes: boolean;
}

/**
 * Matches the text that may come before the first entry of a line. It captures the prefix (the indentation, and any
 * "- ", "export " or the like), and then an opening quote.
 */
const LINE_HEAD = /^(\s*(?:- +(?:name: +)?|export +|Environment=|ENV +)?)(["']?)$/;

/** Where to add a key if the input has no suitable place for it, and (below) the syntax of that file. */
const FALLBACK_FILES = {
  consul: "a .hcl file in the -config-dir folder",
  redis: "the configuration file of each server",
  etcd: "the file given by --config-file, or as a flag",
  cassandra: "cassandra.yaml",
};

const FALLBACK_SYNTAXES = {
  consul: "hcl",
  redis: "directive",
  etcd: "yaml",
  cassandra: "yaml",
} as const;

/**
 * The hunks that add the keys for each server.
 * @param block the section in which the keys belong, such as gossip_lan. Only Consul's keys have one.
 */
export function additions(
  configuration: Configuration,
  block: string | undefined,
  keys: readonly NewKey[],
): Hunk[] {
  // k3s and RKE2 generate the configuration of their etcd, and accept its keys only through etcd-arg.
  if (configuration.isEmbedded) {
    const added = keys.map(({ name, text }) => `${name}=${text}`);
    return [manualAddition(added, "etcd-arg of each server")];
  }
  const servers = new Servers(configuration.family, configuration.entries);
  // An anchor must be an entry of this system, such as Consul. `marks` lists the entries whose keys no other system
  // has. Conditional ones are skipped, because their branch may not be taken.
  const systemEntries = servers.marks.filter((entry) => servers.conditionOf(entry) === undefined);
  // If the block has entries, the new keys join these siblings. Otherwise they go before another entry, wrapped in a
  // new block if they need one.
  const siblings = systemEntries.filter(({ path }) => block !== undefined && path.at(-2) === block);
  const candidates =
    siblings.length > 0 ? siblings : systemEntries.filter((entry) => !isInOtherBlock(entry, block));
  const blockToCreate = siblings.length > 0 ? undefined : block;
  const anchors = bestAnchors(candidates, servers, configuration);
  if (anchors.length === 0)
    return [additionWithoutAnchor(configuration, systemEntries, blockToCreate, keys)];

  // A block is created only if no siblings were found, but it may exist all the same, as in `"gossip_lan": {}`.
  // A patch would then give a JSON file the same key twice, so the user adds the keys by hand (kind "value").
  const blockExists = systemEntries.some(({ path }) => path.name === blockToCreate);
  return anchors.map((anchor) => {
    const wouldRepeatBlock = blockExists && anchor.syntax === "json";
    const added = linesBefore(anchor, configuration, blockToCreate, keys);
    const kind = isFirstOnLine(anchor) && !wouldRepeatBlock ? "lines" : "value";
    return { kind, ...placeOf(anchor.key), removed: [], added };
  });
}

/** A hunk whose lines the user adds by hand, in the place that `target` describes. */
function manualAddition(added: string[], target: string): Hunk {
  return { kind: "value", file: null, line: null, removed: [], added, target };
}

function additionWithoutAnchor(
  { family, system }: Configuration,
  systemEntries: readonly Entry[],
  block: string | undefined,
  keys: readonly NewKey[],
): Hunk {
  const isBitnamiImage = systemEntries.some(({ name }) => /(?:REDIS|VALKEY)_NODES$/.test(name));
  if (!isBitnamiImage)
    return manualAddition(
      fileLines(FALLBACK_SYNTAXES[family], block, keys),
      FALLBACK_FILES[family],
    );
  const product = system.name.toLowerCase();
  const target = `a file that each container mounts at /opt/bitnami/${product}/mounted-etc/overrides.conf`;
  return manualAddition(fileLines("directive", undefined, keys), target);
}

/** Whether an entry that is not in `newKeysBlock` is in another Consul block, where the new keys do not belong. */
function isInOtherBlock({ path }: Entry, newKeysBlock: string | undefined): boolean {
  const parent = path.at(-2) ?? "";
  return /^gossip_[lw]an$/.test(parent) || (newKeysBlock !== undefined && parent === "performance");
}

/** Picks one anchor for each server. Keys in a file are preferred to flags and variables. */
function bestAnchors(
  candidates: readonly Entry[],
  servers: Servers,
  configuration: Configuration,
): Entry[] {
  const usable = candidates.filter((entry) => canBeAnchor(entry, configuration));
  const inFiles = usable.filter(({ origin }) => origin === "file");
  const preferred = inFiles.length > 0 ? inFiles : usable;
  const worstFirst = preferred.toSorted(
    (a, b) => fitnessOf(a, configuration) - fitnessOf(b, configuration),
  );
  const bestByServer = new Map<string, Entry>();
  for (const entry of worstFirst) {
    // `unit` is the id of the command or file that contains the entry, and `member` is the id of its container.
    // If that unit starts a server (`commandOf` finds the command), it identifies the server. Otherwise the container
    // does.
    const server =
      servers.commandOf(entry) === undefined ? `member ${entry.member}` : `unit ${entry.unit}`;
    bestByServer.set(server, entry);
  }
  return [...bestByServer.values()];
}

/** Whether the entry is in an editable file, and new keys can be written in the same way next to it. */
function canBeAnchor({ origin, syntax, path, key }: Entry, { system }: Configuration): boolean {
  // Two inputs have no file to edit: pasted command output, and hearsay's --env options (whose pseudo path is GIVEN).
  const isEditable = syntax !== "paste" && key.file.path !== GIVEN;
  const lacksVariableForm = origin === "env" && system.variablePrefix === undefined;
  return isEditable && !isAnsibleVariable(path.name) && !lacksVariableForm;
}

/**
 * How good an anchor is. A patch can only insert before an anchor that starts its line. That line then follows the new
 * ones, so it is the line of context that git apply by default needs after a hunk. The patch may show it only if it
 * can hold no secret, so such a line is best.
 */
const FITNESS = { inMidLine: 0, startsLine: 1, startsShowableLine: 2 };

function fitnessOf(entry: Entry, configuration: Configuration): number {
  if (!isFirstOnLine(entry)) return FITNESS.inMidLine;
  const { lineHead, text, lineTail } = entry.key;
  const isShowable = isHarmless(lineHead + text + lineTail, configuration);
  return isShowable ? FITNESS.startsShowableLine : FITNESS.startsLine;
}

function isFirstOnLine(entry: Entry): boolean {
  return LINE_HEAD.test(entry.key.lineHead);
}

/** The two parts of the text before the anchor (see LINE_HEAD). Both are empty if it is in the middle of a line. */
function lineHeadOf(anchor: Entry): { prefix: string; quote: string } {
  const [, prefix = "", quote = ""] = LINE_HEAD.exec(anchor.key.lineHead) ?? [];
  return { prefix, quote };
}

/** Writes the keys in the syntax of `anchor`, and with the same prefix. */
function linesBefore(
  anchor: Entry,
  configuration: Configuration,
  block: string | undefined,
  keys: readonly NewKey[],
): string[] {
  const { prefix } = lineHeadOf(anchor);
  const isVariable = anchor.origin === "env";
  // Variables are strings, and so are the arguments of kubeadm (extraArgs).
  const takesOnlyStrings = isVariable || anchor.path.names.includes("extraArgs");
  const adaptedKeys = keys.map(({ name, text, needsQuotes }) => ({
    name: isVariable ? variableOf(name, configuration.system)! : name,
    text,
    needsQuotes: needsQuotes || takesOnlyStrings,
  }));
  if (anchor.syntax === "pair") return kubernetesPairLines(prefix, adaptedKeys);
  const isInCommand = anchor.syntax === "word" || prefix.startsWith("ENV");
  if (!isInCommand)
    return fileLines(anchor.syntax, block, adaptedKeys).map((line) => prefix + line);
  if (block === undefined) return commandLines(anchor, configuration, adaptedKeys);
  // Consul has no flags for the keys of a block, so they are passed as inline HCL.
  const hcl = `-hcl=${fileLines("hcl", block, keys).join(" ").replace(/ +/g, " ")}`;
  return [`${prefix}'${hcl}'${commandStyleOf(anchor).lineEnd}`];
}

/** Writes each key as two lines of a Kubernetes list: `- name: KEY`, and below it `value: "5000"`. */
function kubernetesPairLines(prefix: string, keys: readonly NewKey[]): string[] {
  const indent = " ".repeat(Math.max(2, prefix.indexOf("name")));
  return keys.flatMap(({ name, text }) => [
    `${prefix || "- name: "}${name}`,
    `${indent}value: "${text}"`,
  ]);
}

/** Writes the keys for a JSON, HCL, YAML or Redis ("directive") file, wrapped in `block` if there is one. */
function fileLines(
  syntax: Entry["syntax"],
  block: string | undefined,
  keys: readonly NewKey[],
): string[] {
  const lines = keys.map(({ name, text, needsQuotes }) => {
    const value = needsQuotes ? `"${text}"` : text;
    if (syntax === "json") return `"${name}": ${value}`;
    if (syntax === "hcl") return `${name} = ${value}`;
    if (syntax === "directive") return `${name} ${value}`;
    return `${name}: ${value}`;
  });
  if (syntax === "json") {
    const members = block === undefined ? lines : [`"${block}": { ${lines.join(", ")} }`];
    return members.map((member) => `${member},`);
  }
  if (block === undefined) return lines;
  const inner = lines.map((line) => `  ${line}`);
  return syntax === "hcl" ? [`${block} {`, ...inner, "}"] : [`${block}:`, ...inner];
}

/** Writes the keys as words of a command or of a Dockerfile's ENV, such as `--election-timeout=5000 \`. */
function commandLines(anchor: Entry, { family }: Configuration, keys: readonly NewKey[]): string[] {
  const { prefix, quote } = lineHeadOf(anchor);
  const { isList, lineEnd } = commandStyleOf(anchor);
  const words = keys.flatMap(({ name, text }) => {
    if (anchor.origin === "env") return [`${name}=${text}`];
    return family === "redis" ? [`--${name}`, text] : [`--${name}=${text}`];
  });
  if (!isList && anchor.origin === "flag") return [prefix + words.join(" ") + lineEnd];
  return words.map((word) => {
    // Without quotes, YAML would read a word of digits as a number.
    const wordQuote = quote || (/^\d+$/.test(word) ? '"' : "");
    return prefix + wordQuote + word + wordQuote + lineEnd;
  });
}

/** Infers from the text before the anchor whether its command is a list of words, and how new lines must end. */
function commandStyleOf(anchor: Entry): { isList: boolean; lineEnd: string } {
  const { prefix, quote } = lineHeadOf(anchor);
  const lineStart = anchor.key.start - anchor.key.lineHead.length;
  const before = anchor.key.file.text.slice(Math.max(0, lineStart - 200), lineStart);
  const isInBracketList = quote !== "" && /[,[]\s*$/.test(before);
  const isList = prefix.includes("-") || isInBracketList;
  // Next to an anchor in the middle of a line, the user adds the words by hand, so they need no "\".
  const isContinued = /\\[ \t]*\n$/.test(before) && isFirstOnLine(anchor);
  if (isContinued) return { isList, lineEnd: " \\" };
  return { isList, lineEnd: isInBracketList ? "," : "" };
}
