/**
 * Tracks the properties ("laws") of WebAssembly programs, which `report` them by number. A node reports an `eventually`
 * property as `pending` or `holds`, and a `sometimes` property as `expected` or `reached`.
 */
import type { Law, LawKind } from "../../protocols/laws.js";
import { NodeFault } from "./fault.js";
import { REPORT } from "./interface.js";

/** More than this suggests a bug, such as passing a value instead of the property's number. */
const LAWS_MAX = 64;

export const lawName = (number: number): string => `law ${number}`;

export class ReportedLaws {
  /** For each `eventually` property, the nodes at which it is currently false. */
  readonly #pending = new Map<number, Set<number>>();
  /** For each `sometimes` property, whether it has been reached. */
  readonly #reached = new Map<number, boolean>();

  /** Records a report. Returns false if the event is not about one of these properties. */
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
      throw new NodeFault(`report() supports at most ${LAWS_MAX} different properties`);
    return true;
  }

  /** Clears the reports of a node that has stopped. */
  forget(node: number): void {
    for (const nodes of this.#pending.values()) nodes.delete(node);
  }

  /** All reported properties, with their current values. */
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
