// The arguments of the assistant's tools, as docs/spec/chat.md#tools has them. The node checks them too, but
// this page trusts neither it nor its model.
import { isDid } from "@vivim/client/internal/protocol/did.ts";
import { z } from "zod";

// zod would otherwise try to compile code, which the page's policy forbids.
z.config({ jitless: true });

const did = z.string().refine(isDid);
const postId = z.string().regex(/^[0-9a-f]{64}$/);

/** The arguments of `send_friend_request`. */
export const friendRequestSchema = z.strictObject({ did, message: z.string().optional() });

/** The arguments of `create_post`. */
export const postSchema = z.strictObject({
  content: z.string(),
  visibility: z.enum(["public", "friends", "circle"]),
  circle: z.string().optional(),
  attachments: z
    .array(z.string().regex(/^b[a-z2-7]{58}$/))
    .max(4)
    .optional(),
});

/** The arguments of `reply_to_post`. */
export const replySchema = z.strictObject({ post: postId, content: z.string() });

/** The arguments of `follow`. */
export const followSchema = z.strictObject({ did, unfollow: z.boolean().optional() });

/** The arguments of `create_circle`. */
export const circleSchema = z.strictObject({
  name: z.string(),
  description: z.string().optional(),
  visibility: z.enum(["public", "private", "invite"]),
  members: z.array(did).max(256).optional(),
});

/** The arguments of any tool that only reads. */
export const readSchema = z.record(z.string(), z.unknown());

/** The props of the components that a model may show. */
export const componentSchemas = {
  person: z.strictObject({ did }),
  post: z.strictObject({ id: postId }),
  poll: z.strictObject({ question: z.string(), options: z.array(z.string()).min(2).max(10) }),
  table: z.strictObject({
    title: z.string(),
    columns: z.array(z.string()).min(1).max(12),
    rows: z.array(z.array(z.string()).max(12)).max(100),
  }),
  chart: z.strictObject({
    title: z.string(),
    bars: z
      .array(z.strictObject({ label: z.string(), value: z.number() }))
      .min(1)
      .max(50),
  }),
};

/** Returns undefined unless a text is JSON that fits the schema. */
export function parseJson<T>(schema: z.ZodType<T>, json: string): T | undefined {
  try {
    return schema.safeParse(JSON.parse(json)).data;
  } catch {
    return undefined;
  }
}
