// Keeps the device level with the mailbox while the app is open. One tab holds the stream for all.
import { loadChat } from "../app/chat-view.ts";
import { RING_MS } from "../calls/ringing.ts";
import { runAsLeader, subscribe } from "../device/tabs.ts";
import { getNodeTime, watchClock } from "../node/clock.ts";
import { isClockSkew, isRetryable, throwLoadError } from "../node/errors.ts";
import { queryClient } from "../node/query-client.ts";
import { backOff, retry } from "../node/retry.ts";
import { coalesce } from "./coalesce.ts";
import { readRecord, VERSION } from "./database.ts";
import { eraseExpired, findNextExpiry } from "./expiry.ts";
import { claimFirstMailbox } from "./first-claim.ts";
import { type Conversation, isCountedUnread, listCalls, listConversations, listPosts } from "./history.ts";
import { forgetShownUse } from "./keys/installation.ts";
import { dismissLosses } from "./loss-warnings.ts";
import { dropMutedPosts } from "./muted-posts.ts";
import { carryMutes } from "./mutes.ts";
import { listNotifications } from "./notifications.ts";
import { sync } from "./operations.ts";
import { syncPreferences } from "./preference-copy.ts";
import { messaging } from "./service.ts";
import { getDatabase } from "./store.ts";
import { losses, mailboxSignals, privateNotifications, privatePosts, unreadChats } from "./summary.ts";

/** The node signals at least every 30 s. */
const IDLE_TIMEOUT_MS = 75_000;

/** A key that may not use messages stays so, and a mailbox rarely moves. */
const REFUSED_PAUSE_MS = 60_000;

/** A timer takes no delay of many weeks. */
const MAX_DELAY_MS = 86_400_000;

let expiryTimer: number | undefined;

/** Starts to receive, and keeps this tab's views current. */
export function watchMailbox(): void {
  subscribe("messagesChanged", refresh);
  watchClock(refresh);
  void refresh();
  // A tab of an earlier app has lost the database, but still holds its lock.
  runAsLeader(`mailbox/${VERSION}`, async () => {
    retry(claimFirstMailbox).catch(console.warn);
    for (let attempt = 0; ; attempt++) {
      try {
        await follow(() => (attempt = 0));
      } catch (error) {
        // A refusal for the token's date has also told the node's time.
        if (!isRetryable(error) && !isClockSkew(error)) {
          // A browser without messages can block people too.
          await Promise.all([syncPreferences().catch(console.warn), pauseAfterRefusal()]);
        }
      }
      forgetShownUse();
      await backOff(attempt);
    }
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

/** A call makes many signals, so those that come during one synchronisation share the next. */
async function follow(onSynchronized: () => void): Promise<void> {
  const stop = new AbortController();
  const synchronize = coalesce(() => sync().then(onSynchronized));
  let last: Promise<void> | undefined;
  let timer = setTimeout(() => stop.abort(), IDLE_TIMEOUT_MS);
  try {
    const signals = messaging.watchMailbox({}, { signal: stop.signal, timeoutMs: 0 })[Symbol.asyncIterator]();
    while (!(await signals.next()).done) {
      clearTimeout(timer);
      timer = setTimeout(() => stop.abort(), IDLE_TIMEOUT_MS);
      last = synchronize();
      last.catch(() => stop.abort());
      mailboxSignals.set(mailboxSignals.get() + 1);
    }
  } finally {
    clearTimeout(timer);
    stop.abort();
    // If its failure has ended the stream, that is the one to report.
    await last;
  }
}

async function refresh(): Promise<void> {
  // Invalidating alone would let a first read finish, which may predate the change.
  const filter = { queryKey: ["messages"] };
  void queryClient.cancelQueries(filter).then(() => queryClient.invalidateQueries(filter));
  try {
    const warnings = await readRecord(await getDatabase(), "lossWarnings");
    losses.set(warnings?.length ? { warnings, dismiss: () => dismissLosses(warnings) } : undefined);
    const [conversations, posts] = await Promise.all([listConversations(), listPosts()]);
    unreadChats.set(conversations.filter(isCountedUnread).length);
    carryMutes(conversations).catch(console.warn);
    await refreshAtExpiry();
    privatePosts.set(
      (await dropMutedPosts(posts)).map(({ id, sender, sequence, content }) => ({
        id,
        author: sender,
        timeMs: sequence / 1_000n,
        text: content.text,
      })),
    );
    privateNotifications.set(await listNotifications(conversations, posts));
    await loadCallsIfNeeded(conversations);
    // The chat's code could not load once the node is down, and the history in this browser must open then too.
    if (conversations.length > 0) await loadChat();
  } catch (error) {
    // The user has signed out in another tab, or a part of the app did not load.
    console.warn(error);
  }
}

async function refreshAtExpiry(): Promise<void> {
  const expiryMs = await findNextExpiry();
  clearTimeout(expiryTimer);
  if (expiryMs === undefined) return;
  const expire = () => Promise.all([refresh(), eraseExpired()]).catch(console.warn);
  expiryTimer = window.setTimeout(expire, Math.min(expiryMs - getNodeTime() + 1, MAX_DELAY_MS));
}

/** The code of calls loads when the first one may ring. */
async function loadCallsIfNeeded(conversations: Conversation[]): Promise<void> {
  const afterMs = getNodeTime() - RING_MS;
  const calls = await Promise.all(conversations.map((conversation) => listCalls(conversation, afterMs)));
  if (calls.flat().length > 0) (await import("../calls/CallLayer.tsx").catch(throwLoadError)).showCalls();
}
