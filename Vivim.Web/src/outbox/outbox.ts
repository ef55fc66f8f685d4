// Everything that the person does on the chain waits here, durably and in order. One tab sends for all, so no two take one nonce.
import { create, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { database, DURABLY, type Entry } from "../device/database.ts";
import { me } from "../device/device.ts";
import { lead, listen, publish } from "../device/tabs.ts";
import { TransactionBodySchema } from "../gen/vivim/v1/transaction_pb.js";
import { describe, pause } from "../node/errors.ts";
import { t } from "../strings.ts";
import { deliver, type Sender } from "./delivery.ts";

export type Action = NonNullable<Extract<MessageInitShape<typeof TransactionBodySchema>, { $typeName?: undefined }>["action"]>;

const MAX_ENTRIES = 200;

export const entryOf = (summary: string, sender: string, action: Action, draft?: Entry["draft"]): Entry => ({
  summary,
  body: toBinary(TransactionBodySchema, create(TransactionBodySchema, { sender, action })),
  draft,
});

/** Returns once the action is on the disk. */
export async function enqueue(summary: string, action: Action, draft?: Entry["draft"]): Promise<void> {
  const db = await database();
  if ((await db.count("outbox")) >= MAX_ENTRIES) throw new Error(t.outbox.full(MAX_ENTRIES));
  const { store, done } = db.transaction("outbox", "readwrite", DURABLY);
  await Promise.all([store.add(entryOf(summary, me().did, action, draft)), done]);
  publish("outbox", null);
}

/** Oldest first. */
export async function listOutbox(): Promise<{ id: number; entry: Entry }[]> {
  const { store } = (await database()).transaction("outbox");
  const [ids, entries] = await Promise.all([store.getAllKeys(), store.getAll()]);
  return ids.map((id, i) => ({ id, entry: entries[i]! }));
}

/** A node may have a signed entry, so the person cannot take that back while it is under way. A registration must stay. */
export const canDiscard = (entry: Entry): boolean => me().isAdmitted && (!entry.signed || entry.failure !== undefined);

export const discard = (id: number) => change(id, (entry) => (canDiscard(entry) ? undefined : entry));

export const retry = (id: number) => change(id, (entry) => ({ ...entry, failure: undefined }));

/** Sends the entries one after another. A failed entry waits for the person, and holds up no other. */
export const runOutbox = (): Promise<never> =>
  lead("outbox", async () => {
    let wake = () => {};
    listen("outbox", () => wake());
    for (;;) {
      const changed = new Promise<void>((resolve) => (wake = resolve));
      try {
        const next = (await listOutbox()).find(({ entry }) => entry.failure === undefined);
        await (next ? send(next.id, next.entry) : changed);
      } catch (error) {
        // The browser's storage has failed. The entries are as they were.
        console.warn(error);
        await pause(Infinity);
      }
    }
  });

async function send(id: number, entry: Entry): Promise<void> {
  const discarded = new AbortController();
  const stopListening = listen("outbox", async () => (await (await database()).getKey("outbox", id)) ?? discarded.abort());
  const sender: Sender = {
    key: me().key,
    signal: discarded.signal,
    report: (error) => publish("delayed", describe(error)),
    async save() {
      if (!(await change(id, () => entry))) throw new Error("the person has discarded the entry");
    },
  };
  try {
    publish("sent", await deliver(entry, sender));
  } catch (error) {
    return void (await change(id, () => ({ ...entry, failure: describe(error) })));
  } finally {
    stopListening();
  }
  await change(id, () => undefined);
}

/** Replaces or deletes an entry. Returns false if the entry is gone. */
async function change(id: number, to: (entry: Entry) => Entry | undefined): Promise<boolean> {
  const { store, done } = (await database()).transaction("outbox", "readwrite", DURABLY);
  const present = await store.get(id);
  if (!present) return false;
  const next = to(present);
  await Promise.all([next ? store.put(next, id) : store.delete(id), done]);
  publish("outbox", null);
  return true;
}
