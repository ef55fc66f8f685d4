// Which keys speak for a person: docs/spec/messages.md#keys-on-the-chain.
import type { GetIdentityResponse } from "../../gen/vivim/v1/identity_pb.js";
import { proveAddedSince } from "../../keys/additions.ts";
import { Refusal } from "../../node/errors.ts";
import { parseIdentity } from "../../protocol/key-history.ts";
import { type DeviceRecord, hasEnded, parseDevices, parseSigningKey, stateKey } from "../../protocol/records.ts";
import { chunk } from "../bytes.ts";
import type { KnownKey } from "../database.ts";
import type { MessageDevice } from "../device.ts";
import type { Staging } from "../store.ts";
import { makeGapsDue } from "../tables/gaps.ts";
import { proveFormerKey } from "./former-keys.ts";
import { AGENT_MESSAGES_PURPOSE, usesMessages } from "./records.ts";

/** What the chain says of a key that has signed for a person. A former key was theirs, and is no longer. */
export type Standing = { isAgent: boolean; isFormer: boolean };

/** A person as a proof shows them at `height`. `latestHeight` is the node's own, which may not be certified yet. */
export type PersonKeys = {
  signingKey: string | undefined;
  rotationKeys: string[];
  keys: Map<string, Standing>;
  height: bigint;
  /** The block time of the proof. Unlike the height, it grows across a restore. */
  timeMs: number;
  latestHeight: bigint;
  /** The keys that the node shows only in blocks that are not certified yet. */
  unproven: Set<string>;
};

type Proven = Omit<PersonKeys, "latestHeight" | "unproven">;

type Device = Pick<DeviceRecord, "key" | "purpose" | "lastHeight" | "endMs">;

const BATCH_SIZE = 50;
const MAX_POLLS = 20;
const POLL_PAUSE_MS = 250;

/** Knows persons' keys for the length of one operation. A key counts only with a proof; a node's word can drop one. */
export class ChainKeys {
  readonly #device: MessageDevice;
  readonly #staging: Staging;
  readonly #persons = new Map<string, PersonKeys>();
  readonly #known = new Map<string, Map<string, KnownKey>>();
  readonly #disproven = new Set<string>();

  constructor(device: MessageDevice, staging: Staging) {
    this.#device = device;
    this.#staging = staging;
  }

  /** A person who has been loaded. */
  get(person: string): PersonKeys {
    const found = this.#persons.get(person);
    if (!found) throw new Error(`The keys of ${person} are not loaded.`);
    return found;
  }

  /** Reads the persons anew, in order to encrypt to them. It waits briefly for the proof of a new key. */
  async load(persons: string[]): Promise<void> {
    for (const dids of chunk(persons, BATCH_SIZE)) {
      await this.#read(dids);
      // A device that is left out asks for the message later.
      for (let poll = 0; poll < MAX_POLLS; poll++) {
        const behind = dids.filter((did) => this.get(did).unproven.size > 0);
        if (behind.length === 0) break;
        await new Promise((resolve) => setTimeout(resolve, POLL_PAUSE_MS));
        await this.#read(behind);
      }
    }
  }

  /** Takes what an earlier operation has read, unless any operation has seen one of those keys revoked since. */
  async tryRecall(earlier: Map<string, PersonKeys>): Promise<boolean> {
    for (const [person, { keys }] of earlier) {
      const known = await this.#readKnown(person);
      const isValid = (seen?: KnownKey) => seen !== undefined && seen.revokedMs === undefined && !seen.revokedHeight;
      if (![...keys.keys()].every((key) => isValid(known.get(key)))) return false;
    }
    for (const [person, keys] of earlier) this.#persons.set(person, keys);
    return true;
  }

  /** Reads the user, and waits only if this device's own key has no proof yet. */
  async loadSelf(self: string, key: string): Promise<void> {
    await this.#read([self]);
    const { unproven, latestHeight } = this.get(self);
    if (unproven.has(key)) await this.#read([self], latestHeight);
  }

