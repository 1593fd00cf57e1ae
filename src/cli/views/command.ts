/** `hearsay views`: flags and help. The work is in views.ts. */
import type { ViewsFlags } from "./views.js";
import { RECORD_FLAGS, type CommandDefinition } from "../frame/command.js";
import { numberFlag, seedFlag } from "../frame/flags.js";

const WHOLE = { integer: true } as const;
const RANGES = {
  nodes: { min: 2, max: 2 ** 22, ...WHOLE },
  rounds: { min: 0, max: 10_000, ...WHOLE },
  heal: { min: 0, max: 10_000, ...WHOLE },
  trials: { min: 1, max: 1000, ...WHOLE },
  crash: { min: 0, max: 0.99 },
};

const HELP = `
OVERLAY is cyclon, newscast, scamp, hyparview, framework-blind, framework-healer
or framework-swapper. The default is all of them. Each overlay starts as its
protocol specifies, and runs for --rounds. Then a share of the nodes crashes at
once, and hearsay measures how the links heal. Clustering and path lengths come
from random samples. Both backends run every trial. Their digests must be equal.

Examples:
  hearsay views
  hearsay views cyclon newscast --nodes 1e5 --rounds 100
  hearsay views hyparview --crash 0.8 --json --quiet
`;

function number(flag: keyof typeof RANGES): (text: string) => number {
  return numberFlag(`--${flag}`, RANGES[flag]);
}

export const viewsCommand: CommandDefinition = {
  name: "views",
  summary: "simulate peer-sampling overlays",
  description: "Simulate peer-sampling overlays, and measure degrees, path lengths and healing.",
  flags: (command) =>
    command
      .argument("[overlay...]", "the overlays to run")
      .option("--nodes <count>", "nodes per overlay", number("nodes"), 10_000)
      .option("--rounds <count>", "rounds before the crash", number("rounds"), 50)
      .option("--crash <share>", "fraction of nodes that crash; 0 for none", number("crash"), 0.5)
      .option("--heal <count>", "rounds after the crash", number("heal"), 30)
      .option("--trials <count>", "trials, with consecutive seeds", number("trials"), 3)
      .option("--seed <number>", "seed of the first trial", seedFlag, 1)
      .option("--backend <name>", "wasm, ts or both", "both"),
  common: RECORD_FLAGS,
  help: HELP,
  run: async (context, names: string[], flags: ViewsFlags) =>
    (await import("./views.js")).runViews(names, flags, context),
};
