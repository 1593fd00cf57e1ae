/** Builds the vocabulary of a protocol or family: the types and members that its steps can use. */
import { SIZES_MAX } from "../../../../assembly/runtime/layout/context.js";
import { checkModel } from "../../../protocols/model-check.js";
import { layoutOf } from "../../../protocols/model-layout.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { InputError } from "../../../shared/errors.js";
import { capitalised } from "../../../shared/capital.js";
import { declaredNames } from "../names.js";
import { batchShapes, builtInGlobals, builtInShapes, refuseMissing } from "./built-in.js";
import { addCells } from "./cells.js";
import { addLetters } from "./letters.js";
import { extentCode, nameOf, type Draft } from "./memory.js";
import { addEnumeration, type Vocabulary } from "./shapes.js";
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
    return draftOf(declaration);
  } catch (error) {
    throw new InputError(`${file}: model: ${(error as Error).message}`);
  }
}

function draftOf(declaration: Declaration): Draft {
  const { model = {} } = declaration;
  checkModel(model);
  const layout = layoutOf(model, Object.keys(declaration.parameters));
  if (layout.table.length > SIZES_MAX) {
    throw new Error(
      `it needs ${layout.table.length} sizes and offsets, but the limit is ${SIZES_MAX}`,
    );
  }
  // The names of the fields, parameters and cells, in the order in which the engine numbers them.
  const { Field = [], Parameter = [], Cell = [] } = declaredNames(declaration);
  const hasLinks = (layout.link ?? declaration.linkWords) !== undefined;
  const hasCustomLoops = model.measuredAs === undefined;
  const draft: Draft = {
    model,
    layout,
    // Members add to a message's wire size, except in models with custom loops, which declare real message sizes,
    // and with `bitRounds`, which uses the sizes of push and pull.
    sizesMembers: !hasCustomLoops && declaration.bitRounds === undefined,
    shapes: builtInShapes(hasLinks),
    globals: builtInGlobals(),
    // With `notesLaws`, the steps report violations themselves, so they need no function per `never` invariant.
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
  // The model's enumerations, sizes and types. `nameOf` adds a record, list or set to the shapes on first use.
  for (const [type, names] of Object.entries(layout.enums))
    addEnumerationOfNames(draft, type, names);
  for (const [name, size] of Object.entries(layout.sizes)) {
    draft.shapes["sizes"]!.members[name] = { type: "u32", get: extentCode(draft, size) };
  }
  for (const name of Object.keys(layout.types)) {
    if (Object.hasOwn(draft.shapes, name)) throw new Error(`the name ${name} is taken`);
  }
  for (const [name, type] of Object.entries(layout.types)) {
    if (nameOf(draft, type) !== name) draft.aliases[name] = nameOf(draft, type);
  }
  if (!hasCustomLoops) {
    // The first field of every rumor protocol is `informed`.
    const isRumor = Field[0] === "informed";
    refuseMissing(draft.shapes["Node"]!, isRumor, hasLinks);
  }
  if (model.measuredAs === "detector") addTracked(draft);
  addState(draft);
  addLetters(draft, declaration);
  addCells(draft);
  addSettings(draft, declaration.parameters);
  for (const [name, shape] of Object.entries(batchShapes())) {
    if (!Object.hasOwn(draft.aliases, name)) draft.shapes[name] ??= shape;
  }
  return draft;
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

/** Adds each parameter as a member of `settings`: an f64, a u32, a bool (off/on), or an enumeration of its choices. */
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
      members[name] = { type: `${capitalised(name)}${isTypeNameTaken ? "Choice" : ""}`, get };
      addEnumerationOfNames(draft, members[name].type, choices);
    }
  }
}
