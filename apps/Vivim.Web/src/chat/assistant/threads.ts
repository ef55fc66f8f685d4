// The user's threads with the assistant. The node writes each answer, so a page only watches it.
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { retry } from "@vivim/client/internal/node/retry.ts";
import { ChatAnswerState, type ChatThread, type ChatThreadMessage } from "@vivim/client/protos/chat_pb.js";
import { useEffect } from "react";
import { queryClient } from "../../node/query-client.ts";
import { chat } from "../service.ts";

const getKey = (thread: string) => ["chat", "thread", thread];
const isRunning = (message: ChatThreadMessage | undefined) => message?.state === ChatAnswerState.RUNNING;

/** The threads, the latest first. */
export function useThreads(): UseQueryResult<ChatThread[]> {
  return useQuery({
    queryKey: ["chat", "threads"],
    queryFn: async () => (await chat.listChatThreads({})).threads,
    refetchOnWindowFocus: true,
  });
}

/** The loaded messages of a thread, oldest first. It follows a running answer, also across an outage of the node. */
export function useThread(thread: string | undefined): UseQueryResult<ChatThreadMessage[]> {
  const query = useQuery({
    queryKey: getKey(thread ?? ""),
    queryFn: async () => merge(thread ?? "", (await chat.readChatThread({ thread })).messages),
    enabled: thread !== undefined,
    staleTime: 0,
    refetchOnWindowFocus: true,
  });
  const last = query.data?.at(-1);
  const running = isRunning(last) ? last?.number : undefined;
  useEffect(() => {
    if (thread === undefined || running === undefined) return undefined;
    const left = new AbortController();
    const { signal } = left;
    // One tab streams at a time, since a browser has only six connections to a node.
    navigator.locks
      .request("answer", { signal }, () => retry(() => follow(thread, running - 1n, signal), { signal }))
      .catch(() => (signal.aborted ? undefined : refreshThread(thread)));
    return () => {
      left.abort();
      void queryClient.invalidateQueries({ queryKey: ["chat", "config"] });
    };
  }, [thread, running]);
  return query;
}

/** Reads a thread's end again, and the list of threads. */
export async function refreshThread(thread: string): Promise<void> {
  void queryClient.invalidateQueries({ queryKey: ["chat", "threads"] });
  await queryClient.cancelQueries({ queryKey: getKey(thread) });
  await queryClient.invalidateQueries({ queryKey: getKey(thread) });
}

/** Loads the page before a message. */
export async function loadEarlier(thread: string, before: bigint): Promise<void> {
  const { messages } = await chat.readChatThread({ thread, before });
  queryClient.setQueryData(getKey(thread), merge(thread, messages));
}

/** The last question that may have arrived without an answer of the node. */
let unconfirmed: { thread: string; text: string; isEdit: boolean; id: string } | undefined;

/** Sends a question. Its id makes a retry harmless, also the user's own. */
export async function ask(thread: string, text: string, isEdit = false): Promise<void> {
  const repeated = unconfirmed?.thread === thread && unconfirmed.text === text ? unconfirmed : undefined;
  const request = { thread, text, isEdit, id: repeated?.id ?? crypto.randomUUID() };
  unconfirmed = request;
  try {
    await retry(() => chat.sendChatMessage(request), { signal: AbortSignal.timeout(5_000) });
  } catch (error) {
    void refreshThread(thread);
    throw error instanceof DOMException ? new Error("The node cannot be reached.") : error;
  }
  unconfirmed = undefined;
  await refreshThread(thread);
}

/** Leaves out what an edit has replaced. */
export function selectCurrent(messages: ChatThreadMessage[]): ChatThreadMessage[] {
  const current: ChatThreadMessage[] = [];
  for (const message of messages) {
    while (message.replaces > 0n && (current.at(-1)?.number ?? 0n) >= message.replaces) current.pop();
    current.push(message);
  }
  return current;
}

async function follow(thread: string, after: bigint, signal: AbortSignal): Promise<void> {
  const arrived = new Map<bigint, ChatThreadMessage>();
  const publish = () => queryClient.setQueryData(getKey(thread), merge(thread, [...arrived.values()]));
  let last: ChatThreadMessage | undefined;
  for await (const { change } of chat.watchChatThread({ thread, after }, { signal, timeoutMs: 0 })) {
    if (change.case === "message") last = change.value;
    else if (last) last = { ...last, text: last.text + (change.value ?? "") };
    if (last) arrived.set(last.number, last);
    // A finished message ends the following, so it waits for the round that may come after it.
    if (isRunning(last)) publish();
  }
  publish();
}

/** A read may be older than what the stream has brought meanwhile. */
function merge(thread: string, arrived: ChatThreadMessage[]): ChatThreadMessage[] {
  const cached = queryClient.getQueryData<ChatThreadMessage[]>(getKey(thread)) ?? [];
  const hasGap = (arrived[0]?.number ?? 0n) > (cached.at(-1)?.number ?? 0n) + 1n;
  const byNumber = new Map(hasGap ? [] : cached.map((message) => [message.number, message]));
  for (const message of arrived) {
    const known = byNumber.get(message.number);
    const isOutdated = known && isRunning(message) && (!isRunning(known) || known.text.length > message.text.length);
    if (!isOutdated) byNumber.set(message.number, message);
  }
  return [...byNumber.values()].sort((a, b) => Number(a.number - b.number));
}
