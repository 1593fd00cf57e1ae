/** Checks that a server actually reads each line that sets a key. */
import { FILE } from "./command.js";
import type { Gap } from "./files.js";
import { ignoreText } from "./guard.js";
import { setText, type Context, type Resolved } from "./resolver.js";
import type { Server } from "./servers.js";
import type { Entry } from "./text.js";

type Setting = Resolved & { readonly key: string };

/** @throws InputError if a value comes from a line that no server in the input reads */
export function checkReached(
  settings: readonly Setting[],
  context: Context,
  gaps: readonly Gap[],
): void {
  checkObjects(settings, context);
  checkGivenFile(settings, context);
  // A missing include could refer to any of the input files.
  if (!gaps.some(({ kind }) => kind === "include")) checkOneFile(settings, context);
}

/** Rejects a value from a Kubernetes ConfigMap or Secret that no server refers to. */
function checkObjects(settings: readonly Setting[], { unreferenced }: Context): void {
  for (const { key, sources } of settings) {
    const at = sources
      // `via` lists the variable definitions through which an entry got its value.
      .flatMap(({ entry, via }) => [entry, ...via])
      .find(({ document }) => unreferenced.has(document))?.key;
    if (at === undefined) continue;
    throw at.failure(
      `${key} is set here, but no server workload refers to this ConfigMap or Secret; ` +
        `specify the value with ${setText(key)}, or skip the line with ${ignoreText(at)}`,
    );
  }
}

/** Redis reads only one file and its includes. If no command names it, assume the file with `cluster-enabled`. */
function checkOneFile(settings: readonly Setting[], { servers }: Context): void {
  // A server's `at` is the entry that revealed it. The syntax "directive" is a line of redis.conf.
  const areKnownOnlyByFiles = servers.all.every(({ at }) => at.syntax === "directive");
  if (!areKnownOnlyByFiles) return;
  // `unit` identifies a file together with its includes, and `document` is 0 unless it is embedded in a manifest.
  const mainFileEntries = servers.marks.filter(
    ({ syntax, name }) => syntax === "directive" && name === "cluster-enabled",
  );
  if (mainFileEntries.length === 0) return;
  const units = new Set(mainFileEntries.map(({ unit }) => unit));
  const files = new Set(mainFileEntries.map(({ key }) => key.file));
  const isInOtherFile = ({ syntax, unit, document, key }: Entry): boolean =>
    syntax === "directive" && document === 0 && !units.has(unit) && !files.has(key.file);
  for (const { key, sources } of settings) {
    const at = sources.find(({ entry }) => isInOtherFile(entry))?.entry.key;
    if (at === undefined) continue;
    throw at.failure(
      `${key} is set here, but a server reads only one file, and the file at ${mainFileEntries[0]!.key.place} does not include this one; specify the value with ${setText(key)}`,
    );
  }
}

/** A Redis or etcd configuration file has no effect if every server is started without a file argument. */
function checkGivenFile(settings: readonly Setting[], context: Context): void {
  const { family, servers, entries, unused } = context;
  if (family !== "redis" && family !== "etcd") return;
  const isStartedByCommand = ({ unit, at }: Server): boolean =>
    unit !== undefined && at.holds === "command";
  const namesFile = ({ path: { name } }: Entry): boolean =>
    name === FILE || /^(?:include|(?:ETCD_)?config.file)$/i.test(name);
  if (servers.all.length === 0 || !servers.all.every(isStartedByCommand)) return;
  if (entries.some(namesFile) || unused.entries.some(namesFile)) return;
  for (const { key, sources } of settings) {
    const entry = sources
      .map((source) => source.entry)
      .find(({ origin, syntax, name }) => origin === "file" && syntax !== "paste" && name === key);
    if (entry === undefined) continue;
    throw entry.key.failure(
      `${key} is set here, but the server at ${servers.all[0]!.at.key.place} is started without a configuration file; specify the value with ${setText(key)}`,
    );
  }
}
