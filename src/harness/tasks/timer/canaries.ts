/**
 * Canaries are four small, fixed benchmarks. Each is timed against an identical copy, so any difference is machine
 * noise.
 */

/** The number of loop steps in a call of the integer canaries. Every canary reports it as its size. */
const STEPS = 4096;

/** A WASM module that exports f(n: i32) -> i32, which is the loop of the "js-integer" canary with n steps. */
const INTEGER_LOOP_WASM = Uint8Array.from(
  [
    [0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00], // magic number and version
    [0x01, 0x06, 0x01, 0x60, 0x01, 0x7f, 0x01, 0x7f], // type 0 is i32 -> i32
    [0x03, 0x02, 0x01, 0x00], // function 0 has type 0
    [0x07, 0x05, 0x01, 0x01, 0x66, 0x00, 0x00], // function 0 is exported as "f"
    [0x0a, 0x21, 0x01, 0x1f], // the code of function 0 follows
    [0x01, 0x01, 0x7f], // let x = 0
    [0x03, 0x40], // do {
    [0x20, 0x01, 0x41, 0x8d, 0xcc, 0xe5, 0x00, 0x6c, 0x20, 0x00, 0x6a, 0x21, 0x01], // x = x * 1664525 + n
    [0x20, 0x00, 0x41, 0x01, 0x6b, 0x22, 0x00, 0x0d, 0x00, 0x0b], // } while (--n !== 0)
    [0x20, 0x01, 0x0b], // return x
  ].flat(),
);

/**
 * Declares a canary in the form of a built-in benchmark. Such a benchmark lists its problem `sizes`, and is normally
 * timed at `headlineSize`. Its `arms` are the variants to time, and a `digest` lets their results be compared.
 * @param setUp does the untimed preparation, and returns the function to time
 */
function canary(id: string, setUp: () => () => number) {
  return {
    id: `canary/${id}`,
    sizes: [STEPS],
    headlineSize: STEPS,
    prepare: () => {
      const run = setUp();
      return Promise.resolve({ arms: [{ name: "same", run, digest: () => String(run()) }] });
    },
  };
}

export const canaries = [
  canary("js-integer", () => () => {
    let x = 0;
    for (let i = STEPS; i > 0; i--) x = (Math.imul(x, 1664525) + i) | 0;
    return x;
  }),
  canary("js-allocation", () => () => {
    let sum = 0;
    for (let i = 0; i < STEPS / 8; i++) sum = (sum + [i, i, i, i].map((v) => v + 1).length) | 0;
    return sum;
  }),
  canary("wasm-integer", () => {
    const { f } = new WebAssembly.Instance(new WebAssembly.Module(INTEGER_LOOP_WASM)).exports as {
      f: (steps: number) => number;
    };
    return () => f(STEPS);
  }),
  canary("memory-stream", () => {
    const words = new Uint32Array(2 ** 20).fill(1);
    return () => {
      let sum = 0;
      for (let i = 0; i < words.length; i++) sum = (sum + words[i]!) | 0;
      return sum;
    };
  }),
];
