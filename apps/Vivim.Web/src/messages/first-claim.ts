// Makes the user reachable from other operators without a visit to the chat.
import { ENDPOINT_TYPE } from "@vivim/client/internal/messages/circles/mailbox.ts";
import { getEndpointsKey, parseEndpoints } from "@vivim/client/internal/messages/keys/records.ts";
import { sync } from "@vivim/client/internal/messages/operations.ts";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { didKey } from "@vivim/client/internal/protocol/did.ts";
import { requireSession } from "../device/device.ts";
import { prove, proveKeys } from "../node/facts.ts";
import { getMessageDevice } from "./device.ts";

/** Names this operator as the user's mailbox, unless they have one or seem to be at home elsewhere. */
export async function claimFirstMailbox(): Promise<void> {
  if (!(await getMessageDevice().messaging.getMailbox({ withNotices: true, withHealing: true })).hasPeers) return;
  const { did, key } = requireSession();
  const [endpoints, { signingKey }] = await Promise.all([prove(getEndpointsKey(did)), proveKeys(did)]);
  if (signingKey !== didKey(key.publicKey)) return;
  if (parseEndpoints(endpoints.value).some(({ type }) => type === ENDPOINT_TYPE)) return;
  // A recovery erases the endpoint, so its absence does not show that there is no mailbox.
  const { isProfileElsewhere } = await import("../moving/files.ts").catch(throwLoadError);
  if (!(await isProfileElsewhere())) await sync(getMessageDevice(), "if-missing");
}
