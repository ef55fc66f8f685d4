// Makes this operator the user's own, without the old one's help.
import { MAX_FILE_BYTES } from "@vivim/client/internal/messages/attachments.ts";
import { moveMailbox, sync } from "@vivim/client/internal/messages/operations.ts";
import { syncPreferences } from "@vivim/client/internal/messages/preference-copy.ts";
import { upload } from "@vivim/client/internal/node/upload.ts";
import { Invalid } from "@vivim/client/internal/protocol/encoding.ts";
import { decodeBody } from "@vivim/client/internal/transactions/entry.ts";
import { subscribe } from "../device/tabs.ts";
import { getMessageDevice } from "../messages/device.ts";
import { content } from "../node/clients.ts";
import { download } from "../node/files.ts";
import { queryClient } from "../node/query-client.ts";
import { listEntries } from "../outbox/outbox.ts";
import { requestSync } from "../sync/background.ts";
import { storeOperations } from "../sync/logs.ts";
import { listPins, type OnProgress, type OwnFile, provePublished, type Report, takeEach } from "./files.ts";
import { type ExportSource, type Imported, openExport } from "./import.ts";
import { closeOffer } from "./offer.ts";

/** `source` is the export that a move brings along. */
export type MoveInput = { source?: ExportSource };

const WITH_EXPORT =
  "Your messages, blocks, drafts and bookmarks are here as of the export. If you own a circle whose operator is gone, " +
  "check its members, and choose “Move the circle here” in its menu. Your other browsers may list a conversation " +
  "only once somebody writes in it.";

const WITH_PART_OF_EXPORT =
  "All else is here as of the export. You can repeat the move, also with another export or code.";

const WITHOUT_EXPORT =
  "Earlier messages, circles, blocks, drafts and bookmarks come only with an export. Download one in Settings at your " +
  "old operator's address, in the browser that you used there, and choose it in Settings here. If that operator is " +
  "gone and you have none, block people again, and create your missing circles anew.";

/** Moves the mailbox, and has the user's posts and files kept here. Repeating it collects what was missing. */
export async function moveAccount(onProgress: OnProgress, { source }: MoveInput): Promise<Report> {
  const imported = source && (await openExport(source));
  if (imported?.preferences.length) await syncPreferences(getMessageDevice(), imported.preferences);
  await moveMailbox(getMessageDevice(), imported?.history);
  const warnings = imported ? [...imported.problems, ...(await storeLogs(imported))] : [];
  const { posts, files } = await provePublished();
  for (const { cid, reason, isPublished } of imported?.pins ?? []) {
    // Such a file has been deleted or replaced, unless the chain names it. An export of 0.2.0 has former profiles too.
    const followsChain = reason === "profile" || (reason === "post" && isPublished);
    if (!files.has(cid) && !followsChain) files.set(cid, { cid, reason, label: "Pinned file" });
  }
  const pins = await listPins();

  async function collect({ cid, reason }: OwnFile): Promise<void> {
    const copy = pins.has(cid) ? undefined : await imported?.findFile(cid);
    if (copy) return upload(content, copy, cid, { reason });
    const { size } = await content.addPin({ cid, reason: pins.get(cid) ?? reason });
    // Only the node verifies a file that a page cannot hold.
    if (size <= MAX_FILE_BYTES) await download(cid, MAX_FILE_BYTES);
  }

  const missing = await takeEach([...files.values()], collect, onProgress);
  await awaitClaim();
  // It fails unless the chain names this operator now.
  await sync(getMessageDevice());
  closeOffer();
  void requestSync();
  void queryClient.invalidateQueries();
  const withExport = warnings.length > 0 ? WITH_PART_OF_EXPORT : WITH_EXPORT;
  const advice = imported ? withExport : WITHOUT_EXPORT;
  return { posts: posts.length, files: files.size - missing.length, missing, warnings, advice };
}

/** Returns a sentence if the operations are refused, as when they are dated ahead. */
async function storeLogs({ operations, history }: Imported): Promise<string[]> {
  try {
    await storeOperations(operations, history?.archiveKeys ?? []);
    return [];
  } catch (error) {
    if (!(error instanceof Invalid)) throw error;
    return [`The export's drafts and bookmarks stay behind, since ${error.message}.`];
  }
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
