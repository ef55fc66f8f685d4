// Makes this operator the user's own, without the old one's help.
import { subscribe } from "../device/tabs.ts";
import { MAX_FILE_BYTES } from "../messages/attachments.ts";
import { sync } from "../messages/operations.ts";
import { content } from "../node/clients.ts";
import { download } from "../node/files.ts";
import { queryClient } from "../node/query-client.ts";
import { decodeBody } from "../outbox/entry.ts";
import { listEntries } from "../outbox/outbox.ts";
import { requestSync } from "../sync/background.ts";
import { listPins, type OnProgress, type OwnFile, provePublished, type Report, takeEach } from "./files.ts";
import { closeOffer } from "./offer.ts";

/** Moves the mailbox, and has the user's posts and files kept here. Repeating it collects what was missing. */
export async function moveAccount(onProgress: OnProgress): Promise<Report> {
  await sync("move");
  const { posts, files } = await provePublished();
  const pins = await listPins();

  async function collect({ cid, reason }: OwnFile): Promise<void> {
    const { size } = await content.addPin({ cid, reason: pins.get(cid) ?? reason });
    // Only the node verifies a file that a page cannot hold.
    if (size <= MAX_FILE_BYTES) await download(cid, MAX_FILE_BYTES);
  }

  const missing = await takeEach([...files.values()], collect, onProgress);
  await awaitClaim();
  // It fails unless the chain names this operator now.
  await sync();
  closeOffer();
  void requestSync();
  void queryClient.invalidateQueries();
  return { posts: posts.length, files: files.size - missing.length, missing };
}

/** Waits until the outbox has sent the new address of the mailbox, or has given up. */
async function awaitClaim(): Promise<void> {
  for (;;) {
    const { promise: changed, resolve } = Promise.withResolvers();
    const unsubscribe = subscribe("outboxChanged", resolve);
    try {
      const open = (await listEntries()).filter(({ entry }) => entry.failure === undefined);
      if (!open.some(({ entry }) => decodeBody(entry).action.case === "setEndpoints")) return;
      await changed;
    } finally {
      unsubscribe();
    }
  }
}
