// Makes a grant and its device: docs/spec/grants.md#making-a-grant.
import { AGENT_MESSAGES_PURPOSE } from "@vivim/client/internal/messages/keys/records.ts";
import { keyOf } from "@vivim/client/internal/protocol/did.ts";
import { ensure } from "@vivim/client/internal/protocol/encoding.ts";
import { isSignedBy } from "@vivim/client/internal/protocol/signature.ts";
import { encodeConsent } from "@vivim/client/internal/protocol/signing.ts";
import { decodeBody } from "@vivim/client/internal/transactions/entry.ts";
import { type Grant, GrantState } from "@vivim/client/protos/grants_pb.js";
import type { DevicePermission } from "@vivim/client/protos/transaction_pb.js";
import { device, requireSession } from "../device/device.ts";
import { nameDevice } from "../identity/device-names.ts";
import { expectDevice } from "../keys/watch.ts";
import { proveKeys } from "../node/facts.ts";
import { enqueue, enqueueAndWait, listEntries } from "../outbox/outbox.ts";
import { grants, refreshGrants } from "./queries.ts";
import { derivePermissions, needsMessages, type Terms } from "./terms.ts";

const AGENT_PURPOSE = "agent";
const DAY_MS = 86_400_000;

/** A grant whose key is not yet a device. `entry` and `consent` make it one. */
export type NewGrant = {
  id: string;
  token: string;
  entry: { key: string; name: string; purpose: string; permissions: DevicePermission[] };
  consent: Uint8Array;
};

/** Returns the token once the chain has the grant's device. A refusal or `signal` revokes the grant. */
export function createGrant(terms: Terms, signal: AbortSignal): Promise<string> {
  return makeGrant(terms, { forSignIn: false }, async (grant) => {
    await addDevice(grant, signal);
    return grant.token;
  });
}

/** Has the node make a grant, and revokes it if `finish` fails. */
export async function makeGrant<T>(
  { name, tools, level, lifetimeDays }: Terms,
  { forSignIn }: { forSignIn: boolean },
  finish: (grant: NewGrant) => Promise<T>,
): Promise<T> {
  // This call cannot be aborted, because only its answer names the grant to revoke.
  const lifetimeMs = BigInt(lifetimeDays * DAY_MS);
  const { grant, token, consent } = await grants.createGrant({ name, tools, level, lifetimeMs, forSignIn });
  ensure(grant, "it has no grant");
  try {
    const statement = encodeConsent(device.genesis.chainId, requireSession().did);
    ensure(isSignedBy(keyOf(grant.device), statement, consent), "the grant's key has not consented");
    // Only the key comes from the node, which thus cannot obtain more than the user has ticked.
    const purpose = needsMessages(tools) ? AGENT_MESSAGES_PURPOSE : AGENT_PURPOSE;
    const entry = { key: grant.device, name, purpose, permissions: derivePermissions(tools) };
    await expectDevice(entry.key);
    return await finish({ id: grant.id, token, entry, consent });
  } catch (error) {
    // Nobody will see this token, and the grant would keep its name taken.
    await grants.revokeGrant({ id: grant.id }).catch(console.warn);
    throw error;
  } finally {
    void refreshGrants();
  }
}

/** Adds a grant's device with the signing key, and waits until the chain has it. */
export async function addDevice({ entry, consent }: NewGrant, signal: AbortSignal): Promise<void> {
  await removeEndedDevices(signal);
  await nameDevice(entry.key, entry.name);
  await enqueueAndWait(
    `Add the device ${entry.name}`,
    { case: "addDevice", value: { device: { ...entry, name: AGENT_PURPOSE }, consent } },
    signal,
  );
}

/** Puts the removal of a grant's device into the outbox. */
export function removeDevice(grant: Grant): Promise<void> {
  return enqueue(`Revoke the device ${grant.name}`, { case: "removeDevice", value: { key: grant.device } });
}

/** The devices of ended grants would use up the sixteen. The outbox keeps its order, so this need not wait. */
async function removeEndedDevices(signal: AbortSignal): Promise<void> {
  const leaving = (await listEntries()).flatMap(({ entry }) => {
    const { action } = decodeBody(entry);
    return action.case === "removeDevice" && entry.failure === undefined ? action.value.key : [];
  });
  const [listed, { devices }] = await Promise.all([grants.listGrants({}, { signal }), proveKeys(requireSession().did)]);
  for (const grant of listed.grants) {
    const hasEnded = grant.state === GrantState.EXPIRED || grant.state === GrantState.REVOKED;
    // The proof keeps a node from naming one of the user's own devices.
    const isAgent = devices.some(
      ({ key, purpose }) => key === grant.device && [AGENT_PURPOSE, AGENT_MESSAGES_PURPOSE].includes(purpose),
    );
    if (hasEnded && isAgent && !leaving.includes(grant.device)) await removeDevice(grant);
  }
}
