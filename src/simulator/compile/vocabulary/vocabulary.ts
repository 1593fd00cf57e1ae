/**
 * Builds the vocabulary of a protocol or family: the types ("shapes") and globals that its steps can use. Each member
 * of a shape has a `type`, and in `get` the code that reading it compiles to. A Draft is a vocabulary under
 * construction.
 */
import { CAPS_MAX, SIZES_MAX } from "../../../../assembly/runtime/layout/context.js";
import { checkModel } from "../../../protocols/model-check.js";
import { layoutOf } from "../../../protocols/model-layout.js";
import { capsOf, type Cap } from "../../../protocols/model.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { InputError } from "../../../shared/errors.js";
import { capitalised } from "../../../shared/capital.js";
import { declaredNames } from "../names.js";
import { batchShapes, builtInGlobals, builtInShapes, refuseMissing } from "./built-in.js";
import { addCells } from "./cells.js";
import { addLetters } from "./letters.js";
import { extentCode, nameOf, type Draft } from "./memory.js";
import { addEnumeration, method, type Vocabulary } from "./shapes.js";
import { addState, addTracked } from "./state.js";

export type Declaration = Pick<
  Protocol,
  | "id"
  | "parameters"
  | "fields"
  | "measures"
  | "model"
  | "always"
  | "never"
  | "notesLaws"
  | "bitRounds"
> &
  Pick<Protocol, "linkWords" | "overTcp" | "inOrder" | "onBreak">;

/**
 * @param file the file name to show in error messages
 * @throws InputError for a mistake in the model
 */
export function vocabularyOf(declaration: Declaration, file: string): Vocabulary {
  try {
    return buildVocabulary(declaration);
  } catch (error) {
    throw new InputError(`${file}: model: ${(error as Error).message}`);
  }
}

function buildVocabulary(declaration: Declaration): Vocabulary {
  const draft = builtInDraft(declaration);
  addCaps(draft);
  addModelDefinitions(draft);
  if (!hasCustomLoops(draft.model)) {
    // Using a member of Node that this model has no memory for becomes an error.
    // The first field of every rumor protocol is `informed`.
    const isRumor = draft.numbered.field[0] === "informed";
    refuseMissing(draft.shapes["Node"]!, isRumor, hasLinks(declaration, draft.layout));
  }
  if (draft.model.measuredAs === "detector") addTracked(draft); // the nodes that a failure detector tracks
  addState(draft);
  addLetters(draft, declaration); // messages and timers
  addCells(draft); // the numbers that steps record for the measures
  addSettings(draft, declaration.parameters);
  addBatchShapes(draft);
  return draft;
}

/** A model that names no standard measures in `measuredAs` brings its own loops. */
function hasCustomLoops(model: Draft["model"]): boolean {
  return model.measuredAs === undefined;
}

/** Whether the protocol keeps state per link, either as a record in its model or as raw words. */
function hasLinks(declaration: Declaration, layout: Draft["layout"]): boolean {
  return (layout.link ?? declaration.linkWords) !== undefined;
}

/** Checks the model, lays out its memory, and returns a draft that has only the built-in shapes and globals. */
function builtInDraft(declaration: Declaration): Draft {
  const { model = {} } = declaration;
  checkModel(model);
  const layout = layoutOf(model, Object.keys(declaration.parameters));
  if (layout.table.length > SIZES_MAX) {
    throw new Error(
      `it needs ${layout.table.length} sizes and offsets, but the limit is ${SIZES_MAX}`,
    );
  }
  // Generated code refers to each of these names by its index in the list.
  const { Field = [], Parameter = [], Cell = [] } = declaredNames(declaration);
  return {
    model,
    layout,
    // Whether a message's members add to its size on the wire. They do not if the size is given elsewhere: a model with
    // custom loops declares real message sizes, and a protocol with `bitRounds` uses the sizes of push and pull.
    sizesMembers: !hasCustomLoops(model) && declaration.bitRounds === undefined,
    shapes: builtInShapes(hasLinks(declaration, layout)),
    globals: builtInGlobals(),
    // Laws are the invariants in `never`. The steps need a function for each, unless they report violations
    // themselves (`notesLaws`).
    laws: declaration.notesLaws === true ? [] : Object.keys(declaration.never ?? {}),
    hasInvariants: declaration.always !== undefined,
    aliases: {},
    letters: [],
    functions: {},
    checkedFunctions: {},
    numbered: {
      field: [...Field],
      setting: [...Parameter],
      cell: [...Cell],
      modelSize: layout.table.map(({ key }) => key),
    },
  };
}

