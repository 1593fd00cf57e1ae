/** Decides whether a record may show a file's name. Only names made of common words, so no host name leaks. */
import { basename } from "node:path";

const WORDS = new Set(
  [
    "cassandra consul etcd redis valkey",
    "agent client cluster common compose config configmap default defaults deployment docker entrypoint gossip",
    "manifest member node nodes override performance pod run server start statefulset values",
    "conf env hcl json service sh yaml yml",
  ].flatMap((line) => line.split(" ")),
);

/** The file's base name, or null if it contains a word that is not in `WORDS`. */
export function usualName(path: string): string | null {
  const name = basename(path);
  return name.split(/[-_.]/).every((word) => WORDS.has(word)) ? name : null;
}
