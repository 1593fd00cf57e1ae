/** Times an import without hearsay's own part in it, such as compiling TypeScript or parsing a CommonJS package. */
import { inspection } from "../../project/inspection.js";
import { runningMs } from "../../../shared/running-clock.js";

export async function timeWithoutOwnWork<T>(
  load: () => Promise<T>,
  now: () => number = runningMs,
): Promise<{ readonly value: T; readonly ms: number }> {
  const { unnoted } = inspection;
  let ownMs = 0;
  inspection.unnoted = (work) => {
    // Setting the total, instead of adding to it, counts nested work once.
    const before = ownMs;
    const start = now();
    try {
      return unnoted(work);
    } finally {
      ownMs = before + now() - start;
    }
  };
  try {
    const start = now();
    const value = await load();
    return { value, ms: Math.max(0, now() - start - ownMs) };
  } finally {
    inspection.unnoted = unnoted;
  }
}
