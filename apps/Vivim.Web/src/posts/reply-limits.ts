import { ReplyLimit } from "@vivim/client/protos/transaction_pb.js";

/** Tells a reader who may reply in a limited thread. */
export function describeLimit(limit: ReplyLimit): string {
  if (limit === ReplyLimit.FOLLOWED) return "Only people whom the thread's author follows or mentions can reply.";
  if (limit === ReplyLimit.MENTIONED) return "Only people whom the thread's first post mentions can reply.";
  return "Only the thread's author can reply.";
}
