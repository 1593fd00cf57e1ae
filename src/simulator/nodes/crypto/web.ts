/**
 * Implements WebCrypto with synchronous node:crypto calls, because Node's version uses the thread pool, whose timing is
 * not reproducible. Keys are real CryptoKeys, since `importKey` does not use the pool.
 */
import * as real from "node:crypto";
import { types } from "node:util";
import { coded, refusal, refused } from "../errors.js";
import { running } from "../loop.js";
import { fillRandom, randomBuffer } from "../random.js";
import { numberOf, randomPrivateKey } from "./keys.js";
import { seededSign } from "./signatures.js";

/** The union of the parameters of all WebCrypto algorithms. */
interface Algorithm {
  readonly name: string;
  readonly hash?: AlgorithmArgument;
  readonly length?: number;
  readonly namedCurve?: string;
  readonly modulusLength?: number;
  readonly publicExponent?: Uint8Array;
  readonly iv?: BufferSource;
  readonly counter?: BufferSource;
  readonly additionalData?: BufferSource;
  readonly tagLength?: number;
  readonly salt?: BufferSource;
  readonly saltLength?: number;
  readonly info?: BufferSource;
  readonly iterations?: number;
  readonly public?: CryptoKey;
}
/** An algorithm as callers pass it: a name, or an object with a name and parameters. */
type AlgorithmArgument = string | Algorithm;

const RANDOM_BYTES_MAX = 65_536;
const PUBLIC_USES: readonly KeyUsage[] = ["verify", "encrypt", "wrapKey"];
const subtleOfNode = real.webcrypto.subtle as SubtleCrypto;

/** Normalises an algorithm. Names are case-insensitive. */
function algorithmOf(given: AlgorithmArgument): Algorithm {
  const algorithm = typeof given === "string" ? { name: given } : given;
  return { ...algorithm, name: algorithm.name.toUpperCase() };
}

/** "SHA-256" -> "sha256" */
function hashOf(given: AlgorithmArgument | undefined): string {
  const { name } = algorithmOf(given!);
  if (/^SHA3?-(1|256|384|512)$/.test(name)) return name.replace("SHA-", "SHA").toLowerCase();
  throw new DOMException("Unrecognized algorithm name", "NotSupportedError");
}

export function viewOf(data: BufferSource | ArrayBufferView): Buffer {
  if (ArrayBuffer.isView(data)) return Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  if (types.isAnyArrayBuffer(data)) return Buffer.from(data);
  const kinds = "an instance of ArrayBuffer, Buffer, TypedArray, or DataView";
  throw coded("ERR_INVALID_ARG_TYPE", `The data must be ${kinds}`, TypeError);
}

const toArrayBuffer = (bytes: Uint8Array): ArrayBuffer => new Uint8Array(bytes).buffer;

function unsupported(call: string, { name }: Algorithm): Error {
  const instead = "use Ed25519, X25519, ECDSA, ECDH, RSASSA-PKCS1-v1_5, HMAC, AES, HKDF or PBKDF2";
  return refusal(`crypto.subtle.${call} with ${name}`, instead);
}

/**
 * Unwraps a CryptoKey.
 * @throws DOMException if the key does not allow this algorithm or usage
 */
function keyObjectFor(key: CryptoKey, { name }: Algorithm, use: KeyUsage): real.KeyObject {
  if (key.algorithm.name.toUpperCase() === name && key.usages.includes(use))
    return real.KeyObject.from(key);
  throw new DOMException(`Unable to use this key to ${use}`, "InvalidAccessError");
}

/**
 * The length of a new secret key in bits. Without `length`, it is the block size of HMAC's hash: 1024 for SHA-384 and
 * SHA-512, and otherwise 512.
 */
function secretBits({ name, length, hash }: Algorithm): number {
  return length ?? (name === "HMAC" && /384|512/.test(hashOf(hash)) ? 1024 : 512);
}

/** The key type in node:crypto for an asymmetric WebCrypto algorithm. "ECD" covers ECDSA and ECDH. */
function keyTypeOf(algorithmName: string): string {
  if (algorithmName.startsWith("RSA")) return "rsa";
  if (algorithmName.startsWith("ECD")) return "ec";
  return algorithmName.toLowerCase();
}

async function generateKey(
  given: AlgorithmArgument,
  extractable: boolean,
  uses: KeyUsage[],
): Promise<unknown> {
  const algorithm = algorithmOf(given);
  const { name, publicExponent } = algorithm;
  if (name === "HMAC" || name.startsWith("AES-")) {
    const bytes = toArrayBuffer(randomBuffer(secretBits(algorithm) / 8));
    return subtleOfNode.importKey("raw", bytes, given, extractable, uses);
  }
  const type = keyTypeOf(name);
  const exponent = publicExponent && Number(numberOf(viewOf(publicExponent)));
  const key = randomPrivateKey(type, { ...algorithm, publicExponent: exponent });
  const privateBytes = toArrayBuffer(key.export({ format: "der", type: "pkcs8" }));
  const publicBytes = toArrayBuffer(
    real.createPublicKey(key).export({ format: "der", type: "spki" }),
  );
  const usesOf = (isPublic: boolean): KeyUsage[] =>
    uses.filter((use) => PUBLIC_USES.includes(use) === isPublic);
  return {
    publicKey: await subtleOfNode.importKey("spki", publicBytes, given, true, usesOf(true)),
    privateKey: await subtleOfNode.importKey(
      "pkcs8",
      privateBytes,
      given,
      extractable,
      usesOf(false),
    ),
  };
}

