// A device without a node. VIVIM_TEST_STORAGE=sqlite runs the same tests on the storage of Node.js.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MessageDevice } from "../../src/messages/device.ts";
import { Endpoint } from "../../src/node/endpoint.ts";
import { Prover } from "../../src/node/prover.ts";
import type { Genesis } from "../../src/protocol/genesis.ts";
import { type Key, newKey } from "../../src/protocol/signing.ts";
import { BrowserStorage } from "../../src/storage/browser.ts";
import { openStorage } from "../../src/storage/sqlite/folder.ts";
import type { DeviceStorage } from "../../src/storage/storage.ts";
import { createPerson } from "./messages.ts";

/** A person, and the key of one of their devices. */
export type Signer = { did: string; key: Key };

/** Creates a folder that goes when the process ends. */
export function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "vivim-sdk-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

const folder = process.env.VIVIM_TEST_STORAGE === "sqlite" ? createFolder() : undefined;

/** Opens a storage on fake-indexeddb. */
export async function openBrowserStorage(): Promise<DeviceStorage> {
  await import("fake-indexeddb/auto" as string);
  return new BrowserStorage();
}

/** Returns a function that opens one new storage again and again, as each start of a program does. */
export function prepareStorage(): () => Promise<DeviceStorage> {
  const own = folder && createFolder();
  return () => (own ? openStorage(own) : openBrowserStorage());
}

/** The device under test. Its services are to be mocked. */
export const device = new MessageDevice({
  did: createPerson(),
  key: await newKey(),
  prover: new Prover(new Endpoint("http://node.invalid"), { chainId: "vivim-test" } as Genesis),
  storage: await (folder ? openStorage(folder) : openBrowserStorage()),
  host: { publish() {}, async claimMailbox() {} },
});

/** Makes the device sign as another person. It keeps its database, once that is open. */
export function actAs({ did, key }: Signer): void {
  Object.assign(device, { did, key });
}
