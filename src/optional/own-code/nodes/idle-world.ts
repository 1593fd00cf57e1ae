/** A stub `World` (a node's interface to the simulator), through which nothing can affect the trial. */
import { threefry } from "../../../kernels/random.js";
import { Disk } from "./disk.js";
import type { World } from "./world.js";

/** The size of the TCP window. Any size works, because the copy can only connect to itself. */
const IDLE_WINDOW_BYTES = 2 ** 20;

export function idleWorld(base: Pick<World, "nodes" | "patches" | "nowMs" | "skewMs">): World {
  const nothing = (): void => undefined;
  // One counter supplies both the input of the random generator (with a fixed key of zeros) and unique connection ids.
  let count = 0;
  return {
    ...base,
    random: () => threefry(0, 0, 0, count++),
    send: nothing,
    setAlarm: nothing,
    // A connection's id is even, because its two endpoints are numbered id and id + 1.
    newConnection: () => 2 * count++,
    streams: {
      windowBytes: () => IDLE_WINDOW_BYTES,
      // A read takes all the bytes that have arrived.
      readBytes: (waitingBytes) => waitingBytes,
      noteWrite: nothing,
      noteBuffered: nothing,
      noteBreak: nothing,
    },
    diskOf: () => new Disk(),
    diskDelayMs: () => 0,
    setting: (_, defaultValue) => defaultValue,
    reportInformed: nothing,
    reportMember: nothing,
    print: nothing,
    noteRefusal: nothing,
  };
}
