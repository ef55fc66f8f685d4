// The public API. client.api.md records it, and a release may only add to it.
export { Account } from "./api/account.ts";
export type { AccountOptions, LinkOptions, OpenOptions, RecoverOptions } from "./api/account.ts";
export { Client } from "./api/client.ts";
export type {
  ConnectOptions,
  DownloadQuery,
  EventQuery,
  FeedPage,
  FeedQuery,
  PageQuery,
  ProofQuery,
} from "./api/client.ts";
export type { PostOptions, ProfileInput } from "./api/content.ts";
export { type ClientReason, type ErrorDetails, type Reason, VivimError } from "./api/errors.ts";
export type { FileInput } from "./api/inputs.ts";
export type { ConversationSummary, HistoryQuery, InboxOptions, Messages, Reply, SendOptions } from "./api/messages.ts";
export type { Receipt } from "./api/sender.ts";
export type { DeviceRequest } from "./api/setup.ts";
export type { Event } from "./gen/vivim/v1/chain_pb.js";
export type { MessageAttachment } from "./gen/vivim/v1/message_pb.js";
export type { FeedPost } from "./gen/vivim/v1/social_pb.js";
export type { RefusedEntry } from "./messages/device.ts";
export type { Message } from "./messages/events/view.ts";
export type { Sent } from "./messages/sending.ts";
export type { Fact } from "./node/prover.ts";
export type { EventFilter } from "./node/streams.ts";
export type { UploadProgress } from "./node/upload.ts";
export type { PostVerification } from "./posts/verification.ts";
export type { LinkCard } from "./protocol/document.ts";
export type { Basis, Facts, MinedBasis, SignedBasis } from "./protocol/proof.ts";
export type { ReceiptFact } from "./protocol/receipt.ts";
export { type Cursor, type PostRecord, type Revision, stateKey } from "./protocol/records.ts";
export type { StateFact } from "./protocol/state.ts";
export type { Action } from "./transactions/entry.ts";
