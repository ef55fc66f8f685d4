import { deepEqual, equal, ok } from "node:assert/strict";
import { test } from "node:test";
import { create } from "@bufbuild/protobuf";
import { SupervisionEventSchema } from "@vivim/client/protos/supervision_pb.js";
import { insertEvent, MAX_EVENTS, type NodeEvent } from "../src/operate/event-log.ts";
import { buildTrees, sortChildren } from "../src/operate/tree.ts";

function createEvent(fields: Partial<NodeEvent>): NodeEvent {
  return { ...create(SupervisionEventSchema), node: "node-1", sequence: 1n, atMs: 1n, ...fields };
}

test("the log skips a repeated event, but not the same number from another node or after a restart", () => {
  const first = createEvent({});
  const ofOtherNode = createEvent({ node: "node-2" });
  const afterRestart = createEvent({ atMs: 9n });
  deepEqual([first, afterRestart, ofOtherNode, { ...first }].reduce(insertEvent, []), [
    afterRestart,
    ofOtherNode,
    first,
  ]);
});

test("a full log drops its oldest event", () => {
  const events = Array.from({ length: MAX_EVENTS + 1 }, (_, i) => createEvent({ atMs: BigInt(i) }));
  deepEqual(events.reduce(insertEvent, []), events.slice(1).reverse());
});

test("a failure marks its ancestors, and sorts its actor first", () => {
  const failure = createEvent({ path: "/user/z", causeType: "IOException", atMs: 7n });
  const [root] = buildTrees("node-1", ["/", "/user", "/user/a-10", "/user/a-9", "/user/z"], [failure]);
  const user = root?.children.get("user");
  ok(user);
  equal(root?.lastFailureMs, 7n);
  deepEqual(user.failures, []);
  deepEqual(user.children.get("z")?.failures, [failure]);
  deepEqual(
    sortChildren(user).map(({ name }) => name),
    ["z", "a-9", "a-10"],
  );
});

test("another node's failure gets a tree of its own, and events about members get none", () => {
  const failure = createEvent({ node: "node-2", path: "/user/ledger", causeType: "IOException" });
  const memberUp = createEvent({ node: "node-3", path: "akka.tcp://vivim@node-3:4053" });
  const [other, own, ...rest] = buildTrees("node-1", ["/user/ledger"], [failure, memberUp]);
  equal(own?.lastFailureMs, 0n);
  deepEqual(other?.children.get("user")?.children.get("ledger")?.failures, [failure]);
  deepEqual(rest, []);
});
