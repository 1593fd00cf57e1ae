/**
 * Measures the conditions that a model lists under `until`, such as "all nodes have one colour". There are two kinds:
 * - A per-node condition holds while it is true for at least its `share` of the live nodes.
 * - A condition with `when` holds while that function of the whole cluster's values returns true.
 *
 * Each condition yields two series: the share of the live nodes for which it is true (0 or 1 with `when`), and whether
 * it holds. src/simulator/metrics/conditions.ts computes the times from them.
 */
import { conditionNames } from "../../shared/condition-names.js";
import { meantName, shown } from "../../shared/check.js";
import { TrialFailure } from "../../shared/errors.js";
import type { Condition } from "../model.js";
import type { Measures, MeasureSettings } from "../protocol.js";
import type { MeasureText } from "../measure-text.js";
import { sums } from "./measure.js";

export type Conditions = Readonly<Record<string, Condition>>;
type Values = Readonly<Record<string, number>>;

/** The name of the cell that counts the live nodes. A cell is an accumulator that the steps fill from all nodes. */
export const ASKED = "askedNodes";
/** A state that has ended by itself before counts as lasting once it has held this many times as long. */
export const OUTLASTS = 2;
/** The keys that a condition may have. */
const CONDITION_KEYS = [
  "meaning",
  "share",
  "when",
  "ends",
  "sameAs",
  "promised",
] satisfies (keyof Condition)[];

/** The headline measures of a run, most important first. The "after a fault" times apply only to runs with faults. */
export function conditionAnswers(conditions: Conditions): string[] {
  const all = Object.entries(conditions);
  // `sameAs` gives the condition's time the name that built-in models use, such as timeTo99. That name then leads the
  // list, so that a report can compare this model with those.
  const headlines = all.flatMap(([name, { sameAs }]) =>
    sameAs === undefined
      ? [conditionNames(name).afterFault, name]
      : [sameAs, conditionNames(name).afterFault],
  );
  return [...new Set(headlines)];
}

/**
 * Adds conditions to measures. The cells follow those of `base`: ASKED, then one for each condition without `when`,
 * which counts the nodes for which it is true.
 * @param parameters the names of the model's parameters, in their order
 * @throws Error that names the condition
 */
export function withConditions(
  base: Measures,
  conditions: Conditions,
  parameters: readonly string[] = [],
): Measures {
  const entries = Object.entries(conditions);
  if (entries.length === 0) return base;
  for (const [name, condition] of entries) checkCondition(name, condition);
  const texts = entries.flatMap(([name, condition]) => textsOf(name, condition));
  checkNamesUnused(base, [
    ...texts.map(([name]) => name),
    ...entries.map(([name]) => conditionNames(name).holds),
  ]);
  const perNodeNames = entries.flatMap(([name, { when }]) => (when === undefined ? name : []));
  const endingNames = entries.flatMap(([name, { ends }]) => (ends === true ? name : []));
  // The trial waits for the conditions with `ends`, or for all conditions if none has it.
  const awaitedNames = endingNames.length > 0 ? endingNames : Object.keys(conditions);
  // The cells below `askedCell` belong to `base`.
  const askedCell = base.cells.length;
  const firstConditionCell = askedCell + 1;
  return {
    ...base,
    named: { ...Object.fromEntries(texts), ...base.named },
    cells: [...base.cells, ...sums([ASKED, ...perNodeNames])],
    ...(endingNames.length > 0 && { endsWhenAnswered: true }),
    // How far the trial is from what it waits for; 0 once it is there. Conditions with `ends` replace the base's goal.
    open(values, run) {
      let distance = endingNames.length > 0 ? 0 : (base.open?.(values, run) ?? 0);
      for (const name of awaitedNames) distance += unmetShare(name, values);
      return distance;
    },
    derive(cells, first, settings) {
      const baseValues = base.derive(
        cells.slice(0, askedCell),
        first.slice(0, askedCell),
        settings,
      );
      const values = { ...baseValues };
      const liveNodes = cells[askedCell]!;
      for (const [name, { when, share = 1 }] of entries) {
        // A condition of either kind holds only if at least one node is live.
        let holds: boolean;
        if (when === undefined) {
          const trueShare = cells[firstConditionCell + perNodeNames.indexOf(name)]! / liveNodes;
          holds = liveNodes > 0 && trueShare >= share;
          values[name] = trueShare;
        } else {
          holds =
            liveNodes > 0 &&
            evaluateWhen(name, when, baseValues, withParameterNames(settings, parameters));
          values[name] = Number(holds);
        }
        values[conditionNames(name).holds] = Number(holds);
      }
      return values;
    },
  };
}

/** 0 if the condition holds, and otherwise the share of the live nodes for which it is false. */
function unmetShare(name: string, values: Values): number {
  if (values[conditionNames(name).holds] === 1) return 0;
  return 1 - (values[name] || 0);
}

function withParameterNames({ nodes, parameters }: MeasureSettings, names: readonly string[]) {
  const values = Object.fromEntries(names.map((name, index) => [name, parameters[index]!]));
  return { nodes, parameters: values };
}

