/**
 * Parses and builds playground addresses: URL fragments such as `consul-lan&nodes=500&crash=17@10s` that encode
 * the arguments of `hearsay run`. Values are validated by the command's own parsers, not here.
 * Four keys are not flags: `vs` (the pinned run, see changesTo), `at`, `v` (version) and `digest`.
 */
import { shellWord } from "../../shared/shell.js";
import { formatCount } from "../../shared/units.js";

/** A flag without its dashes, and its value; "" for a flag that takes none. */
export type Flag = readonly [name: string, value: string];

/** One run. */
export interface Command {
  /** A protocol, a preset of a system or a built-in scenario; "" in an empty address. */
  readonly name: string;
  readonly flags: readonly Flag[];
}

export interface Address extends Command {
  /** The run that this one is compared with. */
  readonly pinned?: Command | undefined;
  /** The moment at which the picture opens: "12s", or a number of rounds. */
  readonly at?: string | undefined;
  /** Version of hearsay that made the link, and the digest of its first trial. */
  readonly version?: string | undefined;
  readonly digest?: string | undefined;
}

/** The flag that selects one run of a built-in scenario that has several. The command line runs all of them. */
export const PART = "scenario";
/** Flags of `run` that change no result, and whether each takes a value. An address leaves them out. */
const TERMINAL_ONLY_FLAGS: Readonly<Record<string, boolean>> = {
  out: true,
  link: true,
  workers: true,
  json: false,
  quiet: false,
  strict: false,
  log: false,
  microscope: false,
  "no-report": false,
  "no-observe": false,
};

/** Parsing is quadratic in the number of parts, so the length is capped. This allows about 400 crashes. */
const ADDRESS_MAX = 8000;

/** The message for an address that is too long to be read; undefined for any other. */
export function lengthError({ length }: string): string | undefined {
  if (length <= ADDRESS_MAX) return undefined;
  return `the URL can have at most ${formatCount(ADDRESS_MAX)} characters after the #, got ${formatCount(length)}`;
}

/** @param text what follows the #; see lengthError */
export function parseAddress(text: string): Address {
  const [name = "", ...parts] = text.split("&").map(decodePart);
  const pairs = parts.filter((part) => part !== "").map(splitFlag);
  const lastValue = (key: string): string | undefined =>
    pairs.findLast(([each]) => each === key)?.[1];
  const flags = pairs.filter(([key]) => !["vs", "at", "v", "digest"].includes(key));
  const changes = pairs.filter(([key]) => key === "vs").map(([, change]) => change);
  const pinned = changes.length === 0 ? undefined : applyChanges({ name, flags }, changes);
  return {
    name,
    flags,
    pinned,
    at: lastValue("at"),
    version: lastValue("v"),
    digest: lastValue("digest"),
  };
}

export function addressText(address: Address): string {
  const { name, flags, pinned, at, version, digest } = address;
  const linkFields = Object.entries({ at, v: version, digest }).filter(
    ([, value]) => value !== undefined,
  );
  const changes = pinned === undefined ? [] : changesTo(address, pinned);
  return [name, ...flags.map(joinFlag), ...changes.map((change) => `vs=${change}`)]
    .concat(linkFields.map(([key, value]) => `${key}=${value}`))
    .map(encodePart)
    .join("&");
}

/** @param args the arguments after `hearsay run` */
export function commandOf(args: readonly string[]): Command {
  const flags: Flag[] = [];
  let name = "";
  for (let at = 0; at < args.length; at++) {
    // Expand the short flag -o to --out.
    const word = args[at]!.replace(/^-o(.*)/, (_, rest) => (rest ? `--out=${rest}` : "--out"));
    if (!word.startsWith("--")) name ||= word;
    if (!word.startsWith("--") || word === "--") continue;
    const [key, value] = splitFlag(word.slice(2));
    // A flag that is not in the table takes the next word as its value, unless that word is a flag.
    const takesNext =
      !word.includes("=") && (TERMINAL_ONLY_FLAGS[key] ?? !args[at + 1]?.startsWith("--"));
    const flag = [key, takesNext ? (args[++at] ?? "") : value] as const;
    if (!Object.hasOwn(TERMINAL_ONLY_FLAGS, key)) flags.push(flag);
  }
  return { name, flags };
}

/** The command line that gives the same digest. */
export function commandLine({ name, flags }: Command): string {
  const words = flags
    .filter(([key]) => key !== PART)
    .flatMap(([key, value]) => (value === "" ? [`--${key}`] : [`--${key}`, value]));
  return ["hearsay", "run", name, ...words].map((word) => shellWord(word, "linux")).join(" ");
}

/** What a flag sets: "nodes", or "set=fanout" for a parameter. */
function keyOf([name, value]: Flag): string {
  return name === "set" ? `set=${splitFlag(value)[0]}` : name;
}

/** @param key "nodes", "set=fanout" */
export function valuesOf({ flags }: Command, key: string): string[] {
  return flags
    .filter((flag) => keyOf(flag) === key)
    .map(([name, value]) => (name === "set" ? splitFlag(value)[1] : value));
}

/** A copy of the command with one key's values replaced. An empty list restores the default. */
export function withValues(command: Command, key: string, values: readonly string[]): Command {
  const place = command.flags.findIndex((flag) => keyOf(flag) === key);
  const others = command.flags.filter((flag) => keyOf(flag) !== key);
  const added = values.map((value) => splitFlag(`${key}=${value}`));
  const flags = others.toSpliced(place < 0 ? others.length : place, 0, ...added);
  return { name: command.name, flags };
}

/**
 * Encodes how the pinned (comparison) run differs from the command, one entry per `vs=` in the address: its name,
 * a changed flag such as "loss=0.1", or "crash=" for a flag that it does not have.
 */
function changesTo(command: Command, pinned: Command): string[] {
  const keys = new Set([...command.flags, ...pinned.flags].map(keyOf));
  const changes = [...keys].flatMap((key) => {
    const values = valuesOf(pinned, key);
    if (values.join("&") === valuesOf(command, key).join("&")) return [];
    return (values.length === 0 ? [""] : values).map((value) => `${key}=${value}`);
  });
  return pinned.name === command.name && changes.length > 0 ? changes : [pinned.name, ...changes];
}

/** The inverse of `changesTo`: rebuilds the pinned run. */
function applyChanges(command: Command, changes: readonly string[]): Command {
  const name = changes.findLast((change) => /^[^=]+$/.test(change)) ?? command.name;
  const given = { name, flags: changes.filter((change) => change.includes("=")).map(splitFlag) };
  let result: Command = { name, flags: command.flags };
  for (const key of new Set(given.flags.map(keyOf))) {
    const values = valuesOf(given, key).filter((value) => value !== "");
    result = withValues(result, key, values);
  }
  return result;
}

function splitFlag(text: string): Flag {
  const at = text.indexOf("=");
  return at < 0 ? [text, ""] : [text.slice(0, at), text.slice(at + 1)];
}

function joinFlag([name, value]: Flag): string {
  return value === "" ? name : `${name}=${value}`;
}

/** Characters that are allowed in a URL fragment are not escaped. */
function encodePart(text: string): string {
  return encodeURIComponent(text).replace(/%(40|3A|3D|2C|2F)/g, decodeURIComponent);
}

/** People type `crash=10%@5s`, so a % that begins no escape stands for itself. */
function decodePart(text: string): string {
  return text.replace(/(%[\da-f]{2})+/gi, (escapes) => {
    try {
      return decodeURIComponent(escapes);
    } catch {
      return escapes;
    }
  });
}
