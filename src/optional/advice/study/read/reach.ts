/** Checks that a server actually reads each line that sets a key. A server's `at` is the entry that revealed it. */
import { FILE } from "./command.js";
import type { Gap } from "./files.js";
import { ignoreText } from "./guard.js";
import { setText, type Context, type Resolved } from "./resolver.js";
import type { Server } from "./servers.js";
import type { Entry } from "./text.js";

/** A key's name and value. Its `sources` hold the entries that give it this value. */
type Setting = Resolved & { readonly key: string };

/**
 * @param gaps the things that the input refers to, but that could not be read
 * @throws InputError if a value comes from a line that no server in the input reads
 */
export function checkReached(
  settings: readonly Setting[],
  context: Context,
  gaps: readonly Gap[],
): void {
  checkObjectIsReferenced(settings, context);
  checkServerIsGivenFile(settings, context);
  // An include that was not found could refer to any of the input files.
  const hasMissingInclude = gaps.some(({ kind }) => kind === "include");
  if (!hasMissingInclude) checkRedisFileIsIncluded(settings, context);
}

/** Rejects a value from a Kubernetes ConfigMap or Secret that no server refers to. */
function checkObjectIsReferenced(settings: readonly Setting[], { unreferenced }: Context): void {
  for (const { key, sources } of settings) {
    const position = sources
      // `via` lists the variable definitions through which an entry got its value.
      .flatMap(({ entry, via }) => [entry, ...via])
      .find(({ document }) => unreferenced.has(document))?.key;
    if (position === undefined) continue;
    throw position.failure(
      `${key} is set here, but no server workload refers to this ConfigMap or Secret; ` +
        `specify the value with ${setText(key)}, or skip the line with ${ignoreText(position)}`,
    );
  }
}

/** Whether the entry is a line of a redis.conf. */
const isDirective = ({ syntax }: Entry): boolean => syntax === "directive";

/**
 * Rejects a value from a file that Redis does not read. Redis reads one main file and its includes. If the input shows
 * no command or container that starts a server, a file with `cluster-enabled` is taken to be the main file.
 */
function checkRedisFileIsIncluded(settings: readonly Setting[], { servers }: Context): void {
  const areKnownOnlyByFiles = servers.all.every(({ at }) => isDirective(at));
  if (!areKnownOnlyByFiles) return;
  // `marks` are the entries whose keys only this system has.
  const mainFileEntries = servers.marks.filter(
    (entry) => isDirective(entry) && entry.name === "cluster-enabled",
  );
  if (mainFileEntries.length === 0) return;
  // A file and its includes share one `unit` id.
  const mainUnits = new Set(mainFileEntries.map(({ unit }) => unit));
  const mainFiles = new Set(mainFileEntries.map(({ key }) => key.file));
  const isInOtherFile = (entry: Entry): boolean => {
    const isInsideManifest = entry.document !== 0;
    if (!isDirective(entry) || isInsideManifest) return false;
    return !mainUnits.has(entry.unit) && !mainFiles.has(entry.key.file);
  };
  for (const { key, sources } of settings) {
    const position = sources.find(({ entry }) => isInOtherFile(entry))?.entry.key;
    if (position === undefined) continue;
    throw position.failure(
      `${key} is set here, but a server reads only one file, and the file at ${mainFileEntries[0]!.key.place} does not include this one; specify the value with ${setText(key)}`,
    );
  }
}

/** Whether the input shows the command that starts the server. `unit` is that command's id, and `at` its program. */
const isStartedByCommand = ({ unit, at }: Server): boolean =>
  unit !== undefined && at.holds === "command";

/** Whether the entry passes a configuration file to a server. `FILE` stands for the path in `redis-server PATH`. */
const passesFile = ({ path: { name } }: Entry): boolean =>
  name === FILE || /^(?:include|(?:ETCD_)?config.file)$/i.test(name);

/** Whether the entry was written in a configuration file, as opposed to a flag, a variable or redis-cli output. */
const isFromFile = ({ origin, syntax }: Entry): boolean => origin === "file" && syntax !== "paste";

/** Rejects a value from a Redis or etcd configuration file if every server is started without such a file. */
function checkServerIsGivenFile(settings: readonly Setting[], context: Context): void {
  const { family, servers, entries, unused } = context;
  if (family !== "redis" && family !== "etcd") return;
  if (servers.all.length === 0 || !servers.all.every(isStartedByCommand)) return;
  // An etcd that is given a file ignores all its flags, so --config-file itself is among the unused entries.
  if (entries.some(passesFile) || unused.entries.some(passesFile)) return;
  for (const { key, sources } of settings) {
    const entry = sources
      .map((source) => source.entry)
      .find((each) => isFromFile(each) && each.name === key);
    if (entry === undefined) continue;
    throw entry.key.failure(
      `${key} is set here, but the server at ${servers.all[0]!.at.key.place} is started without a configuration file; specify the value with ${setText(key)}`,
    );
  }
}
