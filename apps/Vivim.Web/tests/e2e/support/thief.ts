// A thief who has a browser's signing key. The command line cannot play this one: it always makes a new key.
import { create, fromJsonString, toBinary, toJson } from "@bufbuild/protobuf";
import { expect, type Page } from "@playwright/test";
import { didKey, keyOf } from "@vivim/client/internal/protocol/did.ts";
import { frame } from "@vivim/client/internal/protocol/encoding.ts";
import { hashKeys } from "@vivim/client/internal/protocol/key-history.ts";
import { encodeConsent, newKey, signConsent } from "@vivim/client/internal/protocol/signing.ts";
import type { Action } from "@vivim/client/internal/transactions/entry.ts";
import { GetStatusResponseSchema } from "@vivim/client/protos/chain_pb.js";
import { GetAccountResponseSchema, GetIdentityResponseSchema } from "@vivim/client/protos/identity_pb.js";
import {
  DevicePermission,
  SignedTransactionSchema,
  TransactionBodySchema,
} from "@vivim/client/protos/transaction_pb.js";
import { readDid, readStored } from "../fixtures.ts";

type Thief = { addDevice: () => Promise<void>; displaceCode: () => Promise<void> };

/** Signs with the page's stored key, past the app. The account must have had no key operation. */
export async function copyKey(page: Page): Promise<Thief> {
  const read = async (path: string) => (await page.request.get(`/v1/${path}`)).text();
  const readStatus = async () => fromJsonString(GetStatusResponseSchema, await read("status"));
  const did = await readDid(page);
  const { chainId } = await readStatus();
  const keys = fromJsonString(GetIdentityResponseSchema, await read(`identities/${did}`));
  const session = await readStored<{ key: { privateKey: CryptoKey } }>(page, "vivim", "session");

  async function sign(message: Uint8Array): Promise<Uint8Array> {
    const signature = await session.evaluate(
      async ({ key }, bytes) => [
        ...new Uint8Array(await crypto.subtle.sign("Ed25519", key.privateKey, Uint8Array.from(bytes))),
      ],
      [...message],
    );
    return Uint8Array.from(signature);
  }

  async function send(sender: string, action: Action): Promise<void> {
    const { nonce } = fromJsonString(GetAccountResponseSchema, await read(`accounts/${sender}`));
    const expiryHeight = (await readStatus()).height + 100n;
    const body = toBinary(
      TransactionBodySchema,
      create(TransactionBodySchema, { chainId, sender, nonce, expiryHeight, action }),
    );
    const signature = await sign(frame("vivim/transaction/v1", chainId, body));
    const transaction = create(SignedTransactionSchema, { body, signer: keyOf(keys.signingKey), signature });
    const response = await page.request.post("/v1/transactions", {
      data: toJson(SignedTransactionSchema, transaction),
    });
    expect(response.ok(), await response.text()).toBe(true);
  }

  return {
    async addDevice() {
      const key = await newKey();
      const device = {
        key: didKey(key.publicKey),
        name: "device",
        purpose: "app",
        permissions: [DevicePermission.POST],
      };
      await send(did, { case: "addDevice", value: { device, consent: await signConsent(key, chainId, did) } });
    },
    async displaceCode() {
      const { signingKey } = keys;
      const rotationKeys = [didKey((await newKey()).publicKey), signingKey];
      const consent = await sign(encodeConsent(chainId, did));
      const value = { identity: did, previous: 0, previousKeys: hashKeys(keys), signingKey, rotationKeys, consent };
      await send(signingKey, { case: "keyOperation", value });
    },
  };
}
