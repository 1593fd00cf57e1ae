/**
 * Works out which Kubernetes ConfigMaps and Secrets reach a server, by following the references in its workload. An
 * entry's `document` is the id of its Kubernetes object, and its `member` is the id of its container.
 */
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
const fieldByDocument = (entries: readonly Entry[], form: RegExp): Map<number, string> =>
  new Map(matching(entries, form).map(({ document, value }) => [document, value.plain]));

/** The documents of ConfigMaps and Secrets that no server workload refers to. Empty if the input has no workload. */
export function unreferenced(entries: readonly Entry[], servers: Servers): ReadonlySet<number> {
  const kinds = fieldByDocument(entries, KIND);
  if (kinds.size === 0) return new Set();
  const nodes = entries.filter(
    ({ member, document }) => kinds.has(document) && servers.isNode(member),
  );
  if (nodes.length === 0) return new Set();
  // A matching image may only run a client. If no server is known for certain, use the references of all workloads.
  const serverDocuments = new Set(
    nodes.filter(({ member }) => servers.runsIn(member)).map(({ document }) => document),
  );
  const referred = new Set(
    entries
      .filter(({ document }) => serverDocuments.size === 0 || serverDocuments.has(document))
      .filter(({ name }) => REFERENCE.test(name))
      .map(({ value }) => value.plain),
  );
  return new Set(
    [...fieldByDocument(entries, NAME)]
      .filter(([document]) => /^(?:ConfigMap|Secret)$/.test(kinds.get(document) ?? ""))
      .filter(([, name]) => !referred.has(name))
      .map(([document]) => document),
  );
}

/** Identifies a mount by its container's id and its path. */
export const mountKey = (member: number, path: string): string =>
  `${member} ${path.replace(/\/$/, "")}`;

/**
 * The mounts whose content is known, by `mountKey`: objects that are in the input, and emptyDirs. A script could fill
 * an emptyDir from any ConfigMap of its pod, so those must all be in the input.
 */
export function knownMounts(entries: readonly Entry[]): Map<string, "objects" | "emptyDir"> {
  const kinds = fieldByDocument(entries, KIND);
  const objectsInInput = new Set(
    [...fieldByDocument(entries, NAME)].map(
      ([documentId, name]) => `${kinds.get(documentId)} ${name}`,
    ),
  );
  // Each list item gets its own `unit` id, in reading order. So an entry belongs to the last volume whose id is not
  // above the entry's.
  const volumes = matching(entries, /\.volumes\.name$/);
  const volumeKey = (entry?: Entry): string => `${entry?.document} ${entry?.value.plain}`;
  const volumeOf = ({ unit }: Entry): string =>
    volumeKey(volumes[countBefore(volumes, (each) => each.unit <= unit) - 1]);
  const isConfigMap = ({ name }: Entry): boolean => name.includes("configMap");
  const volumeReferences = matching(entries, REFERENCE).filter(({ path }) =>
    path.names.includes("volumes"),
  );
  const missing = volumeReferences.filter(
    (each) =>
      !objectsInInput.has(`${isConfigMap(each) ? "ConfigMap" : "Secret"} ${each.value.plain}`),
  );
  // A volume's content is known if none of its objects is missing, or if it is an emptyDir that meets the rule above.
  const contentByVolume = new Map<string, "objects" | "emptyDir">(
    volumeReferences.map((each) => [volumeOf(each), "objects"]),
  );
  for (const each of missing) contentByVolume.delete(volumeOf(each));
  const podsWithMissingMap = new Set(missing.filter(isConfigMap).map(({ document }) => document));
  for (const each of matching(entries, /\.volumes\.emptyDir$/))
    if (!podsWithMissingMap.has(each.document)) contentByVolume.set(volumeOf(each), "emptyDir");
  // Match each mount to its volume by name. A mount's name and path are in one list item, so they share a `unit`.
  const mountNames = new Map(
    matching(entries, /volumeMounts\.name$/).map((each) => [each.unit, each]),
  );
  return new Map(
    matching(entries, /volumeMounts\.mountPath$/).flatMap(({ member, unit, value }) => {
      const kind = contentByVolume.get(volumeKey(mountNames.get(unit)));
      return kind === undefined ? [] : [[mountKey(member, value.plain), kind] as const];
    }),
  );
}
