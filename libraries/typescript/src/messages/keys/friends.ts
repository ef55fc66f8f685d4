// Lists the readers of a post for friends with proofs, so that no operator can slip one in.
import { isDid } from "../../protocol/did.ts";
import { parseFriendship, stateKey } from "../../protocol/records.ts";
import { chunk } from "../bytes.ts";
import type { MessageDevice } from "../device.ts";
import { listBlocked } from "../preference-copy.ts";

const MAX_FRIENDS = 20_000;
const PROOF_BATCH_SIZE = 100;

/** Returns a person's friends, except those whom the user blocks. */
export async function proveFriends(device: MessageDevice, person: string): Promise<string[]> {
  // A friendship of the last block must count, and so must its end.
  const [{ height }, blocked] = await Promise.all([device.endpoint.chain.getStatus({}), listBlocked(device)]);
  const listed = await listFriends(device, person, height);
  for (const name of blocked) listed.delete(name);

  // The proof waits for later blocks only if a listed friendship is newer than the certified one.
  const friends: string[] = [];
  for (const batch of chunk([...listed], PROOF_BATCH_SIZE)) {
    const isProven = await Promise.all(
      batch.map(
        async (friend) => (await isFriend(device, person, friend, 0n)) || isFriend(device, person, friend, height),
      ),
    );
    friends.push(...batch.filter((_, i) => isProven[i]));
  }
  return friends;
}

/** Whether both the last certified state and the node's latest one have a friendship. It waits for no block. */
export async function isFriendNow(device: MessageDevice, person: string, other: string): Promise<boolean> {
  const { value } = await device.prover.proveCertified(stateKey.friendship(person, other));
  return isAccepted(value) && (await listFriends(device, person, 0n)).has(other);
}

async function listFriends(device: MessageDevice, person: string, minHeight: bigint): Promise<Set<string>> {
  const listed = new Set<string>();
  let pageToken = "";
  do {
    const page = await device.people.listFriends({ did: person, pageToken, minHeight });
    const before = listed.size;
    for (const { did } of page.profiles) if (isDid(did)) listed.add(did);
    pageToken = listed.size > before ? page.nextPageToken : "";
  } while (pageToken && listed.size < MAX_FRIENDS);
  return listed;
}

async function isFriend(device: MessageDevice, person: string, other: string, minHeight: bigint): Promise<boolean> {
  return isAccepted((await device.prover.prove(stateKey.friendship(person, other), minHeight)).value);
}

function isAccepted(friendship: Uint8Array | null): boolean {
  return friendship !== null && parseFriendship(friendship).isAccepted;
}
