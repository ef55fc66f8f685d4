// The user's answer to a tool call: docs/spec/chat.md#approvals.
import { signAsDevice } from "@vivim/client/internal/messages/crypto/signatures.ts";
import { isPassing } from "@vivim/client/internal/messages/failures.ts";
import { retry } from "@vivim/client/internal/node/retry.ts";
import { didKey } from "@vivim/client/internal/protocol/did.ts";
import { concat, text, u32, u64, utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import { type ChatToolCall, ChatToolState } from "@vivim/client/protos/chat_pb.js";
import { requireSession } from "../../device/device.ts";
import { getMessageDevice } from "../../messages/device.ts";
import { describeError } from "../../node/errors.ts";
import { excerpt } from "../../text/plain.ts";
import { chat } from "../service.ts";
import { refreshThread } from "./threads.ts";

/** A tool call, and where it stands in its thread. */
export type PlacedCall = { thread: string; message: bigint; index: number; call: ChatToolCall; model?: string };

const MAX_RESULT_LENGTH = 500;

/**
 * Signs these arguments, and runs the act once the node has stored the approval. The node takes only one approval of
 * a call, so two tabs cannot both run it.
 */
export async function approve(placed: PlacedCall, json: string, act?: () => Promise<string>): Promise<void> {
  const { thread, message, index, call } = placed;
  const bytes = utf8(json);
  const body = concat(text(thread), u64(message), u32(index), text(call.name), u32(bytes.length), bytes);
  const signature = await signAsDevice(getMessageDevice(), "vivim/tool-approval/v1", body);
  const approval = { arguments: json, key: didKey(requireSession().key.publicKey), signature };
  try {
    await chat.approveChatTool({ thread, message, call: index, approval });
    if (act) await run(placed, act);
  } finally {
    await refreshThread(thread);
  }
}

/** Refuses a call. */
export async function decline({ thread, message, index }: PlacedCall): Promise<void> {
  try {
    await chat.closeChatTool({ thread, message, call: index, state: ChatToolState.DECLINED });
  } finally {
    await refreshThread(thread);
  }
}

async function run({ thread, message, index }: PlacedCall, act: () => Promise<string>): Promise<void> {
  let outcome: { state: ChatToolState; result: string };
  try {
    outcome = { state: ChatToolState.DONE, result: await act() };
  } catch (error) {
    // It may still take effect, so the model must not take it for failed.
    if (isPassing(error)) throw error;
    outcome = { state: ChatToolState.FAILED, result: excerpt(describeError(error), MAX_RESULT_LENGTH) };
  }
  await retry(() => chat.closeChatTool({ thread, message, call: index, ...outcome }));
}
