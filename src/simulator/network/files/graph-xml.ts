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

export function readXml(text: string, collector: EdgeCollector): void {
  const parser = sax.parser(true, { position: false });
  const propertyNamesById: Record<string, string> = {};
  const propertyName = (id: string): string => propertyNamesById[id] ?? id;
  let openEdge: OpenEdge | undefined;
  /** The name of the property whose <data> element is open. */
  let openProperty: string | undefined;
  let dataText = "";

  parser.onerror = ({ message }) => {
    throw collector.failure(`is not valid XML: ${message.split("\n", 1)[0]!}`);
  };
  parser.onopentag = ({ name, attributes }) => {
    const attribute = (key: string): string => attributes[key] ?? "";
    const tagWithoutNamespace = name.replace(/^.*:/, "");
    switch (tagWithoutNamespace) {
      case "key":
      case "attribute":
        propertyNamesById[attribute("id")] = attribute("attr.name") || attribute("title");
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
        openEdge = { source, target, properties: rest };
        break;
      }
      case "data":
        openProperty = propertyName(attribute("key"));
        break;
      case "attvalue":
        if (openEdge !== undefined)
          openEdge.properties[propertyName(attribute("for"))] = attribute("value");
        break;
    }
  };
  // One value may come in several pieces.
  parser.ontext = parser.oncdata = (piece) => {
    if (openEdge !== undefined && openProperty !== undefined) dataText += piece;
  };
  parser.onclosetag = (name) => {
    if (name.endsWith("data")) {
      if (openEdge !== undefined && openProperty !== undefined && dataText !== "")
        openEdge.properties[openProperty] = dataText.trim();
      openProperty = undefined;
      dataText = "";
    }
    const closesEdge = /^(.*:)?edge$/.test(name);
    if (!closesEdge || openEdge === undefined) return;
    collector.edge(openEdge.source, openEdge.target, openEdge.properties);
    openEdge = undefined;
  };
  parser.write(text).close();
}
