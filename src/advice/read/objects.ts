/** Works out which Kubernetes ConfigMaps and Secrets reach a server, by following the references in its workload. */
import { countBefore } from "../../shared/bisect.js";
import type { Servers } from "./servers.js";
import type { Entry } from "./text.js";

/** The name of an object in a volume, in envFrom or in valueFrom. */
const REFERENCE = /(?:^|\.)(?:(?:configMap|secret)(?:(?:Key)?Ref)?\.name|secret\.secretName)$/;

const KIND = /^(?:items\.)?kind$/;
const NAME = /^(?:items\.)?metadata\.name$/;

const matching = (entries: readonly Entry[], form: RegExp): Entry[] =>
  entries.filter(({ name }) => form.test(name));
/** The value of a field in each document. */
const field = (entries: readonly Entry[], form: RegExp): Map<number, string> =>
  new Map(matching(entries, form).map(({ document, value }) => [document, value.plain]));

/** The documents of ConfigMaps and Secrets that no server workload refers to. Empty if the input has no workload. */
export function unreferenced(entries: readonly Entry[], servers: Servers): ReadonlySet<number> {
  const kinds = field(entries, KIND);
  if (kinds.size === 0) return new Set();
  const nodes = entries.filter(
    ({ member, document }) => kinds.has(document) && servers.isNode(member),
  );
  if (nodes.length === 0) return new Set();
  // A matching image may only run a client. If no server is known for certain, use the references of all workloads.
  const running = new Set(
    nodes.filter(({ member }) => servers.runsIn(member)).map(({ document }) => document),
  );
  const referred = new Set(
    entries
      .filter(({ document }) => running.size === 0 || running.has(document))
      .filter(({ name }) => REFERENCE.test(name))
      .map(({ value }) => value.plain),
  );
  return new Set(
    [...field(entries, NAME)]
      .filter(([document]) => /^(?:ConfigMap|Secret)$/.test(kinds.get(document) ?? ""))
      .filter(([, name]) => !referred.has(name))
      .map(([document]) => document),
  );
}

export const mountKey = (member: number, path: string): string =>
  `${member} ${path.replace(/\/$/, "")}`;

/**
 * The mounts whose content is known, by `mountKey`: objects that are in the input, and emptyDirs. A script could fill
 * an emptyDir from any ConfigMap of its pod, so those must all be in the input.
 */
export function knownMounts(entries: readonly Entry[]): Map<string, "objects" | "emptyDir"> {
  const kinds = field(entries, KIND);
  const given = new Set([...field(entries, NAME)].map(([at, name]) => `${kinds.get(at)} ${name}`));
  // Units are numbered in reading order, so an entry belongs to the last volume whose unit is not above its own.
  const volumes = matching(entries, /\.volumes\.name$/);
  const nameOf = (entry?: Entry): string => `${entry?.document} ${entry?.value.plain}`;
  const volumeOf = ({ unit }: Entry): string =>
    nameOf(volumes[countBefore(volumes, (each) => each.unit <= unit) - 1]);
  const isMap = ({ name }: Entry): boolean => name.includes("configMap");
  const used = matching(entries, REFERENCE).filter(({ path }) => path.names.includes("volumes"));
  const lacking = used.filter(
    (each) => !given.has(`${isMap(each) ? "ConfigMap" : "Secret"} ${each.value.plain}`),
  );
  const known = new Map<string, "objects" | "emptyDir">(
    used.map((each) => [volumeOf(each), "objects"]),
  );
  for (const each of lacking) known.delete(volumeOf(each));
  const unsure = new Set(lacking.filter(isMap).map(({ document }) => document));
  for (const each of matching(entries, /\.volumes\.emptyDir$/))
    if (!unsure.has(each.document)) known.set(volumeOf(each), "emptyDir");
  const names = new Map(matching(entries, /volumeMounts\.name$/).map((each) => [each.unit, each]));
  return new Map(
    matching(entries, /volumeMounts\.mountPath$/).flatMap(({ member, unit, value }) => {
      const kind = known.get(nameOf(names.get(unit)));
      return kind === undefined ? [] : [[mountKey(member, value.plain), kind] as const];
    }),
  );
}
