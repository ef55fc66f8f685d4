// The node's services for operators, called with the dashboard's key.
import { createClient } from "@connectrpc/connect";
import { Admissions } from "@vivim/client/protos/admissions_pb.js";
import { Agents } from "@vivim/client/protos/agents_pb.js";
import { Cluster } from "@vivim/client/protos/cluster_pb.js";
import { Keys } from "@vivim/client/protos/keys_pb.js";
import { Moderation } from "@vivim/client/protos/moderation_pb.js";
import { Peers } from "@vivim/client/protos/peers_pb.js";
import { Supervision } from "@vivim/client/protos/supervision_pb.js";
import { Workers } from "@vivim/client/protos/workers_pb.js";
import { createTransport } from "../node/clients.ts";
import { getOperatorKey } from "./key.ts";

const transport = createTransport(getOperatorKey);

export const admissions = createClient(Admissions, transport);
export const agents = createClient(Agents, transport);
export const apiKeys = createClient(Keys, transport);
export const cluster = createClient(Cluster, transport);
export const moderation = createClient(Moderation, transport);
export const peers = createClient(Peers, transport);
export const supervision = createClient(Supervision, transport);
export const workers = createClient(Workers, transport);
