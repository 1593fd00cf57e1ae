/** `hearsay playground`: writes the page that runs the built-in models in a browser. */
import type { CommandDefinition } from "../../../cli/frame/command.js";
import { outputFile } from "../../../cli/frame/output.js";

const PAGE = "playground.html";

const HELP = `
The page is a single file that works offline, from disk or on any static host.
Its URL holds the arguments for hearsay run:

  playground.html#consul-lan&nodes=500&crash=17@10s

Examples:
  hearsay playground
  hearsay playground -o site/index.html --docs https://example.org/hearsay
`;

export const playgroundCommand: CommandDefinition = {
  name: "playground",
  summary: "write a page that runs every built-in model in a browser",
  description: "Write one static page that runs every built-in model in a browser.",
  flags: (command) =>
    command
      .option("-o, --output <file>", "output file, or FOLDER/", PAGE)
      .option("--docs <url>", "target of the Docs link (default: the installed README)"),
  common: ["quiet"],
  help: HELP,
  run: async (_, { output, docs }: { readonly output: string; readonly docs?: string }) =>
    (await import("./playground.js")).writePlayground(outputFile(output, PAGE), docs),
};
