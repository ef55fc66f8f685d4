// Copies the user's drafts, lists and bookmarks, and what their assistant keeps.
import { createClient } from "@connectrpc/connect";
import { getReason } from "@vivim/client/internal/node/errors.ts";
import { Ai } from "@vivim/client/protos/ai_pb.js";
import { ChatAuthor, type ChatThreadMessage } from "@vivim/client/protos/chat_pb.js";
import { chat } from "../chat/service.ts";
import { viewerTransport } from "../node/clients.ts";
import { describeError } from "../node/errors.ts";
import { listBookmarks } from "../sync/bookmarks.ts";
import { listValues } from "../sync/register.ts";
import { listEntries, listItems } from "../sync/replica.ts";
import {
  type CopiedConversation,
  type CopiedMessage,
  type CopiedNotes,
  type CopiedPerson,
  formatTime,
} from "./copy.ts";
import type { Copying } from "./file-copier.ts";
import { persist } from "./files.ts";

const ai = createClient(Ai, viewerTransport);

export async function copyNotes({ lacks }: Copying): Promise<CopiedNotes> {
  const drafts = [...(await listEntries("drafts"))].flatMap(([name, entry]) =>
    listValues(entry).map((text) => ({ name, text })),
  );
  const lists = [...(await listItems("lists"))].map(([name, items]) => ({ name, items }));
  const assistant: CopiedNotes["assistant"] = [];
  await unlessRefused("the notes for your assistant", lacks, async () => {
    const { notes } = await persist(() => ai.recall({}));
    assistant.push(...notes.map(({ atMs, text }) => ({ time: formatTime(atMs), text })));
  });
  return { drafts, lists, bookmarks: await listBookmarks(), assistant };
}

/** Copies each thread with the assistant as a conversation, also the questions that an edit has replaced. */
export async function copyThreads(self: CopiedPerson, { names, lacks }: Copying): Promise<CopiedConversation[]> {
  const conversations: CopiedConversation[] = [];
  await unlessRefused("threads with your assistant", lacks, async () => {
    for (const { id, title } of (await persist(() => chat.listChatThreads({}))).threads) {
      const name = `Assistant: ${title}`;
      const messages = (await readThread(id)).map((message) => copyMessage(message, self));
      conversations.push({ id: `assistant:${id}`, name, path: names.namePage(name), messages });
    }
  });
  return conversations;
}

async function readThread(thread: string): Promise<ChatThreadMessage[]> {
  const readPage = async (before: bigint) => (await persist(() => chat.readChatThread({ thread, before }))).messages;
  const messages = await readPage(0n);
  while (messages[0] && messages[0].number > 1n) {
    const page = await readPage(messages[0].number);
    if (!page[0] || page[0].number >= messages[0].number) break;
    messages.unshift(...page);
  }
  return messages;
}

function copyMessage({ number, createdMs, role, text }: ChatThreadMessage, sender: CopiedPerson): CopiedMessage {
  return {
    id: `${number}`,
    time: formatTime(createdMs),
    kind: "message",
    sender,
    text,
    ai: role === ChatAuthor.ASSISTANT ? "assistant" : "",
    replyTo: null,
    files: [],
    earlierTexts: [],
    poll: [],
    reactions: [],
    quotes: [],
  };
}

/** An operator that refuses a part must not keep the user from leaving. */
async function unlessRefused(part: string, lacks: string[], copy: () => Promise<void>): Promise<void> {
  try {
    await copy();
  } catch (error) {
    if (!getReason(error)) throw error;
    lacks.push(`${part}: ${describeError(error)}`);
  }
}
