/**
 * Renders changed keys as a diff in the syntax of the user's file. A line is shown only if it contains nothing but the
 * key, its value and punctuation, because any other text may be a secret.
 *
 * A hunk's kind says how to apply it: "lines" as a patch, "value" by hand, "command" with redis-cli, and "variable" by
 * changing a value that was given on hearsay's command line.
 */
import type { Hunk } from "../records/advice/record.js";
import { asStored, isHarmless } from "./patch.js";
import { isUnset, type Configuration, type Setting } from "./read/configuration.js";
import { GIVEN } from "./read/files.js";
import { isAnsibleVariable, isMark } from "./read/recognize.js";
import { shortName, variableOf, type Source } from "./read/resolver.js";
import type { Values } from "./read/rules.js";
import { Servers } from "./read/servers.js";
import { placeOf, type Entry } from "./read/text.js";
import { valueText } from "./read/values.js";

/** Matches text that has only punctuation and the formats' own keywords, and is therefore safe to show. */
const ONLY_SYNTAX =
  /^(?:[\s"'=:,\\{}[\]-]|export|Environment|ENV|value|gossip_[lw]an|performance)*$/;
/** Matches the text that may come before the first entry of a line. */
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

/** A key without its block, its new value, and whether a file needs that value in quotes. */
type Item = readonly [name: string, text: string, isString: boolean];

export function diffOf(configuration: Configuration, values: Values): Hunk[] {
  const changed = configuration.settings.filter(({ key, value }) => values[key] !== value);
  const textOf = ({ key, spec }: Setting, like?: string): string =>
    valueText(spec.form ?? "whole", values[key]!, like);
  const systemEntries = configuration.entries.filter((entry) =>
    isMark(configuration.family, entry),
  );
  // Values that come from pasted redis-cli output have no file to edit, so they are changed by a command.
  const isPasted = ({ sources }: Setting): boolean => {
    const source = sources.at(-1);
    const entries = source === undefined ? systemEntries : [source.entry];
    return entries.every(({ syntax }) => syntax === "paste");
  };
  if (systemEntries.length > 0 && changed.every(isPasted)) {
    const added = changed.map((setting) => `CONFIG SET ${setting.key} ${textOf(setting)}`);
    return [hunkWithoutLine("command", [], added)];
  }
  const replaced = changed.flatMap((setting) =>
    setting.sources.map((source) => replacement(setting, source, textOf(setting, source.text))),
  );
  // A value that was given with --set has no line in a file.
  const stated = changed
    .filter(({ isStated }) => isStated)
    .map((each) => {
      const old = valueText(each.spec.form ?? "whole", each.value);
      const updated = textOf(each);
      const name = shortName(each.key);
      return hunkWithoutLine("variable", [`${name} ${old}`], [`${name} ${updated}`]);
    });
  const missing = changed.filter(isUnset);
  const items = missing.map((each): Item => [
    shortName(each.key),
    textOf(each),
    each.spec.form === "duration",
  ]);
  // The block is the part of a key before the dot, such as Consul's gossip_lan.
  const block = /^(.*)\./.exec(missing[0]?.key ?? "")?.[1];
  const added = items.length === 0 ? [] : additions(configuration, block, items);
  // Containers may share a line through a YAML alias.
  const distinct = new Map(
    [...added, ...replaced, ...stated].map((hunk) => [JSON.stringify(hunk), hunk]),
  );
  const sorted = [...distinct.values()].sort(
    (a, b) => (a.file ?? 0) - (b.file ?? 0) || (a.line ?? 0) - (b.line ?? 0),
  );
  return asStored(sorted, configuration);
}

/** A hunk that belongs to no line of the input. */
function hunkWithoutLine(kind: Hunk["kind"], removed: string[], added: string[]): Hunk {
  return { kind, file: null, line: null, removed, added };
}

/** Matches the variable names that are derived from a key, such as ETCD_ELECTION_TIMEOUT_MS. */
function variableForm(name: string): RegExp {
  const words = name.replace(/^cluster-/, "").replace(/[-_]/g, "_");
  return new RegExp(
    `\\b(?:(?:etcd|redis|valkey|consul|cassandra)_)?(?:cluster_)?${words}(?:_ms)?\\b`,
    "gi",
  );
}

/** The hunk that changes one source to `text`: its whole line if that is safe to show, else only the key and value. */
function replacement({ key, spec, value }: Setting, source: Source, text: string): Hunk {
  const { at, entry, by } = source;
  const name = shortName(key);
  const hunk = (kind: Hunk["kind"], line: (shown: string) => string, old: string): Hunk => ({
    kind,
    ...placeOf(at),
    removed: [line(old)],
    added: [line(text)],
  });
  const head = at.lineHead;
  const tail = at.lineTail;
  const writtenKey = entry.key.text;
  const isFromCommandLine = by === "--env" || at.file.path === GIVEN;
  // Show a variable's name only if it is derived from the key's name.
  const restOfLine = (head + tail).replaceAll(writtenKey, "").replace(variableForm(name), "");
  // If the value is a placeholder's default, as in ${NAME:-5000}, the "$" is syntax too.
  const isLineSafe = ONLY_SYNTAX.test(by === "default" ? restOfLine.replace("$", "") : restOfLine);
  const isWrittenLiterally = at.plain === source.text;
  if (!isFromCommandLine && isWrittenLiterally && isLineSafe) {
    return hunk("lines", (shown) => head + shown + tail, at.plain);
  }
  const fillsPlaceholder = by !== undefined;
  if (isFromCommandLine || fillsPlaceholder) {
    const old = valueText(spec.form ?? "whole", value, source.text);
    return hunk(isFromCommandLine ? "variable" : "value", (shown) => `${name} ${shown}`, old);
  }
  // The line is not safe to show, so cut out the key and value, with their separator and quotes if they are adjacent.
  const between = at.file.text.slice(entry.key.end, at.start);
  const isAdjacent = ONLY_SYNTAX.test(between) && !between.includes("\n");
  const quoteOf = (sign = ""): string => (/["']/.test(sign) ? sign : "");
  const open = quoteOf(between[0]);
  const close = quoteOf(between.at(-1));
  const line = (shown: string): string =>
    isAdjacent ? open + writtenKey + between + shown + close : `${writtenKey} ${shown}`;
  return hunk("value", line, at.text);
}

/**
 * The hunks that add keys which the input does not set yet. In each container they go before an "anchor": an entry in
 * the same block or, failing that, any other key of the system.
 */
function additions(
  configuration: Configuration,
  block: string | undefined,
  items: readonly Item[],
): Hunk[] {
  // k3s and RKE2 generate the configuration of their etcd, and accept its keys only through etcd-arg.
  if (configuration.isEmbedded) {
    const added = items.map(([name, text]) => `${name}=${text}`);
    const target = "etcd-arg of each server";
    return [{ ...hunkWithoutLine("value", [], added), target }];
  }
  const servers = new Servers(configuration.family, configuration.entries);
  // 1. Find the possible anchors among the system's own keys (`marks`). Skip conditional keys, whose branch may not be
  // taken. Prefer keys in the same block, and keys in a file to flags and variables.
  const systemEntries = servers.marks.filter((entry) => servers.conditionOf(entry) === undefined);
  const inBlock = systemEntries.filter(({ path }) => block !== undefined && path.at(-2) === block);
  const isFirstOnLine = (entry: Entry): boolean => LINE_HEAD.test(entry.key.lineHead);
  const candidates = (
    inBlock.length > 0 ? inBlock : systemEntries.filter((entry) => !isInOtherBlock(entry, block))
  ).filter((entry) => canBeAnchor(entry, configuration));
  const inFiles = candidates.filter(({ origin }) => origin === "file");
  const preferred = inFiles.length > 0 ? inFiles : candidates;
  // 2. Rank them. Lines that can be shown are best: by default, git apply needs a line of context after each hunk.
  // Fitness 2: the anchor's line can be shown. 1: the anchor at least starts its line. 0: neither.
  const fitness = (entry: Entry): number => {
    if (!isFirstOnLine(entry)) return 0;
    const { lineHead, text, lineTail } = entry.key;
    return isHarmless(lineHead + text + lineTail, configuration) ? 2 : 1;
  };
  const ordered = preferred.toSorted((a, b) => fitness(a) - fitness(b));
  // 3. Pick one per server command or node file (`unit`), or else per container (`member`). The Map keeps the last
  // entry of each, which is the fittest.
  const ownerOf = (entry: Entry): string =>
    servers.commandOf(entry) === undefined ? `member ${entry.member}` : `unit ${entry.unit}`;
  const anchors = [...new Map(ordered.map((entry) => [ownerOf(entry), entry])).values()];
  const newBlock = inBlock.length > 0 ? undefined : block;
  // 4. Without an anchor, name a file to edit by hand. REDIS_NODES reveals a Bitnami image, which has its own path.
  if (
    anchors.length === 0 &&
    systemEntries.some(({ name }) => /(?:REDIS|VALKEY)_NODES$/.test(name))
  ) {
    const added = blockLines("directive", undefined, items);
    const product = configuration.system.name.toLowerCase();
    const target = `a file that each container mounts at /opt/bitnami/${product}/mounted-etc/overrides.conf`;
    return [{ ...hunkWithoutLine("value", [], added), target }];
  }
  if (anchors.length === 0) {
    const added = blockLines(FALLBACK_SYNTAXES[configuration.family], newBlock, items);
    return [
      { ...hunkWithoutLine("value", [], added), target: FALLBACK_FILES[configuration.family] },
    ];
  }
  // 5. Write one hunk per anchor. It must be applied by hand if the anchor is in the middle of a line, or if a JSON
  // file already has the block, but without keys: a patch would add the block a second time.
  return anchors.map((anchor) => {
    const wouldRepeatBlock =
      systemEntries.some(({ path }) => path.name === newBlock) && anchor.syntax === "json";
    const added = linesBefore(anchor, configuration, newBlock, items);
    const kind = isFirstOnLine(anchor) && !wouldRepeatBlock ? "lines" : "value";
    return { kind, ...placeOf(anchor.key), removed: [], added };
  });
}

/** Whether an entry that is not in `newKeysBlock` is in another Consul block, where the new keys do not belong. */
function isInOtherBlock({ path }: Entry, newKeysBlock: string | undefined): boolean {
  const parent = path.at(-2) ?? "";
  return /^gossip_[lw]an$/.test(parent) || (newKeysBlock !== undefined && parent === "performance");
}

/** Whether the entry is in an editable file, and new keys can be written in the same way next to it. */
function canBeAnchor({ origin, syntax, path, key }: Entry, { system }: Configuration): boolean {
  const isEditable = syntax !== "paste" && key.file.path !== GIVEN;
  const lacksVariableForm = origin === "env" && system.variablePrefix === undefined;
  return isEditable && !isAnsibleVariable(path.name) && !lacksVariableForm;
}

/** Writes the items in a file syntax, wrapped in `block` if there is one. */
function blockLines(
  syntax: Entry["syntax"],
  block: string | undefined,
  items: readonly Item[],
): string[] {
  const lines = items.map(([name, text, needsQuotes]) => {
    const value = needsQuotes ? `"${text}"` : text;
    if (syntax === "json") return `"${name}": ${value}`;
    return `${name}${syntax === "hcl" ? " =" : syntax === "directive" ? "" : ":"} ${value}`;
  });
  if (syntax === "json") {
    return (block === undefined ? lines : [`"${block}": { ${lines.join(", ")} }`]).map(
      (line) => `${line},`,
    );
  }
  if (block === undefined) return lines;
  const inner = lines.map((line) => `  ${line}`);
  return syntax === "hcl" ? [`${block} {`, ...inner, "}"] : [`${block}:`, ...inner];
}

/**
 * Writes the items in the syntax of `anchor`, and with the same text before them: its indentation and any "-", "export"
 * or "ENV" (`head`), and its opening quote (`quote`). There are three cases.
 */
function linesBefore(
  anchor: Entry,
  { system, family }: Configuration,
  block: string | undefined,
  items: readonly Item[],
): string[] {
  const [, head = "", quote = ""] = LINE_HEAD.exec(anchor.key.lineHead) ?? [];
  const { origin, syntax } = anchor;
  const stringItems = items.map(([name, text]): Item => {
    return [origin === "env" ? variableOf(name, system)! : name, text, true];
  });
  // Case 1: a Kubernetes list of name and value pairs.
  if (syntax === "pair") {
    const indent = " ".repeat(Math.max(2, head.indexOf("name")));
    return stringItems.flatMap(([name, text]) => [
      `${head || "- name: "}${name}`,
      `${indent}value: "${text}"`,
    ]);
  }
  // Case 2: a key of a YAML, JSON, HCL or Redis file.
  if (syntax !== "word" && !head.startsWith("ENV")) {
    // Variables are strings, and so are the arguments of kubeadm.
    const isText = origin === "env" || anchor.path.names.includes("extraArgs");
    return blockLines(syntax, block, isText ? stringItems : items).map((line) => head + line);
  }
  // Case 3: a word of a command, or a Dockerfile's ENV. The preceding lines show whether new ones end in "\" or ",".
  const lineStart = anchor.key.start - anchor.key.lineHead.length;
  const before = anchor.key.file.text.slice(Math.max(0, lineStart - 200), lineStart);
  const isInBracketList = quote !== "" && /[,[]\s*$/.test(before);
  const isListItem = head.includes("-") || isInBracketList;
  // Next to an anchor in the middle of a line, the user adds the words by hand, so they need no "\".
  const isContinued = /\\[ \t]*\n$/.test(before) && LINE_HEAD.test(anchor.key.lineHead);
  const tail = isContinued ? " \\" : isInBracketList ? "," : "";
  // Only Consul's keys have a block. They have no flags, so the next two lines pass them as inline HCL.
  const hcl = `-hcl=${blockLines("hcl", block, items).join(" ").replace(/ +/g, " ")}`;
  if (block !== undefined) return [`${head}'${hcl}'${tail}`];
  const words = stringItems.flatMap(([name, text]) => {
    if (origin === "env") return [`${name}=${text}`];
    return family === "redis" ? [`--${name}`, text] : [`--${name}=${text}`];
  });
  if (!isListItem && origin === "flag") return [head + words.join(" ") + tail];
  return words.map((word) => {
    const wordQuote = quote || (/^\d+$/.test(word) ? '"' : "");
    return head + wordQuote + word + wordQuote + tail;
  });
}
