/** Loads Binaryen, the optimiser of AssemblyScript, for a short job. Call it before any import of "assemblyscript". */
import { setFlagsFromString } from "node:v8";

/** The types of the package would redeclare Array for every file that imports them. */
const BINARYEN: string = "assemblyscript/binaryen";

/**
 * V8 optimises a WebAssembly function after it has run about this many bytes of code. A module
 * keeps the budget that it was compiled with.
 */
const FLAG = "--wasm-tiering-budget";
/** In Node 22 to 26. */
const BUDGET_DEFAULT = 13_000_000;
/**
 * Binaryen is 10 MB of WebAssembly. With the default, V8 spends more time on optimising it than Binaryen spends on a
 * protocol. Measured: the first run of a new protocol took 9.7 s of processor time, and takes 4.9 s.
 */
const BUDGET = 200_000_000;

let loaded: Promise<void> | undefined;

export function loadBinaryen(): Promise<void> {
  return (loaded ??= load());
}

async function load(): Promise<void> {
  if (process.execArgv.some((flag) => flag.replaceAll("_", "-").startsWith(FLAG))) return;
  setFlagsFromString(`${FLAG}=${BUDGET}`);
  try {
    await import(BINARYEN);
  } finally {
    setFlagsFromString(`${FLAG}=${BUDGET_DEFAULT}`);
  }
}
