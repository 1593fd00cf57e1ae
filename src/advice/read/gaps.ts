/**
 * Decides whether a gap in the input may hide a key. A gap is a missing file, an unresolved placeholder or an unknown
 * syntax.
 */
import { basename } from "node:path";
import { InputError } from "../../shared/errors.js";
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
    "this placeholder may hold flags; give its value with --env NAME=VALUE, which may be empty",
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
  const alike = unresolved.filter(
    ({ kind, name }) => kind === first.kind && name.file === first.name.file,
  );
  const lines = [...new Set(alike.map(({ name }) => name.line))].slice(0, LINES_MAX);
  // For placeholders that stand for whole lines, suggest skipping those lines. For any other gap, suggest its column:
  // --ignore then skips only the reference, and the other keys of its line are still read.
  const column = first.name.lineHead.length + 1;
  const ignore =
    first.kind === "lines" ? ignoreText(first.name, lines) : `${ignoreText(first.name)}:${column}`;
  const problem = first.failure?.message ?? PROBLEMS[first.kind];
  throw first.name.failure(
    `${problem}. If it sets no key, add ${ignore}. Otherwise ${ASK[context.family]}`,
  );
}

const isFileGap = ({ kind }: Gap): boolean => kind === "config" || kind === "mounted";
const pathOf = ({ path, name }: Gap): string => path ?? name.plain;
const dismissWithNote = (note: string) => ({ maySetKey: false, note });

/** Decides for each gap whether it may set a key, given the rest of the input. */
class GapJudge {
  readonly #context: Context;
  /** Names of the files and objects in the input, also of files within a ConfigMap. */
  readonly #provided = new Set<string>();
  /** The missing configuration and env files whose content is assumed to appear elsewhere in the input. */
  readonly #foundElsewhere = { file: new Set<string>(), env: new Set<string>() };
  readonly #mounts: ReturnType<typeof knownMounts>;
  /** Whether an env file is missing. */
  readonly #lacksVariables: boolean;
  /** The systemd unit files. */
  readonly #systemdUnits: ReadonlySet<SourceFile>;

