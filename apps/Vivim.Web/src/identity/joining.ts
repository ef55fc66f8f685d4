// An account between its first screen and its registration. It is stored, so that a saved code stays the right one.
import { createRegistration, generateIdentity } from "@vivim/client/internal/keys/registration.ts";
import { DURABLE } from "@vivim/client/internal/storage/storage.ts";
import { createEntry } from "@vivim/client/internal/transactions/entry.ts";
import { type Joining, openDatabase } from "../device/database.ts";
import { beginSession, eraseJoining, readJoining } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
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

/** Begins the session, and puts the registration and the profile into the outbox. That deletes the code. */
export async function registerAccount(account: Joining): Promise<void> {
  const { did, key, recoveryKey, name } = account;
  const registration = createRegistration(key, recoveryKey);
  await beginSession({ did, key, isConfirmed: false }, [
    createEntry("Create your account", registration.signingKey, { case: "registerIdentity", value: registration }),
    createEntry("Set your name", did, { case: "setProfile", value: {} }, { name, text: "", attachments: [] }),
  ]);
}

/** Voids the code, and reloads every tab, since another one may show it. */
export async function abandonAccount(): Promise<void> {
  await eraseJoining();
  publish("deviceChanged", null);
}

async function generateAccount(): Promise<Omit<Joining, "name">> {
  const key = await generateKey();
  return { ...(await generateIdentity(key)), key };
}
