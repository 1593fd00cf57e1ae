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
/** The first byte of an uncompressed elliptic curve point (SEC 1, section 2.3.3). */
const UNCOMPRESSED_POINT = 4;
const SIGNATURE_ALGORITHM = /^(HMAC|ECDSA|ED\d+|RSA(SSA-.*|-PSS))$/;
/** The usages that belong to the public key of a pair. All others belong to the private key. */
const PUBLIC_USAGES: readonly KeyUsage[] = ["verify", "encrypt", "wrapKey"];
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

/** A Buffer over the same memory as `data`. */
export function viewOf(data: BufferSource | ArrayBufferView): Buffer {
  if (ArrayBuffer.isView(data)) return Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  if (types.isAnyArrayBuffer(data)) return Buffer.from(data);
  const kinds = "an instance of ArrayBuffer, Buffer, TypedArray, or DataView";
  throw coded("ERR_INVALID_ARG_TYPE", `The data must be ${kinds}`, TypeError);
}

const toArrayBuffer = (bytes: Uint8Array): ArrayBuffer => new Uint8Array(bytes).buffer;

/** A refusal is the error for an API that is not simulated. It tells the user what to use instead. */
function unsupported(call: string, { name }: Algorithm): Error {
  const instead = "use Ed25519, X25519, ECDSA, ECDH, RSASSA-PKCS1-v1_5, HMAC, AES, HKDF or PBKDF2";
  return refusal(`crypto.subtle.${call} with ${name}`, instead);
}

/**
 * Unwraps a CryptoKey.
 * @throws DOMException if the key does not allow this algorithm or usage
 */
function keyObjectFor(key: CryptoKey, { name }: Algorithm, usage: KeyUsage): real.KeyObject {
  if (key.algorithm.name.toUpperCase() === name && key.usages.includes(usage))
    return real.KeyObject.from(key);
  throw new DOMException(`Unable to use this key to ${usage}`, "InvalidAccessError");
}

/** The length of a new secret key in bits. If no length is given, an HMAC key is as long as a block of its hash. */
function secretBits({ name, length, hash }: Algorithm): number {
  if (length !== undefined && length !== null) return length;
  const hasLargeBlocks = name === "HMAC" && /384|512/.test(hashOf(hash));
  return hasLargeBlocks ? 1024 : 512;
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
  usages: KeyUsage[],
): Promise<unknown> {
  const algorithm = algorithmOf(given);
  const { name, publicExponent } = algorithm;
  if (name === "HMAC" || name.startsWith("AES-")) {
    const bytes = toArrayBuffer(randomBuffer(secretBits(algorithm) / 8));
    return subtleOfNode.importKey("raw", bytes, given, extractable, usages);
  }
  const type = keyTypeOf(name);
  const exponent = publicExponent && Number(numberOf(viewOf(publicExponent)));
  const key = randomPrivateKey(type, { ...algorithm, publicExponent: exponent });
  const privateBytes = toArrayBuffer(key.export({ format: "der", type: "pkcs8" }));
  const publicBytes = toArrayBuffer(
    real.createPublicKey(key).export({ format: "der", type: "spki" }),
  );
  const publicUsages = usages.filter((usage) => PUBLIC_USAGES.includes(usage));
  const publicKey = await subtleOfNode.importKey("spki", publicBytes, given, true, publicUsages);
  const privateUsages = usages.filter((usage) => !PUBLIC_USAGES.includes(usage));
  const privateKey = await subtleOfNode.importKey(
    "pkcs8",
    privateBytes,
    given,
    extractable,
    privateUsages,
  );
  return { publicKey, privateKey };
}

function exportKey(format: KeyFormat, key: CryptoKey): unknown {
  if (!key.extractable) throw new DOMException("key is not extractable", "InvalidAccessError");
  const keyObject = real.KeyObject.from(key);
  if (format === "jwk") return subtleOfNode.exportKey(format, key);
  if (format === "raw")
    return toArrayBuffer(key.type === "secret" ? keyObject.export() : rawPublicKey(keyObject));
  return toArrayBuffer(keyObject.export({ format: "der", type: format as "spki" }));
}

