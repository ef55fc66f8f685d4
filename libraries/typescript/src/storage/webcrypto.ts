// WebKitGTK, as in GNOME Web, drops a leading zero byte of Ed25519 and X25519 keys. So it refuses one private key in
// 256, one clamped X25519 key in 32, and fails to generate about one in 100. That would lose messages and accounts.
// The libraries for MLS and HPKE call WebCrypto themselves, so the repair has to be made there.
import { base64urlnopad } from "@scure/base";
import { fromHex } from "../protocol/encoding.ts";

const KEY_BYTES = 32;
const MAX_ATTEMPTS = 8;

/** An X25519 key in PKCS #8 that begins with a zero byte. */
const PROBE = fromHex(`302e020100300506032b656e0422042000${"40".repeat(KEY_BYTES - 1)}`);

type Import = (
  format: KeyFormat,
  data: unknown,
  algorithm: AlgorithmIdentifier,
  ...rest: unknown[]
) => Promise<CryptoKey>;

/** Works around the fault, only in a browser that has it. */
export async function repairWebCrypto(): Promise<void> {
  const { subtle } = crypto;
  if (!subtle || !(await isFaulty(subtle))) return;
  const importKey = subtle.importKey.bind(subtle) as Import;
  const generateKey = subtle.generateKey.bind(subtle);

  const importAnyKey: Import = async (format, data, algorithm, ...rest) => {
    const curve = typeof algorithm === "string" ? algorithm : algorithm.name;
    const pkcs8 = format === "pkcs8" && curve.endsWith("25519") ? toBytes(data as BufferSource) : undefined;
    if (pkcs8?.at(-KEY_BYTES) !== 0) return importKey(format, data, algorithm, ...rest);
    // A JWK is read without the fault, but has to name the public key too.
    const { ed25519, x25519 } = await import("@noble/curves/ed25519.js");
    const secret = pkcs8.subarray(-KEY_BYTES);
    const [d, x] = [secret, (curve === "Ed25519" ? ed25519 : x25519).getPublicKey(secret)].map(base64urlnopad.encode);
    return importKey("jwk", { kty: "OKP", crv: curve, d, x }, algorithm, ...rest);
  };

  async function generateAnyKey(...parameters: Parameters<typeof generateKey>): ReturnType<typeof generateKey> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await generateKey(...parameters);
      } catch (error) {
        if ((error as Error).name !== "OperationError" || attempt === MAX_ATTEMPTS) throw error;
      }
    }
  }

  Object.assign(SubtleCrypto.prototype, { importKey: importAnyKey, generateKey: generateAnyKey });
}

function isFaulty(subtle: SubtleCrypto): Promise<boolean> {
  return subtle.importKey("pkcs8", Uint8Array.from(PROBE), "X25519", false, ["deriveBits"]).then(
    () => false,
    ({ name }: Error) => name === "DataError",
  );
}

function toBytes(data: BufferSource): Uint8Array {
  return ArrayBuffer.isView(data)
    ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
    : new Uint8Array(data);
}
