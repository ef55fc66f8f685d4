// What the user does with calls. A tab is in at most one.
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import {
  type Conversation,
  findMessage,
  listCalls,
  updateConversation,
} from "@vivim/client/internal/messages/history.ts";
import { deleteMessage, sendMessage } from "@vivim/client/internal/messages/operations.ts";
import { CallSignalKind, MessageType } from "@vivim/client/protos/message_pb.js";
import { requireSession } from "../device/device.ts";
import { createStore } from "../device/store.ts";
import { readConversations } from "../messages/conversations.ts";
import { getMessageDevice } from "../messages/device.ts";
import { describeError } from "../node/errors.ts";
import { toast } from "../ui/toast.tsx";
import { Call, type CallOptions } from "./call.ts";
import { silence } from "./incoming.ts";
import { type Input, openTracks, stopTracks } from "./media.ts";
import { createSessionKey } from "./negotiation.ts";
import { listPresent, MAX_SEATS } from "./seats.ts";
import { listSignals, readClock, sendSignal } from "./signals.ts";
import { describeEnding, type Notice } from "./words.ts";

type Entrance = Pick<CallOptions, "message" | "isCaller">;

/** The call that this tab is in. */
export const currentCall = createStore<Call | undefined>(undefined);

/** Whether a call waits for the microphone or for the node. */
export const isStarting = createStore(false);

/** What has gone wrong with the last call. */
export const callProblem = createStore("");

/**
 * Calls a conversation's members, or joins the call that they are in.
 * Returns undefined if that fails, and `callProblem` then says why.
 */
export function startCall(conversation: string, hasVideo: boolean): Promise<Call | undefined> {
  async function findCall(): Promise<Entrance> {
    const ongoing = await findOngoing(conversation);
    return ongoing ? { message: await requireSeat(ongoing), isCaller: false } : ring(conversation, hasVideo);
  }

  return enter(hasVideo, findCall, (notice, isTooLate) => {
    if (!isTooLate) return finish(notice);
    // Someone who calls back at once may still find the others' seats in the last call.
    currentCall.set(undefined);
    void enter(hasVideo, () => ring(conversation, hasVideo));
  });
}

/** Accepts a call that rings, or joins one that goes on. Returns as `startCall`. */
export function joinCall(message: Message, hasVideo: boolean): Promise<Call | undefined> {
  silence(message.id);
  return enter(hasVideo, async () => ({ message: await requireSeat(message), isCaller: false }));
}

/** Stops a call's ringing on all of the user's devices, and tells the caller. */
export async function declineCall(message: Message): Promise<void> {
  silence(message.id);
  const { publicKey: session } = await createSessionKey();
  await sendSignal(message, { session, counter: 1, kind: CallSignalKind.DECLINE });
}

async function ring(conversation: string, hasVideo: boolean): Promise<Entrance> {
  const { id, isDelivered } = await sendMessage(getMessageDevice(), conversation, {
    type: MessageType.CALL,
    call: { hasVideo },
  });
  const message = await findMessage(getMessageDevice(), id);
  if (message && isDelivered) return { message, isCaller: true };
  // It would otherwise arrive later, as a missed call.
  if (message) deleteMessage(getMessageDevice(), message).catch(console.warn);
  throw new Error(describeEnding("unsent").text);
}

async function enter(
  hasVideo: boolean,
  findCall: () => Promise<Entrance>,
  onEnd: CallOptions["onEnd"] = finish,
): Promise<Call | undefined> {
  if (isStarting.get()) return undefined;
  isStarting.set(true);
  callProblem.set("");
  const opening = openTracks(hasVideo);
  try {
    const { problem = "", ...tracks } = await opening;
    const [key, ice] = await Promise.all([createSessionKey(), getMessageDevice().messaging.getIceServers({})]);
    const { message, isCaller } = await findCall();
    currentCall.get()?.leave();
    const call = new Call({ message, isCaller, key, tracks, ice, onUnplugged: reportUnplugged, onEnd });
    currentCall.set(call);
    callProblem.set(problem);
    markAsRead(message).catch(console.warn);
    return call;
  } catch (error) {
    opening.then(stopTracks, () => undefined);
    callProblem.set(describeError(error));
    return undefined;
  } finally {
    isStarting.set(false);
  }
}

function reportUnplugged(input: Input, error?: unknown): void {
  callProblem.set(error ? describeError(error) : "");
  if (!error) toast(`The call now uses another ${input}.`);
}

function finish({ text, isProblem }: Notice): void {
  currentCall.set(undefined);
  callProblem.set(isProblem ? text : "");
  if (!isProblem) toast(text);
}

async function findConversation(id: string): Promise<Conversation | undefined> {
  return (await readConversations()).find((conversation) => conversation.id === id);
}

async function listOthers(call: Message): Promise<string[]> {
  const present = listPresent(await listSignals(call), readClock());
  return present.map(({ person }) => person).filter((person) => person !== requireSession().did);
}

async function findOngoing(id: string): Promise<Message | undefined> {
  const conversation = await findConversation(id);
  for (const call of conversation ? (await listCalls(getMessageDevice(), conversation)).reverse() : []) {
    if ((await listOthers(call)).length > 0) return call;
  }
  return undefined;
}

/** The log decides between two who come at once. This only spares the attempt. */
async function requireSeat(call: Message): Promise<Message> {
  if ((await listOthers(call)).length >= MAX_SEATS) throw new Error(describeEnding("full").text);
  return call;
}

/** An answered call is no news, and must not take an unread message along. */
async function markAsRead({ id, conversation, sequence }: Message): Promise<void> {
  const { last, unreadCount } = (await findConversation(conversation)) ?? {};
  if (unreadCount === 1 && last?.id === id)
    await updateConversation(getMessageDevice(), conversation, { readOrder: Number(sequence) });
}
