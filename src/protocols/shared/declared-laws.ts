/** The laws of a model, a user's protocol or a TypeScript node, as one list. A WebAssembly program names its laws while it runs. */
import { answerOf } from "../../shared/assertions.js";
import { shown } from "../../shared/check.js";
import { conditionNames } from "../../shared/condition-names.js";
import { InputError, TrialFailure } from "../../shared/errors.js";
import { lawsWith, type Cluster, type ClusterLaws, type Law, type LawKind } from "../laws.js";
import type { DeclaredNode } from "../program.js";
import type { Protocol } from "../protocol.js";

export function declaredLaws(protocol: Protocol, parameters: Cluster["parameters"]): Law[] {
  const { program, model, never = {}, always, eventually, eventuallyAlways, sometimes } = protocol;
  if (program?.declared !== undefined) return nodeLaws(program.declared);
  const until = Object.entries(model?.until ?? {}).flatMap(([name, given]) => {
    const { meaning, promised = true } = typeof given === "string" ? { meaning: given } : given;
    return promised ? measured({ name, meaning }) : [];
  });
  return [
    ...Object.values(never).map(checkedInTrial),
    ...clusterLaws("always", always),
    ...until,
    ...clusterLaws("eventually", lawsWith(eventually, parameters)),
    ...clusterLaws("eventuallyAlways", eventuallyAlways),
    ...clusterLaws("sometimes", sometimes),
  ];
}

/**
 * A law is known by its name.
 * @throws InputError
 */
export function checkLivenessNames(
  field: string,
  eventually: object = {},
  eventuallyAlways: object = {},
): void {
  const twice = Object.keys(eventuallyAlways).find((name) => Object.hasOwn(eventually, name));
  if (twice !== undefined)
    throw new InputError(`${field} has ${shown(twice)}, so remove that from eventually`);
}

function nodeLaws({ always, eventually, sometimes }: DeclaredNode): Law[] {
  // A law of `always` does not see a node that is still in `start`, so that must end. Any `eventually` demands it already.
  const started: Law = {
    kind: "eventually",
    name: "start() has returned",
    test: ({ nodes }) => nodes!.haveStarted(),
  };
  return [
    ...always.map(checkedInTrial),
    ...(always.length > 0 && eventually.length === 0 ? [started] : eventually.map(measured)),
    ...sometimes.map((name): Law => ({
      kind: "sometimes",
      name,
      test: ({ nodes }) => nodes!.happens(name),
    })),
  ];
}

/** The steps, or the host of the nodes, end each trial that breaks it. */
const checkedInTrial = (name: string): Law => ({ kind: "always", name, test: () => undefined });

export const livenessKind = ({ stays }: DeclaredNode["eventually"][number]): LawKind =>
  stays ? "eventuallyAlways" : "eventually";

/** A condition that each run measures. */
function measured(condition: DeclaredNode["eventually"][number]): Law {
  const { name, meaning } = condition;
  const { holds } = conditionNames(name);
  return {
    kind: livenessKind(condition),
    name: meaning,
    test: ({ values }) => values[holds] === 1,
  };
}

/** A test throws TrialFailure when the law throws, or gives another answer than true or false. */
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
        throw new Error(`it must return true or false, got ${shown(answer.other)}`);
      } catch (error) {
        throw new TrialFailure(`${kind} ${JSON.stringify(name)}: ${(error as Error).message}`);
      }
    },
  }));
}
