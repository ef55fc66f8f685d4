// Runs the assistant's approved acts with this browser's key: docs/spec/chat.md#tools. Each returns what the model is told.
import { ofCircle, ofFriends } from "@vivim/client/internal/messages/events/conversation.ts";
import { hasNoReaders } from "@vivim/client/internal/messages/history.ts";
import { createCircle, sendMessage } from "@vivim/client/internal/messages/operations.ts";
import type { Sent } from "@vivim/client/internal/messages/sending.ts";
import { listMentions } from "@vivim/client/internal/posts/mentions.ts";
import { fromHex } from "@vivim/client/internal/protocol/encoding.ts";
import { FriendshipStep } from "@vivim/client/protos/transaction_pb.js";
import type { z } from "zod";
import { requireSession } from "../../device/device.ts";
import { getMessageDevice } from "../../messages/device.ts";
import { describeError } from "../../node/errors.ts";
import { download } from "../../node/files.ts";
import { enqueueAndWait } from "../../outbox/outbox.ts";
import { changeFriendship, readFriendship } from "../../people/friendships.ts";
import { MAX_PICTURE_BYTES } from "../../pictures/public-picture.ts";
import { PICTURE_SIDE, preparePicture } from "../../pictures/prepare.ts";
import { toCircleDraft } from "../CircleFields.tsx";
import type { circleSchema, followSchema, friendRequestSchema, postSchema, replySchema } from "./schemas.ts";

/** An approved act goes on even if the user leaves its card. */
const NEVER = new AbortController().signal;

const describe = ({ isDelivered }: Sent, noun: string) =>
  `The ${noun} ${isDelivered ? "is sent" : "waits in the outbox"}.`;

/** Publishes a post, or encrypts it to its audience. */
export async function createPost({
  content: text,
  visibility,
  circle = "",
  attachments = [],
}: z.infer<typeof postSchema>): Promise<string> {
  const pictures = await Promise.all(
    attachments.map(async (cid) =>
      preparePicture(new File([await download(cid, MAX_PICTURE_BYTES, NEVER)], cid), PICTURE_SIDE),
    ),
  );
  if (visibility === "public") {
    const action = { case: "post", value: { mentions: listMentions(text) } } as const;
    await enqueueAndWait("Publish a post", action, NEVER, { text, attachments: pictures });
    return "The post is published.";
  }
  const conversation = visibility === "friends" ? ofFriends(requireSession().did) : ofCircle(circle);
  const files = pictures.map(({ file, mediaType }) => ({ file, mediaType, name: "picture", alt: "" }));
  const sent = await sendMessage(getMessageDevice(), conversation, { isPost: true, content: { text } }, files);
  if (await hasNoReaders(getMessageDevice(), sent.id))
    return "Only you can read the post, since you have no friends here yet.";
  return describe(sent, "post");
}

/** Publishes a reply to a public post. */
export async function publishReply({ post, content: text }: z.infer<typeof replySchema>): Promise<string> {
  const action = { case: "post", value: { mentions: listMentions(text), replyTo: fromHex(post) } } as const;
  await enqueueAndWait("Publish a reply", action, NEVER, { text, attachments: [] });
  return "The reply is published.";
}

/** Follows a person, or stops following. */
export async function follow({ did, unfollow }: z.infer<typeof followSchema>): Promise<string> {
  const action = { case: unfollow ? "unfollow" : "follow", value: { followee: did } } as const;
  await enqueueAndWait(unfollow ? "Unfollow a person" : "Follow a person", action, NEVER);
  return unfollow ? "The person is no longer followed." : "The person is followed now.";
}

/** Asks for a friendship. The text goes as an encrypted message, which a stranger sees as a request. */
export async function sendFriendRequest({ did, message = "" }: z.infer<typeof friendRequestSchema>): Promise<string> {
  const friendship = await readFriendship(did);
  const { status } = friendship;
  if (status === "friends") throw new Error("You are friends already.");
  if (status === "outgoing") throw new Error("You have asked this person already.");
  const step = status === "incoming" ? FriendshipStep.ACCEPT : FriendshipStep.REQUEST;
  await changeFriendship(friendship, step, (action) => enqueueAndWait("Send a friend request", action, NEVER));
  const outcome = status === "incoming" ? "The two are friends now." : "The friend request is sent.";
  if (!message.trim()) return outcome;
  try {
    return `${outcome} ${describe(await sendMessage(getMessageDevice(), did, { content: { text: message } }), "message")}`;
  } catch (error) {
    return `${outcome} Its message is not: ${describeError(error)}`;
  }
}

/** Creates a circle, and invites its members. */
export async function createCircleWith(values: z.infer<typeof circleSchema>): Promise<string> {
  const { problem } = await createCircle(getMessageDevice(), toCircleDraft(values));
  if (problem) return problem;
  return values.members?.length ? "The circle is created, and its members are invited." : "The circle is created.";
}
