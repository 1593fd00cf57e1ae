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
  let datum: string | undefined;

  parser.onerror = ({ message }) => {
    throw collector.failure(`is not valid XML: ${message.split("\n", 1)[0]!}`);
  };
  parser.onopentag = ({ name, attributes }) => {
    const of = (key: string): string => String((attributes as Record<string, string>)[key] ?? "");
    switch (name.replace(/^.*:/, "")) {
      case "key":
      case "attribute":
        names[of("id")] = of("attr.name") || of("title");
        break;
      case "graph":
        if ([of("edgedefault"), of("defaultedgetype")].includes("directed")) {
          collector.isDirected = true;
        }
        break;
      case "node":
        collector.node(of("id"));
        break;
      case "edge": {
        const { source = "", target = "", ...rest } = attributes as Record<string, string>;
        edge = { source, target, attributes: rest };
        break;
      }
      case "data":
        datum = names[of("key")] ?? of("key");
        break;
      case "attvalue":
        if (edge !== undefined) edge.attributes[names[of("for")] ?? of("for")] = of("value");
        break;
    }
  };
  parser.ontext = (value) => {
    if (edge !== undefined && datum !== undefined) edge.attributes[datum] = value.trim();
  };
  parser.onclosetag = (name) => {
    if (name.endsWith("data")) datum = undefined;
    if (!/^(.*:)?edge$/.test(name) || edge === undefined) return;
    collector.edge(edge.source, edge.target, edge.attributes);
    edge = undefined;
  };
  parser.write(text).close();
}
