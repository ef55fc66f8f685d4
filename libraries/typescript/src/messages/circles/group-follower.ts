// Applies other devices' commits and welcomes: docs/spec/messages.md#epochs-and-restarts.
import type { CirclePacket, EntryBody } from "../../gen/vivim/v1/circle_pb.js";
import { ensure, equal, Invalid, toHex } from "../../protocol/encoding.ts";
import { getOwnLeaf, join, type Leaf, processCommit } from "../crypto/mls.ts";
import { verifyCredential } from "../crypto/signatures.ts";
import { isAudience } from "./entry.ts";
import type { LocalCircle } from "./local-circle.ts";
import type { Session } from "./session.ts";

/** Whether a leaf is the one that has signed an entry. */
export function isSigner(chainId: string, { id, identity }: Leaf, { installation, sender, key }: EntryBody): boolean {
  const credential = equal(id, installation) ? verifyCredential(chainId, identity, id) : undefined;
  return credential?.person === sender && credential.key === key;
}

/** Any member may commit, and a home cannot check a commit. So an invalid one only makes this device restart. */
export async function followPacket(
  session: Session,
  circle: LocalCircle,
  body: EntryBody,
  packet: CirclePacket,
  sequence: bigint,
): Promise<void> {
  if (isAudience(circle.kind)) return;
  const { state } = circle;
  if (packet.isRestart) {
    circle.group = undefined;
    state.needsRestart = false;
  } else if (packet.epoch !== state.epoch) {
    circle.loseGroup();
  }
  state.epoch = packet.epoch;
  try {
    if (await tryJoin(session, circle, packet)) circle.noteNewLeaf(sequence);
    else await applyCommit(session.device.chainId, circle, body, packet);
  } catch (error) {
    if (!(error instanceof Invalid)) throw error;
    session.warnings.push(`A commit of ${body.sender} is refused: ${error.message}.`);
    circle.group = undefined;
    state.needsRestart = true;
  }
}

async function tryJoin({ installation }: Session, circle: LocalCircle, { welcome }: CirclePacket): Promise<boolean> {
  const joined = welcome.length > 0 && (await join(welcome, installation.state.packages, installation.state.seed));
  if (!joined) return false;
  ensure(toHex(joined.groupContext.groupId) === circle.id, "the welcome is for another circle");
  circle.group = joined;
  circle.state.needsRestart = false;
  circle.state.committer = undefined;
  return true;
}

async function applyCommit(
  chainId: string,
  circle: LocalCircle,
  body: EntryBody,
  { commit }: CirclePacket,
): Promise<void> {
  const group = commit.length > 0 ? circle.group : undefined;
  if (!group) return;
  if (isSigner(chainId, getOwnLeaf(group), body)) {
    // Only the copy that has made this commit has its secrets.
    circle.group = undefined;
    return;
  }
  const { sender, next } = await processCommit(group, commit);
  ensure(isSigner(chainId, sender, body), "another leaf has made the commit");
  circle.group = next;
}
