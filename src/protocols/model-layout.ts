/**
 * The memory layout of a model: its fields, its messages, and the table of sizes that the host computes for the steps.
 * A `Formula` is a size that depends on the settings of a run, and an `Extent` is a formula or a constant. A "letter"
 * is a message or a timer.
 */
import { meantName } from "../shared/check.js";
import { lettersOf, lineage } from "./model.js";
import type { Letter, Members, Model, SizeSettings, State } from "./model.js";
import { NUMBERS, formulasOf, readMember, recordOf, valueOf } from "./model-types.js";
import type { Extent, Formula, Names, RecordType, Type } from "./model-types.js";

/** A memory field: an array with one value per owner, such as per node or per shard. */
export interface Column {
  readonly field: string;
  /** "Node", the name of a group, "shard", "world", "tallies" or "scratch". */
  readonly owner: string;
  readonly owners: Extent;
  readonly type: Type;
  readonly flags: readonly string[];
  /** If true, steps see the members of the record as members of the owner. */
  readonly isRow: boolean;
}

export interface Layout {
  /** Named sizes. */
  readonly sizes: Readonly<Record<string, Formula>>;
  readonly enums: Readonly<Record<string, readonly string[]>>;
  readonly types: Readonly<Record<string, Type>>;
  readonly groups: Readonly<Record<string, { readonly name: string; readonly count: Formula }>>;
  readonly columns: readonly Column[];
  readonly link: RecordType | undefined;
  readonly scratch: RecordType;
  /** The messages and timers. */
  readonly letters: readonly (Letter & { readonly type: RecordType })[];
  /**
   * All size formulas that steps read. The base model's come first, so shared steps use the same indexes in every
   * protocol.
   */
  readonly table: readonly Formula[];
}

/** Words of a message before its members: to, from, kind. Over a link the next word names the link. */
export const HEADER_WORDS = 3;

/**
 * With `measuredAs`, every timer ends with this member: the tick at which its node started. It reveals timers from
 * before a restart.
 */
export const STARTED_AT = "_startedAt";

/** Merges the entries of one name from a model and from the models that it extends. */
function mergeEntries<T>(models: readonly Model[], of: (model: Model) => Entries<T> | undefined) {
  return Object.assign({}, ...models.map(of)) as Entries<T>;
}
type Entries<T> = Readonly<Record<string, T>>;

function mapValues<A, B>(entries: Entries<A>, to: (value: A, name: string) => B): Entries<B> {
  return Object.fromEntries(Object.entries(entries).map(([name, each]) => [name, to(each, name)]));
}

function formula(key: string, of: (settings: SizeSettings) => number | undefined): Formula {
  const value = (settings: SizeSettings): number => {
    const size = of(settings);
    if (Number.isInteger(size) && size! >= 0 && size! < 2 ** 32) return size!;
    throw new Error(`the size ${key} must be a whole number from 0 to 2^32 - 1, got ${size}`);
  };
  return { key, value };
}

/** Resolves the names that the types of a model use. */
function namesOf(models: readonly Model[], parameters: readonly string[] | undefined) {
  const sizes = mapValues(
    mergeEntries(models, (each) => each.sizes),
    (of, name) => formula(name, of),
  );
  const declaredLength = (name: string): Formula => {
    if (Object.hasOwn(sizes, name)) return sizes[name]!;
    if (name === "nodes" || name === "shards") return formula(name, (settings) => settings[name]);
    // Without a list of parameters, every other name is taken to be one.
    if (parameters?.includes(name) !== false) return formula(name, (s) => s.parameters[name]);
    const known = [...parameters, ...Object.keys(sizes), "nodes"];
    throw new Error(`${name} is neither a parameter nor a size${meantName(name, known)}`);
  };
  // A group declares its size as the name of a parameter or size. The result keeps that `name`, and adds the actual
  // `count`, which is capped at `nodes` because a group consists of the first nodes.
  const groups = mapValues(
    mergeEntries(models, (each) => each.groups),
    ({ count: name }) => {
      const declaredCount = declaredLength(name);
      return {
        name,
        count: formula(`first ${name}`, (s) => Math.min(declaredCount.value(s), s.nodes)),
      };
    },
  );
  const enums = mergeEntries(models, (each) => each.enums);
  const declared = mergeEntries(models, (each) => each.types);
  const scalarTypes = [
    ...NUMBERS,
    "Node",
    "Link",
    ...(models.at(-1)!.measuredAs === "detector" ? ["Subject"] : []),
    ...Object.keys(enums),
    ...Object.keys(groups),
  ];
  // The types that are being resolved, to detect cycles.
  const resolving = new Set<string>();
  const names: Names = {
    // A name that counts a group gives the group's capped size, so that a list has one entry per actual member.
    length: (name) =>
      Object.values(groups).find((g) => g.name === name)?.count ?? declaredLength(name),
    type(name) {
      if (scalarTypes.includes(name)) return undefined;
      if (!Object.hasOwn(declared, name)) {
        const hint =
          name === "number"
            ? "; write f64, or u32 for a whole number"
            : meantName(name, [...scalarTypes, ...Object.keys(declared)]);
        throw new Error(`there is no type ${name}${hint}`);
      }
      if (resolving.has(name)) throw new Error(`${name} contains itself`);
      resolving.add(name);
      const { type } = typeOf(name, declared[name]!, names);
      resolving.delete(name);
      return type;
    },
  };
  const types = mapValues(declared, (given, name) => typeOf(name, given, names).type);
  return { names, sizes, groups, enums, types };
}

