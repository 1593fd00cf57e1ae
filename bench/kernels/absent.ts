/**
 * Loads the optional packages that kernels are compared with. If one is not installed, its variants are reported as
 * missing and the others are still timed.
 */

/** Stubs accept any use during set-up, and throw only while a variant is running. */
let isRunning = false;

class Absent extends Error {}

/** The package, or a stub that can be built and called like it. */
export async function packageOf<T extends object>(
  name: string,
  load: () => Promise<T>,
): Promise<T> {
  try {
    return await load();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_MODULE_NOT_FOUND") throw error;
    return stub(name) as T;
  }
}

function stub(name: string): object {
  const use = (): object => {
    if (isRunning) throw new Absent(name);
    return stub(name);
  };
  return new Proxy(function () {}, {
    apply: use,
    construct: use,
    get: (_, key) => {
      // It is not a promise, and as a number it is 0.
      if (key === "then") return undefined;
      if (key === Symbol.toPrimitive) return () => 0;
      return use();
    },
  });
}

/**
 * Runs a variant.
 * @returns the package that it needs and that is not installed
 */
export function runOrMiss(variant: { run(): void }): string | undefined {
  isRunning = true;
  try {
    variant.run();
    return undefined;
  } catch (error) {
    if (error instanceof Absent) return error.message;
    throw error;
  } finally {
    isRunning = false;
  }
}
