/**
 * A safety net that is independent of the parsers. It searches the raw text for key names, and stops the run unless
 * every mention outside a comment is accounted for: resolved to a value, known to have no effect (an `Excuse`), or
 * skipped with --ignore.
 */
import { statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { InputError } from "../../shared/errors.js";
import { isFile } from "../../shared/paths.js";
import { pathLabel } from "../../shared/text/file.js";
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

/** Matches a name's words in any letter case, joined by punctuation, by nothing, or by YAML nesting. */
export function spellings(name: string): RegExp {
  // Drop the block, and Redis's "cluster-" prefix where the rest of the name is distinctive.
  const words = name
    .replace(/.*\.|^cluster-(?:replica-)?(?=node-|no-|message-|validity-)/, "")
    .split(/[-_]/);
  return new RegExp(words.join(String.raw`(?:\\?[-_.]{1,2}|:(?:[\s>]|\\[nt]?){1,200})?`), "gi");
}

export const ignoreText = (at: Text, lines = [at.line]): string =>
  `--ignore ${pathLabel(at.file.path)}:${lines.join(",")}`;

const NOTES_MAX = 3;
const BASE64 = /(?<![\w+/])[A-Za-z0-9+/]{24,}/g;
const PATH = new RegExp(String.raw`(?<![\w./-])[\w./-]{1,200}\.(?:${EXTENSIONS})(?![\w./-])`, "g");
/** The most file names that `loadMentioned` looks up. */
const NAMES_MAX = 500;

/** Records which parts of the files are accounted for, and the notes about them. */
export class Ledger {
  readonly notes: Note[] = [];
  /** One byte per character of each file: 1 if the character is accounted for. */
  readonly #accounted = new Map<SourceFile, Uint8Array>();
  readonly #ignoredLines = new Map<SourceFile, Set<number>>();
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
      const matchingFiles = files.filter((file) =>
        `/${file.path}`.endsWith(`/${path.replace(/^\.\//, "")}`),
      );
      const exact = matchingFiles.filter((file) => file.path === path);
      const [file, other] = exact.length > 0 ? exact : matchingFiles;
      if (file === undefined || other !== undefined) {
        throw new InputError("--ignore must be FILE:LINE, where FILE is one of the input files");
      }
      // With a column, --ignore names one reference. Without one, `start` is NaN and matches none.
      const start = file.spanOf(Number(lines))[0] + Number(column) - 1;
      const namedGaps = gaps.filter(({ name }) => name.file === file && name.start === start);
      for (const gap of namedGaps) {
        this.#skippedGaps.add(gap);
        this.note("This reference is skipped because of --ignore.", gap.name);
      }
      for (const line of namedGaps.length > 0 ? [] : lines.split(",").map(Number)) {
        this.#ignoredLines.set(file, (this.#ignoredLines.get(file) ?? new Set<number>()).add(line));
        const at = Text.of(file).slice(...file.spanOf(line));
        this.account(at);
        this.notes.push({ text: "This line is skipped because of --ignore.", at });
      }
    }
  }

  isIgnored(at: Text): boolean {
    return this.#ignoredLines.get(at.file)?.has(at.line) === true;
  }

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
    for (const { at, reason } of excuses) {
      this.account(at);
      const key = keys.find(({ pattern }) => at.text.search(pattern) >= 0);
      if (key === undefined || reason === undefined) continue;
      const index = at.text.search(key.pattern);
      const name = at.slice(index, index + 1);
      // Notes show no column, so use different wording if the same line mentions the key again.
      const isMentionedTwice = `${name.lineHead} ${name.lineTail}`.search(key.pattern) >= 0;
      const what = isMentionedTwice ? `Another mention of ${key.name}` : key.name;
      this.note(`${what} has no effect here: ${reason}.`, name);
    }
    for (const file of files) {
      const encoded = this.#encodedIn(file);
      const mentions = keys.flatMap((key) => {
        const index =
          this.#firstUnaccounted(file, key) ??
          encoded.find(({ text }) => text.search(key.pattern) >= 0)?.index;
        return index === undefined ? [] : [{ key, index }];
      });
      const [first] = mentions.sort((a, b) => a.index - b.index);
      if (first === undefined) continue;
      const at = Text.of(file).slice(first.index);
      throw at.failure(
        `${first.key.name} is mentioned here, but hearsay cannot determine its value; ` +
          `specify it with ${first.key.flag}, or skip the line with ${ignoreText(at)}`,
      );
    }
  }

  /** The offset of the key's first mention that is not accounted for. */
  #firstUnaccounted(file: SourceFile, { pattern }: Watched): number | undefined {
    const accounted = this.#accounted.get(file);
    for (const { index } of findOutsideComments(file, pattern)) {
      if (accounted?.[index] !== 1 && !this.#readsVariable(file.text, index)) return index;
    }
    return undefined;
  }

  /** Decodes the base64 text in a file, as used by Kubernetes Secrets and cloud-init. */
  #encodedIn(file: SourceFile): { text: string; index: number }[] {
    const accounted = this.#accounted.get(file);
    return [...findOutsideComments(file, BASE64)]
      .filter(({ index }) => accounted?.[index] !== 1)
      .map(({ 0: run, index }) => {
        const decoded = Buffer.from(run, "base64").toString("latin1");
        return { text: decoded.replace(/^[ \t]*#.*/gm, ""), index };
      });
  }

  /** Whether the mention at `index` only reads or exports a variable that is accounted for. */
  #readsVariable(text: string, index: number): boolean {
    // The mention may start inside the variable's name: `head` is the part of the name before it, `tail` the rest.
    // There is no head without a leading "$" or "export", and no tail in an assignment.
    const head = /(?:\$[{(]?|export )(\w*)$/.exec(text.slice(Math.max(0, index - 80), index))?.[1];
    const tail = /^\w+(?!\w|:?=)/.exec(text.slice(index, index + 80))?.[0];
    return head !== undefined && this.#accountedVariables.has(`${head}${tail}`);
  }
}

/**
 * Loads nearby files that the input mentions in any syntax, such as an Ansible template, a Kustomize patch or an
 * argument of cat, so that the guard searches them too.
 */
export function loadMentioned(reading: Reading): void {
  const tried = new Set<string>();
  const read = new Set(reading.files.map(({ path }) => basename(path)));
  // Files loaded in this loop are appended to the list, so they are searched too.
  for (const file of reading.files) {
    const folder = dirname(file.path);
    if (!isFile(file.path)) continue;
    for (const { 0: path, index } of findOutsideComments(file, PATH)) {
      if (tried.size >= NAMES_MAX) return;
      if (tried.has(join(folder, path)) || read.has(basename(path))) continue;
      tried.add(join(folder, path));
      const subfolders = [".", "templates", "files", "../templates", "../files"];
      const found = [
        join(folder, path),
        ...subfolders.map((each) => join(folder, each, basename(path))),
      ].find((candidate) => isFile(candidate) && statSync(candidate).size <= CONFIG_BYTES_MAX);
      const name = Text.of(file).slice(index, index + path.length);
      if (found !== undefined) reading.loadReferred(found, { ...TOP, kind: "script", name });
    }
  }
}