/** The type and flags of a declaration, which is either one type as text or a record of members. */
function typeOf(name: string, given: string | Members, names: Names) {
  if (typeof given !== "object") return readMember(name, given, names);
  const type = recordOf(name, given, names);
  const flags = type.slots.flatMap((slot) => slot.flags);
  return { type, flags };
}

function columnsOf(model: Model, names: Names): Column[] {
  const columns = (state: State | undefined, owner: string, owners: Extent): Column[] =>
    Object.entries(state ?? {}).map(([field, given]) => {
      const { type, flags } = typeOf(field, given, names);
      return { field, owner, owners, type, flags, isRow: typeof given !== "string" };
    });
  return [
    ...columns(model.node, "Node", names.length("nodes")),
    ...Object.entries(model.groups ?? {}).flatMap(([group, { count, members }]) =>
      columns(members, group, names.length(count)),
    ),
    ...columns(model.shard, "shard", names.length("shards")),
    ...columns(model.world, "world", 1),
    ...columns(model.firstShard, "world", 1).map((each) => {
      return { ...each, flags: [...each.flags, "byShard"] };
    }),
    ...columns(model.tallies, "tallies", names.length("shards")),
  ];
}

/**
 * The layout of a message or timer. The engine passes the first word after the header as a scalar, so a leading list,
 * set or record is shifted: it starts one word later. Over a link, the members start one word later anyway.
 * @param hasMeasuredAs whether the model has `measuredAs`, which adds STARTED_AT to its timers
 */
function letterType(letter: Letter, names: Names, hasMeasuredAs: boolean): RecordType {
  const { like, isOverLink, isTimer } = letter;
  const members =
    isTimer && hasMeasuredAs ? { ...letter.members, [STARTED_AT]: "u32" } : letter.members;
  // Lay the members out once, to learn the type of the first.
  const unshifted = recordOf(like, members, names, HEADER_WORDS + (isOverLink ? 1 : 0));
  const startsWithNumber = (unshifted.slots[0]?.type.sort ?? "number") === "number";
  // Without `measuredAs`, timers are exempt from the shift if they declare their own members (`like` is their name).
  // A timer that reuses a message's members shares that message's type in the steps, so it needs the same layout.
  const needsNoShift = startsWithNumber || (isTimer && !hasMeasuredAs && like === letter.name);
  return needsNoShift ? unshifted : recordOf(like, members, names, HEADER_WORDS + 1);
}

/**
 * @param parameters the names of the declared parameters; without them any name is accepted as a length
 * @throws Error that names the member, for a model that cannot be laid out
 */
export function layoutOf(model: Model, parameters?: readonly string[]): Layout {
  const models = lineage(model);
  const { names, sizes, groups, enums, types } = namesOf(models, parameters);
  // A model may replace a field of the model that it extends: the last declaration of a name wins.
  const declared = models.flatMap((each) => columnsOf(each, names));
  const columns = [...new Map(declared.map((column) => [column.field, column])).values()];
  const hasLinks = models.some(({ link }) => link !== undefined);
  const [links, scratch] = (["link", "scratch"] as const).map((name) => {
    const members = mergeEntries(models, (each) => each[name]);
    return recordOf(name, members, names);
  }) as [RecordType, RecordType];
  // With `measuredAs`, scratch memory is one more field. Other models get it from the engine (`scratchBytes`): steps
  // find a field by its index, and models that share steps must agree on these indexes.
  if (model.measuredAs !== undefined && scratch.slots.length > 0) {
    const owners = names.length("shards");
    columns.push({
      field: "ownScratch",
      owner: "scratch",
      owners,
      type: scratch,
      flags: ["scratch"],
      isRow: true,
    });
  }
  const letters = lettersOf(model).map((letter) => ({
    ...letter,
    type: letterType(letter, names, model.measuredAs !== undefined),
  }));
  const allTypes = [...Object.values(types), ...[...columns, ...letters].map(({ type }) => type)];
  const ownFormulas = [
    ...Object.values(sizes),
    ...Object.values(groups).map(({ count }) => count),
    ...[...allTypes, links, scratch].flatMap(formulasOf),
  ];
  // The table keeps the base model's keys at their indexes. This model's formula replaces one with the same key.
  const byKey = new Map(ownFormulas.map((each) => [each.key, each]));
  const baseFormulas = model.extends === undefined ? [] : layoutOf(model.extends).table;
  const keys = new Set([...baseFormulas, ...ownFormulas].map(({ key }) => key));
  const table = [...keys].map((key, index) => byKey.get(key) ?? baseFormulas[index]!);
  const link = hasLinks ? links : undefined;
  return { sizes, enums, types, groups, columns, link, scratch, letters, table };
}

/** Cached, because planning a trial looks up many sizes. */
const layouts = new WeakMap<Model, Layout>();

/** A named size of a model, or the bytes of one of its `types`. */
export function sizeOf(model: Model, name: string, settings: Partial<SizeSettings>): number {
  if (!layouts.has(model)) layouts.set(model, layoutOf(model));
  const { sizes, types } = layouts.get(model)!;
  const extent = sizes[name] ?? types[name]?.bytes;
  if (extent === undefined) throw new Error(`the model has no size or type named ${name}`);
  return valueOf(extent, settings as SizeSettings);
}