/**
 * Wraps values so that reading an unknown name throws.
 * @param sort what the error message calls a value
 */
export function guarded(known: Values, sort: string): Values {
  return new Proxy(known, {
    get(_, key) {
      if (typeof key === "symbol" || Object.hasOwn(known, key)) return known[key as string];
      throw new Error(`${key} is not a ${sort}${meantName(key, Object.keys(known))}`);
    },
  });
}

/**
 * Calls a condition's `when`. Unknown names are errors, because a typo would otherwise make it false for ever.
 * @throws TrialFailure if `when` throws, reads an unknown name or returns a non-boolean
 */
function evaluateWhen(
  name: string,
  when: NonNullable<Condition["when"]>,
  values: Values,
  { nodes, parameters }: { readonly nodes: number; readonly parameters: Values },
): boolean {
  try {
    const result: unknown = when(guarded(values, "gauge or a count"), {
      nodes,
      parameters: guarded(parameters, "parameter"),
    });
    if (typeof result === "boolean") return result;
    throw new Error(`it must return true or false, got ${shown(result)}`);
  } catch (error) {
    throw new TrialFailure(`until.${name}.when: ${(error as Error).message}`);
  }
}

/**
 * The names and texts of a condition's measures: when it first holds, when it holds for good, how often it is lost, and
 * when it holds after a fault. A report prints `says` with the value in place of #, or `never` if there is no value.
 */
function textsOf(name: string, { meaning, share, when, sameAs }: Condition) {
  const { lasting, lost, afterFault } = conditionNames(name);
  // Each text says which `condition` it measures, and which `part` of it.
  const condition = { name, meaning, ...(when === undefined && { share: share ?? 1 }) };
  const timeText = (part: "first" | "lasting" | "afterFault", words: string): MeasureText => ({
    unit: "time",
    better: "lower",
    meaning: words,
    label: `time ${words}`,
    condition: { ...condition, part },
  });
  const firstTimeText = {
    ...timeText("first", `until ${meaning}`),
    says: `${meaning} after #`,
    never: `“${meaning}” is not reached`,
  };
  const texts: [string, MeasureText][] = [
    [name, { ...firstTimeText, hasCurve: true }],
    [
      lasting,
      {
        ...timeText("lasting", `from which “${meaning}” stays true`),
        label: `moment from which “${meaning}” stays true`,
        says: `${meaning} from # to the end of the trial`,
        never: `“${meaning}” is not reached`,
      },
    ],
    [
      lost,
      {
        unit: "number",
        better: "lower",
        meaning: `times that “${meaning}” stopped being true`,
        label: `times that “${meaning}” was lost`,
        condition: { ...condition, part: "lost" },
      },
    ],
    [
      afterFault,
      {
        ...timeText("afterFault", `after a fault until ${meaning}`),
        meaning: `from the start or end of a fault until ${meaning}, maximum over all faults`,
        says: `${meaning} # after a fault`,
        never: `after a fault, “${meaning}” is not reached`,
      },
    ],
  ];
  return sameAs === undefined ? texts : [...texts, [sameAs, firstTimeText] as const];
}

function checkCondition(name: string, condition: Condition): void {
  const fail = (text: string): never => {
    throw new Error(`until.${name}${text}`);
  };
  if (!/^[a-z][A-Za-z0-9]*$/.test(name))
    fail(" must have an alphanumeric name that starts with a lowercase letter");
  const { meaning, share, when, ends, sameAs, promised } = condition;
  const wrong = Object.keys(condition).find((key) => !CONDITION_KEYS.some((each) => each === key));
  if (wrong !== undefined) fail(` has no entry ${wrong}${meantName(wrong, CONDITION_KEYS)}`);
  if (typeof meaning !== "string" || meaning.trim() === "")
    fail(' needs a meaning, such as "all nodes have one colour"');
  if (share !== undefined && !(typeof share === "number" && share > 0 && share <= 1))
    fail(`.share must be above 0 and at most 1, got ${shown(share)}`);
  if (when !== undefined && typeof when !== "function")
    fail(".when must be a function of the gauges, such as ({ colours }) => colours === 1");
  if (when !== undefined && share !== undefined)
    fail(
      ' cannot have both share and when: use "share" with a per-node function in the steps, or "when" with gauges',
    );
  if (ends !== undefined && typeof ends !== "boolean")
    fail(`.ends must be true or false, got ${shown(ends)}`);
  if (promised !== undefined && typeof promised !== "boolean")
    fail(`.promised must be true or false, got ${shown(promised)}`);
  if (sameAs !== undefined && typeof sameAs !== "string")
    fail(`.sameAs must be the name of a measure, got ${shown(sameAs)}`);
}

function checkNamesUnused({ cells, named: texts = {} }: Measures, names: readonly string[]): void {
  const known = [...cells.map(({ name }) => name), ...Object.keys(texts), ASKED];
  const taken = names.find((name, index) => known.includes(name) || names.indexOf(name) !== index);
  if (taken !== undefined) throw new Error(`until: the measure ${taken} already exists`);
}