/** The "raw" form of a public key on an elliptic curve: the coordinates of its point. Other keys throw. */
function rawPublicKey(key: real.KeyObject): Buffer {
  // In a JSON Web Key, x and y are the public point (Ed25519 and X25519 have only x), and d is the private key.
  const { x, y, d } = key.export({ format: "jwk" });
  if (x === undefined || d !== undefined)
    throw new DOMException("Unable to export this key in the raw format", "NotSupportedError");
  const xBytes = Buffer.from(x, "base64url");
  if (y === undefined) return xBytes;
  return Buffer.concat([Buffer.of(UNCOMPRESSED_POINT), xBytes, Buffer.from(y, "base64url")]);
}

/** Translates a WebCrypto algorithm and key into the hash name and the key options of crypto.sign and crypto.verify. */
function signatureArguments(algorithm: Algorithm, key: CryptoKey, usage: "sign" | "verify") {
  const { name, saltLength } = algorithm;
  // ECDSA names its hash in each call. HMAC and RSA store it in the key, and Ed25519 and Ed448 have none.
  const hash = name === "ECDSA" ? algorithm.hash : (key.algorithm as Algorithm).hash;
  if (!SIGNATURE_ALGORITHM.test(name)) throw unsupported(usage, algorithm);
  const pssOptions =
    name === "RSA-PSS"
      ? { padding: real.constants.RSA_PKCS1_PSS_PADDING, saltLength: saltLength! }
      : {};
  const options = {
    key: keyObjectFor(key, algorithm, usage),
    // In WebCrypto, an ECDSA signature is its two numbers side by side. Node's default is DER.
    dsaEncoding: "ieee-p1363",
    ...pssOptions,
  } as const;
  return { hash: hash === undefined ? null : hashOf(hash), options };
}

function sign(given: AlgorithmArgument, key: CryptoKey, data: BufferSource): ArrayBuffer {
  const { hash, options } = signatureArguments(algorithmOf(given), key, "sign");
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
  const { hash, options } = signatureArguments(algorithmOf(given), key, "verify");
  const isHmac = key.type === "secret";
  if (!isHmac) return real.verify(hash, viewOf(data), options, viewOf(signature));
  return real
    .createHmac(hash!, options.key)
    .update(viewOf(data))
    .digest()
    .equals(viewOf(signature));
}

/** The settings of one AES operation, in the terms of node:crypto. */
interface AesSettings {
  /** A name such as "aes-256-cbc". The declared type only selects the overloads that have GCM's tag methods. */
  readonly cipherName: real.CipherGCMTypes;
  readonly secret: real.KeyObject;
  /** The initialisation vector, or the initial counter in CTR mode. */
  readonly iv: BufferSource;
  readonly additionalData: BufferSource | undefined;
  /** The size of the authentication tag that follows the ciphertext. Only GCM has a tag; other modes have 0 here. */
  readonly tagBytes: number;
}

function encryptOrDecrypt(
  usage: "encrypt" | "decrypt",
  given: AlgorithmArgument,
  key: CryptoKey,
  data: BufferSource,
): ArrayBuffer {
  const settings = aesSettings(algorithmOf(given), key, usage);
  const bytes = viewOf(data);
  try {
    return toArrayBuffer(usage === "encrypt" ? encrypt(settings, bytes) : decrypt(settings, bytes));
  } catch {
    throw new DOMException(
      "The operation failed for an operation-specific reason",
      "OperationError",
    );
  }
}

