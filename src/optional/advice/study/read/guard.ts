/**
 * A safety net that is independent of the parsers. It searches the raw text for key names, and stops the run unless
 * every mention outside a comment is accounted for: resolved to a value, known to have no effect (an `Excuse`), or
 * skipped with --ignore.
 */
import { statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { InputError } from "../../../../shared/errors.js";
import { isFile } from "../../../../shared/paths.js";
import { pathLabel } from "../../../../shared/text/file.js";
import { findOutsideComments } from "./comments.js";
import { CONFIG_BYTES_MAX, EXTENSIONS, TOP, type Gap, type Reading } from "./files.js";
import type { Excuse } from "./sink.js";
import { Text, type Note, type SourceFile } from "./text.js";

/** A key that the guard searches for. */
export interface Watched {
  readonly name: string;
  readonly pattern: RegExp;
  /** The option with which the user can specify the value. */
  readonly flag: string;
}

/** What a mention may omit: a key's name up to its last dot, or Redis's "cluster-" if the rest is distinctive. */
const OPTIONAL_PREFIX = /.*\.|^cluster-(?:replica-)?(?=node-|no-|message-|validity-)/;
/** One or two of "-", "_" and ".", perhaps after a backslash. */
const PUNCTUATION = String.raw`\\?[-_.]{1,2}`;
/** A colon and the white space before a nested YAML key. That space may be written with escapes, or quoted with ">". */
const YAML_NESTING = String.raw`:(?:[\s>]|\\[nt]?){1,200}`;

/** Matches a key however it is spelled: for election-timeout, also ELECTION_TIMEOUT, electionTimeout or nested YAML. */
export function spellings(name: string): RegExp {
  const words = name.replace(OPTIONAL_PREFIX, "").split(/[-_]/);
  return new RegExp(words.join(`(?:${PUNCTUATION}|${YAML_NESTING})?`), "gi");
}

/** The option that skips these lines, for error messages: "--ignore redis.conf:12". */
export const ignoreText = (at: Text, lines = [at.line]): string =>
  `--ignore ${pathLabel(at.file.path)}:${lines.join(",")}`;

/** The most lines at which the same note is shown. */
const NOTES_MAX = 3;
/** A run of base64 characters that is long enough to be encoded configuration. */
const BASE64 = /(?<![\w+/])[A-Za-z0-9+/]{24,}/g;
/** A path with the extension of a configuration file. */
const PATH = new RegExp(String.raw`(?<![\w./-])[\w./-]{1,200}\.(?:${EXTENSIONS})(?![\w./-])`, "g");
/** The most file names that `loadMentioned` looks up. */
const NAMES_MAX = 500;
/** Where `loadMentioned` also looks, relative to the mentioning file. An Ansible role has these folders. */
const NEARBY_FOLDERS = [".", "templates", "files", "../templates", "../files"];
/** How many characters on each side of a mention are searched for the rest of a variable's name. */
const VARIABLE_CHARS_MAX = 80;

/** Records which parts of the files are accounted for, and the notes about them. */
export class Ledger {
  readonly notes: Note[] = [];
  /** One byte per character of each file: 1 if the character is accounted for. */
  readonly #accounted = new Map<SourceFile, Uint8Array>();
  readonly #ignoredLines = new Map<SourceFile, Set<number>>();
  /** A `Gap` is a reference to something that could not be read. These are the ones that --ignore names by column. */
  readonly #skippedGaps = new Set<Gap>();
  readonly #accountedVariables = new Set<string>();
  /** For each note's text, the places ("FILE LINE") at which it was added. */
  readonly #noted = new Map<string, Set<string>>();

  /**
   * @param ignore the values of --ignore
   * @throws InputError if a value is malformed or does not identify one input file
   */
  constructor({ files, gaps }: Reading, ignore: readonly string[]) {
    for (const given of ignore) {
      // FILE:LINE[,LINE...][:COLUMN]
      const [, path = "", lines = "", column] =
        /^(.+?):(\d+(?:,\d+)*)(?::(\d+))?$/.exec(given) ?? [];
      const file = fileToIgnore(files, path);
      // A column that points at a gap skips only that gap. Otherwise the whole lines are skipped.
      const namedGaps =
        column === undefined ? [] : gapsAt(gaps, file, Number(lines), Number(column));
      if (namedGaps.length > 0) {
        for (const gap of namedGaps) this.#skipGap(gap);
      } else {
        for (const line of lines.split(",")) this.#skipLine(file, Number(line));
      }
    }
  }

  #skipGap(gap: Gap): void {
    this.#skippedGaps.add(gap);
    this.note("This reference is skipped because of --ignore.", gap.name);
  }

  #skipLine(file: SourceFile, line: number): void {
    this.#ignoredLines.set(file, (this.#ignoredLines.get(file) ?? new Set<number>()).add(line));
    const at = Text.of(file).slice(...file.spanOf(line));
    this.account(at);
    this.notes.push({ text: "This line is skipped because of --ignore.", at });
  }

  /** Whether --ignore skips the line of this text. */
  isIgnored(at: Text): boolean {
    return this.#ignoredLines.get(at.file)?.has(at.line) === true;
  }

  /** Whether --ignore skips the gap, by its column or with its whole line. */
  isSkipped(gap: Gap): boolean {
    return this.#skippedGaps.has(gap) || this.isIgnored(gap.name);
  }

  /** Marks a text as understood, so that `check` accepts any key name in it. */
  account({ file, start, end }: Text): void {
    if (!this.#accounted.has(file)) this.#accounted.set(file, new Uint8Array(file.text.length));
    this.#accounted.get(file)!.fill(1, start, end);
  }

  /** Marks a variable as resolved, so that other lines may read or export it without causing an error. */
  accountVariable(name: string): void {
    this.#accountedVariables.add(name);
  }

  /** Adds a note at most once per line, and for at most `NOTES_MAX` lines. */
  note(text: string, at?: Text): void {
    const places = this.#noted.get(text) ?? new Set<string>();
    if (places.size >= NOTES_MAX) return;
    const place = `${at?.file.number} ${at?.line}`;
    if (!places.has(place)) this.notes.push({ text, at });
    this.#noted.set(text, places.add(place));
  }

  /** @throws InputError for the first mention of a key whose effect is unknown */
  check(files: readonly SourceFile[], excuses: readonly Excuse[], keys: readonly Watched[]): void {
    for (const excuse of excuses) this.#accountExcuse(excuse, keys);
    for (const file of files) this.#checkFile(file, keys);
  }

  /** Accounts for the excused text. If it mentions a key and has a reason, a note tells the user. */
  #accountExcuse({ at, reason }: Excuse, keys: readonly Watched[]): void {
    this.account(at);
    const key = keys.find(({ pattern }) => at.text.search(pattern) >= 0);
    if (key === undefined || reason === undefined) return;
    const index = at.text.search(key.pattern);
    const firstCharacter = at.slice(index, index + 1);
    // Notes show no column, so use different wording if the line mentions the key twice. Blanking the first character
    // of this mention leaves only the others to match.
    const blankedLine = `${firstCharacter.lineHead} ${firstCharacter.lineTail}`;
    const isMentionedTwice = blankedLine.search(key.pattern) >= 0;
    const what = isMentionedTwice ? `Another mention of ${key.name}` : key.name;
    this.note(`${what} has no effect here: ${reason}.`, firstCharacter);
  }

  #checkFile(file: SourceFile, keys: readonly Watched[]): void {
    const decodedTexts = this.#decodeBase64(file);
    const mentions = keys.flatMap((key) => {
      const index =
        this.#firstUnaccounted(file, key) ??
        decodedTexts.find(({ text }) => text.search(key.pattern) >= 0)?.index;
      return index === undefined ? [] : [{ key, index }];
    });
    const [first] = mentions.sort((a, b) => a.index - b.index);
    if (first === undefined) return;
    const at = Text.of(file).slice(first.index);
    throw at.failure(
      `${first.key.name} is mentioned here, but hearsay cannot determine its value; ` +
        `specify it with ${first.key.flag}, or skip the line with ${ignoreText(at)}`,
    );
  }

  /** The offset of the key's first mention that is not accounted for. */
  #firstUnaccounted(file: SourceFile, { pattern }: Watched): number | undefined {
    const accounted = this.#accounted.get(file);
    for (const { index } of findOutsideComments(file, pattern)) {
      if (accounted?.[index] !== 1 && !this.#readsVariable(file.text, index)) return index;
    }
    return undefined;
  }

  /** Decodes each unaccounted base64 text, as in Kubernetes Secrets and cloud-init, and drops its comment lines. */
  #decodeBase64(file: SourceFile): { text: string; index: number }[] {
    const accounted = this.#accounted.get(file);
    return [...findOutsideComments(file, BASE64)]
      .filter(({ index }) => accounted?.[index] !== 1)
      .map(({ 0: matchedText, index }) => {
        const decoded = Buffer.from(matchedText, "base64").toString("latin1");
        return { text: decoded.replace(/^[ \t]*#.*/gm, ""), index };
      });
  }

  /** Whether the mention at `index` only reads or exports a variable that is accounted for. */
  #readsVariable(text: string, index: number): boolean {
    const before = text.slice(Math.max(0, index - VARIABLE_CHARS_MAX), index);
    const after = text.slice(index, index + VARIABLE_CHARS_MAX);
    // In $ETCD_ELECTION_TIMEOUT, the mention starts at ELECTION: `head` is "ETCD_" and `tail` is "ELECTION_TIMEOUT".
    // `head` matches only after "$" or "export". `tail` does not match before "=", so an assignment is never accepted.
    const head = /(?:\$[{(]?|export )(\w*)$/.exec(before)?.[1];
    const tail = /^\w+(?!\w|:?=)/.exec(after)?.[0];
    return head !== undefined && this.#accountedVariables.has(`${head}${tail}`);
  }
}

/**
 * The input file that has this path, or else the one whose path ends in it.
 * @throws InputError unless there is exactly one
 */
function fileToIgnore(files: readonly SourceFile[], path: string): SourceFile {
  const suffix = `/${path.replace(/^\.\//, "")}`;
  const bySuffix = files.filter((file) => `/${file.path}`.endsWith(suffix));
  const exact = bySuffix.filter((file) => file.path === path);
  const matches = exact.length > 0 ? exact : bySuffix;
  if (matches.length !== 1) {
    throw new InputError("--ignore must be FILE:LINE, where FILE is one of the input files");
  }
  return matches[0]!;
}

/** The gaps whose reference starts at this line and column, both counted from 1. */
function gapsAt(gaps: readonly Gap[], file: SourceFile, line: number, column: number): Gap[] {
  const [lineStart] = file.spanOf(line);
  const offset = lineStart + column - 1;
  return gaps.filter(({ name }) => name.file === file && name.start === offset);
}

/**
 * Loads nearby files that the input mentions in any syntax, such as an Ansible template, a Kustomize patch or an
 * argument of cat, so that the guard searches them too.
 */
export function loadMentioned(reading: Reading): void {
  const tried = new Set<string>();
  const loadedNames = new Set(reading.files.map(({ path }) => basename(path)));
  // Files loaded in this loop are appended to the list, so they are searched too.
  for (const file of reading.files) {
    const folder = dirname(file.path);
    if (!isFile(file.path)) continue;
    for (const { 0: path, index } of findOutsideComments(file, PATH)) {
      if (tried.size >= NAMES_MAX) return;
      if (tried.has(join(folder, path)) || loadedNames.has(basename(path))) continue;
      tried.add(join(folder, path));
      const found = [
        join(folder, path),
        ...NEARBY_FOLDERS.map((each) => join(folder, each, basename(path))),
      ].find((candidate) => isFile(candidate) && statSync(candidate).size <= CONFIG_BYTES_MAX);
      const name = Text.of(file).slice(index, index + path.length);
      // If loading fails, the file is reported like a missing script at the top level, outside any container.
      if (found !== undefined) reading.loadReferred(found, { ...TOP, kind: "script", name });
    }
  }
}
