// Takes erased accounts out of a circle, since they cannot sign their leaving: docs/spec/messages.md#erased-members.
import { CircleRole, RosterAction } from "../../gen/vivim/v1/circle_pb.js";
import { proveErased } from "../../keys/devices.ts";
import { equal } from "../../protocol/encoding.ts";
import { reasonOf } from "../failures.ts";
import type { LocalCircle } from "./local-circle.ts";
import { append } from "./log-writer.ts";
import { isInRoster, roleOf } from "./roster.ts";
import type { Session } from "./session.ts";

/** As many identities as one call returns. */
const BATCH_SIZE = 50;

/** Passes a circle on while its owner is erased. */
export async function releaseOwner(session: Session, circle: LocalCircle): Promise<void> {
  if (!mayWrite(session, circle)) return;
  const owner = circle.roster.members.find(({ role }) => role === CircleRole.OWNER)?.person;
  if (!owner || owner === session.self || (await listErased(session, [owner])).length === 0) return;
  // The heir may be erased too.
  if (await tryWrite(session, circle, RosterAction.RELEASE, [owner])) await releaseOwner(session, circle);
}

/** Takes out all erased accounts that the user may. Returns those that stay until an admin looks. */
export async function dropErased(session: Session, circle: LocalCircle): Promise<string[]> {
  await releaseOwner(session, circle);
  const persons = circle.state.roster?.members.map(({ person }) => person) ?? [];
  const erased = await listErased(session, persons);
  const own = roleOf(circle.state.roster, session.self);
  const lower = erased.filter((person) => roleOf(circle.roster, person) < own);
  if (own >= CircleRole.ADMIN && lower.length > 0 && mayWrite(session, circle)) {
    await tryWrite(session, circle, RosterAction.REMOVE, lower);
  }
  return erased.filter((person) => isInRoster(circle.roster, person));
}

function mayWrite({ self }: Session, { state }: LocalCircle): boolean {
  return !state.isShutOut && !state.isRewound && !state.isLeaving && roleOf(state.roster, self) >= CircleRole.MEMBER;
}

/** The node's word picks the few persons whose erasure is then proven. */
async function listErased({ device }: Session, persons: string[]): Promise<string[]> {
  const erased: string[] = [];
  for (let start = 0; start < persons.length; start += BATCH_SIZE) {
    const dids = persons.slice(start, start + BATCH_SIZE);
    const { identities } = await device.identities.batchGetIdentities({ dids });
    for (const did of dids.filter((_, index) => identities[index]?.deletion)) {
      if (await proveErased(device.prover, did)) erased.push(did);
    }
  }
  return erased;
}

/** Another member may have been faster, or the home may be away. Returns whether the roster has changed. */
async function tryWrite(
  session: Session,
  circle: LocalCircle,
  action: RosterAction,
  persons: string[],
): Promise<boolean> {
  const before = circle.roster.hash;
  try {
    await append(session, circle, () => ({ body: { content: { case: "change", value: { action, persons } } } }));
  } catch (error) {
    if (!["CIRCLE_FORBIDDEN", "HOME_UNREACHABLE"].includes(reasonOf(error) ?? "")) throw error;
    console.warn(error);
  }
  return !equal(circle.roster.hash, before);
}
