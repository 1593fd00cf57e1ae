/** Decodes a record field that is deflate-compressed and base64-encoded. */
import { inflateRawSync } from "node:zlib";
import { InputError } from "../shared/errors.js";

/** @param bytesMax a larger result is refused before it is allocated */
export function unpack(field: string, data: string, bytesMax: number): Buffer {
  try {
    return inflateRawSync(Buffer.from(data, "base64"), { maxOutputLength: bytesMax + 1 });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new InputError(
      `${field} must be ${bytesMax} bytes, compressed with raw deflate and base64-encoded (${code})`,
    );
  }
}
