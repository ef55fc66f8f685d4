// What the views outside the chat show of private messages. The device fills these once it has loaded.
import type { MessageDevice } from "@vivim/client/internal/messages/device.ts";
import type { PrivateNotification } from "@vivim/client/internal/messages/notifications.ts";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { getViewer } from "../device/device.ts";
import { createStore, useStore } from "../device/store.ts";

/** A post for friends or a circle. `text` is what the search reads. */
export type PrivatePostRef = { id: string; author: string; timeMs: bigint; text: string };

/** A message or a private post in the outbox. It brings its own way to discard it, since no code loads offline. */
export type UnsentMessage = {
  id: string;
  conversation: string;
  circleName: string | undefined;
  isPost: boolean;
  text: string;
  /** The CIDs of its files. */
  files: string[];
  failure: string | undefined;
  /** It has waited for longer than a message usually does. */
  isLate: boolean;
  discard: () => Promise<void>;
};

/** The messages that wait or have failed, oldest first. Undefined until the device has loaded. */
export const unsentMessages = createStore<UnsentMessage[] | undefined>(undefined);

/** The notifications that no node knows of, newest first. */
export const privateNotifications = createStore<PrivateNotification[]>([]);

/** How many conversations have unread messages, without the muted and the archived ones. */
export const unreadChats = createStore(0);

/** Counts the signals of the mailbox, in the one tab that holds its stream. */
export const mailboxSignals = createStore(0);

/** The latest private posts, newest first. */
export const privatePosts = createStore<PrivatePostRef[]>([]);

/** Whether the two stores of private posts and notifications have been filled once, or that has failed. */
export const hasReadPrivate = createStore(false);

/** What the operator has lost. It brings its own way to dismiss, since no code loads while the node is down. */
export const losses = createStore<{ warnings: string[]; dismiss: () => Promise<void> } | undefined>(undefined);

/** Whether a list may still get private rows, and so must not say that it is empty. */
export function useIsReadingPrivate(): boolean {
  return !useStore(hasReadPrivate) && getViewer() !== undefined;
}

/** Returns the device, for code that loads with the feed and so must not import it. */
export async function loadMessageDevice(): Promise<MessageDevice> {
  const { getMessageDevice } = await import("./device.ts").catch(throwLoadError);
  return getMessageDevice();
}
