// The names of a device's databases.
import { toHex } from "../protocol/encoding.ts";

/** What the names of all databases of messages begin with. */
export const MESSAGES_PREFIX = "vivim-messages";

/** Each key keeps its private messages in a database of its own. */
export const getMessagesName = (publicKey: Uint8Array): string => `${MESSAGES_PREFIX}/${toHex(publicKey)}`;

/** The verified checkpoints of a mined chain hold only for its genesis. */
export const getCheckpointsName = (genesisHash: string): string => `vivim-checkpoints/${genesisHash}`;

/** The journal of actions outlasts a change of key, so all keys of a storage share it. */
export const JOURNAL_NAME = "vivim-journal";
