// A history as a file, for the same keys as the archive: docs/spec/export.md.
import { toBinary } from "@bufbuild/protobuf";
import { SealedBoxSchema } from "../../gen/vivim/v1/circle_pb.js";
import { didKey } from "../../protocol/did.ts";
import { concat, sha256, text } from "../../protocol/encoding.ts";
import { parseCode, rotationSeed } from "../../protocol/recovery.ts";
import { parse } from "../bytes.ts";
import { open, seal } from "../crypto/boxes.ts";
import { signAsDevice, verifySignature } from "../crypto/signatures.ts";
import { type Opener, readRecord } from "../database.ts";
import type { MessageDevice } from "../device.ts";
import type { ChainKeys } from "../keys/chain-keys.ts";
import { convertKey } from "../keys/directory.ts";
import { deriveOpener, restoreOpener } from "../openers.ts";
import { decodeHistory, encodeHistory, type History } from "./format.ts";

const DOMAIN = "vivim/history-export/v1";
const SIGNATURE_OFFSET = 32;
const BOX_OFFSET = 96;

const getContext = (device: MessageDevice) => concat(text(DOMAIN), text(device.did));

/** Encrypts a history, and signs it, since anybody could seal one of their own making to the user's keys. */
export async function sealHistory(device: MessageDevice, chain: ChainKeys, history: History): Promise<Uint8Array> {
  const { did, key } = device;
  await chain.load([did]);
  const { keys, rotationKeys } = chain.get(did);
  const devices = [...keys].filter(([, { isAgent }]) => !isAgent).map(([one]) => one);
  const recipients = [...new Set([...rotationKeys, ...devices])].flatMap((one) => convertKey(one) ?? []);
  const box = toBinary(SealedBoxSchema, await seal(getContext(device), encodeHistory(history), recipients));
  return concat(key.publicKey, await signAsDevice(device, DOMAIN, sha256(box)), box);
}

/** Verifies and decrypts a history. It needs the recovery code if this browser's key is newer than the file. */
export async function openHistory(
  device: MessageDevice,
  chain: ChainKeys,
  file: Uint8Array,
  recoveryCode: string,
): Promise<History> {
  const signer = file.subarray(0, SIGNATURE_OFFSET);
  const box = file.subarray(BOX_OFFSET);
  const isSigned = verifySignature(
    device.chainId,
    DOMAIN,
    sha256(box),
    signer,
    file.subarray(SIGNATURE_OFFSET, BOX_OFFSET),
  );
  const standing = isSigned && (await chain.verify(device.did, didKey(signer), 0n));
  if (!standing || standing.isAgent) {
    throw new Error("The export's messages are damaged, or none of your devices has signed them.");
  }
  const json = await open(getContext(device), parse(SealedBoxSchema, box), await listOpeners(device, recoveryCode));
  if (!json) throw new Error("The export's messages need the recovery code that you had when you made it.");
  const history = decodeHistory(json);
  for (const record of history.events) record.isByFormerKey ||= standing.isFormer;
  return history;
}

async function listOpeners(device: MessageDevice, recoveryCode: string): Promise<Opener[]> {
  const stored = (await readRecord(await device.getDatabase(), "openers")) ?? [];
  const openers = await Promise.all(stored.map(restoreOpener));
  if (!recoveryCode.trim()) return openers;
  const code = parseCode(recoveryCode);
  if (!code) throw new Error("The recovery code has a typing error.");
  return [...openers, await deriveOpener(rotationSeed(code.secret))];
}
