/**
 * Checks that defaults can be assumed: the input must include the place where a key would be set.
 *
 * A "mark" is an entry whose key only this system has, such as Consul's retry_join.
 */
import type { Reading } from "./files.js";
import { spellings } from "./guard.js";
import { ASK, isAnsibleVariable, isProgram } from "./recognize.js";
import { setText, type Context } from "./resolver.js";
import { Text, type Entry } from "./text.js";

/** Common keys in a server's own file. Other programs have them too, so they count only once the system is known. */
const COMMON_KEYS = {
  consul: /^(?:server|data_dir|node_name|bind_addr|performance)$/,
  redis: /^(?:port|bind|dir)$/,
  etcd: /^(?:data-dir$|ETCD_)/,
  cassandra: /^(?:cluster_name|num_tokens)$/,
};

/**
 * If the input has the server's own file or command, the defaults are accepted, at most with notes. Otherwise, as in
 * a Helm chart or an Ansible role, the keys may be set elsewhere, so the check is stricter.
 * @param unset the keys that nothing sets, and that would therefore get their defaults
 * @param hasOtherKey whether another key is set, in a file or with --set
 * @throws InputError if there is no evidence that the defaults apply
 */
export function checkDefaults(
  unset: readonly string[],
  reading: Reading,
  context: Context,
  hasOtherKey: boolean,
): void {
  if (unset.length === 0) return;
  const { family, servers, ledger } = context;
  // Pasted redis-cli output, such as CLUSTER NODES, has marks too, but does not show where keys are set.
  const unpastedMarks = servers.marks.filter(({ syntax }) => syntax !== "paste");
  const hasServerFileOrCommand = unpastedMarks.some(isDirect);
  const unsetKeyPattern = new RegExp(unset.map((key) => spellings(key).source).join("|"), "gi");
  // A mention of an unset key in a file that lies under an input folder, but was not read.
  const unreadMention = reading.findUnread(unsetKeyPattern);

  if (hasServerFileOrCommand) {
    if (unreadMention)
      ledger.note(
        "This file mentions a relevant setting, but hearsay did not read the file.",
        unreadMention,
      );
    noteHiddenEtcdVariables(unpastedMarks, context);
    return;
  }

  if (unreadMention)
    throw unreadMention.failure(
      "a key is mentioned here, but this file was not read; pass it as an argument, or specify the key with --set KEY=VALUE",
    );
  const showsWhereKeysAreSet =
    hasOtherKey ||
    unpastedMarks.length > 0 ||
    resemblesServerConfiguration(reading, context, unsetKeyPattern);
  if (!showsWhereKeysAreSet) {
    // `ASK` tells the user how to get the configuration from a running server.
    throw Text.of(reading.files[0]!).failure(
      `the input does not show where ${unset[0]} would be set; specify it with ${setText(unset[0]!)}, or ${ASK[family]}`,
    );
  }
  ledger.note("hearsay assumes that no chart, role or image overrides the default values.");
}

/** Whether a key appears directly in a server's file or command, rather than in a Helm chart or Ansible role. */
function isDirect({ origin, syntax, path }: Entry): boolean {
  if (origin === "flag") return true;
  // The syntax "word" is a shell assignment, NAME=VALUE.
  if (origin === "env") return syntax === "word" && path.name.startsWith("ETCD_");
  const isTopLevel = path.length === 1;
  return isTopLevel && !isAnsibleVariable(path.name);
}

function noteHiddenEtcdVariables(
  marks: readonly Entry[],
  { family, entries, ledger }: Context,
): void {
  if (family !== "etcd" || !hidesEtcdVariables(marks, entries)) return;
  ledger.note(
    "ETCD_* variables override the defaults, but do not appear in a command line. If you use such variables, pass the env file too.",
  );
}

/** Whether the input is a bare etcd command line. Unlike a manifest, that does not show etcd's environment. */
function hidesEtcdVariables(marks: readonly Entry[], entries: readonly Entry[]): boolean {
  const hasFlags = marks.some(({ origin }) => origin === "flag");
  const hasVariables = entries.some(
    ({ origin, name }) => origin === "env" && name.startsWith("ETCD_"),
  );
  // Only a manifest nests its entries in blocks.
  const hasManifest = entries.some(({ path }) => path.length > 1);
  return hasFlags && !hasVariables && !hasManifest;
}

function isAloneOnLine({ lineHead: before, lineTail: after }: Text): boolean {
  return `${before}${after}`.trim() === "";
}

/** Looks for weaker evidence than a mark: a common key, the system's program, or an unset key in a comment. */
function resemblesServerConfiguration(
  { files }: Reading,
  { family, entries, servers }: Context,
  unsetKeyPattern: RegExp,
): boolean {
  // Pasted output shows that the user can query the running Redis, so a program's name or a comment is not enough.
  const hasPastedOutput = servers.marks.some(({ syntax }) => syntax === "paste");
  const isEvidence = (entry: Entry): boolean => {
    if (COMMON_KEYS[family].test(entry.name)) return true;
    if (!isProgram(family, entry)) return false;
    // `isProgram` also accepts the common directives of redis.conf.
    const isRedisDirective = entry.origin !== "program";
    if (isRedisDirective) return true;
    // An "etcd" alone on its line takes its keys from variables that the input does not show.
    const isBareEtcd = family === "etcd" && isAloneOnLine(entry.key);
    return !hasPastedOutput && !isBareEtcd;
  };
  if (entries.some(isEvidence)) return true;
  // Stock configuration files list the keys in comments.
  return !hasPastedOutput && files.some(({ text }) => text.search(unsetKeyPattern) >= 0);
}
