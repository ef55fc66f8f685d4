// Compares the account's keys and devices with what this browser has seen.
import { proveDevices } from "@vivim/client/internal/keys/devices.ts";
import { proveKeyHistory } from "@vivim/client/internal/keys/history.ts";
import { parseCursor } from "@vivim/client/internal/node/cursor.ts";
import { didKey } from "@vivim/client/internal/protocol/did.ts";
import { DURABLE } from "@vivim/client/internal/storage/storage.ts";
import { decodeBody } from "@vivim/client/internal/transactions/entry.ts";
import { openDatabase } from "../device/database.ts";
import { device, requireSession } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import { withNames } from "../identity/device-names.ts";
import { listHistory } from "../node/history.ts";
import { listEntries } from "../outbox/outbox.ts";
import { advanceWatch, beginLateWatch, beginWatch, type Snapshot, type Watch } from "./alarms.ts";

/** The search for removed devices must not hold up the warning of what proofs show. */
const SEARCH_TIMEOUT_MS = 5_000;

const getOwnKey = () => didKey(requireSession().key.publicKey);

/** Proves the keys and the devices of the session's account, and whether it is deleted. */
export async function proveSnapshot(): Promise<Snapshot> {
  const { did } = requireSession();
  const [history, devices] = await Promise.all([proveKeyHistory(device.prover, did), proveDevices(device.prover, did)]);
  return { history, ...devices, devices: await withNames(devices.devices) };
}

/** Notes what exists when a browser signs in. */
export async function startWatch(): Promise<void> {
  const watch = beginWatch(await proveSnapshot(), getOwnKey());
  await (await openDatabase()).put("session", watch, "watch");
}

/** Brings the stored watch up to a snapshot, and returns it. */
export async function checkSnapshot(snapshot: Snapshot): Promise<Watch> {
  const before = await loadWatch(snapshot);
  const added = await listAddedDevices(before.height, snapshot.height);
  // Another tab may have been through these events meanwhile.
  return updateWatch(before, (watch) => advanceWatch(watch, snapshot, watch.height === before.height ? added : []));
}

/** Keeps a device that this browser is about to add from raising a warning here. */
export async function expectDevice(key: string): Promise<void> {
  await updateWatch(await loadWatch(), (watch) => ({ ...watch, approved: [...watch.approved, key] }));
}

/** Stores the user's answer to a notice, for all tabs. */
export async function answerNotice(change: (watch: Watch) => Partial<Watch>): Promise<void> {
  await updateWatch(await loadWatch(), (watch) => ({ ...watch, ...change(watch) }));
  publish("keyNoticeAnswered", null);
}

async function loadWatch(snapshot?: Snapshot): Promise<Watch> {
  const stored = await (await openDatabase()).get("session", "watch");
  if (stored) return stored as Watch;
  const approved = (await listEntries()).flatMap(({ entry }) => {
    const { action } = decodeBody(entry);
    return (action.case === "addDevice" && action.value.device?.key) || [];
  });
  return { ...beginLateWatch(snapshot ?? (await proveSnapshot()), getOwnKey()), approved };
}

async function updateWatch(initial: Watch, update: (watch: Watch) => Watch): Promise<Watch> {
  const { store, done } = (await openDatabase()).transaction("session", "readwrite", DURABLE);
  const watch = update(((await store.get("watch")) as Watch | undefined) ?? initial);
  await Promise.all([store.put(watch, "watch"), done]);
  return watch;
}

/** A thief may add a device, read the archive, and remove it again. Only the node's events tell of that. */
async function listAddedDevices(afterHeight: bigint, height: bigint): Promise<string[]> {
  const keys: string[] = [];
  if (height <= afterHeight) return keys;
  const signal = AbortSignal.timeout(SEARCH_TIMEOUT_MS);
  try {
    for await (const { events } of listHistory(requireSession().did, "DEVICE_ADDED", `${afterHeight + 1n}:0`, signal)) {
      keys.push(...events.filter(({ cursor }) => parseCursor(cursor).height <= height).map(({ subject }) => subject));
    }
  } catch (error) {
    console.warn(error);
  }
  return keys;
}
