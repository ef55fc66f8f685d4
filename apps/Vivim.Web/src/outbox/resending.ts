// Sends again what the node has lost of the user's key operations, removals, deletions and texts. One tab does it for all.
import type { Resender } from "@vivim/client/internal/journal/lost-actions.ts";
import { resendLost } from "@vivim/client/internal/journal/resend.ts";
import { requireSession } from "../device/device.ts";
import { publish, runAsLeader, subscribe } from "../device/tabs.ts";
import { toast } from "../ui/toast.tsx";
import { getDestination } from "./destination.ts";
import { enqueueAndWait } from "./outbox.ts";

const INTERVAL_MS = 300_000;
const RETRY_PAUSE_MS = 15_000;
const WARNING_MS = 15_000;

/** Looks now, whenever the node is back, and every few minutes. */
export function watchLosses(): void {
  const { did, key } = requireSession();
  const resender: Resender = {
    ...getDestination(),
    did,
    key,
    send: (summary, action) => enqueueAndWait(summary, action, new AbortController().signal),
    onWarning: (warning) => toast(warning, WARNING_MS),
    onRewind: () => publish("deviceChanged", null),
  };
  runAsLeader("resending", async () => {
    for (;;) {
      const due = Promise.withResolvers<null>();
      const unsubscribe = subscribe("streamOpened", due.resolve);
      const isComplete = await resendLost(resender).catch(console.warn);
      const timer = setTimeout(due.resolve, isComplete === false ? RETRY_PAUSE_MS : INTERVAL_MS, null);
      await due.promise;
      clearTimeout(timer);
      unsubscribe();
    }
  });
}