  /**
   * Works out which missing files the input makes up for: by a file of the same name (`#provided`), or by a spare
   * configuration text under any name (`#foundElsewhere`).
   * @param unskippedGaps the gaps that --ignore does not skip
   */
  constructor({ parsed, gaps, entries }: Reading, context: Context, unskippedGaps: readonly Gap[]) {
    this.#context = context;
    this.#mounts = knownMounts(gaps.some(isFileGap) ? entries : []);
    const files = [...parsed];
    // 1. Collect the names that the input provides: files, Kubernetes objects, and the files within those objects.
    // A file that refers to a missing file (`referring`) cannot itself stand in for it.
    const referring = new Set(
      gaps.flatMap(({ kind, name }) => (/config|mounted|variables/.test(kind) ? [name.file] : [])),
    );
    for (const file of files) if (!referring.has(file)) this.#provided.add(basename(file.path));
    // `unreferenced` holds the ids of the manifests that no server refers to.
    const reachesServer = ({ document }: Entry): boolean => !context.unreferenced.has(document);
    for (const { name, path, value } of entries.filter(reachesServer)) {
      if (name === "metadata.name") this.#provided.add(`object ${value.plain}`);
      else if (/^(?:data|stringData)$/.test(path.at(-2) ?? "")) this.#provided.add(path.name);
    }
    // 2. Collect the spare texts: those with keys ("file") or variables ("env") that no server's command claims.
    const unclaimed = { file: new Set<string>(), env: new Set<string>() };
    const isUnclaimed = (entry: Entry): boolean =>
      reachesServer(entry) && context.servers.commandOf(entry) === undefined;
    // `servers.marks` are the entries whose keys are unique to this system.
    for (const { origin, key, unit, syntax, name } of context.servers.marks.filter(isUnclaimed)) {
      // Only redis-cli output that shows a key can substitute for a missing file.
      if (syntax === "paste" && !(name in context.system.keys)) continue;
      // Each redis-cli reply has its own `unit` id, but a whole paste counts as one text.
      const textId = `${key.file.number} ${syntax === "paste" ? 0 : unit}`;
      if (origin === "file") unclaimed.file.add(textId);
      if (origin === "env" && !referring.has(key.file)) unclaimed.env.add(textId);
    }
    // 3. Note two facts for the systemd rules in `#isMissing` and `#mayHoldKeys`. Step 4 already needs the first.
    this.#systemdUnits = new Set(files.filter(({ text }) => /^ExecStart=/m.test(text)));
    this.#lacksVariables = gaps.some(({ kind }) => kind === "variables");
    // 4. A missing file may be in the input under another name, so let each spare text stand in for one missing file.
    // They are matched only by count, until the spare texts are used up.
    for (const gap of unskippedGaps.filter(({ kind }) =>
      /config|mounted|variables|script/.test(kind),
    )) {
      const origin = isFileGap(gap) ? "file" : "env";
      const hasSpareText = this.#foundElsewhere[origin].size < unclaimed[origin].size;
      if (this.#isMissing(gap) && hasSpareText) this.#foundElsewhere[origin].add(pathOf(gap));
    }
  }

  /** If the gap cannot set a key, `note` states any assumption made in dismissing it. */
  verdictOn(gap: Gap, needsVariables: boolean): { maySetKey: boolean; note?: string } {
    const { kind, member } = gap;
    if (kind === "syntax")
      return dismissWithNote("This file could not be parsed, and was only searched for key names.");
    if (kind === "lines" || kind === "words") return { maySetKey: this.#mayHoldKeys(gap) };
    if (!this.#isMissing(gap)) return { maySetKey: false };
    if (kind === "include") return { maySetKey: true };
    const mount = isFileGap(gap) ? this.#mounts.get(mountKey(member, pathOf(gap))) : undefined;
    if (mount !== undefined)
      return mount === "emptyDir" ? dismissWithNote(EMPTY_DIR) : { maySetKey: false };
    if (kind !== "object" && this.#foundElsewhere[isFileGap(gap) ? "file" : "env"].has(pathOf(gap)))
      return dismissWithNote(FOUND_ELSEWHERE);
    if (isFileGap(gap)) {
      const isEmptyInImage = kind === "config" && member !== 0 && EMPTY_IN_IMAGE.test(pathOf(gap));
      return { maySetKey: !isEmptyInImage };
    }
    return needsVariables ? { maySetKey: true } : dismissWithNote(NO_VARIABLES);
  }

  /** Whether a placeholder without a value reaches a server. */
  #mayHoldKeys(gap: Gap): boolean {
    const { servers, variables } = this.#context;
    const { file, plain } = gap.name;
    // For systemd, a variable that is not set is empty.
    const isEmpty = this.#systemdUnits.has(file) && plain.startsWith("$") && !this.#lacksVariables;
    const reachesServer =
      gap.kind === "lines" ? servers.isNamedIn(file) : servers.starts(gap) && !isEmpty;
    return reachesServer && !variables.knows(gap.name, gap);
  }

  /** Whether a server reads this file or Kubernetes object, but the input contains nothing with that name. */
  #isMissing(gap: Gap): boolean {
    const { servers } = this.#context;
    const { kind, name } = gap;
    const path = pathOf(gap);
    const isOtherSystemdUnit =
      this.#systemdUnits.has(name.file) &&
      !servers.isNamedIn(name.file) &&
      servers.marks.length > 0;
    const belongsToServer = isFileGap(gap)
      ? servers.owns(gap)
      : !servers.isForeign(gap) && !isOtherSystemdUnit;
    const isReadByServer = kind === "include" || belongsToServer;
    const isLibrary = kind === "script" && LIBRARY.test(path);
    if (!isReadByServer || isLibrary) return false;
    return !this.#provided.has(kind === "object" ? `object ${path}` : basename(path));
  }
}
