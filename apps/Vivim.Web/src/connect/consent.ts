// Makes a grant for a client that signs in, and gives it to that client.
import { base64Encode } from "@bufbuild/protobuf/wire";
import { retry } from "@vivim/client/internal/node/retry.ts";
import { keyOf } from "@vivim/client/internal/protocol/did.ts";
import { concat } from "@vivim/client/internal/protocol/encoding.ts";
import { GrantState } from "@vivim/client/protos/grants_pb.js";
import { addDevice, makeGrant, type NewGrant } from "../grants/create.ts";
import { grants } from "../grants/queries.ts";
import type { Terms } from "../grants/terms.ts";
import { formatPermission } from "../identity/access.ts";
import { approveRequest } from "./request.ts";

const POLL_MS = 1_000;

/** `onCommand` is for a browser without the signing key. It gets the command that adds the grant's device. */
type Options = { signal: AbortSignal; onCommand: ((command: string) => void) | undefined };

/** Returns the address that carries the code to the client. A refusal or `signal` revokes the grant. */
export function consent(query: string, terms: Terms, { signal, onCommand }: Options): Promise<URL> {
  return makeGrant(terms, { forSignIn: true }, async (grant) => {
    if (onCommand) {
      onCommand(formatCommand(grant));
      await waitForDevice(grant, signal);
    } else {
      await addDevice(grant, signal);
    }
    const callback = await approveRequest(query, grant.token);
    signal.throwIfAborted();
    return callback;
  });
}

function formatCommand({ entry, consent }: NewGrant): string {
  const request = `device:${base64Encode(concat(keyOf(entry.key), consent), "url")}`;
  const rights = entry.permissions.map((permission) => `--allow ${formatPermission(permission)}`).join(" ");
  return `vivim device approve ${entry.name} ${request} --purpose ${entry.purpose} ${rights}`;
}

async function waitForDevice({ id }: NewGrant, signal: AbortSignal): Promise<void> {
  for (;;) {
    const listed = await retry(() => grants.listGrants({}, { signal }), { signal });
    const state = listed.grants.find((grant) => grant.id === id)?.state;
    if (state === GrantState.ACTIVE) return;
    if (state !== GrantState.NO_DEVICE) throw new Error("The grant has been revoked meanwhile.");
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
