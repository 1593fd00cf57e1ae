/** CPU time of trials. */

/** CPU time of all threads of this process. */
export function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/**
 * Estimates the CPU time of one thread, in ms. Wall time overestimates it on a busy machine, and
 * process CPU time does when other trials run in parallel, so the clock advances by the smaller of
 * the two.
 * @param threads the number of threads known to share the CPU time
 */
export function workClock(threads: number): () => number {
  let last = { cpu: processCpuMs(), real: performance.now() };
  let worked = 0;
  return () => {
    const now = { cpu: processCpuMs(), real: performance.now() };
    worked += Math.min((now.cpu - last.cpu) / threads, now.real - last.real);
    last = now;
    return worked;
  };
}
