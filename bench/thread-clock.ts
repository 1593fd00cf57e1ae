/**
 * Loaded ahead of a built copy (`node --import`): trials are timed by the processor time of their thread, which other
 * programs do not lengthen as they do the time on the wall.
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
