/**
 * Adds a model's declared state to the vocabulary, the table of types ("shapes") that steps can use. The state becomes
 * members of nodes, groups, links, shards and `world`.
 *
 * - A field is an array in memory with one entry per owner, such as a node or a shard. A `Column` describes one field.
 * - A row is an entry that packs several members of its owner into one record. Steps write `node.x`, and never name the
 *   row's field. A record's `slots` give the position of each member.
 * - State that is flagged "durable" survives a restart.
 * - The `Draft` is the vocabulary under construction. Its `numbered` lists the names of fields and settings, to which
 *   generated code refers by index. `extentCode` gives the code for a size or offset, which may depend on settings.
 *
 * Members are code templates, in which `%0` is the owner, `%v` the assigned value, `c$` the worker's context, and
 * `$name` a function of the engine. A global that is only a namespace has the template "".
 */
import { isBit } from "../../../protocols/model-entries.js";
import type { Column } from "../../../protocols/model-layout.js";
import type { NumberType, RecordType } from "../../../protocols/model-types.js";
import { decodeCode, encodeCode, entryOf, extentCode, membersOf, type Draft } from "./memory.js";
import { addAll, contextWord, method, range, type Member, type Shape } from "./shapes.js";

type Members = Shape["members"];

export function addState(draft: Draft): void {
  const { layout, shapes } = draft;
  addGroups(draft);
  addFields(draft);
  if (layout.link !== undefined) {
    addAll(shapes["Link"]!.members, rowMembers(draft, layout.link, "state", "$linkState(c$, %0)"));
  }
  // `measuredAs` selects a standard set of measures. A model without it gets no generated restart code either.
  if (draft.model.measuredAs !== undefined) addRestart(draft);
  addScratch(draft);
}

/** A group is the first `count` nodes. It gets a type, such as `Voter`, and a global list, such as `voters`. */
function addGroups(draft: Draft): void {
  const { layout, shapes, globals } = draft;
  for (const [group, { name, count }] of Object.entries(layout.groups)) {
    const all = range(group, "0", extentCode(draft, count));
    addAll(shapes, { [group]: { base: "Node", members: {} }, [name]: all });
    addAll(globals, { [name]: { type: name, get: "" } });
  }
}

/** Makes the fields of each owner members of the owner's type. */
function addFields(draft: Draft): void {
  const { layout, shapes } = draft;
  for (const [owner, columns] of Map.groupBy(layout.columns, (column) => column.owner)) {
    const members: Members = {};
    for (const column of columns) addAll(members, columnMembers(draft, column));
    // Steps access the model's `tallies` through the global `count`.
    const shape = shapes[owner === "tallies" ? "count" : owner]!;
    // A scope, such as `world`, is only a namespace, so it has no `forget()`.
    const builtIns = shape.isScope ? {} : forgetMethod(draft, owner, columns);
    // Declared names shadow built-in ones, so that adding a built-in never breaks an existing model.
    Object.assign(shape.members, builtIns, members);
  }
}

/** Adds the members of `scratch`, the memory that is valid during one step. */
function addScratch(draft: Draft): void {
  const { layout, shapes } = draft;
  // Scratch memory is either a field, which `addFields` handles, or at an address that the context holds.
  const isScratchInField = layout.columns.some(({ owner }) => owner === "scratch");
  if (isScratchInField) return;
  addAll(
    shapes["scratch"]!.members,
    membersOf(draft, layout.scratch, contextWord("MODEL_SCRATCH_AT")),
  );
}

/** At a restart the engine clears the members of `node`. `restart$` clears those of the node's links and groups. */
function addRestart(draft: Draft): void {
  const { groups, columns, link } = draft.layout;
  const volatileGroupColumns = columns.filter(
    ({ owner, flags }) => owner in groups && !flags.includes("durable"),
  );
  const clears = volatileGroupColumns.map((column) => {
    const { type } = column;
    const fieldAddress = `$field(c$, ${draft.numbered.field.indexOf(column.field)})`;
    const bytes = extentCode(draft, type.bytes);
    const clear = isBit(type)
      ? `$clearBit(${fieldAddress}, node)`
      : `$clear(${fieldAddress} + $mul32(node, ${bytes}), ${bytes})`;
    return `if (node < ${extentCode(draft, groups[column.owner]!.count)}) ${clear};`;
  });
  if (link !== undefined && link.slots.length > 0) {
    const forEachLink = "for (let link = $firstLink(c$, node); link < $endLink(c$, node); link++)";
    clears.push(`${forEachLink} $clear($linkState(c$, link), ${extentCode(draft, link.bytes)});`);
  }
  if (clears.length === 0) return;
  draft.functions["restart$"] =
    `function restart$(c$: u32, node: u32): void { ${clears.join(" ")} }`;
}

