// Decides when read marks leave this browser, and when it looks for those of the other devices.
import { coalesce } from "@vivim/client/internal/messages/coalesce.ts";
import { equal } from "@vivim/client/internal/protocol/encoding.ts";
import { subscribe } from "../device/tabs.ts";
import { mailboxSignals } from "../messages/summary.ts";
import { applyChats, saveReadMarks } from "./chats.ts";
import { toDigest } from "./digest.ts";
import { readState } from "./replica.ts";
import { fetchDigest } from "./session.ts";

/** Scrolling moves a mark many times, and each operation wakes the other devices. */
const SAVE_DELAY_MS = 1_000;
const SAVE_PAUSE_MS = 5_000;

/** Keeps the chats of this browser and of the user's other ones alike. */
export function watchChats(requestSync: () => Promise<void>): void {
  const apply = coalesce(() => applyChats().catch(console.warn));
  let timer: number | undefined;
  let savedMs = -Infinity;

  async function save(): Promise<void> {
    clearTimeout(timer);
    timer = undefined;
    if (!(await saveReadMarks().catch(console.warn))) return;
    savedMs = performance.now();
    await requestSync();
  }

  function schedule(): void {
    timer ??= window.setTimeout(save, Math.max(SAVE_DELAY_MS, savedMs + SAVE_PAUSE_MS - performance.now()));
  }

  subscribe("replicaChanged", () => apply().then(schedule));
  subscribe("messagesChanged", schedule);
  // A phone may stop the page as soon as it is out of sight.
  document.addEventListener("visibilitychange", () => document.hidden && timer !== undefined && void save());
  void apply().then(schedule);
  mailboxSignals.subscribe(createFollower(requestSync));
}

/** The mailbox also signals when the replica has grown. Comparing digests is one small call, and tells which it was. */
function createFollower(requestSync: () => Promise<void>): () => void {
  let handled: Uint8Array = new Uint8Array();
  const follow = coalesce(async () => {
    const own = toDigest(await readState());
    const theirs = await fetchDigest(own);
    // Digests that stay unequal, as with a full quota, must not start a synchronisation at each signal.
    if (equal(theirs, own) || equal(theirs, handled)) return;
    handled = theirs;
    await requestSync();
  });
  // If the node is away, the stream begins again with a signal.
  return () => void follow().catch(() => undefined);
}
