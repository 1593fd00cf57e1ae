/** Tells benchmarks of the same name apart. A name that is unique stays short, so that it matches in older results. */

export interface Named {
  /** The names of the groups around it, outermost first. */
  readonly groups: readonly string[];
  readonly name: string;
  /** Its file's path on the machine that ran it. */
  readonly file: string;
  /** The name of the comparison that it is part of, if the tool has such. */
  readonly comparison?: string | undefined;
}

/** Each id, such as "sums > loop". If that is shared, "a.bench.js > sums > 10 words > loop", and at last "… (2)". */
export function distinctIds(all: readonly Named[]): string[] {
  const shortId = ({ groups, name }: Named): string => [...groups, name].join(" > ");
  const byShortId = Map.groupBy(all, shortId);
  const timesSeen = new Map<string, number>();
  return all.map((one) => {
    const namesakes = byShortId.get(shortId(one))!;
    const differ = (field: "file" | "comparison", among: readonly Named[]): boolean =>
      among.some((other) => other[field] !== one[field]);
    const inFile = namesakes.filter(({ file }) => file === one.file);
    const id = [
      ...(differ("file", namesakes) ? [withoutSharedFolders(one.file, namesakes)] : []),
      ...one.groups,
      ...(one.comparison && differ("comparison", inFile) ? [one.comparison] : []),
      one.name,
    ].join(" > ");
    const occurrence = (timesSeen.get(id) ?? 0) + 1;
    timesSeen.set(id, occurrence);
    return occurrence === 1 ? id : `${id} (${occurrence})`;
  });
}

/** The checkout's folder differs between machines, and must not be part of a name. */
function withoutSharedFolders(file: string, others: readonly Named[]): string {
  const parts = file.split(/[\\/]/);
  const paths = others.map((other) => other.file.split(/[\\/]/));
  return parts
    .slice(parts.findIndex((part, at) => paths.some((path) => path[at] !== part)))
    .join("/");
}
