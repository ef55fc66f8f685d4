// Proves when a person was given a key, which the state does not tell.
import { createClient } from "@connectrpc/connect";
import { Identity } from "../gen/vivim/v1/identity_pb.js";
import { getReason } from "../node/errors.ts";
import type { Prover } from "../node/prover.ts";
import { equal, frame, sha256 } from "../protocol/encoding.ts";
import { getLatest } from "../protocol/key-history.ts";
import { decodeBody } from "../transactions/entry.ts";
import { proveKeyHistory } from "./history.ts";

/**
 * Whether a key operation or an `add_device` has given a person the key, at a block time or later.
 * False if neither the node nor the peers that answer it show a proof.
 */
export async function proveAddedSince(prover: Prover, did: string, key: string, sinceMs: number): Promise<boolean> {
  const latest = getLatest(await proveKeyHistory(prover, did));
  if (latest.signingKey === key) return latest.timeMs >= sinceMs;
  try {
    const identities = createClient(Identity, prover.endpoint.anonymous);
    const { transaction, proof } = await identities.getDeviceProof({ did, key, sinceMs: BigInt(sinceMs) });
    if (!transaction) return false;
    const { sender, action } = decodeBody(transaction);
    if (sender !== did || action.case !== "addDevice" || action.value.device?.key !== key) return false;
    // The id is the hash of the body, so the proven receipt vouches for the body too.
    const id = sha256(frame("vivim/transaction/v1", prover.genesis.chainId, transaction.body));
    const { receipts, basis } = await prover.verify(proof);
    return (
      basis.timeMs >= sinceMs && receipts.some(({ transactionId, code }) => equal(transactionId, id) && code === 0)
    );
  } catch (error) {
    // A silent peer must not hold up a removal, or the messages to a whole circle.
    if (getReason(error) === "NOT_ANSWERED") return false;
    throw error;
  }
}
