/** Limits that only end a test that hangs. They are far above the time that a busy machine needs. */

/** For a test, a hook or a command. */
export const HANG_MS = 900_000;

/** For one condition that a test polls. A failing assertion takes this long. */
export const POLL_MS = 120_000;

/** How many times as long all work seems to take, on average, with HEARSAY_OTHER_MACHINE=1. */
export const OTHER_MACHINE_SLOWDOWN = 10;