/** Adds `Cap` and `countOverflow` to a model that has `caps`. Other models may use these names for their own purposes. */
function addCaps(draft: Draft): void {
  const caps = Object.entries<Partial<Cap> | null>(capsOf(draft.model));
  if (caps.length === 0) return;
  if (caps.length > CAPS_MAX)
    throw new Error(`caps can have at most ${CAPS_MAX} entries, got ${caps.length}`);
  for (const [name, cap] of caps) {
    if (typeof cap?.meaning !== "string" || typeof cap.remedy !== "string")
      throw new Error(`caps.${name} must have the two texts meaning and remedy`);
  }
  addEnumerationOfNames(
    draft,
    "Cap",
    caps.map(([name]) => name),
  );
  draft.globals["countOverflow"] = method("void", "$addOverflow(c$, %1)", "cap Cap");
}

/** Adds the enumerations, sizes and named types that the model defines. */
function addModelDefinitions(draft: Draft): void {
  const { layout } = draft;
  for (const [type, names] of Object.entries(layout.enums))
    addEnumerationOfNames(draft, type, names);
  for (const [name, size] of Object.entries(layout.sizes)) {
    draft.shapes["sizes"]!.members[name] = { type: "u32", get: extentCode(draft, size) };
  }
  for (const name of Object.keys(layout.types)) {
    if (Object.hasOwn(draft.shapes, name)) throw new Error(`the name ${name} is taken`);
  }
  for (const [name, type] of Object.entries(layout.types)) {
    // `nameOf` also adds a record, list or set to the shapes, if it is not there yet.
    const shapeName = nameOf(draft, type);
    if (shapeName !== name) draft.aliases[name] = shapeName;
  }
}

/** Adds the types of the batches that hooks receive, such as TurnBatch, unless the model uses the name itself. */
function addBatchShapes(draft: Draft): void {
  for (const [name, shape] of Object.entries(batchShapes())) {
    if (!Object.hasOwn(draft.aliases, name)) draft.shapes[name] ??= shape;
  }
}

/** Adds an enumeration, converting each name to an identifier: "push-pull" becomes `pushPull`. */
function addEnumerationOfNames(draft: Draft, type: string, names: readonly string[]): void {
  const identifier = (name: string): string =>
    name
      .replace(/[- ]+(.)/g, (_, letter: string) => letter.toUpperCase())
      .replace(/\W|^(?=\d)/g, "_");
  addEnumeration(
    draft,
    type,
    names.map((name, value) => [identifier(name), value]),
  );
}

/**
 * Adds each parameter as a member of `settings`: an f64, a u32, a bool (off/on), or an enumeration of its choices.
 * In the generated code, `c$` is the worker's context. `$parameter` reads a parameter from it as an f64, and `$setting`
 * reads one as an integer.
 */
function addSettings(draft: Draft, parameters: Protocol["parameters"]): void {
  const { shapes, aliases } = draft;
  const { members } = shapes["settings"]!;
  for (const [index, [name, { integer, choices }]] of Object.entries(parameters).entries()) {
    const get = `$setting(c$, ${index})`;
    if (!integer) members[name] = { type: "f64", get: `$parameter(c$, ${index})` };
    else if (choices === undefined) members[name] = { type: "u32", get };
    else if (choices.join() === "off,on") members[name] = { type: "bool", get: `(${get} != 0)` };
    else {
      const isTypeNameTaken = Object.hasOwn({ ...shapes, ...aliases }, capitalised(name));
      const type = `${capitalised(name)}${isTypeNameTaken ? "Choice" : ""}`;
      members[name] = { type, get };
      addEnumerationOfNames(draft, type, choices);
    }
  }
}
