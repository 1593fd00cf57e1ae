/**
 * Decides whether a gap in an operator's configuration may hide a key. A gap's `name` is the piece of the input that
 * refers to it, with its position (`file`, `line`) and its characters (`plain`). Its `kind` is one of:
 * - "config", "mounted", "include": a configuration file that a command names, a container mounts or Redis includes;
 * - "variables", "script": an env file or a shell script;
 * - "object": a Kubernetes ConfigMap or Secret;
 * - "words", "lines": an unresolved placeholder for a command's arguments or for whole lines;
 * - "syntax": a file that could not be parsed.
 */
import { basename } from "node:path";
import { InputError } from "../../../../shared/errors.js";
import type { Gap, Reading } from "./files.js";
import { ignoreText } from "./guard.js";
import { knownMounts, mountKey } from "./objects.js";
import { ASK } from "./recognize.js";
import type { Context } from "./resolver.js";
import type { Entry, SourceFile } from "./text.js";

/** Libraries of the operating system and of images. They set no key. */
const LIBRARY =
  /init-functions|init\.d\/functions|\/(?:etc\/profile|lib\/|opt\/bitnami\/scripts)|bashrc/;
/** This folder exists, and is empty, in Consul's official image. */
const EMPTY_IN_IMAGE = /^\/consul\/config\/?$/;
/** The most line numbers that an error suggests for --ignore. */
const LINES_MAX = 12;

const FOUND_ELSEWHERE =
  "This file was not found. hearsay assumes that it contains the keys found elsewhere in the input.";
const EMPTY_DIR = "This is an emptyDir. hearsay assumes that no program writes keys into it.";
const NO_VARIABLES = "This reference was not found, so its variables are ignored.";
const MISSING =
  "was not found, and may set keys; pass it as another argument or put it next to this file";
const PROBLEMS: Readonly<Partial<Record<Gap["kind"], string>>> = {
  include: "the included file was not found; put it next to this one",
  config: `this file or folder ${MISSING}`,
  mounted: `the source of this mount ${MISSING}`,
  variables: `this file ${MISSING}`,
  script: `this script ${MISSING}`,
  object:
    "this ConfigMap or Secret is not in the input, and may set keys; pass it as another argument",
  words:
    "this placeholder may hold flags; give its value with --env NAME=VALUE (VALUE may be empty)",
  lines:
    "this placeholder may hold keys; render the template, or give its value with --env NAME=VALUE",
};

