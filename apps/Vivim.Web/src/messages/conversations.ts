import { coalesce } from "@vivim/client/internal/messages/coalesce.ts";
import { type Conversation, listConversations } from "@vivim/client/internal/messages/history.ts";
import { getMessageDevice } from "./device.ts";

/**
 * Lists the conversations by a read that begins after the call. The views, the badge, the ringer and the replica all ask
 * after each change, and share that read. Do not change the list.
 */
export const readConversations: () => Promise<Conversation[]> = coalesce(() => listConversations(getMessageDevice()));
