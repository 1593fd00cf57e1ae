/** Sorts the edited sources of hearsay's own repository, and finds those whose change no benchmark runs. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isMeasuredSource } from "../../../shared/measured-sources.js";
import { gitList, LIST_IGNORED } from "../../project/git.js";
import type { Sides } from "../../project/names.js";
import { Changes, TEST_PART } from "../../sides/changes/suspects.js";
import type { BuiltStatement } from "./statements.js";

const COMPILED = /^(assembly\/(?!programs\/)|src\/protocols\/[^/]+\/steps\b)/;
/** Commands and reports use these helpers too, so no benchmark needs to run an edit of one. */
const HELPER = /^src\/shared\/(?!kernels\/|memory\/)/;

/** Paths of edited sources. */
export interface EditedSources {
  /** Those of the WebAssembly module. It is empty if the module has stayed the same. */
  readonly compiled: readonly string[];
  readonly scripts: readonly string[];
}

export const NO_EDITS: EditedSources = { compiled: [], scripts: [] };

/** The model to whose folder a source belongs. */
export function modelOf(path: string): string | undefined {
  return /^src\/protocols\/(?!shared\/)([^/]+)\//.exec(path)?.[1];
}

/** The edited sources that a benchmark could run. */
export async function editedSources(roots: Sides<string>): Promise<string[]> {
  const generated = new Set(await gitList(roots.head, LIST_IGNORED).catch(() => []));
  return (await Changes.between(roots.base, roots.head))
    .edited()
    .filter((file) => file.endsWith(".ts") && !TEST_PART.test(file) && !generated.has(file))
    .filter((file) => COMPILED.test(file) || (isMeasuredSource(file) && !HELPER.test(file)));
}

export async function editsBetween(roots: Sides<string>): Promise<EditedSources> {
  const sources = await editedSources(roots);
  const base = moduleIn(roots.base);
  const head = moduleIn(roots.head);
  const isChanged = base !== undefined && head !== undefined && !base.equals(head);
  return {
    compiled: isChanged ? sources.filter((file) => COMPILED.test(file)) : [],
    scripts: sources.filter((file) => !COMPILED.test(file)),
  };
}

function moduleIn(root: string): Buffer | undefined {
  const file = join(root, "dist/hearsay.wasm");
  return existsSync(file) ? readFileSync(file) : undefined;
}

/** A benchmark whose code differs. */
export interface ChangedBench {
  readonly model: string | undefined;
  /** ln(head / base) of the WebAssembly instructions that it has executed. */
  readonly growth: number;
}

/**
 * A compiled edit has run only if it has changed a count. The compiler inlines across files, so the compiled sources of
 * each model count as one, and so do all others.
 */
export function unrunSources(
  { compiled, scripts }: EditedSources,
  benches: readonly ChangedBench[],
  statements: Sides<readonly BuiltStatement[]>,
): string[] {
  const editedModels = compiled.map(modelOf);
  const owners = benches
    .filter(({ growth }) => growth !== 0)
    .map(({ model }) => (editedModels.includes(model) ? model : undefined));
  const editsNotRun = unrunStatements(statements);
  return [
    ...compiled.filter((file) => !owners.includes(modelOf(file))),
    ...scripts.filter((file) => editsNotRun.some(({ source }) => source === file)),
  ];
}

/**
 * The statements that were added or removed, while as many copies of them ran as before. Copies are counted because a
 * twin is in two scripts, and because an edit may repeat an old statement.
 */
function unrunStatements({ base, head }: Sides<readonly BuiltStatement[]>): BuiltStatement[] {
  const keyOf = ({ source, digest }: BuiltStatement): string => `${source} ${digest}`;
  const inBase = Map.groupBy(base, keyOf);
  const inHead = Map.groupBy(head, keyOf);
  const ran = (copies: readonly BuiltStatement[]) => copies.filter(({ hasRun }) => hasRun).length;
  // A new number matters only through the new statements that use it.
  return [...base, ...head.filter(({ isNumber }) => !isNumber)].filter((statement) => {
    const before = inBase.get(keyOf(statement)) ?? [];
    const after = inHead.get(keyOf(statement)) ?? [];
    return before.length !== after.length && ran(before) === ran(after);
  });
}
