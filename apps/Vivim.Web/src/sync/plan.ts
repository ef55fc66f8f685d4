// What a new checkpoint covers and keeps. Vivim.Sync's CheckpointCore must give the same bytes.
import { create } from "@bufbuild/protobuf";
import { fromHex } from "@vivim/client/internal/protocol/encoding.ts";
import { type SyncCheckpoint, SyncCheckpointSchema } from "@vivim/client/protos/sync_pb.js";
import {
  Checkpoint,
  type CheckpointSet,
  findMax,
  type Head,
  isWithin,
  type LogEnd,
  toFingerprint,
} from "./checkpoint.ts";

/** What an operation does. `entry` stands for its document, name and item. */
export type Effect = { entry: string; isRemoval: boolean; replaces: string[] };

/** An operation that this browser holds. It has no `effect` if no key opens it. */
export type Held = Head & { effect: Effect | undefined };

/** A checkpoint that is not signed yet, and the held operations that stay. */
export type Plan<H extends Held> = { message: SyncCheckpoint; kept: H[] };

/** Beyond these, the floor stands for logs that have nothing to keep. */
const MAX_IDLE_LOGS = 1_000;

/** Older names give way. Their operations have had that long to turn up. */
const MAX_INHERITED_NAMES = 2_000;

const compare = <T extends string | bigint>(a: T, b: T) => Number(a > b) - Number(a < b);
const listReplaced = (held: Held[]) => held.flatMap(({ effect }) => effect?.replaces ?? []);

/** Groups items, and keeps their order. */
export function groupBy<T>(items: T[], toKey: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const key = toKey(item);
    if (!groups.get(key)?.push(item)) groups.set(key, [item]);
  }
  return groups;
}

/** Plans a checkpoint in `ownLog` that takes over the previous ones. */
export function planCheckpoint<H extends Held>(previous: CheckpointSet, operations: H[], ownLog: string): Plan<H> {
  const held = operations
    .filter((operation) => !previous.drops(operation))
    .sort((a, b) => compare(a.clock, b.clock) || compare(a.id, b.id));
  const logs = groupBy(held, ({ log }) => log);
  const names = [...new Set([...previous.listLogs(), ...logs.keys()])].sort();
  const ends = new Map(names.map((log) => [log, findEnd(previous, log, logs.get(log) ?? [])]));
  const dead = findDead(held, (head) => isWithin(head, ends.get(head.log)!) || head.clock <= previous.floor);
  const kept = held.filter(({ id }) => !dead.has(id));
  const keptByLog = groupBy(kept, ({ log }) => log);

  const idle = [...ends].filter(([log]) => log !== ownLog && !keptByLog.has(log));
  const forgotten = new Map(idle.sort(([, a], [, b]) => compare(b.clock, a.clock)).slice(MAX_IDLE_LOGS));
  const floor = findMax([previous.floor, ...[...forgotten.values()].map(({ clock }) => clock)]);
  const listed = [...ends]
    .filter(([log]) => !forgotten.has(log))
    .map(([log, end]) => ({ name: fromHex(log), ...end, kept: encodeKept(keptByLog.get(log) ?? [], end, floor) }))
    .filter((log) => log.sequence > 0n || log.kept.length > 0);
  const message = create(SyncCheckpointSchema, { floor, logs: listed });

  const named = listNames(previous, held, dead, new Checkpoint(message, 2n ** 64n));
  message.dropped = [...new Set([...named, ...previous.listDropped().slice(0, MAX_INHERITED_NAMES)])];
  return { message, kept };
}

/** Whether an opened operation replaces an unopened one. What that one replaces would then live again. */
export function hidesReplacements(held: Held[]): boolean {
  const replaced = new Set(listReplaced(held));
  return held.some(({ id, effect }) => !effect && replaced.has(id));
}

/** Only what lies before a gap is covered, since this browser does not know what the gap holds. */
function findEnd(previous: CheckpointSet, log: string, held: Head[]): LogEnd {
  const sequence = previous.findComplete(log, held);
  const clocks = held.filter((head) => head.sequence <= sequence).map(({ clock }) => clock);
  return { sequence, clock: findMax([previous.findEnd(log).clock, ...clocks]) };
}

/** Finds what is replaced, the former checkpoints, and the removals that are in no conflict. */
function findDead(held: Held[], isCovered: (head: Head) => boolean): Set<string> {
  const dead = new Set(listReplaced(held));
  const live = held.filter(({ id, effect }) => effect && !dead.has(id));
  for (const writes of groupBy(live, ({ effect }) => effect!.entry).values()) {
    if (!writes.every(({ effect }) => effect!.isRemoval)) continue;
    for (const { id } of writes.filter(isCovered)) dead.add(id);
  }
  return dead;
}

function encodeKept(kept: Head[], end: LogEnd, floor: bigint): bigint[] {
  const covered = kept.filter((head) => isWithin(head, end) || head.clock <= floor);
  return [...new Set(covered.map(({ clock }) => clock))].map((clock, i, clocks) => clock - (clocks[i - 1] ?? 0n));
}

/**
 * Names the dead operations that their place does not drop, and the replaced ones that this browser has never seen.
 * Either would live again once its successor is gone.
 */
function listNames(previous: CheckpointSet, held: Held[], dead: Set<string>, byPosition: Checkpoint): bigint[] {
  const spared = held.filter((head) => dead.has(head.id) && !byPosition.drops(head)).map(({ id }) => id);
  const ids = new Set(held.map(({ id }) => id));
  // What a covered operation replaces, its checkpoint has dropped already.
  const unseen = listReplaced(held.filter((head) => !previous.covers(head))).filter((id) => !ids.has(id));
  return [...spared, ...unseen].map(toFingerprint);
}
