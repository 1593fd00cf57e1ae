/**
 * Works out which Kubernetes ConfigMaps and Secrets reach a server, by following the references in its workload.
 *
 * The manifests arrive as a flat list of entries, one per YAML field. An entry's `document` is its Kubernetes object,
 * `member` its container, and `unit` its list item.
 */
import { countBefore } from "../../../../shared/bisect.js";
import type { Servers } from "./servers.js";
import type { Entry } from "./text.js";

/** A field that names a ConfigMap or Secret: in a volume, in envFrom or in valueFrom. */
const REFERENCE = /(?:^|\.)(?:(?:configMap|secret)(?:(?:Key)?Ref)?\.name|secret\.secretName)$/;

// In the output of `kubectl get -o yaml`, the objects are listed under `items`.
const KIND = /^(?:items\.)?kind$/;
const NAME = /^(?:items\.)?metadata\.name$/;

const matching = (entries: readonly Entry[], pattern: RegExp): Entry[] =>
  entries.filter(({ name }) => pattern.test(name));
/** The value of a field in each document. */
const fieldByDocument = (entries: readonly Entry[], pattern: RegExp): Map<number, string> =>
  new Map(matching(entries, pattern).map(({ document, value }) => [document, value.plain]));

/** The documents of ConfigMaps and Secrets that no server workload refers to. Empty if the input has no workload. */
export function unreferenced(entries: readonly Entry[], servers: Servers): ReadonlySet<number> {
  const kinds = fieldByDocument(entries, KIND);
  if (kinds.size === 0) return new Set();
  // A container is a possible server (`isNode`) even if it merely has the server's image: it may run only a client.
  // It is a certain server (`runsIn`) if there is evidence that a server starts in it.
  const possibleServerEntries = entries.filter(
    ({ member, document }) => kinds.has(document) && servers.isNode(member),
  );
  if (possibleServerEntries.length === 0) return new Set();
  const certainServerEntries = possibleServerEntries.filter(({ member }) => servers.runsIn(member));
  const serverWorkloads = new Set(certainServerEntries.map(({ document }) => document));
  // If no server is certain, the references of all workloads count.
  const references = matching(entries, REFERENCE).filter(
    ({ document }) => serverWorkloads.size === 0 || serverWorkloads.has(document),
  );
  const referencedNames = new Set(references.map(({ value }) => value.plain));
  const documents = new Set<number>();
  for (const [document, name] of fieldByDocument(entries, NAME)) {
    const kind = kinds.get(document);
    if (kind !== "ConfigMap" && kind !== "Secret") continue;
    if (!referencedNames.has(name)) documents.add(document);
  }
  return documents;
}

/** Identifies a mount by its container's id and its path. */
export const mountKey = (member: number, path: string): string =>
  `${member} ${path.replace(/\/$/, "")}`;

/** Identifies a volume by its workload and its name, given the `name` field of the volume or of a mount of it. */
const volumeKey = (nameField?: Entry): string => `${nameField?.document} ${nameField?.value.plain}`;

/** What a volume holds: ConfigMaps and Secrets ("objects"), or initially nothing ("emptyDir"). */
type Content = "objects" | "emptyDir";

/** The mounts whose content is known from the input, by `mountKey`. */
export function knownMounts(entries: readonly Entry[]): Map<string, Content> {
  const contentByVolume = knownVolumes(entries);
  // A mount's name and path are in one list item, so they share a `unit`.
  const nameFieldByUnit = new Map(
    matching(entries, /volumeMounts\.name$/).map((field) => [field.unit, field]),
  );
  const contentByMount = new Map<string, Content>();
  for (const { member, unit, value } of matching(entries, /volumeMounts\.mountPath$/)) {
    const content = contentByVolume.get(volumeKey(nameFieldByUnit.get(unit)));
    if (content !== undefined) contentByMount.set(mountKey(member, value.plain), content);
  }
  return contentByMount;
}

/** The volumes whose content is known from the input, by `volumeKey`. */
function knownVolumes(entries: readonly Entry[]): Map<string, Content> {
  const nameFields = matching(entries, /\.volumes\.name$/);
  // A field may be in a list nested inside its volume, and then has a `unit` of its own. Units are numbered in reading
  // order, so the field belongs to the last volume that starts at or before it.
  const volumeOf = (field: Entry): string => {
    const volumesSoFar = countBefore(nameFields, ({ unit }) => unit <= field.unit);
    return volumeKey(nameFields[volumesSoFar - 1]);
  };
  const references = matching(entries, REFERENCE).filter(({ path }) =>
    path.names.includes("volumes"),
  );
  const missing = referencesToMissingObjects(references, entries);
  const contentByVolume = new Map<string, Content>();
  // A volume can hold several ConfigMaps and Secrets. Add all such volumes, then drop those with a missing one.
  for (const reference of references) contentByVolume.set(volumeOf(reference), "objects");
  for (const reference of missing) contentByVolume.delete(volumeOf(reference));
  // A script could fill an emptyDir from any ConfigMap of its workload, so none of those may be missing.
  const incompleteWorkloads = new Set(
    missing.filter(namesConfigMap).map(({ document }) => document),
  );
  for (const field of matching(entries, /\.volumes\.emptyDir$/))
    if (!incompleteWorkloads.has(field.document)) contentByVolume.set(volumeOf(field), "emptyDir");
  return contentByVolume;
}

const namesConfigMap = (reference: Entry): boolean => reference.name.includes("configMap");

/** The references whose ConfigMap or Secret is not in the input. */
function referencesToMissingObjects(
  references: readonly Entry[],
  entries: readonly Entry[],
): Entry[] {
  const kinds = fieldByDocument(entries, KIND);
  const objectsInInput = new Set<string>();
  for (const [document, name] of fieldByDocument(entries, NAME))
    objectsInInput.add(`${kinds.get(document)} ${name}`);
  return references.filter((reference) => {
    const kind = namesConfigMap(reference) ? "ConfigMap" : "Secret";
    return !objectsInInput.has(`${kind} ${reference.value.plain}`);
  });
}
