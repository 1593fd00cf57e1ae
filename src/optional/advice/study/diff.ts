/**
 * Renders changed keys as a diff in the syntax of the user's file. A line is shown only if it contains nothing but the
 * key, its value and punctuation, because any other text may be a secret.
 *
 * A hunk's kind says how to apply it: "lines" as a patch, "value" by hand, "command" with redis-cli, and "variable" by
 * changing a value that was given on hearsay's command line.
 *
 * An entry is a name and value that the input contains: a key in a file, a flag or a variable. The `sources` of a
 * setting are the entries that give it its value. There may be several, such as one in each container.
 */
import type { Hunk } from "../records/record.js";
import { additions, type NewKey } from "./additions.js";
import { asStored } from "./patch.js";
import { isUnset, type Configuration, type Setting } from "./read/configuration.js";
import { GIVEN } from "./read/files.js";
import { isMark } from "./read/recognize.js";
import { shortName, type Source } from "./read/resolver.js";
import type { Values } from "./read/rules.js";
import { placeOf } from "./read/text.js";
import { valueText } from "./read/values.js";

/** Matches text that has only punctuation and the formats' own keywords, and is therefore safe to show. */
const ONLY_SYNTAX =
  /^(?:[\s"'=:,\\{}[\]-]|export|Environment|ENV|value|gossip_[lw]an|performance)*$/;

/** The hunks that change the configuration's settings to `values`, in the order of files and lines. */
export function diffOf(configuration: Configuration, values: Values): Hunk[] {
  const changed = configuration.settings.filter(({ key, value }) => values[key] !== value);
  /** The setting's new value as text, in the same unit as `oldText`. Its `form` is its type, by default an integer. */
  const newTextOf = ({ key, spec }: Setting, oldText?: string): string =>
    valueText(spec.form ?? "whole", values[key]!, oldText);
  if (areOnlyInPastedOutput(changed, configuration)) {
    const commands = changed.map((setting) => `CONFIG SET ${setting.key} ${newTextOf(setting)}`);
    return [hunkWithoutLine("command", [], commands)];
  }

  const replaced = changed.flatMap((setting) =>
    setting.sources.map((source) => replacement(setting, source, newTextOf(setting, source.text))),
  );
  // A "stated" value was given with --set, so it has no line in a file.
  const stated = changed
    .filter(({ isStated }) => isStated)
    .map((setting) => {
      const oldText = valueText(setting.spec.form ?? "whole", setting.value);
      const newText = newTextOf(setting);
      const name = shortName(setting.key);
      return hunkWithoutLine("variable", [`${name} ${oldText}`], [`${name} ${newText}`]);
    });
  const unset = changed.filter(isUnset);
  const newKeys = unset.map((setting): NewKey => ({
    name: shortName(setting.key),
    text: newTextOf(setting),
    needsQuotes: setting.spec.form === "duration",
  }));
  // The block is the part of a key before the dot, such as Consul's gossip_lan.
  const block = /^(.*)\./.exec(unset[0]?.key ?? "")?.[1];
  const added = newKeys.length === 0 ? [] : additions(configuration, block, newKeys);

  // Containers may share a line through a YAML alias, which gives identical hunks.
  const distinct = new Map(
    [...added, ...replaced, ...stated].map((hunk) => [JSON.stringify(hunk), hunk]),
  );
  const sorted = [...distinct.values()].sort(
    (a, b) => (a.file ?? 0) - (b.file ?? 0) || (a.line ?? 0) - (b.line ?? 0),
  );
  // Adapts the patches to the files' bytes on disk. One that cannot be applied there becomes an edit by hand.
  return asStored(sorted, configuration);
}

/** Whether the settings come from pasted redis-cli output, so that there is no file to edit. */
function areOnlyInPastedOutput(
  settings: readonly Setting[],
  { entries, family }: Configuration,
): boolean {
  // A mark is a key that only this system has. A setting without a source would belong wherever the marks are.
  const marks = entries.filter((entry) => isMark(family, entry));
  if (marks.length === 0) return false;
  return settings.every(({ sources }) => {
    const source = sources.at(-1);
    const places = source === undefined ? marks : [source.entry];
    return places.every(({ syntax }) => syntax === "paste");
  });
}

/** A hunk that belongs to no line of the input. */
function hunkWithoutLine(kind: Hunk["kind"], removed: string[], added: string[]): Hunk {
  return { kind, file: null, line: null, removed, added };
}

/** The hunk that changes one source to `newText`: its whole line if that is safe to show, else only key and value. */
function replacement({ key, spec, value }: Setting, source: Source, newText: string): Hunk {
  // `source.text` is the value in effect, and `at` the text to replace. `at.plain` is that text as written, whereas
  // `at.text` has its placeholders masked. If the value is a placeholder, such as ${TIMEOUT}, `by` says what filled it
  // in: hearsay's option "--env", a "variable" of the input, or the placeholder's own "default".
  const { at, by } = source;
  const name = shortName(key);
  const hunk = (kind: Hunk["kind"], lineWith: (text: string) => string, oldText: string): Hunk => ({
    kind,
    ...placeOf(at),
    removed: [lineWith(oldText)],
    added: [lineWith(newText)],
  });
  // GIVEN is the path of the pseudo file that holds the text of hearsay's --env options.
  const isFromCommandLine = by === "--env" || at.file.path === GIVEN;
  const isWrittenLiterally = at.plain === source.text;
  if (!isFromCommandLine && isWrittenLiterally && isLineSafe(source, name)) {
    return hunk("lines", (text) => at.lineHead + text + at.lineTail, at.plain);
  }
  const fillsPlaceholder = by !== undefined;
  if (isFromCommandLine || fillsPlaceholder) {
    const oldText = valueText(spec.form ?? "whole", value, source.text);
    return hunk(isFromCommandLine ? "variable" : "value", (text) => `${name} ${text}`, oldText);
  }
  return hunk("value", (text) => keyAndValue(source, text), at.text);
}

/** Whether the text before and after the value holds only syntax, the key, and variables named after the key. */
function isLineSafe({ at, entry, by }: Source, name: string): boolean {
  const restOfLine = (at.lineHead + at.lineTail)
    .replaceAll(entry.key.text, "")
    .replace(variableForm(name), "");
  // If the value is a placeholder's default, as in ${NAME:-5000}, the "$" is syntax too.
  return ONLY_SYNTAX.test(by === "default" ? restOfLine.replace("$", "") : restOfLine);
}

/** Matches the variable names that are derived from a key, such as ETCD_ELECTION_TIMEOUT_MS. */
function variableForm(name: string): RegExp {
  const words = name.replace(/^cluster-/, "").replace(/[-_]/g, "_");
  return new RegExp(
    `\\b(?:(?:etcd|redis|valkey|consul|cassandra)_)?(?:cluster_)?${words}(?:_ms)?\\b`,
    "gi",
  );
}

/**
 * The source's key with the value `text`, without the rest of their line. If only syntax lies between the two, it is
 * kept, and its quotes are completed: `": "` between them gives `"probe_interval": "2s"`.
 */
function keyAndValue({ at, entry }: Source, text: string): string {
  const between = at.file.text.slice(entry.key.end, at.start);
  const isAdjacent = ONLY_SYNTAX.test(between) && !between.includes("\n");
  if (!isAdjacent) return `${entry.key.text} ${text}`;
  const quoteOrNothing = (character = ""): string => (/["']/.test(character) ? character : "");
  const keyQuote = quoteOrNothing(between[0]);
  const valueQuote = quoteOrNothing(between.at(-1));
  return keyQuote + entry.key.text + between + text + valueQuote;
}
