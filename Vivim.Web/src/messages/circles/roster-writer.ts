// Changes who is in a circle. The next message brings the MLS group into line.
import { CircleRole, RosterAction, type RosterChange } from "../../gen/vivim/v1/circle_pb.js";
import type { PublicCircle } from "../../gen/vivim/v1/messaging_pb.js";
import { Refusal } from "../failures.ts";
import { messaging } from "../service.ts";
import { deriveCircleId } from "./entry.ts";
import { append, settle } from "./log-writer.ts";
import { roleOf } from "./roster.ts";
import type { Session } from "./session.ts";

/** Whether the node's description of a public circle is that of its id. */
export function isGenuine({ circle, terms, creator }: PublicCircle): boolean {
  return terms !== undefined && deriveCircleId(terms, creator) === circle;
}

/** Refuses a person whom the chain does not know. */
export async function requireRegistered({ chain }: Session, persons: string[]): Promise<void> {
  const unknown = await chain.findUnregistered(persons);
  if (unknown) throw new Refusal("DID_UNKNOWN", `Nobody on this chain has the DID ${unknown}.`);
}

/** Appends a change, and returns once the log shows it. */
export async function changeRoster(session: Session, id: string, change: RosterChange): Promise<void> {
  if (change.action === RosterAction.INVITE) await requireRegistered(session, change.persons);
  const circle = await session.getCircle(id);
  const content = { case: "change", value: change } as const;
  await settle(session, circle);
  if (roleOf(circle.state.roster, session.self) !== CircleRole.UNSPECIFIED) {
    await append(session, circle, () => ({ body: { content } }));
  } else if (change.action === RosterAction.JOIN) {
    // An outsider cannot read the roster. It verifies the whole log once it has joined.
    const build = async () => ({ body: { content, rosterHash: (await findPublic(id)).rosterHash } });
    await append(session, circle, build, (await findPublic(id)).terms?.home);
  } else {
    throw new Refusal("CIRCLE_UNKNOWN", "You are not in this circle.");
  }
  if (circle.state.pending) {
    throw new Refusal("HOME_UNREACHABLE", "The circle's operator has taken the change, but has not yet shown it.");
  }
}

async function findPublic(id: string): Promise<PublicCircle> {
  const found = await messaging.getPublicCircle({ circle: id });
  if (found.circle === id && isGenuine(found) && found.rosterHash.length > 0) return found;
  throw new Refusal("CIRCLE_UNKNOWN", "The node describes another circle than you have named.");
}
