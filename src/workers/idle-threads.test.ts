/** Which threads are kept, and for whom. */
import type { Piscina } from "piscina";
import { expect, it } from "vitest";
import { IdleThreads, type Threads } from "./idle-threads.js";

const threadsOf = (count: number, bytes = 0): Threads => ({ piscina: {} as Piscina, count, bytes });

it("the threads of an untimed run serve only the next untimed run with as many threads", () => {
  const idle = new IdleThreads();
  const threads = threadsOf(2);
  expect(idle.offer(threads, false)).toBe(false);
  expect(idle.offer(threadsOf(2, 2 ** 30), true)).toBe(false);
  expect(idle.offer(threads, true)).toBe(true);
  expect(idle.take(2, false)).toBeUndefined();
  expect(idle.take(1, true)).toBeUndefined();
  expect(idle.take(2, true)).toBe(threads);
  expect(idle.take(2, true)).toBeUndefined();
});
