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
  let edge: OpenEdge | undefined;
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
        edge = { source, target, attributes: rest };
        break;
      }
      case "data":
        openDataName = names[attribute("key")] ?? attribute("key");
        break;
      case "attvalue":
        if (edge !== undefined)
          edge.attributes[names[attribute("for")] ?? attribute("for")] = attribute("value");
        break;
    }
  };
  parser.ontext = (value) => {
    if (edge !== undefined && openDataName !== undefined)
      edge.attributes[openDataName] = value.trim();
  };
  parser.onclosetag = (name) => {
    if (name.endsWith("data")) openDataName = undefined;
    if (!/^(.*:)?edge$/.test(name) || edge === undefined) return;
    collector.edge(edge.source, edge.target, edge.attributes);
    edge = undefined;
  };
  parser.write(text).close();
}
