/** Compares the results of a benchmark's variants. No variant is trusted more than another. */
import { listInWords } from "../../src/shared/words.js";

/**
 * Finds the variants whose digest differs from that of the majority. Without a majority, any of them may be the wrong
 * one, so all are returned.
 * @param digests by the variant's name
 * @param subject names the digest in the description, such as "its digest"
 * @returns a description of each difference, by the variant's name
 */
export function disagreements(
  digests: ReadonlyMap<string, string>,
  subject: string,
): Map<string, string> {
  const namesByDigest = Map.groupBy(digests.keys(), (name) => digests.get(name)!);
  const differences = new Map<string, string>();
  for (const [name, digest] of digests) {
    const isInMajority = 2 * namesByDigest.get(digest)!.length > digests.size;
    if (isInMajority) continue;
    const others = [...namesByDigest]
      .filter(([other]) => other !== digest)
      .map(([other, names]) => `${other} in ${listInWords(names)}`);
    differences.set(name, `${subject} is ${digest}, but it is ${listInWords(others)}`);
  }
  return differences;
}