function aesSettings(algorithm: Algorithm, key: CryptoKey, usage: KeyUsage): AesSettings {
  const { name, iv, counter, additionalData, tagLength = 128 } = algorithm;
  if (!/^AES-(GCM|CBC|CTR)$/.test(name)) throw unsupported(usage, algorithm);
  const secret = keyObjectFor(key, algorithm, usage);
  const keyBits = 8 * secret.symmetricKeySize!;
  const mode = name.slice("AES-".length).toLowerCase();
  return {
    cipherName: `aes-${keyBits}-${mode}` as real.CipherGCMTypes,
    secret,
    iv: iv ?? counter!,
    additionalData,
    tagBytes: mode === "gcm" ? tagLength / 8 : 0,
  };
}

function encrypt(settings: AesSettings, plaintext: Buffer): Buffer {
  const { cipherName, secret, iv, additionalData, tagBytes } = settings;
  const options = tagBytes ? { authTagLength: tagBytes } : {};
  const cipher = real.createCipheriv(cipherName, secret, viewOf(iv), options);
  if (additionalData !== undefined) cipher.setAAD(viewOf(additionalData));
  const parts = [cipher.update(plaintext), cipher.final()];
  if (tagBytes > 0) parts.push(cipher.getAuthTag());
  return Buffer.concat(parts);
}

function decrypt(settings: AesSettings, ciphertextAndTag: Buffer): Buffer {
  const { cipherName, secret, iv, additionalData, tagBytes } = settings;
  const options = tagBytes ? { authTagLength: tagBytes } : {};
  const decipher = real.createDecipheriv(cipherName, secret, viewOf(iv), options);
  const tagStart = ciphertextAndTag.length - tagBytes;
  if (tagBytes > 0) decipher.setAuthTag(ciphertextAndTag.subarray(tagStart));
  if (additionalData !== undefined) decipher.setAAD(viewOf(additionalData));
  return Buffer.concat([decipher.update(ciphertextAndTag.subarray(0, tagStart)), decipher.final()]);
}

/** Derives bits with HKDF, PBKDF2 or Diffie-Hellman. Without `bits`, Diffie-Hellman returns the whole shared secret. */
function derive(
  usage: KeyUsage,
  given: AlgorithmArgument,
  key: CryptoKey,
  bits?: number | null,
): ArrayBuffer {
  const algorithm = algorithmOf(given);
  const { name, hash, salt, info, iterations } = algorithm;
  const secret = keyObjectFor(key, algorithm, usage);
  if (name === "HKDF")
    return real.hkdfSync(hashOf(hash), secret, viewOf(salt!), viewOf(info!), bits! / 8);
  if (name === "PBKDF2")
    return toArrayBuffer(
      real.pbkdf2Sync(secret.export(), viewOf(salt!), iterations!, bits! / 8, hashOf(hash)),
    );
  if (algorithm.public === undefined) throw unsupported(usage, algorithm);
  const shared = real.diffieHellman({
    privateKey: secret,
    publicKey: real.KeyObject.from(algorithm.public),
  });
  if (8 * shared.length < (bits ?? 0))
    throw new DOMException("derived bit length is too small", "OperationError");
  return toArrayBuffer(shared.subarray(0, typeof bits === "number" ? bits / 8 : undefined));
}

function deriveKey(
  given: AlgorithmArgument,
  key: CryptoKey,
  derivedAlgorithm: AlgorithmArgument,
  extractable: boolean,
  usages: KeyUsage[],
): Promise<CryptoKey> {
  // A key for HKDF or PBKDF2 has no length of its own, so it takes the whole shared secret.
  const takesWholeSecret = /^(HKDF|PBKDF2)$/.test(algorithmOf(derivedAlgorithm).name);
  const bits = takesWholeSecret ? null : secretBits(algorithmOf(derivedAlgorithm));
  const bytes = derive("deriveKey", given, key, bits);
  return subtleOfNode.importKey("raw", bytes, derivedAlgorithm, extractable, usages);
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
  encrypt: asPoolJob(encryptOrDecrypt.bind(undefined, "encrypt")),
  decrypt: asPoolJob(encryptOrDecrypt.bind(undefined, "decrypt")),
  deriveBits: asPoolJob(derive.bind(undefined, "deriveBits")),
  deriveKey: asPoolJob(deriveKey),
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
