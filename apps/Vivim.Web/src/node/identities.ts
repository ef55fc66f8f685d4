// This client has a file of its own, because its schema would add 1.5 kB to the first feed, which never calls it.
import { createClient } from "@connectrpc/connect";
import { Identity } from "@vivim/client/protos/identity_pb.js";
import { anonymousTransport } from "./clients.ts";

/** The node's Identity service. */
export const identities = createClient(Identity, anonymousTransport);
