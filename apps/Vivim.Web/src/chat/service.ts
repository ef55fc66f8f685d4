// The node's Chat service: docs/spec/chat.md.
import type { MessageInitShape } from "@bufbuild/protobuf";
import { createClient } from "@connectrpc/connect";
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { Invalid } from "@vivim/client/internal/protocol/encoding.ts";
import {
  Chat,
  type ChatCharge,
  type ConsultRequestSchema,
  type ConsultResult,
  type GetChatConfigResponse,
} from "@vivim/client/protos/chat_pb.js";
import { viewerTransport } from "../node/clients.ts";
import { queryClient } from "../node/query-client.ts";

/** The name of the model that needs no provider. */
export const EMBEDDED = "embedded";

export const chat = createClient(Chat, viewerTransport);

/** What the operator allows, and what the user has left today. */
export function useChatConfig(): UseQueryResult<GetChatConfigResponse> {
  return useQuery({ queryKey: ["chat", "config"], queryFn: () => chat.getChatConfig({}) });
}

/** Hands text to the node's model. `onText` gets the whole answer so far. */
export async function consult(
  request: MessageInitShape<typeof ConsultRequestSchema>,
  onText?: (text: string) => void,
): Promise<ConsultResult> {
  let text = "";
  try {
    for await (const { change } of chat.consult(request, { timeoutMs: 0 })) {
      if (change.case === "result") return change.value;
      text += change.value ?? "";
      onText?.(text);
    }
  } finally {
    void queryClient.invalidateQueries({ queryKey: ["chat", "config"] });
  }
  throw new Invalid("it has no result");
}

/** Formats millionths of a dollar. */
export function formatDollars(micros: bigint | number): string {
  return (Number(micros) / 1e6).toLocaleString("en", { style: "currency", currency: "USD", maximumFractionDigits: 6 });
}

/** Names the model of an answer, and its cost. */
export function formatCharge(charge: ChatCharge | undefined): string {
  if (!charge?.model) return "no cost";
  return `${charge.model} · ${charge.isUpperBound ? "at most " : ""}${formatDollars(charge.micros)}`;
}
