// Hands a conversation's text to the operator's model. Call it only after the user has agreed to that.
import { useQuery } from "@tanstack/react-query";
import type { Translation } from "@vivim/client/internal/messages/database.ts";
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { findMessage, listCompleteMessages, updateConversation } from "@vivim/client/internal/messages/history.ts";
import { sendMessage } from "@vivim/client/internal/messages/operations.ts";
import { getReason } from "@vivim/client/internal/node/errors.ts";
import { utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import { ConsultTask } from "@vivim/client/protos/chat_pb.js";
import { MessageType } from "@vivim/client/protos/message_pb.js";
import { requireSession } from "../../device/device.ts";
import { getMessageDevice } from "../../messages/device.ts";
import { people } from "../../node/clients.ts";
import { consult, formatCharge } from "../service.ts";
import { takeLast } from "../sharing.ts";

/** The most messages that a summary or an answer reads. */
export const MAX_HANDED_OVER = 100;

const MAX_HANDED_OVER_BYTES = 72 * 1024;
const TRANSLATION_BATCH_BYTES = 6 * 1024;
const MAX_TRANSLATED_BYTES = 12 * 1024;
const MAX_PROMPT_LENGTH = 1_000;

const hasText = ({ type, content }: Message) => type !== MessageType.SYSTEM && content.text !== "";

/** With room for its author's name. */
const measure = ({ content }: Message) => utf8(content.text).length + 128;

/** Keeps a summary for this reader, until they dismiss it. */
export async function summarize(conversation: string, onText: (text: string) => void): Promise<void> {
  const { text, charge, isCut } = await consult(
    { task: ConsultTask.SUMMARY, lines: await listLines(conversation) },
    onText,
  );
  await updateConversation(getMessageDevice(), conversation, {
    summary: { text, note: formatCharge(charge) + (isCut ? " · cut at a limit" : "") },
  });
}

/** Sends the model's answer to the conversation, marked as an AI's. */
export async function answer(conversation: string, prompt: string, onText: (text: string) => void): Promise<void> {
  const { text, charge } = await consult(
    { task: ConsultTask.ANSWER, prompt, lines: await listLines(conversation) },
    onText,
  );
  await sendMessage(getMessageDevice(), conversation, {
    type: MessageType.AI_RESPONSE,
    content: { text, ai: charge?.model },
    metadata: { prompt: [...prompt].slice(0, MAX_PROMPT_LENGTH).join(""), cost_micros: Number(charge?.micros ?? 0) },
  });
}

/** Translates the others' messages that are new or edited, and returns the translations by id. */
export function useTranslations(
  messages: Message[],
  language: string | undefined,
): { translations: Map<string, Translation> | undefined; error: unknown; isFetching: boolean } {
  const foreign = messages.filter((message) => hasText(message) && message.sender !== requireSession().did);
  const { data, error, isFetching } = useQuery({
    queryKey: ["translations", language, foreign.map(({ id, earlierTexts }) => `${id}/${earlierTexts.length}`)],
    // The lock keeps two tabs from paying for the same text.
    queryFn: ({ signal }) =>
      navigator.locks.request("translation", { signal }, () => translate(foreign, language ?? "", signal)),
    enabled: language !== undefined,
    placeholderData: (previous) => previous,
    retry: false,
    gcTime: 0,
  });
  return { translations: language === undefined ? undefined : data, error, isFetching };
}

/** Hands over no more messages. What the model has failed on is tried again at the next start. */
export async function stopTranslating(conversation: string): Promise<void> {
  await updateConversation(getMessageDevice(), conversation, { language: undefined });
  await getMessageDevice().commit(async (transaction) => {
    for await (const cursor of transaction.objectStore("translations")) {
      if (cursor.value.text === undefined) await cursor.delete();
    }
  });
}

async function translate(
  messages: Message[],
  language: string,
  signal: AbortSignal,
): Promise<Map<string, Translation>> {
  const database = await getMessageDevice().getDatabase();
  const translations = new Map<string, Translation>();
  let missing: Message[] = [];
  for (const message of messages) {
    const stored = await database.get("translations", message.id);
    if (stored?.language === language && stored.source === message.content.text) translations.set(message.id, stored);
    else missing.push(message);
  }
  while (missing.length > 0) {
    // A batch that has begun is paid for, so it runs to its end.
    signal.throwIfAborted();
    const count = takeLast(missing, MAX_HANDED_OVER, TRANSLATION_BATCH_BYTES, measure).length || 1;
    const batch = missing.slice(-count);
    missing = missing.slice(0, -count);
    const texts = await translateBatch(batch, language);
    for (const [index, { id, content }] of batch.entries()) {
      const translation = { language, source: content.text, text: texts[index] };
      translations.set(id, translation);
      // The message may have been erased while the model was reading it.
      if ((await findMessage(getMessageDevice(), id))?.isDeleted !== false) continue;
      await getMessageDevice().commit((transaction) => transaction.objectStore("translations").put(translation, id));
    }
  }
  return translations;
}

/** Returns no texts if the model fails on them. That outcome is kept, or another member could make the user pay for ever. */
async function translateBatch(batch: Message[], language: string): Promise<string[]> {
  if (batch.some((message) => measure(message) > MAX_TRANSLATED_BYTES)) return [];
  const lines = batch.map(({ content: { text } }) => ({ text }));
  try {
    return (await consult({ task: ConsultTask.TRANSLATION, language, lines })).translations;
  } catch (error) {
    if (getReason(error) === "MODEL_FAILED") return [];
    throw error;
  }
}

async function listLines(conversation: string): Promise<{ author: string; text: string }[]> {
  const readable = (await listCompleteMessages(getMessageDevice(), conversation, MAX_HANDED_OVER)).filter(hasText);
  const messages = takeLast(readable, MAX_HANDED_OVER, MAX_HANDED_OVER_BYTES, measure);
  if (messages.length === 0) return [];
  const { profiles } = await people.batchGetProfiles({ dids: [...new Set(messages.map(({ sender }) => sender))] });
  return messages.map(({ sender, content }) => ({
    author: (profiles.find(({ did }) => did === sender)?.name || sender) + (content.ai && "'s AI"),
    text: content.text,
  }));
}
