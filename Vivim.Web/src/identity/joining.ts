// An account between its first screen and its registration. It is stored, so that a saved code stays the right one.
import { create, toBinary } from "@bufbuild/protobuf";
import { DURABLE, type Joining, openDatabase } from "../device/database.ts";
import { beginSession, eraseJoining, readJoining } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import { type RegisterIdentity, RegisterIdentitySchema } from "../gen/vivim/v1/transaction_pb.js";
import { createEntry } from "../outbox/entry.ts";
import { didKey, didOf, identifierOf } from "../protocol/did.ts";
import { formatCode, rotationKey, SECRET_BYTES } from "../protocol/recovery.ts";
import type { Key } from "../protocol/signing.ts";
import { generateKey } from "./account.ts";

/** Stores the name. The keys and the code are made once for all tabs, and nothing is sent. */
export function prepareAccount(name: string): Promise<Joining> {
  return navigator.locks.request("joining", async () => {
    const joining = { ...((await readJoining()) ?? (await generateAccount())), name };
    const { store, done } = (await openDatabase()).transaction("session", "readwrite", DURABLE);
    await Promise.all([store.put(joining, "joining"), done]);
    return joining;
  });
}

/** Begins the session, and puts the registration and the profile into the outbox. A checked code is deleted. */
export async function registerAccount(account: Joining, isCodeChecked: boolean): Promise<void> {
  const { did, key, recoveryKey, recoveryCode, name } = account;
  const registration = createRegistration(key, recoveryKey);
  await beginSession({ did, key, isConfirmed: false, uncheckedCode: isCodeChecked ? undefined : recoveryCode }, [
    createEntry("Create your account", registration.signingKey, { case: "registerIdentity", value: registration }),
    createEntry("Set your name", did, { case: "setProfile", value: {} }, { text: name, attachments: [] }),
  ]);
}

/** Voids the code, and reloads every tab, since another one may show it. */
export async function abandonAccount(): Promise<void> {
  await eraseJoining();
  publish("deviceChanged", null);
}

async function generateAccount(): Promise<Omit<Joining, "name">> {
  const secret = crypto.getRandomValues(new Uint8Array(SECRET_BYTES));
  const recoveryKey = didKey((await rotationKey(secret)).publicKey);
  const key = await generateKey();
  const did = didOf(toBinary(RegisterIdentitySchema, createRegistration(key, recoveryKey)));
  return { did, key, recoveryKey, recoveryCode: formatCode(secret, identifierOf(did)) };
}

function createRegistration(key: Key, recoveryKey: string): RegisterIdentity {
  const signingKey = didKey(key.publicKey);
  return create(RegisterIdentitySchema, { signingKey, rotationKeys: [recoveryKey, signingKey] });
}
