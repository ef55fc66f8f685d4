import { createClient } from "@connectrpc/connect";
import { Messaging } from "../gen/vivim/v1/messaging_pb.js";
import { viewerTransport } from "../node/clients.ts";

/** The node's Messaging service. */
export const messaging = createClient(Messaging, viewerTransport);
