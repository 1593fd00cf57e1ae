/** "Try it here": the playground within a report, and the run that it starts with. */
import { basename } from "node:path";
import type { RunRecord } from "../../../records/run/record.js";
import { argumentsOf } from "../../command-text.js";
import { section, type Section } from "../../content.js";
import { escape } from "../../escape.js";
import { addressText, commandOf, PART, type Address, type Flag } from "../../playground/address.js";
import { packedEngine, type OwnModule } from "../../playground/parts.js";

/** The run to start with if a browser can reproduce none of the report's. An address is a scenario name plus flags. */
const DEFAULT_ADDRESS: Address = { name: "push", flags: [["nodes", "100000"]] };

/**
 * @param userModules the compiled users' protocols to embed in the page
 * @param gone the names of users' protocols whose WebAssembly build could not be found
 */
export function trySection(
  runs: readonly { readonly record: RunRecord }[],
  userModules: readonly OwnModule[],
  gone: readonly string[],
): Section[] {
  const [start = DEFAULT_ADDRESS] = runs
    .filter(({ record }) => !gone.includes(record.scenario.protocol))
    .flatMap(({ record }) => addressOf(record) ?? []);
  const html = `<p class="lead">This page contains the simulator. Move sliders and crash nodes in this browser: nothing is fetched and nothing is sent.</p>
${goneNote(gone)}<p class="note scripts-only">Enable JavaScript to run trials on this page.</p>
<div class="try-run live-only"><button type="button" class="primary" id="try-run" data-address="${escape(addressText(start))}">Run in this browser</button></div>
<div id="try-result"></div>
${packedEngine(userModules)}`;
  return section("try", "Try it here", [{ kind: "html", html }]);
}

/** Replaces the playground with a note when the compiled protocols are missing. */
export function goneSection(gone: readonly string[]): Section[] {
  if (gone.length === 0) return [];
  return section("try-missing", "Try it here", [{ kind: "html", html: goneNote(gone) }]);
}

function goneNote(gone: readonly string[]): string {
  if (gone.length === 0) return "";
  return `<p class="note">Not included: ${gone.map(escape).join(", ")}. The page needs the protocol's WebAssembly build, which was not found on this machine. Run the protocol again with --backend both.</p>\n`;
}

/** The playground address that reproduces a record's run, or undefined if a browser cannot reproduce it. */
function addressOf(record: RunRecord): Address | undefined {
  const { scenario, arms: variants, digestKind } = record;
  const { protocol, steps, nodes, seed, network, clock, parameters } = scenario;
  // Only a user's protocol has `steps`. An address names it as a path.
  const isUserProtocol = steps !== undefined;
  const name = isUserProtocol ? `./${protocol}` : protocol;
  const firstTrial = variants.flatMap(({ trials }) => trials).find((trial) => trial.seed === seed);
  // A "course" digest hashes every step. Older records hash only the final state, so theirs cannot be compared.
  const digest = digestKind === "course" ? firstTrial?.digest : undefined;
  const [verb, ...args] = argumentsOf(record.command);
  const typedCommand = commandOf(args);
  // A bare name refers to a built-in scenario. Exclude demo, whose sizes depend on the machine.
  const isBuiltInScenario =
    /^[\w-]+(\.\d+)?$/.test(typedCommand.name) && typedCommand.name !== "demo";
  const canReuseCommand = isUserProtocol
    ? basename(typedCommand.name) === protocol
    : isBuiltInScenario;
  const needsFile =
    network["topology"] === "file" || typedCommand.flags.some(([flag]) => flag === "mix");
  // Prefer the flags that the user typed. Failing that, derive flags from the scenario below.
  if (verb === "run" && canReuseCommand && !needsFile) {
    const flags = typedCommand.flags.filter(([flag]) => flag !== "backend");
    if (isUserProtocol) return { name, flags, digest };
    // If the built-in scenario has several runs, the PART flag selects this one.
    const part: Flag[] = typedCommand.name === scenario.name ? [] : [[PART, scenario.name]];
    return { name: typedCommand.name, flags: [...flags, ...part], digest };
  }
  // Only simple scenario files can be expressed as flags. Omit the digest, since the file's stop rule may differ.
  const { topology, latency, lossRatio, ...rest } = network;
  const isPlain = topology === "complete" && latency === "round" && Object.keys(rest).length === 0;
  if (!isPlain || clock.kind !== "round") return undefined;
  const flags: Flag[] = [
    ["nodes", String(nodes)],
    ["seed", String(seed)],
    ["loss", String(lossRatio)],
    ...Object.entries(parameters).map(([key, value]): Flag => ["set", `${key}=${value}`]),
  ];
  return { name, flags };
}
