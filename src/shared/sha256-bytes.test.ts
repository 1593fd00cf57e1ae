import { hash } from "node:crypto";
import { expect, it } from "vitest";
import { toHex } from "./bytes.js";
import { plainSha256 } from "./sha256-bytes.js";

it("agrees with node:crypto at every length of up to four blocks", () => {
  for (let length = 0; length <= 256; length++) {
    const bytes = Uint8Array.from({ length }, (_, at) => at * 151 + length);
    expect(toHex(plainSha256(bytes))).toBe(hash("sha256", bytes));
  }
});
