// Changes the user's muted words: docs/spec/social.md#muted-words.
import { PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { canMute } from "../text/muting.ts";
import { setPreference } from "./preferences.ts";

const MAX_LENGTH = 100;

/** Stores a word or phrase as `vivim mute-word` spells it. Throws a sentence for the user if it is unfit. */
export async function muteWord(typed: string): Promise<void> {
  const word = typed
    .replace(/[\s\p{Cc}]+/gu, " ")
    .trim()
    .toLowerCase();
  if (!canMute(word)) throw new Error("Enter a letter, a digit or an emoji.");
  if ([...word].length > MAX_LENGTH) throw new Error(`A phrase has at most ${MAX_LENGTH} characters.`);
  await setPreference(PreferenceKind.MUTE_WORD, word, "on");
}

/** Removes a word as the node lists it. */
export function unmuteWord(word: string): Promise<void> {
  return setPreference(PreferenceKind.MUTE_WORD, word, "");
}
