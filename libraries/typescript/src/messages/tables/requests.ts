// The requests that this device has not answered. Their events may still come from the archive.
import type { ResendRequest, Transaction } from "../database.ts";

/** The most open requests of one person. A requester asks for as many in a day. */
export const MAX_REQUESTS_PER_PERSON = 1_000;

const identify = ({ key, conversation, sequence }: ResendRequest) => `${key} ${conversation} ${sequence}`;

/** Adds a person's requests, and keeps them newest first. Beyond the limit, the oldest ones go. */
export async function addRequests(transaction: Transaction, person: string, added: ResendRequest[]): Promise<void> {
  const store = transaction.objectStore("requests");
  const all = [...((await store.get(person)) ?? []), ...added];
  const distinct = [...new Map(all.map((request) => [identify(request), request])).values()];
  distinct.sort((a, b) => b.receivedMs - a.receivedMs || Number(b.sequence - a.sequence));
  await store.put(distinct.slice(0, MAX_REQUESTS_PER_PERSON), person);
}

/** Removes some of a person's requests. */
export async function removeRequests(transaction: Transaction, person: string, done: ResendRequest[]): Promise<void> {
  const store = transaction.objectStore("requests");
  const ids = new Set(done.map(identify));
  const kept = ((await store.get(person)) ?? []).filter((request) => !ids.has(identify(request)));
  if (kept.length > 0) await store.put(kept, person);
  else await store.delete(person);
}
