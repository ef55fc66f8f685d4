// What this browser's key may do for its account, according to proofs.
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { didKey } from "@vivim/client/internal/protocol/did.ts";
import {
  type DeviceRecord,
  hasEnded,
  parseDevices,
  parseSigningKey,
  stateKey,
} from "@vivim/client/internal/protocol/records.ts";
import { DevicePermission } from "@vivim/client/protos/transaction_pb.js";
import { requireSession } from "../device/device.ts";
import { prove } from "../node/facts.ts";
import { withNames } from "./device-names.ts";

/** `unregistered` means that the account is not on the chain. `none` means that it is, but without this key. */
export type Role = "signing-key" | "device" | "none" | "unregistered";

/** This browser's role, and all devices of the account. */
export type Access = { role: Role; devices: (DeviceRecord & { isOwn: boolean; isExpired: boolean })[] };

/** What the app needs, in the ascending order that the chain requires. */
export const APP_PERMISSIONS = [
  DevicePermission.FOLLOW,
  DevicePermission.TOKEN,
  DevicePermission.POST,
  DevicePermission.REACT,
  DevicePermission.FRIEND,
  DevicePermission.MODERATE,
];

/** Names a permission as the CLI does. */
export function formatPermission(permission: DevicePermission): string {
  return DevicePermission[permission]?.toLowerCase() ?? `permission ${permission}`;
}

/** Polls the session's access while the tab is visible. */
export function useAccess(intervalMs = 30_000): UseQueryResult<Access> {
  return useQuery({
    queryKey: ["access"],
    queryFn: proveAccess,
    refetchInterval: intervalMs,
    refetchOnWindowFocus: "always",
  });
}

async function proveAccess(): Promise<Access> {
  const { did, key } = requireSession();
  const ownKey = didKey(key.publicKey);
  const [identity, listed] = await Promise.all([prove(stateKey.identity(did)), prove(stateKey.devices(did))]);
  const devices = (await withNames(parseDevices(listed.value))).map((record) => ({
    ...record,
    isOwn: record.key === ownKey,
    isExpired: hasEnded(record, listed.basis.height, Date.now()),
  }));
  if (!identity.value) return { role: "unregistered", devices };
  if (parseSigningKey(identity.value) === ownKey) return { role: "signing-key", devices };
  return { role: devices.some(({ isOwn, isExpired }) => isOwn && !isExpired) ? "device" : "none", devices };
}
