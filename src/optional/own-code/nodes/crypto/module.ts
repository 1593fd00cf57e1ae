/** A deterministic node:crypto that uses seeded random numbers and no thread pool. Unlisted functions throw. */
import real, { type KeyObject } from "node:crypto";
import { promisify } from "node:util";
import { coded, refusal } from "../errors.js";
import { withCallback } from "../loop.js";
import { fillRandom, randomBuffer, randomUnit } from "../random.js";
import { randomPrivateKey, seededEcdh, type KeyOptions } from "./keys.js";
import { seededSign, seededSigner } from "./signatures.js";
import { viewOf, webcrypto } from "./web.js";

/** These are deterministic and synchronous, so they need no replacement. */
const PURE =
  `createHash hash Hash createHmac Hmac createCipheriv createDecipheriv Cipheriv Decipheriv createPrivateKey
  createPublicKey createSecretKey KeyObject X509Certificate createVerify Verify privateDecrypt publicDecrypt hkdfSync
  pbkdf2Sync scryptSync checkPrimeSync timingSafeEqual getHashes getCiphers getCurves getCipherInfo getFips`.split(
    /\s+/,
  );

/** As in Node, `offset` and `size` count the elements of a typed array, or the bytes of any other target. */
function randomFillSync<T extends ArrayBufferView | ArrayBuffer>(
  target: T,
  offset = 0,
  size?: number,
): T {
  const elementBytes = (target as { BYTES_PER_ELEMENT?: number }).BYTES_PER_ELEMENT ?? 1;
  const bytes = viewOf(target);
  const startByte = elementBytes * offset;
  const endByte = size === undefined ? bytes.length : elementBytes * (offset + size);
  if (endByte > bytes.length || startByte > endByte)
    throw coded("ERR_OUT_OF_RANGE", 'The value of "size + offset" is out of range', RangeError);
  fillRandom(bytes.subarray(startByte, endByte));
  return target;
}

/** Takes (end) or (least, end). The result is below `end`. */
function randomInt(first: number, second?: number): number {
  const [least, end] = second === undefined ? [0, first] : [first, second];
  const areIntegers = Number.isSafeInteger(least) && Number.isSafeInteger(end);
  // Node limits the range to 48 bits.
  const isValidRange = areIntegers && end > least && end - least < 2 ** 48;
  if (isValidRange) return least + Math.floor(randomUnit() * (end - least));
  throw coded("ERR_OUT_OF_RANGE", 'The value of "max" is out of range', RangeError);
}

interface PairOptions extends KeyOptions {
  readonly publicKeyEncoding?: object;
  readonly privateKeyEncoding?: object;
}

function generateKeyPairSync(type: string, options: PairOptions = {}) {
  const encode = (key: KeyObject, encoding: object | undefined): unknown =>
    encoding === undefined ? key : key.export(encoding as { format: "jwk" });
  const key = randomPrivateKey(type, options);
  return {
    publicKey: encode(real.createPublicKey(key), options.publicKeyEncoding),
    privateKey: encode(key, options.privateKeyEncoding),
  };
}

// `withCallback` gives a synchronous function an optional last argument, a callback that later gets (error, result).
const generatePairWithCallback = withCallback(generateKeyPairSync);

/** As in Node, the callback receives the keys as separate arguments: (error, publicKey, privateKey). */
function generateKeyPair(...values: unknown[]): void {
  const done = values.pop() as (...results: unknown[]) => void;
  generatePairWithCallback(...values, (error: unknown, pair?: object) =>
    done(error, ...(Object.values(pair ?? {}) as unknown[])),
  );
}

/** Generates a secret key of `length` bits. */
const generateKeySync = (_: string, { length }: { length: number }): KeyObject =>
  real.createSecretKey(randomBuffer(length >> 3));

let privateKeyPrototype: KeyObject | undefined;

/**
 * Builds a patch that makes private keys refuse to be exported with a passphrase, because the salt would not be
 * reproducible. The caller applies the patch for the length of a trial.
 * @returns the prototype of private keys, and the methods to replace on it
 */
export function privateKeyExportPatch(): readonly [object, object] {
  // Get the prototype from a dummy key: an all-zero Ed25519 key in PKCS #8.
  const dummyKey = Buffer.from(`302e020100300506032b657004220420${"00".repeat(32)}`, "hex");
  const prototype = (privateKeyPrototype ??= Object.getPrototypeOf(
    real.createPrivateKey({ key: dummyKey, format: "der", type: "pkcs8" }),
  ) as KeyObject);
  const original = Reflect.get(prototype, "export") as (options?: object) => unknown;
  function exportWithoutPassphrase(this: KeyObject, options?: { cipher?: string }): unknown {
    if (options?.cipher === undefined) return original.call(this, options);
    throw refusal("exporting a key with a passphrase", "export it without `cipher`");
  }
  return [prototype, { export: exportWithoutPassphrase }];
}

const randomBytes = withCallback(randomBuffer);

export const crypto: object = {
  ...Object.fromEntries(PURE.map((name) => [name, Reflect.get(real, name) as unknown])),
  ...webcrypto,
  webcrypto,
  randomBytes,
  pseudoRandomBytes: randomBytes,
  randomFillSync,
  randomFill: withCallback(randomFillSync),
  randomInt: withCallback(randomInt),
  generateKeySync,
  generateKey: withCallback(generateKeySync),
  generateKeyPairSync,
  generateKeyPair: Object.assign(generateKeyPair, {
    [promisify.custom]: promisify(generatePairWithCallback),
  }),
  createECDH: seededEcdh,
  createSign: seededSigner,
  sign: withCallback(seededSign),
  verify: withCallback(real.verify),
  diffieHellman: withCallback(real.diffieHellman),
  hkdf: withCallback(real.hkdfSync),
  pbkdf2: withCallback(real.pbkdf2Sync),
  scrypt: withCallback(real.scryptSync),
  checkPrime: withCallback(real.checkPrimeSync),
};
