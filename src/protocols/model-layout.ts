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
  /**
   * What each value belongs to: "Node", the name of a group of nodes, "shard", or "world" for state that exists once.
   * "tallies" (counters) and "scratch" (temporary memory) also have one value per shard.
   */
  readonly owner: string;
  /** The number of values in the array. */
  readonly owners: Extent;
  readonly type: Type;
  /** The flags of the declared type, such as "durable", and "byShard" for world state that only one shard writes. */
  readonly flags: readonly string[];
  /** If true, the field was declared as a record, `row: { a: "u32" }`. Steps read `node.a`, not `node.row.a`. */
  readonly isRow: boolean;
}

/** A group consists of the first `count` nodes. */
interface Group {
  /** The name of the parameter or size that gives the number of its nodes. */
  readonly name: string;
  /** That number, capped at the number of nodes. */
  readonly count: Formula;
}

export interface Layout {
  /** Named sizes. */
  readonly sizes: Readonly<Record<string, Formula>>;
  readonly enums: Readonly<Record<string, readonly string[]>>;
  readonly types: Readonly<Record<string, Type>>;
  readonly groups: Readonly<Record<string, Group>>;
  readonly columns: readonly Column[];
  /** The state of each end of a link, if the model declares any. */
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
 * A hidden last member of a timer: the tick at which its node started. It reveals timers from before a restart. Only
 * models that use hearsay's standard measures (they declare `measuredAs`) have it.
 */
export const STARTED_AT = "_startedAt";

type Entries<T> = Readonly<Record<string, T>>;

/**
 * @param parameters the names of the declared parameters; without them any name is accepted as a length
 * @throws Error that names the member, for a model that cannot be laid out
 */
export function layoutOf(model: Model, parameters?: readonly string[]): Layout {
  const models = lineage(model);
  const hasMeasuredAs = model.measuredAs !== undefined;
  const sizes = mapValues(
    mergeEntries(models, (each) => each.sizes),
    (of, name) => formula(name, of),
  );
  const groups = groupsOf(models, sizes, parameters);
  const enums = mergeEntries(models, (each) => each.enums);
  const declaredTypes = mergeEntries(models, (each) => each.types);
  const scalarTypes = [
    ...NUMBERS,
    "Node",
    "Link",
    ...(model.measuredAs === "detector" ? ["Subject"] : []),
    ...Object.keys(enums),
    ...Object.keys(groups),
  ];
  const names = nameResolver(scalarTypes, declaredTypes, (name) => {
    // A name that counts a group gives the group's capped size, so that a list has one entry per node of the group.
    const group = Object.values(groups).find((each) => each.name === name);
    return group?.count ?? namedFormula(name, sizes, parameters);
  });
  const types = mapValues(declaredTypes, (given, name) => typeOf(name, given, names).type);

  // A model may replace a field of the model that it extends: the last declaration of a name wins.
  const declaredColumns = models.flatMap((each) => columnsOf(each, names));
  const columns = [...new Map(declaredColumns.map((column) => [column.field, column])).values()];
  const linkMembers = mergeEntries(models, (each) => each.link);
  const linkType = recordOf("link", linkMembers, names);
  const scratchMembers = mergeEntries(models, (each) => each.scratch);
  const scratch = recordOf("scratch", scratchMembers, names);
  if (hasMeasuredAs && scratch.slots.length > 0) columns.push(scratchColumn(scratch, names));
  const letters = lettersOf(model).map((letter) => ({
    ...letter,
    type: letterType(letter, names, hasMeasuredAs),
  }));

  const allTypes = [...Object.values(types), ...[...columns, ...letters].map(({ type }) => type)];
  const table = sizeTable(model, [
    ...Object.values(sizes),
    ...Object.values(groups).map(({ count }) => count),
    ...[...allTypes, linkType, scratch].flatMap(formulasOf),
  ]);
  const link = models.some((each) => each.link !== undefined) ? linkType : undefined;
  return { sizes, enums, types, groups, columns, link, scratch, letters, table };
}

/** Merges one section, such as `sizes`, of a model and of the models that it extends. Later models win. */
function mergeEntries<T>(models: readonly Model[], of: (model: Model) => Entries<T> | undefined) {
  return Object.assign({}, ...models.map(of)) as Entries<T>;
}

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

/** The formula that a name stands for: one of the model's sizes, the number of nodes or shards, or a parameter. */
function namedFormula(
  name: string,
  sizes: Entries<Formula>,
  parameters: readonly string[] | undefined,
): Formula {
  if (Object.hasOwn(sizes, name)) return sizes[name]!;
  if (name === "nodes" || name === "shards") return formula(name, (settings) => settings[name]);
  if (parameters === undefined || parameters.includes(name)) {
    return formula(name, (settings) => settings.parameters[name]);
  }
  const known = [...parameters, ...Object.keys(sizes), "nodes"];
  throw new Error(`${name} is neither a parameter nor a size${meantName(name, known)}`);
}

function groupsOf(
  models: readonly Model[],
  sizes: Entries<Formula>,
  parameters: readonly string[] | undefined,
): Entries<Group> {
  const declaredGroups = mergeEntries(models, (each) => each.groups);
  return mapValues(declaredGroups, (declared) => {
    const name = declared.count;
    const uncapped = namedFormula(name, sizes, parameters);
    const count = formula(`first ${name}`, (settings) =>
      Math.min(uncapped.value(settings), settings.nodes),
    );
    return { name, count };
  });
}

/** Resolves the names in a type such as "Entry[size]". A scalar type resolves to undefined: it has no definition. */
function nameResolver(
  scalarTypes: readonly string[],
  declared: State,
  length: Names["length"],
): Names {
  // The types that are being resolved, to detect cycles.
  const resolving = new Set<string>();
  const names: Names = {
    length,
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
  return names;
}

/** The type and flags of a declaration, which is either one type as text or a record of members. */
function typeOf(name: string, given: string | Members, names: Names) {
  if (typeof given !== "object") return readMember(name, given, names);
  const type = recordOf(name, given, names);
  const flags = type.slots.flatMap((slot) => slot.flags);
  return { type, flags };
}

function columnsOf(model: Model, names: Names): Column[] {
  const columns = (state: State | undefined, owner: string, count: Extent): Column[] =>
    Object.entries(state ?? {}).map(([field, given]) => {
      const { type, flags } = typeOf(field, given, names);
      return { field, owner, owners: count, type, flags, isRow: typeof given !== "string" };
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
 * Scratch memory as one more field, for a model with `measuredAs`. A model without it gets its scratch memory from the
 * engine, and must not have an extra field: it may share steps with other models, and those find a field by its index.
 */
function scratchColumn(scratch: RecordType, names: Names): Column {
  return {
    field: "ownScratch",
    owner: "scratch",
    owners: names.length("shards"),
    type: scratch,
    flags: ["scratch"],
    isRow: true,
  };
}

/**
 * The layout of a message or timer. The engine passes the first word after the header by value, so a list, set or
 * record cannot start there, and is shifted by one word:
 *
 *     word                     0    1      2      3        4 ...
 *     starts with a number     to   from   kind   members ...
 *     starts with a list       to   from   kind   unused   members ...
 *     goes over a link         to   from   kind   link     members ...
 */
function letterType(letter: Letter, names: Names, hasMeasuredAs: boolean): RecordType {
  // A letter that reuses the members of an earlier message also shares the type that is named after that message.
  const { like: typeName, isOverLink, isTimer } = letter;
  const hasOwnType = typeName === letter.name;
  const members =
    isTimer && hasMeasuredAs ? { ...letter.members, [STARTED_AT]: "u32" } : letter.members;
  const unshifted = recordOf(typeName, members, names, HEADER_WORDS + (isOverLink ? 1 : 0));
  const [first] = unshifted.slots;
  if (first === undefined || first.type.sort === "number") return unshifted;
  // The timers of a model without `measuredAs` are exempt, unless they share a message's type and so its layout.
  if (isTimer && !hasMeasuredAs && hasOwnType) return unshifted;
  return recordOf(typeName, members, names, HEADER_WORDS + 1);
}

/** The base model's table, followed by the new formulas. A formula with a key of the base replaces it in place. */
function sizeTable(model: Model, ownFormulas: readonly Formula[]): Formula[] {
  const baseFormulas = model.extends === undefined ? [] : layoutOf(model.extends).table;
  const byKey = new Map([...baseFormulas, ...ownFormulas].map((each) => [each.key, each]));
  return [...byKey.values()];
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
