// No node can read private posts, so the browser applies the user's muted words to them.
import { requireSession } from "../device/device.ts";
import { PreferenceKind } from "../gen/vivim/v1/social_pb.js";
import { createPhraseMatcher } from "../text/matcher.ts";
import type { Message } from "./events/view.ts";
import { readPreferences } from "./preference-copy.ts";

/** Leaves out other people's posts whose text or alt texts have a muted word. It calls no node. */
export async function dropMutedPosts(posts: Message[]): Promise<Message[]> {
  const words = (await readPreferences()).filter(({ kind, value }) => kind === PreferenceKind.MUTE_WORD && value);
  if (words.length === 0) return posts;
  const isMuted = createPhraseMatcher(words.map(({ name }) => name));
  return posts.filter(
    ({ sender, content, attachments }) =>
      sender === requireSession().did || ![content.text, ...attachments.map(({ alt }) => alt)].some(isMuted),
  );
}
