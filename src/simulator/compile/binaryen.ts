/**
 * Loads Binaryen, AssemblyScript's optimiser, with V8 tuned for a short compilation. Call `loadBinaryen` before
 * importing "assemblyscript".
 */
import { setFlagsFromString } from "node:v8";

/** Typed as a plain string, so that tsc does not load the package's types, which redeclare Array. */
const BINARYEN: string = "assemblyscript/binaryen";

/**
 * V8 optimises a WebAssembly function after it has run about this many bytes of code. A module
 * keeps the budget that it was compiled with.
 */
const FLAG = "--wasm-tiering-budget";
/** V8's default in Node 26. */
const BUDGET_DEFAULT = 13_000_000;
/**
 * Binaryen is 10 MB of WebAssembly. With the default, V8 spends more time on optimising it than Binaryen spends on a
 * protocol. This budget cut the CPU time of a new protocol's first run from 9.7 s to 4.9 s.
 */
const BINARYEN_BUDGET = 200_000_000;

let loaded: Promise<void> | undefined;

export function loadBinaryen(): Promise<void> {
  return (loaded ??= load());
}

async function load(): Promise<void> {
  const userSetsBudget = process.execArgv.some((flag) =>
    flag.replaceAll("_", "-").startsWith(FLAG),
  );
  // The user's budget stays in force, and importing "assemblyscript" then loads Binaryen.
  if (userSetsBudget) return;
  setFlagsFromString(`${FLAG}=${BINARYEN_BUDGET}`);
  try {
    await import(BINARYEN);
  } finally {
    setFlagsFromString(`${FLAG}=${BUDGET_DEFAULT}`);
  }
}
