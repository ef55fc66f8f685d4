// Signatures of a key operation with other expiries.
//
// A chain takes a transaction only in the 10,000 heights before its expiry, and a restored chain may be far below or, by
// the time the device returns, far above those. The device cannot sign again then, since it keeps no recovery key. So it
// signs at once for all heights that may come. All spares have the operation's nonce, so a chain takes only one.
import { toBinary } from "@bufbuild/protobuf";
import { TransactionBodySchema } from "../gen/vivim/v1/transaction_pb.js";
import { type Key, signTransaction } from "../protocol/signing.ts";
import { decodeBody, type Signed } from "../transactions/entry.ts";

type Transaction = Signed["transaction"];

/** The signature of an operation with another expiry. If the operation has an expiry slot, `expiryHeight` is a slot. */
export type Spare = { expiryHeight: bigint; signature: Transaction["signature"] };

/** Where a chain is, as its status says. */
export type ChainPosition = { height: bigint; slot: bigint };

/** The heights from one expiry to the next: less than the default of `maxExpiryAhead`. */
const SPACING = 9_000n;

/** At a slot a second, these reach ten days back and a month ahead. */
const STEPS_BACK = 100n;
const STEPS_AHEAD = 300n;

/** The heights that a transaction gets for reaching a block. */
const MIN_HEIGHTS_LEFT = 20n;

/** Signs all spares of an operation. */
export function signSpares({ transaction }: Signed, key: Key): Promise<Spare[]> {
  const { chainId, expiryHeight, expirySlot } = decodeBody(transaction);
  const step = (expirySlot || expiryHeight) / SPACING;
  const first = step > STEPS_BACK ? step - STEPS_BACK : 1n;
  return Promise.all(
    Array.from({ length: Number(step + STEPS_AHEAD - first) + 1 }, async (_, index) => {
      const expiry = (first + BigInt(index)) * SPACING;
      const spare = await signTransaction(key, chainId, changeExpiry(transaction, expiry));
      return { expiryHeight: expiry, signature: spare.transaction.signature };
    }),
  );
}

/** Returns the form of an operation that expires next on a chain, or the original if all have expired. */
export function chooseSpare(original: Transaction, spares: Spare[], { height, slot }: ChainPosition): Transaction {
  const body = decodeBody(original);
  const own = { expiryHeight: body.expirySlot || body.expiryHeight, signature: original.signature };
  const [chosen] = [...spares, own]
    .filter(({ expiryHeight }) => expiryHeight >= (body.expirySlot ? slot : height) + MIN_HEIGHTS_LEFT)
    .sort((a, b) => Number(a.expiryHeight - b.expiryHeight));
  if (!chosen || chosen === own) return original;
  return { ...original, body: changeExpiry(original, chosen.expiryHeight), signature: chosen.signature };
}

function changeExpiry(transaction: Transaction, expiry: bigint): Transaction["body"] {
  const body = decodeBody(transaction);
  const changed = body.expirySlot ? { expiryHeight: 0n, expirySlot: expiry } : { expiryHeight: expiry };
  return toBinary(TransactionBodySchema, { ...body, ...changed });
}
