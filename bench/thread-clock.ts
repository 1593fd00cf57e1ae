/**
 * Preloaded into a built copy (`node --import`). It times trials by their thread's processor time,
 * which other programs do not affect.
 */
import { performance } from "node:perf_hooks";
import { isMainThread } from "node:worker_threads";

const US_PER_MS = 1e3;

if (!isMainThread) {
  performance.now = () => {
    const { user, system } = process.threadCpuUsage();
    return (user + system) / US_PER_MS;
  };
}
