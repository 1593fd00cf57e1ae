/** Generates keys from the node's seeded random numbers, because OpenSSL's own are not reproducible. */
import {
  checkPrimeSync,
  createECDH,
  createPrivateKey,
  type ECDH,
  type KeyObject,
} from "node:crypto";
import { refusal } from "../errors.js";
import { randomBuffer } from "../random.js";

/** For these key types, a private key is a fixed PKCS #8 prefix followed by arbitrary bytes (RFC 8410). */
const PREFIXED_KEYS: Readonly<Record<string, readonly [prefix: string, secretBytes: number]>> = {
  ed25519: ["302e020100300506032b657004220420", 32],
  x25519: ["302e020100300506032b656e04220420", 32],
  ed448: ["3047020100300506032b6571043b0439", 57],
  x448: ["3046020100300506032b656f043a0438", 56],
};

export interface Curve {
  /** The curve's names in OpenSSL and in JSON Web Keys. */
  readonly names: readonly [openssl: string, jwk: string];
  /** The size of a private key, and of each coordinate of a point. */
  readonly bytes: number;
  /** The order of the base point (SEC 2, version 2). */
  readonly order: bigint;
}

const CURVES: readonly Curve[] = [
  {
    names: ["prime256v1", "P-256"],
    bytes: 32,
    order: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n,
  },
  {
    names: ["secp256k1", "secp256k1"],
    bytes: 32,
    order: 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n,
  },
  {
    names: ["secp384r1", "P-384"],
    bytes: 48,
    order: 2n ** 384n - 0x389cb27e0bc8d220a7e5f24db74f58851313e695333ad68dn,
  },
  {
    names: ["secp521r1", "P-521"],
    bytes: 66,
    order: 2n ** 521n - 0x5ae79787c40d069948033feb708f65a2fc44a36477663b851449048e16ec79bf7n,
  },
];

export function curveOf(name: string | undefined): Curve {
  const curve = CURVES.find(({ names }) => names.some((each) => each === name));
  if (curve !== undefined) return curve;
  throw refusal(
    `the curve ${name}`,
    `use ${CURVES.map(({ names: [, jwkName] }) => jwkName).join(", ")}`,
  );
}

/** Decodes big-endian bytes. */
export const numberOf = (bytes: Buffer): bigint => BigInt(`0x0${bytes.toString("hex")}`);

/**
 * Encodes a number as big-endian bytes.
 * @param length default: as few bytes as possible
 */
export function bytesOf(number: bigint, length = 0): Buffer {
  const hex = number.toString(16);
  const byteCount = Math.max(length, Math.ceil(hex.length / 2));
  return Buffer.from(hex.padStart(2 * byteCount, "0"), "hex");
}

/** The modular inverse, by the extended Euclidean algorithm. */
export function inverse(number: bigint, modulus: bigint): bigint {
  let remainder = modulus;
  let nextRemainder = number % modulus;
  let factor = 0n;
  let nextFactor = 1n;
  while (nextRemainder !== 0n) {
    const quotient = remainder / nextRemainder;
    [remainder, nextRemainder] = [nextRemainder, remainder - quotient * nextRemainder];
    [factor, nextFactor] = [nextFactor, factor - quotient * nextFactor];
  }
  return (factor + modulus) % modulus;
}

/** A random private key: a scalar in 1 .. order - 1. Drawing 8 extra bytes makes the modulo bias negligible. */
export function randomScalar({ bytes, order }: Curve): Buffer {
  return bytesOf(1n + (numberOf(randomBuffer(bytes + 8)) % (order - 1n)), bytes);
}

/** The x and y coordinates of the public key that belongs to the private key `scalar`. */
export function pointOf({ names, bytes }: Curve, scalar: Buffer): readonly [Buffer, Buffer] {
  const [opensslName] = names;
  const pair = createECDH(opensslName);
  pair.setPrivateKey(scalar);
  // An uncompressed point: one format byte, then x, then y.
  const point = pair.getPublicKey();
  return [point.subarray(1, 1 + bytes), point.subarray(1 + bytes)];
}

/** Replaces `crypto.createECDH`. Its `generateKeys` uses the node's seeded random numbers. */
export function seededEcdh(name: string): ECDH {
  const pair = createECDH(name);
  const generateKeys = (...encodingArgs: ["hex"]): unknown => {
    pair.setPrivateKey(randomScalar(curveOf(name)));
    return pair.getPublicKey(...encodingArgs);
  };
  return Object.assign(pair, { generateKeys });
}

/** Builds a private key from the fields of a JSON Web Key. */
function fromJwkFields(
  textFields: Record<string, string>,
  binaryFields: Record<string, Buffer>,
): KeyObject {
  const encoded = Object.entries(binaryFields).map(
    ([name, bytes]) => [name, bytes.toString("base64url")] as const,
  );
  return createPrivateKey({
    format: "jwk",
    key: { ...textFields, ...Object.fromEntries(encoded) },
  });
}

/** A random odd prime for RSA. Its top two bits are set, so that the product of two such primes has the full length. */
function randomPrime(bits: number, exponent: bigint): bigint {
  for (;;) {
    const random = BigInt.asUintN(bits, numberOf(randomBuffer(Math.ceil(bits / 8))));
    const topTwoBits = 0b11n << BigInt(bits - 2);
    const candidate = random | topTwoBits | 1n;
    // The exponent must not divide candidate - 1, or it would have no inverse.
    if (candidate % exponent !== 1n && checkPrimeSync(candidate)) return candidate;
  }
}

/** Generates an RSA private key. The variable names are those of RFC 8017, section 3.2. */
function rsaKey(bits: number, e: bigint): KeyObject {
  const p = randomPrime(Math.ceil(bits / 2), e);
  const q = randomPrime(bits >> 1, e);
  const d = inverse(e, (p - 1n) * (q - 1n));
  const parts = { n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q, p) };
  const bytes = Object.entries(parts).map(([name, number]) => [name, bytesOf(number)] as const);
  return fromJwkFields({ kty: "RSA" }, Object.fromEntries(bytes));
}

export interface KeyOptions {
  readonly namedCurve?: string | undefined;
  readonly modulusLength?: number | undefined;
  readonly publicExponent?: number | undefined;
}

/** @param type as for crypto.generateKeyPair */
export function randomPrivateKey(type: string, options: KeyOptions): KeyObject {
  if (type === "rsa")
    return rsaKey(options.modulusLength!, BigInt(options.publicExponent ?? 0x10001));
  if (type === "ec") {
    const curve = curveOf(options.namedCurve);
    const d = randomScalar(curve);
    const [x, y] = pointOf(curve, d);
    const [, jwkName] = curve.names;
    return fromJwkFields({ kty: "EC", crv: jwkName }, { d, x, y });
  }
  const format = PREFIXED_KEYS[type];
  if (format === undefined)
    throw refusal(
      `generating a key of type ${type}`,
      `use ec, rsa, ${Object.keys(PREFIXED_KEYS).join(", ")}`,
    );
  const [prefix, secretBytes] = format;
  const key = Buffer.concat([Buffer.from(prefix, "hex"), randomBuffer(secretBytes)]);
  return createPrivateKey({ key, format: "der", type: "pkcs8" });
}
