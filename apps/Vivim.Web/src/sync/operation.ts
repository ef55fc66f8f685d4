// The signed, encrypted operations of a person's logs: docs/spec/sync.md#operations.
import { create, toBinary } from "@bufbuild/protobuf";
import { parse } from "@vivim/client/internal/messages/bytes.ts";
import { lock, unlock } from "@vivim/client/internal/messages/crypto/boxes.ts";
import { didKey, keyOf } from "@vivim/client/internal/protocol/did.ts";
import {
  concat,
  ensure,
  frame,
  fromHex,
  sha256,
  text,
  toHex,
  u32,
  u64,
  utf8,
} from "@vivim/client/internal/protocol/encoding.ts";
import { isSignedBy } from "@vivim/client/internal/protocol/signature.ts";
import { type Key, sign } from "@vivim/client/internal/protocol/signing.ts";
import { KeyedBoxSchema } from "@vivim/client/protos/circle_pb.js";
import { EntryChangeSchema, type OperationBody, OperationBodySchema } from "@vivim/client/protos/sync_pb.js";
import { CHECKPOINT, Checkpoint, type Head, MAX_CHECKPOINT_BYTES, MAX_LISTED_LOGS } from "./checkpoint.ts";
import { MAX_REPLACED, MAX_VALUE_BYTES } from "./register.ts";

/** An operation as it travels. */
export type Signed = { body: Uint8Array; signature: Uint8Array };

/** A well-formed operation. Its id and its log's name are in hexadecimal. */
export type Operation = { id: string; head: Head; body: OperationBody; signed: Signed; checkpoint?: Checkpoint };

/** One write to one entry. `value` is undefined for a removal. */
export type Change = { name: string; item: string; value: string | undefined; replaces: string[] };

/** Whose logs these are, and on which chain. */
export type Owner = { person: string; chainId: string };

/** The fields of a body that its writer chooses. */
export type Place = Pick<OperationBody, "salt" | "sequence" | "clock" | "document" | "checkpoint">;

/** The size of a log's salt. */
export const SALT_BYTES = 16;

/** The most operations that travel together. */
export const MAX_BATCH = 500;

const DOMAIN = "vivim/sync-operation/v1";
const MAX_BODY_BYTES = 128 * 1024;
const MAX_NUMBER = 2n ** 62n;
const MAX_SKEW_MS = 5 * 60_000;

/** The most bytes of tags and lengths around an operation. */
const FRAMING_BYTES = 10;

/** Verifying blocks the page, so it pauses after this many signatures. */
const SIGNATURES_PER_TASK = 25;

/** Converts milliseconds to a hybrid clock's microseconds. */
export const toClock = (timeMs: number): bigint => BigInt(timeMs) * 1_000n;

/** Derives a log's name. */
export const nameLog = (key: Uint8Array, salt: Uint8Array): string => toHex(sha256(key, salt).subarray(0, 16));

/** Derives an operation's id. */
export const idOf = ({ body }: Signed): string => toHex(sha256(body));

/** The most that an operation counts in a batch, or against a quota. */
export const sizeOf = ({ body, signature }: Signed): number => body.length + signature.length + FRAMING_BYTES;

/** Decodes an operation without checking its signature, or throws Invalid. */
export function decodeOperation(signed: Signed): Operation {
  const body = parse(OperationBodySchema, signed.body);
  ensure(signed.body.length <= (body.checkpoint ? MAX_CHECKPOINT_BYTES : MAX_BODY_BYTES), "an operation is too large");
  const isInRange = [body.sequence, body.clock].every((number) => number > 0n && number <= MAX_NUMBER);
  ensure(isInRange, "an operation's sequence or clock is out of range");
  ensure(body.salt.length === SALT_BYTES && body.keyId.length === 8, "an operation's salt or key id has a wrong size");
  ensure(/^[a-z]{1,32}$/.test(body.document), "an operation's document has no valid name");
  if (body.checkpoint) {
    ensure(body.document === CHECKPOINT, "a checkpoint is in another document");
    ensure(body.checkpoint.logs.length <= MAX_LISTED_LOGS, "a checkpoint lists too many logs");
  }
  // IndexedDB would store the whole answer that a view points into.
  const copy = { body: concat(signed.body), signature: concat(signed.signature) };
  const id = idOf(signed);
  const head = { id, log: nameLog(keyOf(body.key), body.salt), sequence: body.sequence, clock: body.clock };
  return { id, head, body, signed: copy, checkpoint: body.checkpoint && new Checkpoint(body.checkpoint, body.clock) };
}

/** Returns all of a batch, or throws Invalid if any of it is forged, foreign or from the future. */
export async function verifyBatch(batch: Signed[], { person, chainId }: Owner, nowMs: number): Promise<Operation[]> {
  const verified: Operation[] = [];
  for (const signed of batch) {
    const operation = decodeOperation(signed);
    const { body } = operation;
    const message = frame(DOMAIN, chainId, signed.body);
    ensure(
      signed.signature.length === 64 && isSignedBy(keyOf(body.key), message, signed.signature),
      "an operation's signature does not verify",
    );
    ensure(body.person === person, "an operation is another person's");
    ensure(body.clock <= toClock(nowMs + MAX_SKEW_MS), "an operation is dated over 5 minutes ahead");
    if (verified.push(operation) % SIGNATURES_PER_TASK === 0) await new Promise((resolve) => setTimeout(resolve));
  }
  return verified;
}

/** Encrypts a change with an archive key, and signs it. */
export async function signOperation(
  { person, chainId }: Owner,
  key: Key,
  archiveKey: Uint8Array,
  place: Place,
  change: Change,
): Promise<Operation> {
  const body = create(OperationBodySchema, { person, key: didKey(key.publicKey), ...place });
  const message = create(EntryChangeSchema, { ...change, replaces: change.replaces.map((id) => fromHex(id)) });
  const { keyId, ciphertext } = await lock(encodeContext(body), toBinary(EntryChangeSchema, message), archiveKey);
  const bytes = toBinary(OperationBodySchema, { ...body, keyId, ciphertext });
  return decodeOperation({ body: bytes, signature: await sign(key, frame(DOMAIN, chainId, bytes)) });
}

/** Returns undefined if none of the keys is the operation's. Throws Invalid if it is forged, or breaks a limit. */
export async function openChange(body: OperationBody, keys: Uint8Array[]): Promise<Change | undefined> {
  const box = create(KeyedBoxSchema, { keyId: body.keyId, ciphertext: body.ciphertext });
  const plaintext = await unlock(encodeContext(body), box, keys);
  if (!plaintext) return undefined;
  const { name, item, value, replaces } = parse(EntryChangeSchema, plaintext);
  const fits = (field: string, limit: number) => utf8(field).length <= limit;
  ensure(
    name && fits(name, 255) && fits(item, 2_000) && fits(value ?? "", MAX_VALUE_BYTES),
    "a field has a wrong size",
  );
  ensure(replaces.length <= MAX_REPLACED && replaces.every((id) => id.length === 32), "the replaced ids are invalid");
  return { name, item, value, replaces: replaces.map((id) => toHex(id)) };
}

function encodeContext({ person, key, salt, sequence, clock, document }: OperationBody): Uint8Array {
  const writer = concat(text(person), text(key), u32(salt.length), salt);
  return concat(text("vivim/sync-box/v1"), writer, u64(sequence), u64(clock), text(document));
}
