// No node can read private posts, so the browser applies the user's muted words to them.
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { readPreferences } from "@vivim/client/internal/messages/preference-copy.ts";
import { PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { requireSession } from "../device/device.ts";
import { splitWarning } from "../posts/content-warning.ts";
import { createMuteMatcher } from "../text/muting.ts";
import { getMessageDevice } from "./device.ts";

/** Returns a test of whether a message is another person's, with a muted word in its warning, text or alt texts. It calls no node. */
export async function readMuteTest(): Promise<(message: Message) => boolean> {
  const words = (await readPreferences(getMessageDevice())).filter(
    ({ kind, value }) => kind === PreferenceKind.MUTE_WORD && value,
  );
  if (words.length === 0) return () => false;
  const isMuted = createMuteMatcher(words.map(({ name }) => name));
  return ({ sender, content, attachments }) => {
    const { warning, body } = splitWarning(content.text);
    return sender !== requireSession().did && [warning, body, ...attachments.map(({ alt }) => alt)].some(isMuted);
  };
}
