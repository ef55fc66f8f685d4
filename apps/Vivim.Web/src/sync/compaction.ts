// When this browser compacts: docs/spec/sync.md#compacting.
import { toBinary } from "@bufbuild/protobuf";
import { type SyncCheckpoint, SyncCheckpointSchema } from "@vivim/client/protos/sync_pb.js";
import { type CheckpointSet, findMax, type Head, MAX_CHECKPOINT_BYTES, MAX_LISTED_LOGS } from "./checkpoint.ts";
import { toClock } from "./operation.ts";

/** "now" compacts if anything has changed. "forced" also goes on without missing keys and changes. */
export type CompactionMode = "when-due" | "now" | "forced";

/** Why this browser signs no checkpoint. */
export type Obstacle = { cause: "missing-key" | "missing-operations" | "withheld-operations" | "too-much-live" };

const DAY_MS = 24 * 60 * 60_000;
const MIN_OPERATIONS = 500;

/** Bounds how long a deleted text stays. */
const MAX_AGE_MS = 7 * DAY_MS;

/** The most that a body's other fields and its signature add to a checkpoint. */
const ENVELOPE_BYTES = 512;

/** Due are logs that have doubled, which keeps the work linear, or that have a change that is a week old. */
export function isWanted(mode: CompactionMode, applied: CheckpointSet, held: Head[], nowMs: number): boolean {
  const own = applied.carried.map(({ head }) => head);
  const uncovered = held.filter((head) => !applied.covers(head) && !own.some(({ id }) => id === head.id));
  if (mode !== "when-due") return own.length > 1 || uncovered.length > 0;
  if (uncovered.length >= Math.max(MIN_OPERATIONS, held.length - uncovered.length)) return true;
  // Otherwise an operation behind a gap, which no checkpoint covers, would be due at every synchronisation.
  const last = findMax(own.map(({ clock }) => clock));
  return uncovered.some(({ clock }) => findMax([clock, last]) <= toClock(nowMs - MAX_AGE_MS));
}

/** Whether an operator that can hold `maxBytes` will take a checkpoint, and all that it keeps. */
export function fits(message: SyncCheckpoint, keptBytes: number, maxBytes: number): boolean {
  const bytes = toBinary(SyncCheckpointSchema, message).length + ENVELOPE_BYTES;
  return bytes <= MAX_CHECKPOINT_BYTES && message.logs.length <= MAX_LISTED_LOGS && bytes + keptBytes <= maxBytes;
}
