// Attachments in chunks, which nobody can reorder or cut: docs/spec/messages.md#attachments.
import { concat, Invalid, u8, u64 } from "../../protocol/encoding.ts";
import { importKey } from "./boxes.ts";

const CHUNK_BYTES = 64 * 1024;
const TAG_BYTES = 16;

/** The size of a file's ciphertext. */
export function getEncryptedSize(size: number): number {
  return size + (Math.floor(size / CHUNK_BYTES) + 1) * TAG_BYTES;
}

/** Encrypts a file with a key that serves no other. */
export async function encryptFile(file: Blob, key: Uint8Array): Promise<Blob> {
  const cipherKey = await importKey(key);
  return transform(file, CHUNK_BYTES, (algorithm, part) => crypto.subtle.encrypt(algorithm, cipherKey, part));
}

/** Throws Invalid if the file is altered or cut. */
export async function decryptFile(file: Blob, key: Uint8Array): Promise<Blob> {
  const cipherKey = await importKey(key);
  return transform(file, CHUNK_BYTES + TAG_BYTES, (algorithm, part) =>
    crypto.subtle.decrypt(algorithm, cipherKey, part).catch(() => {
      throw new Invalid("the attachment does not match its key");
    }),
  );
}

/** The last chunk is the first that is not full. */
async function transform(
  file: Blob,
  chunkBytes: number,
  apply: (algorithm: AesGcmParams, part: ArrayBuffer) => Promise<ArrayBuffer>,
): Promise<Blob> {
  const parts: ArrayBuffer[] = [];
  for (let number = 0; ; number++) {
    const part = await file.slice(number * chunkBytes, (number + 1) * chunkBytes).arrayBuffer();
    const isLast = part.byteLength < chunkBytes;
    const iv = concat(new Uint8Array(3), u64(BigInt(number)), u8(isLast ? 1 : 0));
    parts.push(await apply({ name: "AES-GCM", iv }, part));
    if (isLast) return new Blob(parts);
  }
}
