import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { DevicePermission } from "@vivim/client/protos/transaction_pb.js";
import { derivePermissions, TOOLS } from "../src/grants/terms.ts";

const { FOLLOW, TOKEN, POST, FRIEND } = DevicePermission;

test("a grant's device gets only what its tools need, once each and ascending", () => {
  deepEqual(derivePermissions(["delete_post"]), [POST]);
  deepEqual(derivePermissions(["create_content", "follow"]), [FOLLOW]);
  deepEqual(derivePermissions(TOOLS.map(({ name }) => name)), [FOLLOW, POST, FRIEND]);
});

test("a device that signs nothing gets the permission token", () => {
  deepEqual(derivePermissions([]), [TOKEN]);
  deepEqual(derivePermissions(["create_content"]), [TOKEN]);
});