/** @throws InputError for a file that could not be parsed, unless the user gives keys with --set */
export function checkSyntax({ gaps }: Reading, hasSetFlags: boolean): void {
  const { failure, name } = gaps.find(({ kind }) => kind === "syntax") ?? {};
  if (failure === undefined || hasSetFlags) return;
  const cause = /\{\{-? *(?:if|range|with) |\{%/.test(name!.file.text)
    ? "render the template first, as with helm template, or"
    : "if hearsay does not support the file's syntax,";
  throw new InputError(`${failure.message}; ${cause} add --system and --set KEY=VALUE`);
}

/**
 * @param needsVariables whether an unread variable could change a key
 * @throws InputError for the first gap that may set one of the system's keys
 */
export function checkGaps(reading: Reading, context: Context, needsVariables: boolean): void {
  const { ledger } = context;
  const gaps = reading.gaps.filter((gap) => !ledger.isSkipped(gap));
  const judge = new GapJudge(reading, context, gaps);
  const unresolved: Gap[] = [];
  for (const gap of gaps) {
    const { maySetKey, note } = judge.verdictOn(gap, needsVariables);
    if (maySetKey) unresolved.push(gap);
    if (note !== undefined) ledger.note(note, gap.name);
  }
  for (const { text, at } of reading.notes) ledger.note(text, at);
  const [first] = unresolved;
  if (first === undefined) return;
  const problem = first.failure?.message ?? PROBLEMS[first.kind];
  const ignore = ignoreFlagFor(first, unresolved);
  // `failure` makes an error with the gap's position. `ASK` says how to get the configuration from a running server.
  throw first.name.failure(
    `${problem}. If it sets no key, add ${ignore}. Otherwise ${ASK[context.family]}`,
  );
}

/** The --ignore flag to suggest for a gap. */
function ignoreFlagFor({ kind, name }: Gap, unresolved: readonly Gap[]): string {
  if (kind !== "lines") {
    // With a column, --ignore skips only this reference, and the other keys of its line are still read.
    // `lineHead` is the text before it on that line.
    const column = name.lineHead.length + 1;
    return `${ignoreText(name)}:${column}`;
  }
  const alike = unresolved.filter((gap) => gap.kind === "lines" && gap.name.file === name.file);
  const lines = [...new Set(alike.map((gap) => gap.name.line))].slice(0, LINES_MAX);
  return ignoreText(name, lines);
}

interface Verdict {
  readonly maySetKey: boolean;
  /** The assumption, if any, under which the gap cannot set a key. */
  readonly note?: string;
}

/** What a file holds: the system's keys, or environment variables. */
type Content = "keys" | "variables";

const isConfigGap = ({ kind }: Gap): boolean => kind === "config" || kind === "mounted";
const contentOf = (gap: Gap): Content => (isConfigGap(gap) ? "keys" : "variables");
const pathOf = ({ path, name }: Gap): string => path ?? name.plain;
/** Keeps the name of a Kubernetes object distinct from file names. */
const objectName = (name: string): string => `object ${name}`;
const dismissWithNote = (note: string): Verdict => ({ maySetKey: false, note });

/** Decides for each gap whether it may set a key, given the rest of the input. */
class GapJudge {
  readonly #context: Context;
  /** The Kubernetes mounts whose content is known, because it is in the input or is an emptyDir. */
  readonly #knownMounts: ReturnType<typeof knownMounts>;
  readonly #systemdFiles: ReadonlySet<SourceFile>;
  readonly #lacksEnvFile: boolean;
  /** The files that refer to a missing configuration or env file. They cannot themselves stand in for one. */
  readonly #referringFiles: ReadonlySet<SourceFile>;
  /** The names of the files and Kubernetes objects in the input. A gap with such a name is not missing. */
  readonly #providedNames: ReadonlySet<string>;
  /** The paths of the missing files whose content is assumed to be in the input under another name. */
  readonly #foundElsewhere: Readonly<Record<Content, ReadonlySet<string>>>;

  /** @param unskippedGaps the gaps that --ignore does not skip */
  constructor({ parsed, gaps, entries }: Reading, context: Context, unskippedGaps: readonly Gap[]) {
    const files = [...parsed];
    this.#context = context;
    this.#knownMounts = knownMounts(gaps.some(isConfigGap) ? entries : []);
    this.#systemdFiles = new Set(files.filter(({ text }) => /^ExecStart=/m.test(text)));
    this.#lacksEnvFile = gaps.some(({ kind }) => kind === "variables");
    const fileGaps = gaps.filter((gap) => isConfigGap(gap) || gap.kind === "variables");
    this.#referringFiles = new Set(fileGaps.map(({ name }) => name.file));
    this.#providedNames = this.#namesIn(files, entries);
    this.#foundElsewhere = this.#matchSpareTexts(unskippedGaps);
  }

  /** @param needsVariables whether an unread variable could change a key */
  verdictOn(gap: Gap, needsVariables: boolean): Verdict {
    const { kind } = gap;
    if (kind === "syntax")
      return dismissWithNote("This file could not be parsed, and was only searched for key names.");
    if (kind === "lines" || kind === "words") return { maySetKey: this.#mayHoldKeys(gap) };
    if (!this.#isMissing(gap)) return { maySetKey: false };
    if (kind === "include") return { maySetKey: true };
    if (isConfigGap(gap)) return this.#verdictOnMissingConfig(gap);
    // What remains can only set variables: an env file, a script or an object.
    if (kind !== "object" && this.#foundElsewhere.variables.has(pathOf(gap)))
      return dismissWithNote(FOUND_ELSEWHERE);
    return needsVariables ? { maySetKey: true } : dismissWithNote(NO_VARIABLES);
  }

  #verdictOnMissingConfig(gap: Gap): Verdict {
    const { kind, member: containerId } = gap;
    const path = pathOf(gap);
    // An "emptyDir" volume starts empty. An "objects" volume holds ConfigMaps or Secrets.
    const mount = this.#knownMounts.get(mountKey(containerId, path));
    if (mount === "emptyDir") return dismissWithNote(EMPTY_DIR);
    if (mount === "objects") return { maySetKey: false };
    if (this.#foundElsewhere.keys.has(path)) return dismissWithNote(FOUND_ELSEWHERE);
    // The id 0 stands for no container.
    const isInContainer = containerId !== 0;
    const isEmptyInImage = kind === "config" && isInContainer && EMPTY_IN_IMAGE.test(path);
    return { maySetKey: !isEmptyInImage };
  }

  /** Whether a placeholder reaches a server, and has neither a definition nor a default (`variables.knows`). */
  #mayHoldKeys(gap: Gap): boolean {
    const { servers, variables } = this.#context;
    const { file, plain: placeholder } = gap.name;
    // For systemd, a variable that is not set is empty. But a missing env file could set it.
    const expandsToNothing =
      this.#systemdFiles.has(file) && placeholder.startsWith("$") && !this.#lacksEnvFile;
    // Lines reach a server if their file mentions the system, and words do if their command starts a server.
    const reachesServer =
      gap.kind === "lines" ? servers.isNamedIn(file) : servers.starts(gap) && !expandsToNothing;
    return reachesServer && !variables.knows(gap.name, gap);
  }

  /** Whether a server reads this file or Kubernetes object, but the input contains nothing with that name. */
  #isMissing(gap: Gap): boolean {
    const { kind } = gap;
    const path = pathOf(gap);
    const isLibrary = kind === "script" && LIBRARY.test(path);
    if (!this.#isReadByServer(gap) || isLibrary) return false;
    return !this.#providedNames.has(kind === "object" ? objectName(path) : basename(path));
  }

  #isReadByServer(gap: Gap): boolean {
    const { servers } = this.#context;
    if (gap.kind === "include") return true;
    // A configuration file counts only if its command or container is known to be the system's.
    if (isConfigGap(gap)) return servers.owns(gap);
    // Variables count unless their container or systemd service is known to run another program.
    const { file } = gap.name;
    // A service that does not mention the system counts as another program, unless the input has no key of the system.
    const isOtherService =
      this.#systemdFiles.has(file) && !servers.isNamedIn(file) && this.#systemEntries.length > 0;
    return !servers.isForeign(gap) && !isOtherService;
  }

  /** The names of the input's files, of its Kubernetes objects, and of the files within those objects. */
  #namesIn(files: readonly SourceFile[], entries: readonly Entry[]): Set<string> {
    const names = new Set<string>();
    for (const file of files) if (!this.#referringFiles.has(file)) names.add(basename(file.path));
    for (const entry of entries) {
      if (this.#isInUnusedObject(entry)) continue;
      const { name, path, value } = entry;
      const parentField = path.at(-2);
      if (name === "metadata.name") names.add(objectName(value.plain));
      else if (parentField === "data" || parentField === "stringData") names.add(path.name);
    }
    return names;
  }

  /**
   * A missing file may be in the input under another name. So each "spare text", which has keys or variables of the
   * system but belongs to no server's command, stands in for one missing file. They are matched only by count.
   * @returns the paths of the missing files that got a spare text
   */
  #matchSpareTexts(gaps: readonly Gap[]): Record<Content, Set<string>> {
    const spareCount = this.#countSpareTexts();
    const matched = { keys: new Set<string>(), variables: new Set<string>() };
    for (const gap of gaps) {
      const canBeMatched = isConfigGap(gap) || gap.kind === "variables" || gap.kind === "script";
      if (!canBeMatched || !this.#isMissing(gap)) continue;
      const content = contentOf(gap);
      if (matched[content].size < spareCount[content]) matched[content].add(pathOf(gap));
    }
    return matched;
  }

  #countSpareTexts(): Record<Content, number> {
    const { servers, system } = this.#context;
    const withKeys = new Set<string>();
    const withVariables = new Set<string>();
    for (const entry of this.#systemEntries) {
      if (this.#isInUnusedObject(entry) || servers.commandOf(entry) !== undefined) continue;
      const { origin, key, unit, syntax, name } = entry;
      // Pasted redis-cli output can stand in for a file only if it shows a simulated key.
      const isPasted = syntax === "paste";
      if (isPasted && !(name in system.keys)) continue;
      // A file may hold several texts, each with its own `unit` id. All the replies pasted into a file count as one.
      const textId = `${key.file.number} ${isPasted ? 0 : unit}`;
      if (origin === "file") withKeys.add(textId);
      if (origin === "env" && !this.#referringFiles.has(key.file)) withVariables.add(textId);
    }
    return { keys: withKeys.size, variables: withVariables.size };
  }

  /** The entries (names with their values) whose keys only this system has. */
  get #systemEntries(): readonly Entry[] {
    return this.#context.servers.marks;
  }

  /** Whether the entry is in a ConfigMap or Secret that no server refers to. */
  #isInUnusedObject({ document }: Entry): boolean {
    return this.#context.unreferenced.has(document);
  }
}
