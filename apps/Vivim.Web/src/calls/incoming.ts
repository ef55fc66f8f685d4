// Watches the conversations for a call that should ring in this tab.
import { coalesce } from "@vivim/client/internal/messages/coalesce.ts";
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { type Conversation, listCalls } from "@vivim/client/internal/messages/history.ts";
import { CircleKind, CircleRole, type Roster } from "@vivim/client/protos/circle_pb.js";
import { requireSession } from "../device/device.ts";
import { createStore } from "../device/store.ts";
import { subscribe } from "../device/tabs.ts";
import { readConversations } from "../messages/conversations.ts";
import { getMessageDevice } from "../messages/device.ts";
import { type Invitation, RING_MS, Ringer } from "./ringing.ts";
import { listSignals, readClock } from "./signals.ts";

/** A call with its message, and the roster of its conversation. */
export type Incoming = Invitation & { message: Message; roster: Roster | undefined };

/** The call that rings now. */
export const incomingCall = createStore<Incoming | undefined>(undefined);

const CHECK_MS = 1_000;

let ringer: Ringer | undefined;
let invitations: Incoming[] = [];
let timer: number | undefined;

/** Starts to watch, unless it has started. */
export function watchCalls(): void {
  if (ringer) return;
  ringer = new Ringer(requireSession().did);
  const refresh = coalesce(() => read().catch(console.warn));
  subscribe("messagesChanged", refresh);
  void refresh();
}

/** Stops a call's ringing in this tab. */
export function silence(id: string): void {
  ringer?.silence(id);
  ring();
}

async function read(): Promise<void> {
  const lists = await Promise.all((await readConversations()).map(listInvitations));
  invitations = lists.flat().sort((a, b) => a.timeMs - b.timeMs);
  ring();
}

async function listInvitations(conversation: Conversation): Promise<Incoming[]> {
  const { id, roster, role, isRequest, isMuted } = conversation;
  // Anybody can join a public circle.
  const isWelcome = !isMuted && !isRequest && role >= CircleRole.MEMBER && roster?.terms?.kind !== CircleKind.PUBLIC;
  const calls = await listCalls(getMessageDevice(), conversation, readClock() - RING_MS);
  return Promise.all(
    calls.map(async (message) => ({
      id: message.id,
      caller: message.sender,
      conversation: id,
      timeMs: Number(message.sequence / 1_000n),
      isWelcome,
      signals: await listSignals(message),
      message,
      roster,
    })),
  );
}

function ring(): void {
  clearTimeout(timer);
  const chosen = ringer?.choose(invitations, readClock());
  incomingCall.set(chosen);
  if (chosen) timer = window.setTimeout(ring, CHECK_MS);
}
