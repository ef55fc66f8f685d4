// Keeps the device level with the mailbox while the app is open. One tab holds the stream for all.
import { readRecord, VERSION } from "@vivim/client/internal/messages/database.ts";
import { eraseExpired, findNextExpiry } from "@vivim/client/internal/messages/expiry.ts";
import { followMailbox } from "@vivim/client/internal/messages/follow.ts";
import { type Conversation, isCountedUnread, listCalls, listPosts } from "@vivim/client/internal/messages/history.ts";
import { dismissLosses } from "@vivim/client/internal/messages/loss-warnings.ts";
import { listNotifications } from "@vivim/client/internal/messages/notifications.ts";
import { syncPreferences } from "@vivim/client/internal/messages/preference-copy.ts";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { retry } from "@vivim/client/internal/node/retry.ts";
import { loadChat } from "../app/chat-view.ts";
import { RING_MS } from "../calls/ringing.ts";
import { publish, runAsLeader, subscribe } from "../device/tabs.ts";
import { clock } from "../node/clock.ts";
import { getMinHeight } from "../node/height.ts";
import { queryClient } from "../node/query-client.ts";
import { readConversations } from "./conversations.ts";
import { getMessageDevice } from "./device.ts";
import { claimFirstMailbox } from "./first-claim.ts";
import { readMuteTest } from "./muted-posts.ts";
import { carryMutes } from "./mutes.ts";
import { watchPreferences } from "./preference-watch.ts";
import { hasReadPrivate, losses, mailboxSignals, privateNotifications, privatePosts, unreadChats } from "./summary.ts";
import { refreshUnsent } from "./unsent.ts";

/** A key that may not use messages stays so, and a mailbox rarely moves. */
const REFUSED_PAUSE_MS = 60_000;

/** A timer takes no delay of many weeks. */
const MAX_DELAY_MS = 86_400_000;

let expiryTimer: number | undefined;

/** Starts to receive, and keeps this tab's views current. */
export function watchMailbox(): void {
  subscribe("messagesChanged", refresh);
  subscribe("entryRefused", (entry) => console.info("An entry is refused:", entry));
  clock.watch(refresh);
  void refresh();
  watchPreferences().catch(console.warn);
  // A tab of an earlier app has lost the database, but still holds its lock.
  runAsLeader(`mailbox/${VERSION}`, async () => {
    retry(claimFirstMailbox).catch(console.warn);
    await followMailbox(getMessageDevice(), {
      watchDelays: (handle) => subscribe("sendingDelayed", handle),
      onSignal({ hasFriendNews }) {
        mailboxSignals.set(mailboxSignals.get() + 1);
        if (hasFriendNews) publish("notified", getMinHeight());
      },
      // A browser whose mailbox is elsewhere can block people too.
      onRefusal: () => Promise.all([syncPreferences(getMessageDevice()).catch(console.warn), pauseAfterRefusal()]),
    });
  });
}

/** An action of the user ends the pause, since it may have moved the mailbox here. */
async function pauseAfterRefusal(): Promise<void> {
  const { promise, resolve } = Promise.withResolvers();
  const timer = setTimeout(resolve, REFUSED_PAUSE_MS);
  const unsubscribe = subscribe("sent", resolve);
  await promise;
  clearTimeout(timer);
  unsubscribe();
}

async function refresh(): Promise<void> {
  // Invalidating alone would let a first read finish, which may predate the change.
  const filter = { queryKey: ["messages"] };
  void queryClient.cancelQueries(filter).then(() => queryClient.invalidateQueries(filter));
  try {
    const warnings = await readRecord(await getMessageDevice().getDatabase(), "lossWarnings");
    losses.set(warnings?.length ? { warnings, dismiss: () => dismissLosses(getMessageDevice(), warnings) } : undefined);
    const [conversations, posts] = await Promise.all([readConversations(), listPosts(getMessageDevice())]);
    unreadChats.set(conversations.filter(isCountedUnread).length);
    await refreshUnsent(conversations);
    carryMutes(conversations).catch(console.warn);
    await refreshAtExpiry();
    const isMuted = await readMuteTest();
    privatePosts.set(
      posts
        .filter((post) => !isMuted(post))
        .map(({ id, sender, sequence, content }) => ({
          id,
          author: sender,
          timeMs: sequence / 1_000n,
          text: content.text,
        })),
    );
    const notifications = await listNotifications(getMessageDevice(), conversations, posts);
    privateNotifications.set(notifications.filter(({ message }) => !isMuted(message)));
    hasReadPrivate.set(true);
    await loadCallsIfNeeded(conversations);
    // The chat's code could not load once the node is down, and the history in this browser must open then too.
    if (conversations.length > 0) await loadChat();
  } catch (error) {
    // The user has signed out in another tab, or a part of the app did not load.
    console.warn(error);
    hasReadPrivate.set(true);
  }
}

async function refreshAtExpiry(): Promise<void> {
  const expiryMs = await findNextExpiry(getMessageDevice());
  clearTimeout(expiryTimer);
  if (expiryMs === undefined) return;
  const expire = () => Promise.all([refresh(), eraseExpired(getMessageDevice())]).catch(console.warn);
  expiryTimer = window.setTimeout(expire, Math.min(expiryMs - clock.now() + 1, MAX_DELAY_MS));
}

/** The code of calls loads when the first one may ring. */
async function loadCallsIfNeeded(conversations: Conversation[]): Promise<void> {
  const afterMs = clock.now() - RING_MS;
  const calls = await Promise.all(
    conversations.map((conversation) => listCalls(getMessageDevice(), conversation, afterMs)),
  );
  if (calls.flat().length > 0) (await import("../calls/CallLayer.tsx").catch(throwLoadError)).showCalls();
}
