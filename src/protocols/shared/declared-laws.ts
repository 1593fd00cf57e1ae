/**
 * Collects the safety and liveness properties ("laws") of a model, a user's protocol or a TypeScript node into one
 * list. A WebAssembly program declares its properties at run time instead.
 */
import { answerOf } from "../../shared/assertions.js";
import { shown } from "../../shared/check.js";
import { conditionNames } from "../../shared/condition-names.js";
import { InputError, TrialFailure } from "../../shared/errors.js";
import { lawsWith, type Cluster, type ClusterLaws, type Law, type LawKind } from "../laws.js";
import type { DeclaredNode } from "../program.js";
import type { Protocol } from "../protocol.js";

/** @param parameters the run's values, on which a protocol's `eventually` properties may depend */
export function declaredLaws(protocol: Protocol, parameters: Cluster["parameters"]): Law[] {
  const { program, model, never = {}, always, eventually, eventuallyAlways, sometimes } = protocol;
  if (program?.declared !== undefined) return nodeLaws(program.declared);
  // Each `until` condition of a model is a liveness property, unless it has `promised: false`.
  const untilLaws = Object.entries(model?.until ?? {}).flatMap(([name, given]) => {
    const { meaning, promised = true } = typeof given === "string" ? { meaning: given } : given;
    return promised ? lawOfCondition({ name, meaning }) : [];
  });
  return [
    ...Object.values(never).map(checkedInTrial),
    ...clusterLaws("always", always),
    ...untilLaws,
    ...clusterLaws("eventually", lawsWith(eventually, parameters)),
    ...clusterLaws("eventuallyAlways", eventuallyAlways),
    ...clusterLaws("sometimes", sometimes),
  ];
}

/**
 * Properties are identified by name, so the two kinds of liveness property must not share one.
 * @throws InputError
 */
export function checkLivenessNames(
  field: string,
  eventually: object = {},
  eventuallyAlways: object = {},
): void {
  const twice = Object.keys(eventuallyAlways).find((name) => Object.hasOwn(eventually, name));
  if (twice !== undefined)
    throw new InputError(
      `${field} and eventually both have a property named ${shown(twice)}; remove it from eventually`,
    );
}

function nodeLaws({ always, eventually, sometimes }: DeclaredNode): Law[] {
  // Invariants skip nodes that are still in `start`, so a node that hangs there would pass them all. `started` catches
  // that. It is needed only without an `eventually` property, because each of those implies it.
  const needsStarted = always.length > 0 && eventually.length === 0;
  const started: Law = {
    kind: "eventually",
    name: "start() has returned",
    test: ({ nodes }) => nodes!.haveStarted(),
  };
  return [
    ...always.map(checkedInTrial),
    ...(needsStarted ? [started] : eventually.map(lawOfCondition)),
    ...sometimes.map((name): Law => ({
      kind: "sometimes",
      name,
      test: ({ nodes }) => nodes!.happens(name),
    })),
  ];
}

/**
 * An invariant that the steps or the node host check themselves, ending any trial that violates it. Its `test` returns
 * undefined, which means "not checked in this step".
 */
const checkedInTrial = (name: string): Law => ({ kind: "always", name, test: () => undefined });

export const livenessKind = ({ stays }: DeclaredNode["eventually"][number]): LawKind =>
  stays ? "eventuallyAlways" : "eventually";

/** The liveness property for a condition that each run records as a measure, which is 1 while the condition holds. */
function lawOfCondition(condition: DeclaredNode["eventually"][number]): Law {
  const { name, meaning } = condition;
  const { holds } = conditionNames(name);
  return {
    kind: livenessKind(condition),
    name: meaning,
    test: ({ values }) => values[holds] === 1,
  };
}

/**
 * Wraps predicates on the whole cluster as properties. Each `test` returns the predicate's boolean, or the error of a
 * failed assertion, which is a violation. Any other error or result is a bug in the predicate, and throws TrialFailure.
 */
function clusterLaws(kind: LawKind, laws: ClusterLaws = {}): Law[] {
  return Object.entries(laws).map(([name, law]) => ({
    kind,
    name,
    test(state) {
      const cluster = state.cluster(kind);
      if (cluster === undefined) return undefined;
      try {
        const answer = answerOf(law, cluster);
        if (typeof answer === "boolean" || answer instanceof Error) return answer;
        const { other: unexpectedResult } = answer;
        throw new Error(`it must return true or false, got ${shown(unexpectedResult)}`);
      } catch (error) {
        throw new TrialFailure(`${kind} ${JSON.stringify(name)}: ${(error as Error).message}`);
      }
    },
  }));
}
