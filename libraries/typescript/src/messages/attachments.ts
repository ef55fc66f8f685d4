// The files of messages. Nodes get only ciphertext, under the sender's storage quota.
import { create } from "@bufbuild/protobuf";
import { type MessageAttachment, MessageAttachmentSchema } from "../gen/vivim/v1/message_pb.js";
import { download, FileTooLarge } from "../node/download.ts";
import { upload } from "../node/upload.ts";
import { cidOf } from "../protocol/cid.ts";
import { randomBytes } from "./bytes.ts";
import { KEY_BYTES } from "./crypto/boxes.ts";
import { decryptFile, encryptFile, getEncryptedSize } from "./crypto/file-cipher.ts";
import type { MessageDevice } from "./device.ts";

/** A file as its sender describes it. */
export type FileDraft = { file: Blob; name: string; mediaType: string; alt: string };

/** The whole file is held in memory. The command line takes larger ones. */
export const MAX_FILE_BYTES = 200_000_000;

/** Encrypts and uploads a file as it is. */
export async function uploadFile(device: MessageDevice, { file, ...described }: FileDraft): Promise<MessageAttachment> {
  const key = randomBytes(KEY_BYTES);
  const ciphertext = await encryptFile(file, key);
  const cid = await cidOf(ciphertext);
  await upload(device.content, ciphertext, cid, {
    reason: "message",
    onProgress: (progress) => device.host.publish("uploadProgress", progress),
  });
  const hash = described.mediaType.startsWith("image/")
    ? new Uint8Array(await crypto.subtle.digest("SHA-256", await file.arrayBuffer()))
    : undefined;
  return create(MessageAttachmentSchema, { ...described, cid, key, hash, size: BigInt(file.size) });
}

/** Fetches and decrypts a file. Throws Invalid if it does not match its CID or its key. */
export async function downloadFile(
  device: MessageDevice,
  { cid, key, size }: MessageAttachment,
  signal?: AbortSignal,
): Promise<Blob> {
  if (size > MAX_FILE_BYTES) throw new FileTooLarge("This file is too large to open here. Use “vivim messages save”.");
  const options = { maxBytes: getEncryptedSize(Number(size)), signal, getToken: () => device.issueToken() };
  return decryptFile(await download(device.endpoint, cid, options), key);
}

/** Unpins the user's files. If that fails, they stay stored, which is no reason to fail the caller. */
export async function releaseFiles(device: MessageDevice, attachments: MessageAttachment[]): Promise<void> {
  for (const { cid } of attachments) await device.content.removePin({ cid }).catch(console.warn);
}