function exportKey(format: KeyFormat, key: CryptoKey): unknown {
  if (!key.extractable) throw new DOMException("key is not extractable", "InvalidAccessError");
  const object = real.KeyObject.from(key);
  if (format === "jwk") return subtleOfNode.exportKey(format, key);
  if (format !== "raw")
    return toArrayBuffer(object.export({ format: "der", type: format as "spki" }));
  if (key.type === "secret") return toArrayBuffer(object.export());
  // In a JSON Web Key, x and y are the public point (Ed25519 and X25519 have only x), and d is the private key.
  const { x, y, d } = object.export({ format: "jwk" });
  if (x === undefined || d !== undefined)
    throw new DOMException("Unable to export this key in the raw format", "NotSupportedError");
  const parts = [x, y].flatMap((part) =>
    part === undefined ? [] : Buffer.from(part, "base64url"),
  );
  // The byte 4 marks an uncompressed point (SEC 1, section 2.3.3).
  return toArrayBuffer(Buffer.concat(y === undefined ? parts : [Buffer.of(4), ...parts]));
}

/** The hash and the key, as crypto.sign and crypto.verify take them. */
function signatureArguments(algorithm: Algorithm, key: CryptoKey, use: "sign" | "verify") {
  const { name, saltLength } = algorithm;
  const hash = algorithm.name === "ECDSA" ? algorithm.hash : (key.algorithm as Algorithm).hash;
  if (!/^(HMAC|ECDSA|ED\d+|RSA(SSA-.*|-PSS))$/.test(name)) throw unsupported(use, algorithm);
  const pss = name === "RSA-PSS" && {
    padding: real.constants.RSA_PKCS1_PSS_PADDING,
    saltLength: saltLength!,
  };
  const options = {
    key: keyObjectFor(key, algorithm, use),
    dsaEncoding: "ieee-p1363",
    ...pss,
  } as const;
  return [hash === undefined ? null : hashOf(hash), options] as const;
}

function sign(given: AlgorithmArgument, key: CryptoKey, data: BufferSource): ArrayBuffer {
  const [hash, options] = signatureArguments(algorithmOf(given), key, "sign");
  const isHmac = key.type === "secret";
  if (!isHmac) return toArrayBuffer(seededSign(hash, viewOf(data), options));
  return toArrayBuffer(real.createHmac(hash!, options.key).update(viewOf(data)).digest());
}

function verify(
  given: AlgorithmArgument,
  key: CryptoKey,
  signature: BufferSource,
  data: BufferSource,
): boolean {
  const [hash, options] = signatureArguments(algorithmOf(given), key, "verify");
  const isHmac = key.type === "secret";
  if (!isHmac) return real.verify(hash, viewOf(data), options, viewOf(signature));
  return real
    .createHmac(hash!, options.key)
    .update(viewOf(data))
    .digest()
    .equals(viewOf(signature));
}

/** Encrypts or decrypts with AES. In GCM mode, the authentication tag follows the ciphertext. */
function cipher(
  use: "encrypt" | "decrypt",
  given: AlgorithmArgument,
  key: CryptoKey,
  data: BufferSource,
): ArrayBuffer {
  const algorithm = algorithmOf(given);
  const { name, iv, counter, additionalData, tagLength = 128 } = algorithm;
  if (!/^AES-(GCM|CBC|CTR)$/.test(name)) throw unsupported(use, algorithm);
  const secret = keyObjectFor(key, algorithm, use);
  // Node's name for the cipher, such as "aes-256-cbc". The cast selects the overloads that have GCM's tag methods.
  const cipherName =
    `aes-${8 * secret.symmetricKeySize!}-${name.slice(4).toLowerCase()}` as "aes-128-gcm";
  const tagBytes = name === "AES-GCM" ? tagLength / 8 : 0;
  const bytes = viewOf(data);
  try {
    const cipherArguments = [
      cipherName,
      secret,
      viewOf(iv ?? counter!),
      tagBytes ? { authTagLength: tagBytes } : {},
    ] as const;
    if (use === "encrypt") {
      const writer = real.createCipheriv(...cipherArguments);
      if (additionalData !== undefined) writer.setAAD(viewOf(additionalData));
      const parts = [writer.update(bytes), writer.final()];
      return toArrayBuffer(Buffer.concat(tagBytes > 0 ? [...parts, writer.getAuthTag()] : parts));
    }
    const reader = real.createDecipheriv(...cipherArguments);
    const end = bytes.length - tagBytes;
    if (tagBytes > 0) reader.setAuthTag(bytes.subarray(end));
    if (additionalData !== undefined) reader.setAAD(viewOf(additionalData));
    return toArrayBuffer(Buffer.concat([reader.update(bytes.subarray(0, end)), reader.final()]));
  } catch {
    throw new DOMException(
      "The operation failed for an operation-specific reason",
      "OperationError",
    );
  }
}

