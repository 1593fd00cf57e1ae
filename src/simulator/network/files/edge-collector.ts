/** Collects the nodes and edges that the XML, GML and JSON readers find, and reads latencies from edge attributes. */
import { InputError } from "../../../shared/errors.js";
import { normalName } from "../../../shared/text/decode.js";
import { findLatency, latencyMs, noLatency, type LatencyColumn } from "./columns.js";
import { EdgeStore, type FoundEdges } from "./edge-store.js";

export type Attributes = Readonly<Record<string, unknown>>;

export class EdgeCollector {
  readonly #label: string;
  readonly #store: EdgeStore;
  readonly #wantsLatency: boolean;
  /** The attribute that holds latencies. It is chosen by its name among those of the first edge. */
  #latencyAttribute: LatencyColumn | undefined;
  /** The nodes that the file declares. They are only counted, because some may have no edge. */
  readonly #nodes = new Set<string>();
  /** Set by a reader if the file declares its graph directed. Its only effect is a note to the user. */
  isDirected = false;

  /** @param label the file's name in messages */
  constructor(label: string, wantsLatency: boolean) {
    this.#label = label;
    this.#wantsLatency = wantsLatency;
    this.#store = new EdgeStore(label, wantsLatency);
  }

  node(id: string): void {
    this.#nodes.add(normalName(id));
  }

  edge(source: string, target: string, attributes: Attributes): void {
    if (source === "" || target === "") throw this.failure("has an edge with a missing endpoint");
    this.#store.addNamed(source, target, this.#wantsLatency ? this.#latencyOf(attributes) : 0);
  }

  /** A one-line error, prefixed with the file name. */
  failure(problem: string): InputError {
    return new InputError(`${this.#label} ${problem}`);
  }

  finish(): FoundEdges {
    const notes: string[] = [];
    const attribute = this.#latencyAttribute;
    // A name such as "delay_ms" is exact. "delay" has no unit, and "rtt_ms" is not one-way.
    if (attribute !== undefined && !attribute.isExact) {
      notes.push(`attribute ${attribute.name} is assumed to hold ${attribute.unit}`);
    }
    if (this.isDirected) {
      notes.push(
        "directed edges are treated as undirected; set network.directed to true to keep their direction",
      );
    }
    return this.#store.finish(notes, this.#nodes.size === 0 ? undefined : this.#nodes.size);
  }

  #latencyOf(attributes: Attributes): number {
    this.#latencyAttribute ??= findLatency(Object.keys(attributes));
    if (this.#latencyAttribute === undefined) {
      throw noLatency(this.#label, ["source", "target", ...Object.keys(attributes)]);
    }
    const place = (): string => `${this.#label}: edge ${this.#store.size + 1}`;
    return latencyMs(attributes[this.#latencyAttribute.name], this.#latencyAttribute, place);
  }
}
