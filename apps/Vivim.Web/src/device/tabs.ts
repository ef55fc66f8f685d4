// Messages between the tabs of one browser. One tab holds the stream, and one sends the outbox, for all of them.
import type { DeviceEvents } from "@vivim/client/internal/messages/device.ts";
import type { Entry } from "@vivim/client/internal/transactions/entry.ts";

/** Whether the node answers, and whether it runs the pinned chain. */
export type Connection = "up" | "down" | "other-chain";

/** Where a mined chain has an outbox entry, such as "in block 31, 4 of 12 deep". Empty while no block has it. */
export type EntryProgress = { id: number; summary: string; text: string };

type Messages = DeviceEvents & {
  /** A tab has stored a key that the chain has yet to confirm. */
  sessionBegun: null;
  /** The user has signed in or out, or the chain has gone back. */
  deviceChanged: null;
  /** The user has answered a warning of a new key or device. */
  keyNoticeAnswered: null;
  notificationsRead: null;
  /** The user has turned this browser's notifications on or off. */
  pushChanged: null;
  outboxChanged: null;
  /** Why an outbox entry has to wait. */
  delayed: { id: number; reason: string };
  progressed: EntryProgress;
  /** An outbox entry has succeeded at this height. */
  sent: { id: number; entry: Entry; height: bigint };
  /** The user has taken this entry out of the outbox. */
  discarded: number;
  /** The stream is running, after a time in which events may have been missed. */
  streamOpened: null;
  /** The chain has a new block. */
  block: null;
  /** Somebody has done something that concerns the user, at this height. */
  notified: bigint;
  connection: Connection;
  /** The replica of drafts and bookmarks has changed. */
  replicaChanged: null;
};

const channel = new BroadcastChannel("vivim");
const listeners = new EventTarget();

channel.onmessage = ({ data }: MessageEvent<{ kind: string; detail: unknown }>) => {
  listeners.dispatchEvent(new CustomEvent(data.kind, { detail: data.detail }));
};

/** Tells every tab. This tab's listeners run before it returns. */
export function publish<K extends keyof Messages>(kind: K, detail: Messages[K]): void {
  channel.postMessage({ kind, detail });
  listeners.dispatchEvent(new CustomEvent(kind, { detail }));
}

/** Returns a function that unsubscribes. */
export function subscribe<K extends keyof Messages>(kind: K, handle: (detail: Messages[K]) => unknown): () => void {
  const listener = (event: Event) => void handle((event as CustomEvent<Messages[K]>).detail);
  listeners.addEventListener(kind, listener);
  return () => listeners.removeEventListener(kind, listener);
}

/** Runs endless work in one tab at a time. When that tab closes, the browser gives the work to another. */
export function runAsLeader(name: string, work: () => Promise<void>): void {
  void navigator.locks.request(name, work);
}
