// Which changes of an account's keys and devices a browser warns of. These rules have no I/O.
import type { Deletion } from "@vivim/client/internal/protocol/deletion.ts";
import { getLatest, isOpen, type KeyHistory, type KeyOperation } from "@vivim/client/internal/protocol/key-history.ts";

/** A device that was removed before this browser looked has no name. */
export type NewDevice = { key: string; name?: string };

/** The account as proofs show it after `height`. */
export type Snapshot = { history: KeyHistory; devices: Required<NewDevice>[]; height: bigint; deletion?: Deletion };

/** What a browser remembers between two checks. */
export type Watch = {
  /** The operations up to this number are the user's. */
  operation: number;
  /** The keys of the devices after `height`. */
  devices: string[];
  height: bigint;
  /** The devices that this browser has approved, until the chain shows them. */
  approved: string[];
  /** The devices that were added elsewhere, until the user answers. Their removal does not end the warning. */
  newDevices: NewDevice[];
  /** What this browser has just done to the keys, until the user dismisses it. */
  outcome?: "new-code" | "new-key";
};

/** Begins the watch of a new key. A signing key knows the account as its operation left it, and a device as it is now. */
export function beginWatch({ history, devices, height }: Snapshot, ownKey: string): Watch {
  const own = findOwnOperation(history, ownKey);
  const operation = (own ?? getLatest(history)).number;
  return { operation, devices: own ? [] : devices.map(({ key }) => key), height, approved: [], newDevices: [] };
}

/**
 * Begins the watch of a key in data written by 0.1. It takes all that exists for the user's, except the
 * operations that came after this key and can still be undone.
 */
export function beginLateWatch({ history, devices, height }: Snapshot, ownKey: string): Watch {
  const keys = devices.map(({ key }) => key);
  const latest = getLatest(history).number;
  // An operation removes all devices. So a present device is newer than any, and a former one may be older than the last.
  const known = findOwnOperation(history, ownKey)?.number ?? (keys.includes(ownKey) ? latest : latest - 1);
  const open = history.operations.find((operation) => operation.number > known && isOpen(history, operation));
  return { operation: open ? open.number - 1 : latest, devices: keys, height, approved: [], newDevices: [] };
}

/** Notes the devices that are new in a snapshot. `added` has the keys of those that events have named meanwhile. */
export function advanceWatch(watch: Watch, { devices, height }: Snapshot, added: string[]): Watch {
  // Another node of the cluster may be behind.
  if (height < watch.height) return watch;
  const keys = devices.map(({ key }) => key);
  const arrived = new Set([...added, ...keys.filter((key) => !watch.devices.includes(key))]);
  const unknown = [...arrived]
    .filter((key) => !watch.approved.includes(key) && !watch.newDevices.some((noted) => noted.key === key))
    .map((key) => ({ key, name: devices.find((device) => device.key === key)?.name }));
  const approved = watch.approved.filter((key) => !arrived.has(key));
  return { ...watch, devices: keys, height, approved, newDevices: [...watch.newDevices, ...unknown] };
}

/** Ends the warning of a device. */
export function forgetDevice(watch: Watch, key: string): Watch {
  return { ...watch, newDevices: watch.newDevices.filter((device) => device.key !== key) };
}

/** The operations in force that the user has not vouched for, oldest first. */
export function listNewOperations(watch: Watch, { operations }: KeyHistory): KeyOperation[] {
  return operations.filter(({ number, isUndone }) => number > watch.operation && !isUndone);
}

/** Only the first counts, since a thief's operation may keep the signing key. */
function findOwnOperation({ operations }: KeyHistory, ownKey: string): KeyOperation | undefined {
  return operations.find(({ signingKey }) => signingKey === ownKey);
}
