// The views' reads of this browser's messages. The device invalidates the key "messages" after each change.
import { skipToken, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { readRecord, type Records } from "@vivim/client/internal/messages/database.ts";
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import {
  type ChatSettings,
  type Conversation,
  findMessage,
  hasNoReaders,
  listReplies,
  readSettings,
} from "@vivim/client/internal/messages/history.ts";
import { AGENT_MESSAGES_PURPOSE } from "@vivim/client/internal/messages/keys/records.ts";
import { hasEnded, parseDevices, stateKey } from "@vivim/client/internal/protocol/records.ts";
import { CircleRole } from "@vivim/client/protos/circle_pb.js";
import type { ChatMessageOptions } from "@vivim/client/protos/messaging_pb.js";
import { useState } from "react";
import { readConversations } from "../messages/conversations.ts";
import { getMessageDevice } from "../messages/device.ts";
import { prove } from "../node/facts.ts";
import { readStatus } from "../sync/replica.ts";

/** An AI's device that takes part in its person's conversations. */
export type Agent = { person: string; name: string };

/** The user's conversations, the latest first. */
export function useConversations(): UseQueryResult<Conversation[]> {
  return useQuery({ queryKey: ["messages", "conversations"], queryFn: readConversations });
}

/** The circles that the user has joined. Undefined while they load. */
export function useJoinedCircles(): Conversation[] | undefined {
  return useConversations().data?.filter(
    ({ roster, role, isShutOut }) => roster?.terms?.name && role >= CircleRole.MEMBER && !isShutOut,
  );
}

/** What the user has chosen for a conversation. Undefined while it loads. */
export function useSettings(conversation: string): ChatSettings | undefined {
  return useQuery({
    queryKey: ["messages", "settings", conversation],
    queryFn: () => readSettings(getMessageDevice(), conversation),
  }).data;
}

/** One message. Null if this browser lacks it. */
export function useMessage(id: string | undefined): UseQueryResult<Message | null> {
  return useQuery({
    queryKey: ["messages", "one", id],
    queryFn: id === undefined ? skipToken : async () => (await findMessage(getMessageDevice(), id)) ?? null,
  });
}

/** A message that the user has chosen, as for a reply. It follows edits, and is undefined once it is deleted or expired. */
export function useChosenMessage(): [message: Message | undefined, choose: (message: Message | undefined) => void] {
  const [chosen, choose] = useState<Message>();
  const { data: stored = chosen } = useMessage(chosen?.id);
  return [stored && !stored.isDeleted ? stored : undefined, choose];
}

/** Whether one of the user's posts for friends has gone to nobody. Undefined while that loads. */
export function useHasNoReaders(id: string): boolean | undefined {
  return useQuery({ queryKey: ["messages", "noReaders", id], queryFn: () => hasNoReaders(getMessageDevice(), id) })
    .data;
}

/** The replies in a private post's thread, oldest first. */
export function useReplies(post: string): UseQueryResult<Message[]> {
  return useQuery({ queryKey: ["messages", "replies", post], queryFn: () => listReplies(getMessageDevice(), [post]) });
}

/** What the operator lets the user send. Undefined until this browser has first reached its mailbox. */
export function useMessageOptions(): ChatMessageOptions | undefined {
  return useRecord("options");
}

/** Whether this browser shows the newest messages of a log, and has yet to read earlier ones. */
export function useIsCatchingUp(): boolean {
  return useRecord("preview") !== undefined;
}

/** Whether this browser has had the chance to learn which chats are deleted: its first synchronisation has ended. */
export function useKnowsDeletions(): boolean {
  const { data: status } = useQuery({ queryKey: ["replica", "status"], queryFn: readStatus });
  return status?.syncedMs !== undefined || status?.failure !== undefined;
}

/** One of the device's single records. Undefined while it loads, and if there is none. */
export function useRecord<K extends keyof Records>(name: K): Records[K] | undefined {
  const read = async () => (await readRecord(await getMessageDevice().getDatabase(), name)) ?? null;
  return useQuery({ queryKey: ["messages", "record", name], queryFn: read, staleTime: 0 }).data ?? undefined;
}

/** The AIs among some persons' devices, from proofs. */
export function useAgents(persons: string[]): UseQueryResult<Agent[]> {
  return useQuery({
    queryKey: ["agents", persons],
    queryFn: async () => (await Promise.all(persons.map(proveAgents))).flat(),
    staleTime: 0,
    refetchInterval: 60_000,
  });
}

async function proveAgents(person: string): Promise<Agent[]> {
  const { value, height } = await prove(stateKey.devices(person));
  return parseDevices(value)
    .filter((one) => one.purpose === AGENT_MESSAGES_PURPOSE && !hasEnded(one, height, Date.now()))
    .map(({ name }) => ({ person, name }));
}
