// The node's services for operators, called with the dashboard's key.
import { createClient } from "@connectrpc/connect";
import { Admissions } from "../gen/vivim/v1/admissions_pb.js";
import { Agents } from "../gen/vivim/v1/agents_pb.js";
import { Cluster } from "../gen/vivim/v1/cluster_pb.js";
import { Keys } from "../gen/vivim/v1/keys_pb.js";
import { Moderation } from "../gen/vivim/v1/moderation_pb.js";
import { Peers } from "../gen/vivim/v1/peers_pb.js";
import { Supervision } from "../gen/vivim/v1/supervision_pb.js";
import { Workers } from "../gen/vivim/v1/workers_pb.js";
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
