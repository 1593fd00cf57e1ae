/** The note of the models that simulate only the updates of a replica, and not the keys that it starts with. */
import { formatBytes } from "../../shared/units.js";

export function refillNote(replicaBytes: number): string {
  return `a replica that lost its state fetches only the updates: the rest of its ${formatBytes(replicaBytes)} returns at once, and is not charged as traffic`;
}
