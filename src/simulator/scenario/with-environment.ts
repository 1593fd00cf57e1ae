/** Adds a scenario's environment to its network. The environment is the faults, the churn and the link rates. */
import { findProtocol } from "../../protocols/registry.js";
import { InputError } from "../../shared/errors.js";
import { buildEnvironment } from "../network/environment.js";
import type { Network } from "../network/network.js";
import { byFault } from "../settings/faults.js";
import { committeesOf } from "./committees.js";
import { notesOnCutCommittee, notesOnFaults, notesOnFirstLeader } from "./fault-notes.js";
import type { Label } from "./layer.js";
import { PRESET_NAMES, PRESETS } from "./presets.js";
import { checkFaultsFit, withRestarts } from "./programs.js";
import type { Scenario } from "./scenario.js";
import type { PlainSettings } from "./schema.js";
import { withShortFaults } from "./short-faults.js";

/** @param label names a field in messages */
export function withEnvironment(
  network: Network,
  settings: PlainSettings,
  { protocol, clock, parameters }: Pick<Scenario, "protocol" | "clock" | "parameters">,
  label: Label,
): Network {
  const { zones, topology, description, names } = network;
  // A model may give its nodes roles, such as "leader". A fault can then name a role instead of node ids.
  const roles = Object.keys(protocol.roles ?? {});
  // Whether the graph records which end of each link has dialled the other.
  const hasCallers = topology.kind === "graph" && topology.csr.callers !== undefined;
  const { nodes } = topology;
  const roleSizes = protocol.roleSizes?.(parameters, nodes);
  const cluster = { nodes, zones, clock: clock.kind, names, roles, roleSizes, hasCallers };
  // Faults in the short form of their flags, such as crash: ["17@60s"], are merged into `settings.environment`. The
  // result is `spec`. `sources` lets a message about such a fault name the flag that it came from.
  const faults = withShortFaults(settings, cluster, label);
  const { spec, sources } = faults;
  if (Object.keys(spec).length === 0) return network;
  const labelledCluster = { ...cluster, label, sources };
  try {
    checkFaultsFit(protocol, spec, labelledCluster);
    // A program, unlike a model, loses its memory whenever it restarts.
    const finalSpec = protocol.program === undefined ? spec : withRestarts(spec, labelledCluster);
    const built = buildEnvironment(finalSpec, labelledCluster);
    const { environment } = built;
    const onCommittee = committeesOf(protocol, parameters, nodes)
      .slice(0, 1)
      .map((each) => (each.anyIds === true ? { ...each, ids: zones?.members ?? each.ids } : each))
      .flatMap((each) => notesOnCutCommittee(faults, each, nodes));
    return {
      ...network,
      environment,
      notes: [
        ...(network.notes ?? []),
        ...notesOnFaults(faults, environment, cluster, clock),
        ...onCommittee,
        ...notesOnFirstLeader(faults, protocol.firstLeader?.(parameters)),
      ],
      description: { ...description, ...built.description },
    };
  } catch (error) {
    if (!(error instanceof InputError) || roles.length > 0) throw error;
    // This model has no roles, so the cause may be a fault that names one.
    throw new InputError(error.message + hintAtPresetWithRole(settings));
  }
}

/**
 * If a fault names a role, suggests another preset of the same system whose model has that role. Presets are named
 * SYSTEM or SYSTEM-VARIANT.
 * @returns text to append to an error message, which is empty if there is no such preset
 */
function hintAtPresetWithRole(settings: PlainSettings): string {
  const system = String(settings.preset).replace(/-.*/, "");
  const faults = Object.values(byFault((name) => settings[name] ?? [])).flat();
  // The first word of a fault says whom it hits: "leader@5s" -> "leader".
  const targets = faults.map((text) => text.replace(/\W.*/, ""));
  const other = PRESET_NAMES.find((name) => {
    const { roles = {} } = findProtocol(PRESETS[name]!.protocol ?? "") ?? {};
    return name.startsWith(`${system}-`) && targets.some((target) => Object.hasOwn(roles, target));
  });
  return other === undefined ? "" : `; for a model with this role, use hearsay run ${other}`;
}
