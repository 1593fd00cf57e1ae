/** Chooses the cases to store: few and cheap, and together they notice as many small errors as all cases do. */
import { errorsIn, withError, type SmallError } from "../mutants/errors.ts";
import { allProbes, probeAt } from "../mutants/probes.ts";
import { Machine, type Script } from "./bundle.ts";
import type { Found } from "./search.ts";
import { MEMORY_BYTES, planCase, runOnBackend, type Planned } from "./trial.ts";

/** An error in a declaration of the script; its positions count from the start of the declaration. */
export interface Place {
  readonly declaration: Script["declarations"][number];
  readonly error: SmallError;
  /** A case must reach one of these probes to notice the error. */
  readonly probes: readonly number[];
}

/** People read each case as a line. So a line has this extra cost, in ms. */
const LINE_COST = 12;

/** Adds cases to `kept` while they reach more of the probes: always the case with the most new probes for its cost. */
export function cover(all: readonly Found[], kept: Set<Found>, probes: ReadonlySet<number>): void {
  const open = new Set(probes);
  for (const { hits } of kept) for (const probe of hits.keys()) open.delete(probe);
  const worthOf = ({ hits, cost }: Found): number =>
    [...hits.keys()].filter((probe) => open.has(probe)).length / (cost + LINE_COST);
  const queue = all.map((found) => ({ found, worth: worthOf(found) }));
  // A case's worth only falls, so only the best case needs to be evaluated again.
  while (queue.sort((a, b) => b.worth - a.worth)[0]?.worth) {
    const best = queue[0]!;
    best.worth = worthOf(best.found);
    if (best.worth === 0 || best.worth < (queue[1]?.worth ?? 0)) continue;
    kept.add(best.found);
    for (const probe of best.found.hits.keys()) open.delete(probe);
  }
}

export function placesOf(script: Script): Place[] {
  const numbers = new Map(allProbes(script).map((probe, number) => [probe, number]));
  const probesAt = (at: number, depth: number): number[] => {
    const probe = probeAt(script, at);
    if (probe !== undefined) return [numbers.get(probe)!];
    const [name] =
      script.declarations.find(({ start, end }) => start <= at && at < end)?.names ?? [];
    if (name === undefined || depth === 0) return [];
    const uses = [...script.text.matchAll(new RegExp(`\\b${name}\\b(?! = )`, "g"))];
    return uses.flatMap(({ index }) => probesAt(index, depth - 1));
  };
  return script.declarations.flatMap((declaration) => {
    const text = script.text.slice(declaration.start, declaration.end);
    const ofConstant = declaration.names.length > 0 ? probesAt(declaration.start, 3) : undefined;
    return errorsIn(declaration.file, text)
      // esbuild writes a member of an enum as its number and a comment.
      .filter(({ end }) => !/^ \/\* \w+ \*\//.test(text.slice(end)) || !/\d/.test(text[end - 1]!))
      .map((error) => {
        const probes = ofConstant ?? probesAt(declaration.start + error.start, 1);
        return { declaration, error, probes };
      });
  });
}

/** Runs cases with one error after another. */
export class Judge {
  readonly #script: Script;
  readonly #machine: Machine;
  readonly #planned = new Map<Found, Planned>();

  constructor(script: Script) {
    this.#script = script;
    this.#machine = new Machine(script.text, MEMORY_BYTES);
  }

  /** The first of the cases whose outcome changes by the error. */
  async noticer({ declaration, error }: Place, cases: Iterable<Found>): Promise<Found | undefined> {
    const textOf = ({ start, end }: Place["declaration"]): string =>
      this.#script.text.slice(start, end);
    // Other constants of the script may be computed from a constant.
    const names = [...declaration.names];
    const derived = (names.length === 0 ? [] : this.#script.declarations).filter((other) => {
      if (other.start <= declaration.start || other.names.length === 0) return false;
      return names.some((name) => textOf(other).includes(name)) && names.push(...other.names);
    });
    const changed = withError(textOf(declaration), error);
    const restore = this.#machine.replace([changed, ...derived.map(textOf)]);
    try {
      for (const each of cases) if (await this.#differs(each)) return each;
      return undefined;
    } finally {
      restore();
    }
  }

  async #differs(found: Found): Promise<boolean> {
    const planned = this.#planned.get(found) ?? (await planCase(found.protocol, found.settings));
    this.#planned.set(found, planned);
    try {
      return runOnBackend(this.#machine, planned, 2 * found.turns + 100_000) !== found.outcome;
    } catch {
      return true;
    }
  }
}

/**
 * The cases that reach a place, as many as fit the budget. Those with the most hits per cost come
 * first.
 */
export function likeliest({ probes }: Place, cases: Iterable<Found>, budget: number): Found[] {
  const ranked: { found: Found; rank: number }[] = [];
  for (const found of cases) {
    // For a constant with many uses, reaching more uses counts more than more hits.
    const hits = probes.reduce((sum, probe) => sum + (found.hits.get(probe) ?? 0) ** 0.4, 0);
    if (hits > 0) ranked.push({ found, rank: hits / found.cost });
  }
  let left = budget;
  return ranked
    .sort((a, b) => b.rank - a.rank)
    .map(({ found }) => found)
    .filter(({ cost }, index) => (left -= cost) >= 0 || index < 2);
}
