/** Times an import without hearsay's part in it, such as compiling TypeScript or parsing a CommonJS package. */
import { inspection } from "../../project/inspection.js";
import { runningMs } from "../../../shared/running-clock.js";

export async function timeWithoutOverhead<T>(
  load: () => Promise<T>,
  now: () => number = runningMs,
): Promise<{ readonly value: T; readonly ms: number }> {
  const { asHarnessWork } = inspection;
  let overheadMs = 0;
  inspection.asHarnessWork = (work) => {
    // Setting the total, instead of adding to it, counts nested work once.
    const before = overheadMs;
    const start = now();
    try {
      return asHarnessWork(work);
    } finally {
      overheadMs = before + now() - start;
    }
  };
  try {
    const start = now();
    const value = await load();
    return { value, ms: Math.max(0, now() - start - overheadMs) };
  } finally {
    inspection.asHarnessWork = asHarnessWork;
  }
}
