/** Observes calls of Node's functions in a benchmark's process. */

/** Runs `before` ahead of each call of a function or class. Its properties, such as `promisify.custom`, stay. */
export function intercept(
  owner: object,
  name: string,
  before: (args: readonly unknown[]) => void,
): void {
  const observed = new Proxy(Reflect.get(owner, name) as (...args: unknown[]) => unknown, {
    apply(original, self, args) {
      before(args);
      return Reflect.apply(original, self, args);
    },
    construct(original, args, subclass) {
      before(args);
      return Reflect.construct(original, args, subclass) as object;
    },
  });
  Reflect.set(owner, name, observed);
}

export const ownWork = { isRunning: false };

/** Runs work of hearsay itself that changes no data of the user, such as starting a compiler. */
export function asOwnWork<T>(work: () => T): T {
  const wasRunning = ownWork.isRunning;
  ownWork.isRunning = true;
  try {
    return work();
  } finally {
    ownWork.isRunning = wasRunning;
  }
}
