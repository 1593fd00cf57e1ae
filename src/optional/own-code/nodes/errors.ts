/** Builds the errors thrown to node code: imitations of Node's own, and "refusals" for APIs that are not simulated. */
import { constants } from "node:os";
import { runningOrNone } from "./loop.js";

type Code = keyof typeof constants.errno;

/** An error with one of Node's codes, such as ERR_SOCKET_BAD_PORT. */
export function coded(code: string, message: string, kind: ErrorConstructor = Error): Error {
  return Object.assign(new kind(message), { code });
}

/** "connect ECONNREFUSED 198.18.0.2:7000", with the fields that Node adds. */
export function systemError(
  syscall: string,
  code: Code,
  place?: { readonly address: string; readonly port: number },
): Error {
  const where = place === undefined ? "" : ` ${place.address}:${place.port}`;
  const errno = -constants.errno[code];
  return Object.assign(new Error(`${syscall} ${code}${where}`), { errno, code, syscall }, place);
}

export function abortError({ reason }: AbortSignal): Error {
  const error = new Error("The operation was aborted", { cause: reason });
  return Object.assign(error, { name: "AbortError", code: "ABORT_ERR" });
}

/** @throws the same errors as Node, unless the value is an integer within the range */
export function checkInteger(value: unknown, name: string, least: number, most: number): void {
  if (typeof value !== "number")
    throw coded("ERR_INVALID_ARG_TYPE", `The "${name}" argument must be of type number`, TypeError);
  if (Number.isInteger(value) && value >= least && value <= most) return;
  const range = `It must be an integer from ${least} to ${most}. Received ${value}`;
  throw coded("ERR_OUT_OF_RANGE", `The value of "${name}" is out of range. ${range}`, RangeError);
}

export function checkFunction(value: unknown, name = "callback"): void {
  if (typeof value === "function") return;
  throw coded("ERR_INVALID_ARG_TYPE", `The "${name}" argument must be of type function`, TypeError);
}

/** The error for something that is not simulated. The trial notes it too, because a library may catch the error. */
export function refusal(name: string, instead: string): Error {
  const message = `${name} is not simulated; ${instead}`;
  runningOrNone()?.world.noteRefusal(message);
  return coded("ERR_NOT_SIMULATED", message);
}

export function isRefusal(error: unknown): boolean {
  return error instanceof Error && "code" in error && error.code === "ERR_NOT_SIMULATED";
}

/** A function or class that can be imported and extended, but not called. */
export function refused(name: string, instead: string): () => never {
  return function () {
    throw refusal(name, instead);
  };
}

/** Common advice for the `instead` argument of `refusal` and `refused`. */
export const INSTEAD = {
  network: "use HTTP/1.1, WebSocket, node:net or node:dgram",
  files: "store state with node:fs",
  threads: "do the work in the node itself",
  names: "use addresses from addressOf()",
  none: "avoid calling it in a node",
} as const;
