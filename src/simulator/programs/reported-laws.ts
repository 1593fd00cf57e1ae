/** The laws of WebAssembly programs beside those that end a trial. A program names each by a number, with `report`. */
import type { Law, LawKind } from "../../protocols/laws.js";
import { NodeFault } from "./fault.js";
import { REPORT } from "./interface.js";

/** More are a mistake, such as a value in the place of the law's number. */
const LAWS_MAX = 64;

export const lawName = (number: number): string => `law ${number}`;

export class ReportedLaws {
  /** For each law that must hold in the end, the nodes at which it does not hold now. */
  readonly #pending = new Map<number, Set<number>>();
  /** For each thing that must happen in some trial, whether it has. */
  readonly #reached = new Map<number, boolean>();

  /** @returns false for an event that is not about such a law */
  take(node: number, event: number, law: number): boolean {
    if (event === REPORT.pending || event === REPORT.holds) {
      const nodes = this.#pending.get(law) ?? new Set();
      this.#pending.set(law, nodes);
      if (event === REPORT.pending) nodes.add(node);
      else nodes.delete(node);
    } else if (event === REPORT.expected || event === REPORT.reached) {
      this.#reached.set(law, event === REPORT.reached || this.#reached.get(law) === true);
    } else return false;
    if (this.#pending.size + this.#reached.size > LAWS_MAX)
      throw new NodeFault(`report() of more than ${LAWS_MAX} different properties`);
    return true;
  }

  /** A node has stopped. */
  forget(node: number): void {
    for (const nodes of this.#pending.values()) nodes.delete(node);
  }

  /** As they stand now. */
  get all(): Law[] {
    if (this.#pending.size + this.#reached.size === 0) return [];
    const law = (kind: LawKind, number: number, holds: boolean): Law => ({
      kind,
      name: lawName(number),
      test: () => holds,
    });
    return [
      ...[...this.#pending].map(([number, nodes]) => law("eventually", number, nodes.size === 0)),
      ...[...this.#reached].map(([number, isReached]) => law("sometimes", number, isReached)),
    ];
  }
}