/** Derives bits with HKDF, PBKDF2 or Diffie-Hellman. Without `bits`, Diffie-Hellman returns the whole shared secret. */
function derive(
  use: KeyUsage,
  given: AlgorithmArgument,
  key: CryptoKey,
  bits?: number | null,
): ArrayBuffer {
  const algorithm = algorithmOf(given);
  const { name, hash, salt, info, iterations } = algorithm;
  const secret = keyObjectFor(key, algorithm, use);
  if (name === "HKDF")
    return real.hkdfSync(hashOf(hash), secret, viewOf(salt!), viewOf(info!), bits! / 8);
  if (name === "PBKDF2")
    return toArrayBuffer(
      real.pbkdf2Sync(secret.export(), viewOf(salt!), iterations!, bits! / 8, hashOf(hash)),
    );
  if (algorithm.public === undefined) throw unsupported(use, algorithm);
  const shared = real.diffieHellman({
    privateKey: secret,
    publicKey: real.KeyObject.from(algorithm.public),
  });
  if (8 * shared.length < (bits ?? 0))
    throw new DOMException("derived bit length is too small", "OperationError");
  return toArrayBuffer(shared.subarray(0, typeof bits === "number" ? bits / 8 : undefined));
}

/** Computes immediately, but resolves after the pending ticks and microtasks, as a thread pool job would. */
function asPoolJob<Values extends unknown[]>(compute: (...values: Values) => unknown) {
  return async (...values: Values): Promise<unknown> => {
    const result: unknown = await compute(...values);
    await new Promise((resolve) => running().onInput(resolve));
    return result;
  };
}

const subtle = {
  // Methods that exist only in newer Node versions, and are not simulated.
  ...Object.fromEntries(
    ["getPublicKey", "encapsulateBits", "encapsulateKey", "decapsulateBits", "decapsulateKey"]
      .filter((name) => name in subtleOfNode)
      .map((name) => [
        name,
        asPoolJob(refused(`crypto.subtle.${name}`, "use exportKey or deriveBits")),
      ]),
  ),
  digest: asPoolJob((hash: AlgorithmArgument, data: BufferSource) =>
    toArrayBuffer(real.createHash(hashOf(hash)).update(viewOf(data)).digest()),
  ),
  generateKey: asPoolJob(generateKey),
  importKey: subtleOfNode.importKey.bind(subtleOfNode),
  exportKey: asPoolJob(exportKey),
  sign: asPoolJob(sign),
  verify: asPoolJob(verify),
  encrypt: asPoolJob(cipher.bind(undefined, "encrypt")),
  decrypt: asPoolJob(cipher.bind(undefined, "decrypt")),
  deriveBits: asPoolJob(derive.bind(undefined, "deriveBits")),
  deriveKey: asPoolJob(
    (
      given: AlgorithmArgument,
      key: CryptoKey,
      derivedAlgorithm: AlgorithmArgument,
      extractable: boolean,
      uses: KeyUsage[],
    ) => {
      // A key for HKDF or PBKDF2 has no length of its own, so it takes the whole shared secret.
      const takesWholeSecret = /^(HKDF|PBKDF2)$/.test(algorithmOf(derivedAlgorithm).name);
      const bits = takesWholeSecret ? null : secretBits(algorithmOf(derivedAlgorithm));
      const bytes = derive("deriveKey", given, key, bits);
      return subtleOfNode.importKey("raw", bytes, derivedAlgorithm, extractable, uses);
    },
  ),
  wrapKey: asPoolJob(refused("crypto.subtle.wrapKey", "use exportKey and encrypt")),
  unwrapKey: asPoolJob(refused("crypto.subtle.unwrapKey", "use decrypt and importKey")),
};

function getRandomValues<T extends ArrayBufferView>(view: T): T {
  if (view instanceof Float32Array || view instanceof Float64Array || view instanceof DataView)
    throw new DOMException(
      "The data argument must be an integer-type TypedArray",
      "TypeMismatchError",
    );
  if (view.byteLength > RANDOM_BYTES_MAX)
    throw new DOMException("The requested length exceeds 65,536 bytes", "QuotaExceededError");
  fillRandom(viewOf(view));
  return view;
}

/** A version 4 UUID: random bytes, except for the version and variant bits (RFC 9562, section 5.4). */
function randomUUID(): string {
  const bytes = randomBuffer(16);
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes.toString("hex").replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

export const webcrypto = { getRandomValues, randomUUID, subtle };
