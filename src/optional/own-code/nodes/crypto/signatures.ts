/** Reproducible signatures. EdDSA and RSA PKCS #1 v1.5 are deterministic, and ECDSA uses a seeded nonce. */
import {
  constants,
  createHash,
  createPrivateKey,
  createSign,
  KeyObject,
  sign,
  type Sign,
} from "node:crypto";
import { refusal } from "../errors.js";
import { bytesOf, curveOf, inverse, numberOf, pointOf, randomScalar } from "./keys.js";

interface KeyWithOptions {
  readonly key?: unknown;
  readonly padding?: number;
  readonly dsaEncoding?: string;
}

/** Converts the key argument of `sign`: a KeyObject, CryptoKey or encoded key, alone or in `{ key, ...options }`. */
function keyOf(keyArgument: unknown): KeyObject {
  const inner = (keyArgument as KeyWithOptions).key ?? keyArgument;
  if (inner instanceof KeyObject) return inner;
  return inner instanceof CryptoKey
    ? KeyObject.from(inner)
    : createPrivateKey(keyArgument as string);
}

/**
 * Decides whether a signature needs the seeded ECDSA below.
 * @returns the key if it is an ECDSA key, or undefined if Node's own signing is deterministic
 * @throws a "not simulated" error for other randomised signature schemes
 */
function ecdsaKey(keyArgument: unknown): KeyObject | undefined {
  const key = keyOf(keyArgument);
  const isPss = (keyArgument as KeyWithOptions).padding === constants.RSA_PKCS1_PSS_PADDING;
  const type = isPss ? "rsa-pss" : key.asymmetricKeyType;
  if (type === "ec") return key;
  if (type === undefined || ["rsa", "ed25519", "ed448"].includes(type)) return undefined;
  throw refusal(`a signature of type ${type}`, "use Ed25519, ECDSA, or RSA with PKCS #1 v1.5");
}

const DER_TAG = { integer: 2, sequence: 0x30 } as const;

/** Encodes a value in DER. The content is below 256 bytes; from 128 on, its length byte is preceded by 0x81. */
function derValue(tag: number, content: Buffer): Buffer {
  const length = content.length < 128 ? [content.length] : [0x81, content.length];
  return Buffer.concat([Buffer.of(tag, ...length), content]);
}

function derInteger(number: bigint): Buffer {
  const bytes = bytesOf(number);
  // A leading zero keeps the top bit from being read as a sign.
  return derValue(DER_TAG.integer, bytes[0]! < 128 ? bytes : Buffer.concat([Buffer.of(0), bytes]));
}

/**
 * Signs a digest with ECDSA and a seeded nonce (SEC 1, version 2, section 4.1.3). The signature is two numbers, both
 * modulo the curve's order:
 *
 *     r = the x coordinate of (nonce * base point)
 *     s = (digest + r * secret) / nonce
 */
function ecdsa(digest: Buffer, key: KeyObject, { dsaEncoding }: KeyWithOptions): Buffer {
  const curve = curveOf(key.asymmetricKeyDetails!.namedCurve);
  const { order, bytes } = curve;
  const secret = numberOf(Buffer.from(key.export({ format: "jwk" }).d!, "base64url"));
  // A digest with more bits than the order keeps only its leading bits.
  const orderBits = order.toString(2).length;
  const excessBits = Math.max(0, 8 * digest.length - orderBits);
  const truncatedDigest = numberOf(digest) >> BigInt(excessBits);
  const nonce = randomScalar(curve);
  const [x] = pointOf(curve, nonce);
  const r = numberOf(x) % order;
  const s = (inverse(numberOf(nonce), order) * (truncatedDigest + r * secret)) % order;
  // IEEE P1363 puts r and s side by side at a fixed width. Node's default is DER.
  if (dsaEncoding === "ieee-p1363") return Buffer.concat([bytesOf(r, bytes), bytesOf(s, bytes)]);
  return derValue(DER_TAG.sequence, Buffer.concat([derInteger(r), derInteger(s)]));
}

/** Replaces the synchronous form of `crypto.sign`. */
export function seededSign(
  hash: string | null | undefined,
  data: Uint8Array,
  keyArgument: unknown,
): Buffer {
  const key = ecdsaKey(keyArgument);
  if (key === undefined) return sign(hash, data, keyArgument as KeyObject);
  const hasher = createHash(hash ?? "sha256");
  return ecdsa(hasher.update(data).digest(), key, keyArgument as KeyWithOptions);
}

/** Replaces `crypto.createSign`. The key type is unknown until `sign`, so data feeds both a real signer and a hash. */
export function seededSigner(name: string): Sign {
  const signer = createSign(name);
  const hash = createHash(name);
  const realUpdate = signer.update.bind(signer);
  const realSign = signer.sign.bind(signer);
  return Object.assign(signer, {
    update: (...data: [string]) => {
      hash.update(...data);
      return realUpdate(...data);
    },
    sign: (keyArgument: KeyObject, encoding?: "hex") => {
      const key = ecdsaKey(keyArgument);
      const signature = key
        ? ecdsa(hash.digest(), key, keyArgument as KeyWithOptions)
        : realSign(keyArgument);
      return encoding === undefined ? signature : signature.toString(encoding);
    },
  });
}
