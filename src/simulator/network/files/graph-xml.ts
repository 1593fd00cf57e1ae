/** Reads GraphML (graphdrawing.org, 2007) and GEXF (gexf.net, 1.3), which differ mainly in tag and attribute names. */
import sax from "sax";
import type { EdgeCollector } from "./edge-collector.js";

interface OpenEdge {
  readonly source: string;
  readonly target: string;
  readonly attributes: Record<string, string>;
}

export function readXml(text: string, collector: EdgeCollector): void {
  const parser = sax.parser(true, { position: false });
  /** Names of attributes by their ids. */
  const names: Record<string, string> = {};
  let openEdge: OpenEdge | undefined;
  /** The attribute whose value is the text of the open <data> element. GEXF uses <attvalue> instead. */
  let openDataName: string | undefined;

  parser.onerror = ({ message }) => {
    throw collector.failure(`is not valid XML: ${message.split("\n", 1)[0]!}`);
  };
  parser.onopentag = ({ name, attributes }) => {
    const attribute = (key: string): string =>
      String((attributes as Record<string, string>)[key] ?? "");
    switch (name.replace(/^.*:/, "")) {
      case "key":
      case "attribute":
        names[attribute("id")] = attribute("attr.name") || attribute("title");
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
        const { source = "", target = "", ...rest } = attributes as Record<string, string>;
        openEdge = { source, target, attributes: rest };
        break;
      }
      case "data":
        openDataName = names[attribute("key")] ?? attribute("key");
        break;
      case "attvalue":
        if (openEdge !== undefined)
          openEdge.attributes[names[attribute("for")] ?? attribute("for")] = attribute("value");
        break;
    }
  };
  parser.ontext = (value) => {
    if (openEdge !== undefined && openDataName !== undefined)
      openEdge.attributes[openDataName] = value.trim();
  };
  parser.onclosetag = (name) => {
    if (name.endsWith("data")) openDataName = undefined;
    if (!/^(.*:)?edge$/.test(name) || openEdge === undefined) return;
    collector.edge(openEdge.source, openEdge.target, openEdge.attributes);
    openEdge = undefined;
  };
  parser.write(text).close();
}
