// Keeps a person's history at their operator, encrypted for their own devices and their recovery key.
import { create, toBinary } from "@bufbuild/protobuf";
import { CircleKind } from "../../gen/vivim/v1/circle_pb.js";
import { ArchiveSegmentSchema, type ReceivedEvent } from "../../gen/vivim/v1/message_pb.js";
import { type ArchiveUsage, readRecord, Stage } from "../database.ts";
import { decodeEvent, getStageRange } from "../events/table.ts";
import { reasonOf } from "../failures.ts";
import { shareArchive } from "./audience-writer.ts";
import { rereadArchive } from "./log-reader.ts";
import { openNewestSegments } from "./look-ahead.ts";
import { readPage } from "./pages.ts";
import type { Session } from "./session.ts";

const SEGMENT_EVENTS = 500;
const SEGMENT_BYTES = 256 * 1024;
const DAY_MS = 86_400_000;

/** More of one other person waits for the next day, so that nobody can fill the archive quickly. */
const DAILY_BYTES_PER_SENDER = 2 * 1024 * 1024;

/** Opens what earlier reads had to skip. A grant may come after the segments that it opens. */
export async function unlockArchive(session: Session): Promise<void> {
  const archives = (await session.listCircles()).filter(({ kind }) => kind === CircleKind.ARCHIVE);
  const { archiveKeys } = session.installation.state;
  let known: number;
  do {
    known = archiveKeys.length;
    for (const circle of archives.filter(({ state }) => state.hasLockedEntries)) {
      const first = await readPage(session, circle, 0n);
      if (first) await openNewestSegments(session, circle, 0n, first);
      await rereadArchive(session, circle);
    }
  } while (archiveKeys.length > known);
  session.installation.clearNewKeys();
}

/** Lets new devices in, and uploads the events that the archive lacks. */
export async function updateArchive(session: Session): Promise<void> {
  const day = Math.floor(Date.now() / DAY_MS);
  const stored = await readRecord(session.database, "archiveUsage");
  const usage: ArchiveUsage = stored?.day === day ? stored : { day, bytesBySender: new Map(), isFull: false };
  const stageUsage = () =>
    session.staging.add((transaction) => transaction.objectStore("records").put(usage, "archiveUsage"));
  let events = usage.isFull ? [] : await takeSegment(session, usage);
  if (events.length === 0 && session.installation.state.archiveKeys.length === 0) return;
  try {
    const { write } = await shareArchive(session);
    for (; events.length > 0; events = await takeSegment(session, usage)) {
      stageUsage();
      const segment = toBinary(ArchiveSegmentSchema, create(ArchiveSegmentSchema, { events }));
      await write(segment, { archived: events.map(({ id }) => id) });
    }
  } catch (error) {
    usage.isFull ||= reasonOf(error) === "MESSAGE_QUOTA_EXCEEDED";
    stageUsage();
    throw error;
  }
}

/** Takes the next events, and adds them to the usage. Strangers' requests stay out. */
async function takeSegment(session: Session, { bytesBySender }: ArchiveUsage): Promise<ReceivedEvent[]> {
  const unaccepted = await session.listUnaccepted();
  const refillThrough = (await readRecord(session.database, "refillThrough")) ?? 0n;
  const events: ReceivedEvent[] = [];
  let bytes = 0;
  const index = session.database.transaction("events").store.index("open");
  for await (const { value } of index.iterate(getStageRange(Stage.delivered))) {
    const { record } = value;
    const { sender } = decodeEvent(record);
    const used = bytesBySender.get(sender) ?? 0;
    const mustWait = used >= DAILY_BYTES_PER_SENDER && sender !== session.self && record.sequence > refillThrough;
    if (unaccepted.has(record.conversation) || mustWait) continue;
    const size = record.event.length + record.recipients.join().length + (record.readers?.length ?? 0);
    events.push(record);
    bytes += size;
    bytesBySender.set(sender, used + size);
    if (events.length === SEGMENT_EVENTS || bytes >= SEGMENT_BYTES) break;
  }
  return events;
}