  /** Reads the persons that this operation has not read yet. It waits for no block. */
  async loadMissing(persons: string[]): Promise<void> {
    const missing = [...new Set(persons)].filter((person) => !this.#persons.has(person));
    for (const dids of chunk(missing, BATCH_SIZE)) await this.#read(dids);
  }

  /** Returns a person whom the chain does not know. It waits for the proof of one who has just registered. */
  async findUnregistered(persons: string[]): Promise<string | undefined> {
    await this.loadMissing(persons);
    for (const person of persons) {
      const { signingKey, unproven, latestHeight } = this.get(person);
      if (!signingKey && unproven.size > 0) await this.#read([person], latestHeight);
    }
    return persons.find((person) => !this.get(person).signingKey);
  }

  /** Lists the loaded persons who have had another key, and whose signing key is not yet announced. */
  listUnannounced(): { person: string; signingKey: string }[] {
    return [...this.#persons].flatMap(([person, { signingKey, keys }]) => {
      const known = this.#known.get(person);
      // Until its change is certified, the proof still shows the former key.
      if (!signingKey || !keys.has(signingKey) || !known || known.get(signingKey)?.isAnnounced) return [];
      return [...known.keys()].some((key) => !keys.has(key)) ? [{ person, signingKey }] : [];
    });
  }

  /** Notes that the conversations show a loaded person's signing key, or that none is shown in all of them. */
  markAnnounced(person: string, signingKey: string | undefined): void {
    const known = this.#known.get(person);
    if (!known) return;
    for (const [key, seen] of known) seen.isAnnounced = key === signingKey;
    this.#stage(person, known);
  }

  /** Returns undefined if a key has never been allowed to send for a person. `height` is the entry's. */
  async verify(person: string, key: string, height: bigint): Promise<Standing | undefined> {
    const isTooOld = (found?: PersonKeys) => !found || (found.latestHeight < height && !found.keys.has(key));
    const loaded = this.#persons.get(person);
    if (isTooOld(loaded) || loaded?.unproven.has(key)) await this.load([person]);
    const current = this.get(person).keys.get(key);
    if (current) return current;
    if (this.get(person).unproven.has(key)) {
      throw new Refusal("NOT_YET_CERTIFIED", `A new key of ${person} has no proof yet.`);
    }
    const known = await this.#readKnown(person);
    const seen = known.get(key);
    if (seen) return { isAgent: seen.isAgent, isFormer: true };
    if (isTooOld(this.get(person))) throw new Refusal("NODE_BEHIND", `The node has not reached height ${height}.`);

    const name = `${person} ${key}`;
    const former = this.#disproven.has(name) ? undefined : await proveFormerKey(this.#device, person, key);
    if (!former) {
      this.#disproven.add(name);
      return undefined;
    }
    known.set(key, { isAgent: former.isAgent, revokedMs: getRevocationTime(this.get(person)) });
    this.#stage(person, known);
    return { isAgent: former.isAgent, isFormer: true };
  }

