/** Keys and signatures of a node repeat with the seed, and real OpenSSL and WebCrypto accept them. */
import { createPrivateKey, createPublicKey, verify, type JsonWebKeyInput } from "node:crypto";
import { expect, it } from "vitest";
import { runNodes, type Start } from "../../../../../bench/nodes/trial.js";

async function twice(start: Start | string): Promise<string[]> {
  const one = await runNodes(start, { seconds: 1, crash: ["1@0s"] });
  const again = await runNodes(start, { seconds: 1, crash: ["1@0s"] });
  expect(one.crashes).toEqual([]);
  expect(again.log).toEqual(one.log);
  return one.printed(0);
}

it("makes keys and signatures that OpenSSL verifies", async () => {
  const printed = await twice(`async (_, need) => {
    const crypto = need("crypto"), data = Buffer.from("data");
    const kinds = [["ed25519"], ["ed448"], ["rsa", { modulusLength: 1024 }],
      ...["P-256", "secp256k1", "P-384", "secp521r1"].map((namedCurve) => ["ec", { namedCurve }])];
    for (const [type, options] of kinds) {
      const { privateKey } = await need("util").promisify(crypto.generateKeyPair)(type, options);
      const hash = type.startsWith("ed") ? null : "sha512";
      const signatures = [crypto.sign(hash, data, privateKey), ...(hash ? [crypto.createSign("RSA-SHA512").update("da").update("ta").sign(privateKey)] : [])];
      for (const signature of signatures) console.log(JSON.stringify([hash, privateKey.export({ format: "jwk" }), signature.toString("hex")]));
    }
  }`);
  expect(printed).toHaveLength(12);
  for (const line of printed) {
    const [hash, key, signature] = JSON.parse(line) as [
      string | null,
      JsonWebKeyInput["key"],
      string,
    ];
    const open = createPublicKey(createPrivateKey({ key, format: "jwk" }));
    expect(verify(hash, Buffer.from("data"), open, Buffer.from(signature, "hex")), line).toBe(true);
  }
});

it("takes all other chance from the seed", async () => {
  const printed = await twice(async (_, need) => {
    const real = need("node:crypto");
    const { subtle } = crypto;
    const hex = (bytes: ArrayBuffer): string => Buffer.from(bytes).toString("hex");
    console.log(real.randomFillSync(new Uint16Array(4), 1, 2).join(), real.randomInt(1e9, 2e9));
    console.log(
      real.createECDH("prime256v1").generateKeys("hex"),
      real.generateKeySync("aes", { length: 128 }).export().toString("hex"),
    );
    const pair = await subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, [
      "sign",
      "verify",
    ]);
    const ecdsa = { name: "ECDSA", hash: "SHA-256" };
    const signature = await subtle.sign(ecdsa, pair.privateKey, new Uint8Array(1));
    console.log(hex(signature), hex(await subtle.exportKey("raw", pair.publicKey)));
    for (const length of [1, 2])
      console.log(await subtle.verify(ecdsa, pair.publicKey, signature, new Uint8Array(length)));
    try {
      real.generateKeyPairSync("x25519").privateKey.export({
        format: "pem",
        type: "pkcs8",
        cipher: "aes-128-cbc",
        passphrase: "a",
      });
    } catch (error) {
      console.log((error as { code: string }).code);
    }
  });
  expect(printed[0]).toMatch(/^0,[1-9]\d*,[1-9]\d*,0 1\d{9}$/);
  expect([printed[3], printed[4], printed.at(-1)]).toEqual(["true", "false", "ERR_NOT_SIMULATED"]);
});

/** Uses no chance but in new keys, so real WebCrypto gives the same lines. */
async function webCalls(log: (...words: unknown[]) => void): Promise<void> {
  const { subtle } = crypto;
  const show = (bytes: ArrayBuffer): void => log(Buffer.from(bytes).toString("hex"));
  const data = new Uint8Array(32).fill(7);
  const iv = data.subarray(0, 16);
  show(await subtle.digest("SHA-384", data));
  for (const name of ["AES-GCM", "AES-CBC", "AES-CTR"]) {
    const key = await subtle.importKey("raw", data, name, true, ["encrypt", "decrypt"]);
    const how = {
      name,
      iv,
      counter: iv,
      length: 128,
      ...(name === "AES-GCM" && { additionalData: data }),
    };
    const sealed = await subtle.encrypt(how, key, data);
    show(sealed);
    show(await subtle.decrypt(how, key, sealed));
    await subtle.decrypt(how, key, sealed.slice(1)).catch((error: Error) => log(error.name));
    log((await subtle.exportKey("jwk", key)).alg);
  }
  for (const name of ["HKDF", "PBKDF2"]) {
    const base = await subtle.importKey("raw", data, name, false, ["deriveKey", "deriveBits"]);
    const how = { name, hash: "SHA-256", salt: iv, info: iv, iterations: 2 };
    show(await subtle.deriveBits(how, base, 64));
    const key = await subtle.deriveKey(how, base, { name: "HMAC", hash: "SHA-512" }, false, [
      "sign",
    ]);
    show(await subtle.sign("HMAC", key, data));
    await subtle.verify("HMAC", key, data, data).catch((error: Error) => log(error.name));
    await subtle.exportKey("raw", key).catch(() => log("not extractable"));
  }
  for (const how of [{ name: "X25519" }, { name: "ECDH", namedCurve: "P-384" }]) {
    const pair = async () => (await subtle.generateKey(how, true, ["deriveBits"])) as CryptoKeyPair;
    const one = await pair();
    const other = await pair();
    const raw = await subtle.exportKey("raw", other.publicKey);
    const copy = await subtle.importKey("raw", raw, how, true, []);
    const here = await subtle.deriveBits({ ...how, public: copy }, one.privateKey, 256);
    const there = await subtle.deriveBits({ ...how, public: one.publicKey }, other.privateKey, 256);
    log(`${raw.byteLength} ${Buffer.compare(Buffer.from(here), Buffer.from(there))}`);
  }
  const rsa = {
    name: "RSASSA-PKCS1-v1_5",
    hash: "SHA-256",
    modulusLength: 1024,
    publicExponent: Uint8Array.of(1, 0, 1),
  };
  for (const how of [{ name: "Ed25519" }, rsa]) {
    const pair = (await subtle.generateKey(how, true, ["sign", "verify"])) as CryptoKeyPair;
    const signature = await subtle.sign(how, pair.privateKey, data);
    log(
      `${await subtle.verify(how, pair.publicKey, signature, data)} ${(await subtle.exportKey("jwk", pair.privateKey)).kty}`,
    );
  }
}

it("has a WebCrypto that answers as the real one, in simulated time", async () => {
  const real: unknown[] = [];
  await webCalls((line) => real.push(line));
  expect(await twice(`() => (${webCalls.toString()})(console.log)`)).toEqual(real);
});
