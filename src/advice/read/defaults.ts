/** Checks that defaults can be assumed: the input must include the place where a key would be set. */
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

/** Whether a key appears directly in a server's file or command, rather than in a Helm chart or Ansible role. */
function isDirect({ origin, syntax, path }: Entry): boolean {
  if (origin === "flag") return true;
  // The syntax "word" is a shell assignment, NAME=VALUE.
  if (origin === "env") return syntax === "word" && path.name.startsWith("ETCD_");
  const isTopLevel = path.length === 1;
  return isTopLevel && !isAnsibleVariable(path.name);
}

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
  const { family, entries, servers, ledger } = context;
  // A "mark" is an entry whose key only this system has. Pasted output such as CLUSTER NODES has marks too, but does
  // not show where keys are set.
  const unpastedMarks = servers.marks.filter(({ syntax }) => syntax !== "paste");
  const unsetKeyPattern = new RegExp(unset.map((key) => spellings(key).source).join("|"), "gi");
  const unreadMention = reading.findUnread(unsetKeyPattern);
  // Case 1: a mark is set directly in the server's own file or command. Add up to two notes, and return.
  if (unreadMention && unpastedMarks.some(isDirect))
    ledger.note("This file mentions a key, but was not read.", unreadMention);
  // A bare command line hides the environment, whereas a manifest shows it.
  const isEtcdVariable = ({ origin, name }: Entry): boolean =>
    origin === "env" && name.startsWith("ETCD_");
  const isInManifest = ({ path }: Entry): boolean => path.length > 1;
  const isOnlyCommand =
    unpastedMarks.some(({ origin }) => origin === "flag") &&
    !entries.some((entry) => isEtcdVariable(entry) || isInManifest(entry));
  if (family === "etcd" && isOnlyCommand)
    ledger.note(
      "A command does not show ETCD_* variables, which override the defaults. If you set any, pass the env file too.",
    );
  if (unpastedMarks.some(isDirect)) return;
  // Case 2: no mark is set directly. An unread file that mentions a key may then be where it is set.
  if (unreadMention)
    throw unreadMention.failure(
      "a key is mentioned here, but this file was not read; pass it as an argument, or specify the key with --set KEY=VALUE",
    );
  const hasPastedOutput = unpastedMarks.length < servers.marks.length;
  // A program's name suggests that its keys would be set nearby, with two exceptions: next to pasted output, where the
  // running Redis can be queried instead, and an "etcd" alone on its line, which takes its keys from unseen variables.
  const provesNothing = ({ key }: Entry): boolean =>
    hasPastedOutput || (family === "etcd" && `${key.lineHead}${key.lineTail}`.trim() === "");
  const couldSetKeys = (entry: Entry): boolean =>
    (isProgram(family, entry) && !(entry.origin === "program" && provesNothing(entry))) ||
    COMMON_KEYS[family].test(entry.name);
  // Stock configuration files list the keys in comments.
  const hasComment =
    !hasPastedOutput && reading.files.some(({ text }) => text.search(unsetKeyPattern) >= 0);
  // Any one sign is enough: another key that is set, a mark, a program or common key, or a key in a comment.
  if (!hasOtherKey && unpastedMarks.length === 0 && !entries.some(couldSetKeys) && !hasComment) {
    throw Text.of(reading.files[0]!).failure(
      `the input does not show where ${unset[0]} would be set; specify it with ${setText(unset[0]!)}, or ${ASK[family]}`,
    );
  }
  ledger.note("hearsay assumes that no chart, role or image overrides the default values.");
}
