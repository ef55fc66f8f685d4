// A device's first call to its mailbox.
import { rejects } from "node:assert/strict";
import { mock, test } from "node:test";
import { create } from "@bufbuild/protobuf";
import { GetMailboxResponseSchema } from "../src/gen/vivim/v1/messaging_pb.js";
import { randomBytes } from "../src/messages/bytes.ts";
import { connect } from "../src/messages/circles/mailbox.ts";
import { Session } from "../src/messages/circles/session.ts";
import { ChainKeys } from "../src/messages/keys/chain-keys.ts";
import { keyFromSeed } from "../src/protocol/signing.ts";
import { actAs, device } from "./support/device.ts";
import { createPerson } from "./support/messages.ts";

test("a node of 0.1 is refused, and the error names the upgrade", async () => {
  actAs({ did: createPerson(), key: await keyFromSeed(randomBytes(32)) });
  mock.method(device.messaging, "getMailbox", async () => create(GetMailboxResponseSchema));
  mock.method(device.prover, "proveCertified", async () => ({ value: null }));
  mock.method(ChainKeys.prototype, "loadSelf", async () => undefined);

  await rejects(connect(await Session.begin(device), "none"), /runs VIVIM 0\.1.*upgrade it to 0\.2\.0 or later/);
});
