/** Reads the file of a TypeScript node: bundles it, and loads it once to see what it declares. */
import { checkTime } from "../../../shared/check.js";
import { isDebugged } from "../../../shared/debugged.js";
import { InputError } from "../../../shared/errors.js";
import { readTextFile } from "../../../shared/text/file.js";
import { isNodeFile, PACKED_NODE_ENDING } from "../../../shared/node-files.js";
import type { DeclaredNode, NodeBundle, Program } from "../../../protocols/program.js";
import { ASKED } from "../../../protocols/shared/conditions.js";
import { conditionNames } from "../../../shared/condition-names.js";
import { bundleNode } from "../compile/node-bundle.js";
import { NODE_TEXTS, PROGRAM_TEXTS, SHARED_MEASURES } from "../../../simulator/metrics/measures.js";
import { describeBundle } from "../nodes/alone.js";
import { withBreakpoints } from "../nodes/breakpoints.js";
import type { NodeDefinition } from "../nodes/definition.js";
import { callSeconds, returnsInTime } from "../programs/deadline.js";
import { UNINFORMED } from "../programs/declared/measures.js";
import { detectorMeasures } from "../../../protocols/shared/detector.js";
import {
  bundleWithWorkload,
  declaredWorkload,
  GO_PATH,
  type WorkloadChoice,
} from "./own-workload.js";

/** The default deadline for a node's liveness properties, the conditions that must eventually become true. */
const WITHIN_SECONDS = 60;
/** The default cluster size: enough to show cluster behaviour, yet affordable with a multi-megabyte library. */
const NODES = 16;

/**
 * Loads a node as a program. Its settings are discovered later, by a test trial.
 * @param choice the client workload from `--workload`. With one, `file` may also be a program written for Maelstrom
 * @throws InputError that names the file
 */
export async function openNode(file: string, choice?: WorkloadChoice): Promise<Program> {
  const bundle = await bundleOf(file, choice);
  const module = isDebugged() ? withBreakpoints(bundle) : bundle;
  const definition = await describeBundle(module, loadWithinDeadline).catch((error: unknown) => {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`${file}: ${error.message}`);
  });
  // The bundler found the node's data files by reading `files` in the source text. The loaded value must be the same.
  if (String(definition.files ?? []) !== String(bundle.listedFiles ?? []))
    throw new InputError(
      `${file}: "files" is read before the node loads, so write it as a list of string literals next to start()`,
    );
  // `rumorAt` is the second at which a rumor starts. A node that spreads none does not define it.
  const { rumorAt } = definition;
  // With a workload, a file that is not a node's source is taken for a Maelstrom program.
  const isNodeSource = isNodeFile(file);
  return {
    file,
    key: module.key,
    module,
    settings: {},
    spreads: rumorAt !== undefined,
    ...(rumorAt !== undefined && { rumorAtMs: 1000 * rumorAt }),
    // Maelstrom programs log every message, which is slow, so their stderr is dropped unless the user asks for it.
    ...(choice && { choice, isQuiet: choice.logs !== true && !isNodeSource }),
    ...(bundle.files?.[GO_PATH] !== undefined && { isGo: true }),
    declared: declaredOf(definition),
  };
}

async function bundleOf(file: string, choice: WorkloadChoice | undefined): Promise<NodeBundle> {
  if (file.endsWith(PACKED_NODE_ENDING)) return JSON.parse(readTextFile(file)) as NodeBundle;
  return choice === undefined ? bundleNode(file) : bundleWithWorkload(file, choice);
}

function loadWithinDeadline(load: () => void): void {
  if (!returnsInTime(load))
    throw new InputError(`its modules did not load within ${callSeconds()} s`);
}

