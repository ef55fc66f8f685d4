// The recent supervision events of all nodes.
import type { SupervisionEvent } from "@vivim/client/protos/supervision_pb.js";

/** An event with the name of the node that has reported it. */
export type NodeEvent = SupervisionEvent & { node: string };

/** How many events the dashboard keeps. */
export const MAX_EVENTS = 200;

/** A node counts from 1 again when it restarts, so the time is part of the id. */
export function getEventId({ node, sequence, atMs }: NodeEvent): string {
  return `${node} ${sequence} ${atMs}`;
}

/** Inserts an event into a list that has the newest first. A new stream repeats past events, which are skipped. */
export function insertEvent(events: NodeEvent[], event: NodeEvent): NodeEvent[] {
  const id = getEventId(event);
  if (events.some((known) => getEventId(known) === id)) return events;
  return [event, ...events].sort((a, b) => Number(b.atMs - a.atMs)).slice(0, MAX_EVENTS);
}

/** Describes a failure, without the namespace of its exception. */
export function describeCause({ causeType, causeMessage }: SupervisionEvent): string {
  return `${causeType.split(".").at(-1)}: ${causeMessage}`;
}
