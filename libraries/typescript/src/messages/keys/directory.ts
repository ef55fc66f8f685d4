// Fetches key packages, and keeps only those that a current key of the chain vouches for.
import { ed25519 } from "@noble/curves/ed25519.js";
import { keyOf } from "../../protocol/did.ts";
import { Invalid, toHex } from "../../protocol/encoding.ts";
import { chunk } from "../bytes.ts";
import { describeLeaf, type KeyPackage, verifyPackage } from "../crypto/mls.ts";
import { verifyCredential } from "../crypto/signatures.ts";
import type { KeysCondition } from "../database.ts";
import type { MessageDevice } from "../device.ts";
import type { ChainKeys } from "./chain-keys.ts";

/** A verified key package. `id` is its installation in hexadecimal, and `key` the did:key that vouches for it. */
export type Installed = { id: string; key: string; keyPackage: KeyPackage };

/**
 * To whom a message for one person is encrypted. `sealingKeys` leaves out an AI's keys, which an operator may hold.
 * `isUnknown` means that their operator has not answered.
 */
export type Addressee = {
  person: string;
  keys: string[];
  sealingKeys: string[];
  installations: Installed[];
  isUnknown: boolean;
};

/** The members of a circle as one read has shown them. `condition` lets the node confirm that nothing has changed since. */
export type MemberKeys = { members: Addressee[]; condition?: KeysCondition };

const BATCH_SIZE = 50;

/** Returns the X25519 form of a did:key, or undefined if that is no point of the curve. */
export function convertKey(key: string): Uint8Array | undefined {
  try {
    return ed25519.utils.toMontgomery(keyOf(key));
  } catch {
    return undefined;
  }
}

/** Reads the persons' keys and packages as they are now. */
export async function loadAddressees(device: MessageDevice, chain: ChainKeys, persons: string[]): Promise<Addressee[]> {
  return (await loadMembers(device, chain, persons)).members;
}

/** As `loadAddressees`, with the condition for a later entry. */
export async function loadMembers(device: MessageDevice, chain: ChainKeys, persons: string[]): Promise<MemberKeys> {
  const found: Addressee[] = [];
  let condition: KeysCondition | undefined;
  for (const batch of chunk(persons, BATCH_SIZE)) {
    const answer = await device.messaging.listKeyPackages({ persons: batch });
    // After the version, so that the keys are at least as new. A key without a proof would stay left out.
    await chain.load(batch);
    const isWhole = batch.length === persons.length && batch.every((person) => chain.get(person).unproven.size === 0);
    if (isWhole && answer.version.length > 0) condition = { persons, version: answer.version };
    for (const [i, person] of batch.entries()) {
      const { keyPackages = [], isUnknown = true } = answer.persons[i] ?? {};
      const keys = [...chain.get(person).keys.keys()];
      const verified = await Promise.all(keyPackages.map((bytes) => verify(device.chainId, person, keys, bytes)));
      const valid = verified.filter((one) => one !== undefined);
      const installations = valid.filter((one) => valid.find(({ id }) => id === one.id) === one);
      const sealingKeys = keys.filter((key) => !chain.get(person).keys.get(key)?.isAgent);
      found.push({ person, keys, sealingKeys, installations, isUnknown });
    }
  }
  return { members: found, condition };
}

async function verify(
  chainId: string,
  person: string,
  keys: string[],
  bytes: Uint8Array,
): Promise<Installed | undefined> {
  try {
    const keyPackage = await verifyPackage(bytes);
    const { id, identity } = describeLeaf(keyPackage.leafNode);
    const credential = verifyCredential(chainId, identity, id);
    if (credential?.person !== person || !keys.includes(credential.key)) return undefined;
    return { id: toHex(id), key: credential.key, keyPackage };
  } catch (error) {
    if (error instanceof Invalid) return undefined;
    throw error;
  }
}