/** Reduces a node's definition to plain data, without its functions, and fills in the defaults. */
export function declaredOf(definition: NodeDefinition): DeclaredNode {
  const { always = {}, within = WITHIN_SECONDS, nodes = NODES } = definition;
  const { eventually, gauges } = namedMeasuresOf(definition);
  return {
    always: Object.keys(always),
    eventually,
    gauges,
    sometimes: Object.keys(definition.sometimes ?? {}),
    excludedFaults: [...(definition.excludedFaults ?? [])],
    withinMs: typeof within === "string" ? checkTime("within", within) : 1000 * within,
    nodes,
    reportsMembers: definition.reportsMembers === true,
    ...(definition.restartAfter !== undefined && { isSupervised: true }),
    ...(definition.workload !== undefined && { workload: declaredWorkload(definition.workload) }),
  };
}

/**
 * Names the measures of a node's liveness properties and of its gauges, which are numbers sampled during a trial. The
 * definition keys each of them by a phrase, its "meaning": `eventually: { "all nodes agree": ... }`.
 */
function namedMeasuresOf(definition: NodeDefinition): Pick<DeclaredNode, "eventually" | "gauges"> {
  const { eventually = {} } = definition;
  // A property under `eventuallyAlways` must also stay true once it is true.
  const stayingMeanings = Object.keys(definition.eventuallyAlways ?? {});
  const propertyMeanings = [...Object.keys(eventually), ...stayingMeanings];
  const gaugeMeanings = Object.keys(definition.gauges ?? {});
  // Name both kinds in one call, so that their names cannot clash.
  const named = withMeasureNames([...propertyMeanings, ...gaugeMeanings]);
  const properties = named.slice(0, propertyMeanings.length);
  return {
    eventually: properties.map((property) =>
      stayingMeanings.includes(property.meaning) ? { ...property, stays: true } : property,
    ),
    gauges: named.slice(propertyMeanings.length),
  };
}

/** The `name` and `meaning` of each measure. Liveness properties and gauges have the same type. */
type NamedMeasures = DeclaredNode["eventually" | "gauges"];

/** Derives unique measure names, such as allNodesAgree from "all nodes agree". Clashing names get a number. */
export function withMeasureNames(meanings: readonly string[]): NamedMeasures {
  const taken = builtInMeasureNames();
  // A name also reserves those of its related measures, such as allNodesAgreeHolds and allNodesAgreeLost.
  const derivedNames = (name: string): string[] => [name, ...Object.values(conditionNames(name))];
  // `in {}` refuses names that every object has, such as "constructor".
  const isTaken = (name: string): boolean => taken.has(name) || name in {};
  return meanings.map((meaning) => {
    const stem = camelCaseName(meaning);
    let name = stem;
    for (let suffix = 2; derivedNames(name).some(isTaken); suffix++) name = `${stem}${suffix}`;
    for (const each of derivedNames(name)) taken.add(each);
    return { name, meaning };
  });
}

function builtInMeasureNames(): Set<string> {
  // A failure detector's measures are its counters ("cells"), and the series that `derive` computes from them. No list
  // of the series exists, so call `derive` with dummy values and take the keys of its result.
  const detector = detectorMeasures();
  const { cells } = detector;
  const series = detector.derive(
    cells.map(() => 0),
    [],
    { nodes: 1, parameters: [] },
  );
  return new Set([
    ...SHARED_MEASURES.keys(),
    ...Object.keys({ ...PROGRAM_TEXTS, ...NODE_TEXTS, ...series }),
    ...cells.map(({ name }) => name),
    "covered",
    "live",
    ASKED,
    UNINFORMED,
  ]);
}

/** Joins the words of a phrase, without accents and punctuation, into an identifier. */
function camelCaseName(meaning: string): string {
  const words =
    meaning
      .normalize("NFKD")
      .replace(/\p{M}/gu, "")
      .match(/[A-Za-z0-9]+/g) ?? [];
  const pascalCase = words.map((word) => word[0]!.toUpperCase() + word.slice(1)).join("");
  // Lower-case the first letter or a leading acronym. A name that starts with no letter gets a prefix.
  return /^[A-Z]/.test(pascalCase)
    ? pascalCase.replace(/^[A-Z]+(?![a-z])|^[A-Z]/, (start) => start.toLowerCase())
    : `condition${pascalCase}`;
}
