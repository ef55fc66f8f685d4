// Reports and appeals of the signed-in person. The first feed loads without this file.
import { createClient } from "@connectrpc/connect";
import { Moderation } from "@vivim/client/protos/moderation_pb.js";
import { viewerTransport } from "../node/clients.ts";

export const moderation = createClient(Moderation, viewerTransport);
