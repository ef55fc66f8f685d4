// This browser as a device of private messages.
import { type DeviceHost, MessageDevice } from "@vivim/client/internal/messages/device.ts";
import { ChainKeys } from "@vivim/client/internal/messages/keys/chain-keys.ts";
import { Staging } from "@vivim/client/internal/messages/store.ts";
import { decodeBody } from "@vivim/client/internal/transactions/entry.ts";
import { storage } from "../device/database.ts";
import { device, requireSession } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import { enqueue, listEntries, type StoredEntry } from "../outbox/outbox.ts";

const isClaim = ({ entry }: StoredEntry) =>
  entry.failure === undefined && decodeBody(entry).action.case === "setEndpoints";

const host: DeviceHost = {
  publish: publish as DeviceHost["publish"],
  // The claim goes through the outbox, so no message waits for its block.
  async claimMailbox(action, isMove) {
    // The claim of another tab, or from before a reload, may still be under way.
    if (!isMove && (await listEntries()).some(isClaim)) return;
    await enqueue("Name this operator as your mailbox", action);
  },
};

let instance: MessageDevice | undefined;

/** Returns the tab's one device. A change of the session's key reloads the tab. */
export function getMessageDevice(): MessageDevice {
  const { did, key } = requireSession();
  instance ??= new MessageDevice({ did, key, prover: device.prover, storage, host });
  return instance;
}

/** Reads people's keys outside an operation, so it stores nothing of them. */
export function readChainKeys(): ChainKeys {
  return new ChainKeys(getMessageDevice(), new Staging(getMessageDevice()));
}
