/** Gets at the functions of a user's filter or sampler, and turns what they throw into one line that names the file. */
import { InputError } from "../../../shared/errors.js";
import { importScript, registerLoader, sourceLine } from "../../../shared/loader/hooks.js";
import { pathLabel } from "../../../shared/text/file.js";
import { randomUnit } from "../nodes/random.js";

export type Exports = Readonly<Record<string, unknown>>;

export const ASSEMBLYSCRIPT_HINT = "a file in AssemblyScript must end in .as.ts";
/** Errors with which the loader meets AssemblyScript in a file that it takes for TypeScript. */
const OF_ASSEMBLYSCRIPT =
  /Decorators are not valid here|^(load|store|v128|memory|[iu](8|16|32|64)(x\d+)?) is not defined/;

export function refusal(file: string, cause: string): InputError {
  return new InputError(`${pathLabel(file)}: ${cause}`);
}

/** @param what what failed, such as "addUnseen failed in round 3" */
export function failure(file: string, what: string, error: unknown): InputError {
  if (error instanceof InputError) return error;
  const { message = String(error), stack = "" } = error instanceof Error ? error : {};
  // Only the URL of the filter's own file has a query, its hash.
  const [, url, line, column] = /(file:\S+)\?[0-9a-f]{64}(?:#\d+)?:(\d+):(\d+)/.exec(stack) ?? [];
  const place = url ? `:${sourceLine(url, Number(line), Number(column))}` : "";
  return new InputError(
    `${pathLabel(file)}${place}: ${what}: ${withHint(message.split("\n")[0]!)}`,
  );
}

function withHint(cause: string): string {
  return OF_ASSEMBLYSCRIPT.test(cause) ? `${cause}; ${ASSEMBLYSCRIPT_HINT}` : cause;
}

/** Calls a function of the filter. */
export function guarded<T>(file: string, name: string, call: () => T): T {
  try {
    return call();
  } catch (error) {
    throw failure(file, `${name} failed`, error);
  }
}

/** The methods of a script's default export, which is all that CommonJS may have, or else its named exports. */
function exportsOf(module: Exports): Exports {
  const object = Object(module["default"]) as Exports;
  const members: Record<string, unknown> = { ...object, ...module };
  for (const name of ["create", "addUnseen", "has", "clear", "peers"]) {
    const method = object[name];
    if (typeof method === "function" && (module[name] ?? method) === method)
      members[name] = method.bind(object);
  }
  return members;
}

/** @throws InputError if the script cannot be loaded */
export async function importFilter(file: string, url: string): Promise<Exports> {
  const emitWarning = process.emitWarning.bind(process);
  // Without "type" in package.json, Node would warn of the module's syntax once in every thread.
  process.emitWarning = () => undefined;
  const loader = registerLoader();
  try {
    return exportsOf((await importScript(url)) as Exports);
  } catch (error) {
    if (error instanceof InputError) throw new InputError(withHint(error.message));
    throw failure(file, "cannot be loaded", error);
  } finally {
    loader.deregister();
    process.emitWarning = emitWarning;
  }
}

/** @param memory the memory that the module imports, if it works in place */
export function instantiate(
  file: string,
  module: WebAssembly.Module,
  memory?: WebAssembly.Memory,
): Exports {
  // AssemblyScript calls this for a failed assertion, an index out of range, and `throw`.
  const abort = (_message: number, _file: number, line: number): never => {
    throw new Error(`it aborted in line ${line}`);
  };
  // It seeds its own Math.random with `seed`. Only a file that a `Machine` runs may import that.
  const env = { abort, seed: randomUnit, ...(memory && { memory }) };
  return guarded(file, "instantiation", () => new WebAssembly.Instance(module, { env }).exports);
}
