/**
 * Reads GraphML (graphdrawing.org, 2007) and GEXF (gexf.net, 1.3). Both declare each property of edges once, and then
 * refer to it by its id:
 *
 *     GraphML   <key id="d0" attr.name="latency"/>
 *               <edge source="a" target="b"> <data key="d0">12.5</data> </edge>
 *
 *     GEXF      <attribute id="d0" title="latency"/>
 *               <edge source="a" target="b"> <attvalue for="d0" value="12.5"/> </edge>
 */
import sax from "sax";
import type { EdgeCollector } from "./edge-collector.js";

/** An edge whose closing tag has not been read yet. */
interface OpenEdge {
  readonly source: string;
  readonly target: string;
  /** The values by property name. The other XML attributes of <edge> count as properties too. */
  readonly properties: Record<string, string>;
}

/** The properties that a file declares for its edges. A property of nodes may have the same id or name. */
class EdgeProperties {
  /** The values of an edge that does not give its own. */
  readonly defaults: Record<string, string> = {};
  /** GEXF says for a whole group of declarations what they describe. */
  groupClass = "";
  /** The name in the last declaration, or undefined if that one is for nodes. */
  latest: string | undefined;
  readonly #namesById = new Map<string, string>();

  declare(attribute: (key: string) => string): void {
    const isForEdges = ["edge", "all", ""].includes(attribute("for") || this.groupClass);
    this.latest = isForEdges ? attribute("attr.name") || attribute("title") : undefined;
    if (this.latest !== undefined) this.#namesById.set(attribute("id"), this.latest);
  }

  nameOf(id: string): string {
    return this.#namesById.get(id) ?? id;
  }
}

const withoutNamespace = (tag: string): string => tag.replace(/^.*:/, "");

export function readXml(text: string, collector: EdgeCollector): void {
  const parser = sax.parser(true, { position: false });
  const declared = new EdgeProperties();
  let openEdge: OpenEdge | undefined;
  /** The name of the property whose <data> or <default> element is open. */
  let openProperty: string | undefined;
  let dataText = "";

  parser.onerror = ({ message }) => {
    throw collector.failure(`is not valid XML: ${message.split("\n", 1)[0]!}`);
  };
  parser.onopentag = ({ name, attributes }) => {
    const attribute = (key: string): string => attributes[key] ?? "";
    switch (withoutNamespace(name)) {
      case "attributes":
        declared.groupClass = attribute("class");
        break;
      case "key":
      case "attribute":
        declared.declare(attribute);
        break;
      case "default":
        openProperty = declared.latest;
        break;
      case "graph":
        if ([attribute("edgedefault"), attribute("defaultedgetype")].includes("directed")) {
          collector.isDirected = true;
        }
        break;
      case "node":
        collector.node(attribute("id"));
        break;
      case "edge": {
        const { source = "", target = "", ...rest } = attributes;
        openEdge = { source, target, properties: { ...declared.defaults, ...rest } };
        break;
      }
      case "data":
        if (openEdge !== undefined) openProperty = declared.nameOf(attribute("key"));
        break;
      case "attvalue":
        if (openEdge !== undefined)
          openEdge.properties[declared.nameOf(attribute("for"))] = attribute("value");
        break;
    }
  };
  // One value may come in several pieces.
  parser.ontext = parser.oncdata = (piece) => {
    if (openProperty !== undefined) dataText += piece;
  };
  parser.onclosetag = (name) => {
    const tag = withoutNamespace(name);
    if (tag === "data" || tag === "default") {
      if (openProperty !== undefined && dataText !== "")
        (openEdge?.properties ?? declared.defaults)[openProperty] = dataText.trim();
      openProperty = undefined;
      dataText = "";
    }
    if (tag !== "edge" || openEdge === undefined) return;
    collector.edge(openEdge.source, openEdge.target, openEdge.properties);
    openEdge = undefined;
  };
  parser.write(text).close();
}