  async #read(dids: string[], minHeight = 0n): Promise<void> {
    const latest = await this.#device.identities.batchGetIdentities({ dids });
    await Promise.all(dids.map((did, i) => this.#readOne(did, latest.identities[i], latest.height, minHeight)));
  }

  async #readOne(
    person: string,
    latest: GetIdentityResponse | undefined,
    latestHeight: bigint,
    minHeight: bigint,
  ): Promise<void> {
    const claimed = listMessageKeys(latest?.signingKey, latest?.devices ?? [], latestHeight);
    const proven = await provePerson(this.#device, person, minHeight);
    const newer = proven.height < latestHeight ? [...claimed.keys()].filter((key) => !proven.keys.has(key)) : [];
    await this.#remember(person, proven, claimed);
    const keys = new Map([...proven.keys].filter(([key]) => claimed.has(key)));
    this.#persons.set(person, { ...proven, keys, latestHeight, unproven: new Set(newer) });
  }

  /**
   * Notes the proven keys, and takes out those that an earlier look has shown to be revoked. A chain that is restored
   * shows such a key again, soon also at a greater height. So only a later operation that adds it takes it back.
   */
  async #remember(person: string, proven: Proven, claimed: Map<string, Standing>): Promise<void> {
    const { keys } = proven;
    const known = await this.#readKnown(person);
    let isChanged = false;
    for (const [key, { isAgent }] of keys) {
      if (known.has(key)) continue;
      known.set(key, { isAgent });
      isChanged = true;
    }
    // A new key cannot open the earlier requests.
    if (isChanged) this.#staging.add((transaction) => makeGapsDue(transaction, person));
    for (const [key, seen] of known) {
      const before = seen.revokedMs;
      if (!keys.has(key)) {
        // A mined proof is later than the blocks that are not final yet, and one of them may add the key again.
        const mayBeAdded = this.#device.prover.genesis.work && before !== undefined && claimed.has(key);
        if (!mayBeAdded) seen.revokedMs = getRevocationTime(proven, before);
      } else if (await this.#isStillRevoked(person, key, seen, proven)) {
        keys.delete(key);
      } else {
        seen.revokedMs = undefined;
      }
      isChanged ||= seen.revokedMs !== before;
    }
    if (isChanged) this.#stage(person, known);
  }

  async #isStillRevoked(person: string, key: string, seen: KnownKey, { height, timeMs }: Proven): Promise<boolean> {
    if (seen.revokedMs === undefined) return (seen.revokedHeight ?? 0n) > height;
    seen.revokedHeight = undefined;
    return timeMs <= seen.revokedMs || !(await proveAddedSince(this.#device.prover, person, key, seen.revokedMs));
  }

  async #readKnown(person: string): Promise<Map<string, KnownKey>> {
    const known =
      this.#known.get(person) ?? (await (await this.#device.getDatabase()).get("persons", person)) ?? new Map();
    this.#known.set(person, known);
    return known;
  }

  #stage(person: string, known: Map<string, KnownKey>): void {
    this.#staging.add((transaction) => transaction.objectStore("persons").put(known, person));
  }
}

/**
 * The latest proof counts, since an earlier one may be from before the key's addition.
 * A proof that lacks the whole identity is from before its registration, and revokes nothing.
 */
function getRevocationTime({ signingKey, timeMs }: Proven, knownMs?: number): number | undefined {
  return signingKey ? Math.max(timeMs, knownMs ?? 0) : knownMs;
}

async function provePerson(device: MessageDevice, person: string, minHeight: bigint): Promise<Proven> {
  const read = (key: Uint8Array) =>
    minHeight > 0n ? device.prover.prove(key, minHeight) : device.prover.proveCertified(key);
  const [identity, devices] = await Promise.all([read(stateKey.identity(person)), read(stateKey.devices(person))]);
  const { height, basis } = identity.height < devices.height ? identity : devices;
  const signingKey = identity.value ? parseSigningKey(identity.value) : undefined;
  const rotationKeys = identity.value ? parseIdentity(identity.value).rotationKeys : [];
  const keys = listMessageKeys(signingKey, parseDevices(devices.value), height);
  return { signingKey, rotationKeys, keys, height, timeMs: Number(basis.timeMs) };
}

function listMessageKeys(signingKey: string | undefined, devices: Device[], height: bigint): Map<string, Standing> {
  const keys = new Map<string, Standing>();
  for (const device of devices) {
    if (usesMessages(device) && !hasEnded(device, height, Date.now()))
      keys.set(device.key, { isAgent: device.purpose === AGENT_MESSAGES_PURPOSE, isFormer: false });
  }
  if (signingKey) keys.set(signingKey, { isAgent: false, isFormer: false });
  return keys;
}