/** Adds `subjects`, the nodes that a failure detector tracks. */
export function addTracked({ shapes, globals, numbered }: Draft): void {
  const count = `$setting(c$, ${numbered.setting.indexOf("subjects")})`;
  const node = { type: "Node", get: `$trackedNode(c$, ${count}, %0)` };
  addAll(shapes, { Subject: { members: { node } }, subjects: range("Subject", "0", count) });
  addAll(globals, { subjects: { type: "subjects", get: "" } });
  shapes["Node"]!.members["subject"] = {
    type: "Subject?",
    get: `$trackedOrNobody(c$, ${count}, %0)`,
  };
}

/** The members of a row, whose templates share its address (`%@`) so that it can be computed once. */
function rowMembers(draft: Draft, type: RecordType, name: string, address: string): Members {
  const members = Object.entries(membersOf(draft, type, "%@"));
  return Object.fromEntries(
    members.map(([key, each]) => [key, { ...each, row: { name, address } }]),
  );
}

/** Code for the index of an owner's entry in a field. Tallies and scratch memory have one entry per shard. */
function indexOfOwner(owner: string): string {
  if (owner === "world") return "0";
  return ["shard", "tallies", "scratch"].includes(owner) ? contextWord("SHARD") : "%0";
}

/** Accesses one owner's entry in a field. */
function entryOfOwner(draft: Draft, { field, owner, type }: Column): Member {
  const fieldAddress = `$field(c$, ${draft.numbered.field.indexOf(field)})`;
  // The world has a single entry, so a record, list or set is at the field's own address.
  if (owner === "world" && type.sort !== "number")
    return { ...entryOf(draft, type, fieldAddress, "0"), get: fieldAddress };
  const index = indexOfOwner(owner);
  if (!isBit(type)) return entryOf(draft, type, fieldAddress, index);
  const place = `${fieldAddress}, ${index}`;
  const get = decodeCode(type as NumberType, `$getBit(${place})`);
  return { type: "bool", get, set: `$writeBit(${place}, ${encodeCode(type as NumberType, "%v")})` };
}

/** The members that a field gives its owner: the field itself, or each member of its row. */
function columnMembers(draft: Draft, column: Column): Members {
  const { field, type, isRow } = column;
  if (!isRow) return { [field]: entryOfOwner(draft, column) };
  const address = rowAddress(draft, column);
  const record = type as RecordType;
  const addressDependsOnOwner = address.includes("%0");
  return addressDependsOnOwner
    ? rowMembers(draft, record, field, address)
    : membersOf(draft, record, address);
}

/** Code for the address of the owner's row. */
function rowAddress(draft: Draft, column: Column): string {
  // `entryOfOwner` adds a record type to the vocabulary under its `text`. A row's type has no name in steps, so it is
  // given "row.FIELD", which cannot clash with a declared type.
  const type = { ...column.type, text: `row.${column.field}` };
  return entryOfOwner(draft, { ...column, type }).get;
}

/** `forget()` clears the rows of an owner, each from its first member that is not durable. */
function forgetMethod(draft: Draft, owner: string, columns: readonly Column[]): Members {
  const clears = columns.flatMap((column) => {
    const { type, isRow } = column;
    if (!isRow || type.sort !== "record") return [];
    const firstVolatile = type.slots.find(({ flags }) => !flags.includes("durable"));
    if (firstVolatile === undefined) return [];
    const row = rowAddress(draft, column);
    // A member starts `base` bytes plus `bit` bits into its record.
    const durableBytes = `(${extentCode(draft, firstVolatile.base)} + ${firstVolatile.bit >>> 3})`;
    const bytes = `${extentCode(draft, type.bytes)} - ${durableBytes}`;
    return [`$clear(${row.replaceAll("%0", "node")} + ${durableBytes}, ${bytes});`];
  });
  if (clears.length === 0) return {};
  const name = `forget${owner}$`;
  draft.functions[name] = `function ${name}(c$: u32, node: u32): void { ${clears.join(" ")} }`;
  return { forget: method("void", `${name}(c$, %0)`) };
}
