/**
 * Tracks the laws of a WebAssembly program: properties that the program checks itself, and reports by number.
 * - An `eventually` law must become true at every node. A node reports it as `pending` (false there) or `holds`.
 * - A `sometimes` law must be true at some moment. A node announces it as `expected`, so that it is known even if it
 *   never becomes true, and reports it as `reached` when it does.
 */
import type { Law, LawKind } from "../../../protocols/laws.js";
import { NodeFault } from "./fault.js";
import { REPORT } from "./interface.js";

/** More than this suggests a bug, such as passing a value instead of the law's number. */
const LAWS_MAX = 64;

export const lawName = (number: number): string => `law ${number}`;

export class ReportedLaws {
  /** For each `eventually` law, the nodes at which it is currently false. */
  readonly #pending = new Map<number, Set<number>>();
  /** For each `sometimes` law, whether it has been reached. */
  readonly #reached = new Map<number, boolean>();

  /** Records a node's report. Returns false if the event is none of the four above. */
  record(node: number, event: number, law: number): boolean {
    switch (event) {
      case REPORT.pending:
        this.#pendingNodes(law).add(node);
        break;
      case REPORT.holds:
        this.#pendingNodes(law).delete(node);
        break;
      case REPORT.expected:
        if (!this.#reached.has(law)) this.#reached.set(law, false);
        break;
      case REPORT.reached:
        this.#reached.set(law, true);
        break;
      default:
        return false;
    }
    if (this.#pending.size + this.#reached.size > LAWS_MAX)
      throw new NodeFault(`report() supports at most ${LAWS_MAX} different properties`);
    return true;
  }

  /** The nodes at which an `eventually` law is false. Registers the law if it is new. */
  #pendingNodes(law: number): Set<number> {
    const nodes = this.#pending.get(law) ?? new Set();
    this.#pending.set(law, nodes);
    return nodes;
  }

  /** Clears the reports of a node that has stopped. */
  forget(node: number): void {
    for (const nodes of this.#pending.values()) nodes.delete(node);
  }

  /** All reported laws, with their current values. */
  get all(): Law[] {
    if (this.#pending.size + this.#reached.size === 0) return [];
    const laws: Law[] = [];
    for (const [number, nodes] of this.#pending)
      laws.push(lawOf("eventually", number, nodes.size === 0));
    for (const [number, isReached] of this.#reached)
      laws.push(lawOf("sometimes", number, isReached));
    return laws;
  }
}

function lawOf(kind: LawKind, number: number, holds: boolean): Law {
  return { kind, name: lawName(number), test: () => holds };
}
