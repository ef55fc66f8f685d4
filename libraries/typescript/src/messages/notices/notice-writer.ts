// Sends notices through the pair's circle at this device's operator: docs/spec/delivery.md#notices. A notice may arrive
// twice, so its sender notes it as done only afterwards.
import { create, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { CircleKind, type CircleTerms, CircleTermsSchema } from "../../gen/vivim/v1/circle_pb.js";
import { NoticeSchema } from "../../gen/vivim/v1/message_pb.js";
import { EMPTY } from "../bytes.ts";
import { deriveCircleId } from "../circles/entry.ts";
import type { LocalCircle } from "../circles/local-circle.ts";
import { append, openCircle } from "../circles/log-writer.ts";
import type { Session } from "../circles/session.ts";
import { seal } from "../crypto/boxes.ts";
import type { NoticeState } from "../database.ts";
import { convertKey } from "../keys/directory.ts";

/** A notice before it is sealed. */
export type NoticeDraft = {
  notice: MessageInitShape<typeof NoticeSchema>;
  /** The one key to seal it to, in place of all the person's message keys but an AI's. */
  key?: string;
  /** The sequence of the notice that it replaces. */
  replaces?: bigint;
  expiresMs?: bigint;
  /** The ids of the events that it holds, so that their deletion withdraws it. */
  resent?: string[];
};

const DAY_MS = 86_400_000;

/** Returns what this device has told a person, with today's use. `saveNoticeState` stores changes. */
export async function readNoticeState(session: Session, person: string): Promise<NoticeState> {
  const { state } = await findCircle(session, person);
  const day = Math.floor(Date.now() / DAY_MS);
  if (state.notices?.day !== day) {
    state.notices = { receipts: EMPTY, receiptsSequence: 0n, ...state.notices, day, requests: 0, resentBytes: 0 };
  }
  return state.notices;
}

/** Makes a person's state durable, together with all that is staged. */
export async function saveNoticeState(session: Session, person: string): Promise<void> {
  await session.save(await findCircle(session, person));
}

/** Lists a person's current keys that may get a notice. */
export async function listNoticeKeys({ chain }: Session, person: string): Promise<string[]> {
  await chain.loadMissing([person]);
  return [...chain.get(person).keys].filter(([, { isAgent }]) => !isAgent).map(([key]) => key);
}

/** Returns the notice's sequence. */
export async function sendNotice(session: Session, person: string, draft: NoticeDraft): Promise<bigint> {
  const { key, replaces, expiresMs, resent } = draft;
  const keys = key ? [key] : await listNoticeKeys(session, person);
  const circle = await openCircle(session, buildTerms(session, person));
  const sealed = await seal(
    { circle: circle.id, sender: session.self },
    toBinary(NoticeSchema, create(NoticeSchema, draft.notice)),
    keys.map(convertKey).filter((one) => one !== undefined),
  );
  return append(session, circle, () => ({
    body: { content: { case: "notice", value: { replaces } }, expiresMs },
    payload: { sealed },
    effects: { resent },
  }));
}

function buildTerms({ home }: Session, peer: string): CircleTerms {
  return create(CircleTermsSchema, { kind: CircleKind.NOTICES, home, peer });
}

function findCircle(session: Session, person: string): Promise<LocalCircle> {
  return session.getCircle(deriveCircleId(buildTerms(session, person), session.self));
}
