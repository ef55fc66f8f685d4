// No node can read private posts, so the browser applies the user's muted words to them.
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { readPreferences } from "@vivim/client/internal/messages/preference-copy.ts";
import { PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { requireSession } from "../device/device.ts";
import { createPhraseMatcher } from "../text/matcher.ts";
import { getMessageDevice } from "./device.ts";

/** Leaves out other people's posts whose text or alt texts have a muted word. It calls no node. */
export async function dropMutedPosts(posts: Message[]): Promise<Message[]> {
  const words = (await readPreferences(getMessageDevice())).filter(
    ({ kind, value }) => kind === PreferenceKind.MUTE_WORD && value,
  );
  if (words.length === 0) return posts;
  const isMuted = createPhraseMatcher(words.map(({ name }) => name));
  return posts.filter(
    ({ sender, content, attachments }) =>
      sender === requireSession().did || ![content.text, ...attachments.map(({ alt }) => alt)].some(isMuted),
  );
}
