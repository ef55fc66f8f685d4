// Which keys speak for a person: docs/spec/messages.md#keys-on-the-chain.
import type { GetIdentityResponse } from "../../gen/vivim/v1/identity_pb.js";
import { prove } from "../../node/facts.ts";
import { identities } from "../../node/identities.ts";
import { type DeviceRecord, parseDevices, parseSigningKey, stateKey } from "../../protocol/records.ts";
import { chunk } from "../bytes.ts";
import type { KnownKey } from "../database.ts";
import { Refusal } from "../failures.ts";
import { getDatabase, type Staging } from "../store.ts";
import { proveFormerKey } from "./former-keys.ts";
import { AGENT_MESSAGES_PURPOSE, parseRotationKeys, usesMessages } from "./records.ts";

/** What the chain says of a key that has signed for a person. A former key was theirs, and is no longer. */
export type Standing = { isAgent: boolean; isFormer: boolean };

/** A person as a proof shows them at `height`. `latestHeight` is the node's own, which may not be certified yet. */
export type PersonKeys = {
  signingKey: string | undefined;
  rotationKeys: string[];
  keys: Map<string, Standing>;
  height: bigint;
  latestHeight: bigint;
};

type Device = Pick<DeviceRecord, "key" | "purpose" | "lastHeight">;

const BATCH_SIZE = 50;

/** Knows persons' keys for the length of one operation. A key counts only with a proof; a node's word can drop one. */
export class ChainKeys {
  readonly #staging: Staging;
  readonly #persons = new Map<string, PersonKeys>();
  readonly #known = new Map<string, Map<string, KnownKey>>();
  readonly #disproven = new Set<string>();

  constructor(staging: Staging) {
    this.#staging = staging;
  }

  /** A person who has been loaded. */
  get(person: string): PersonKeys {
    const found = this.#persons.get(person);
    if (!found) throw new Error(`The keys of ${person} are not loaded.`);
    return found;
  }

  /** Reads the persons anew. */
  async load(persons: string[]): Promise<void> {
    for (const dids of chunk(persons, BATCH_SIZE)) {
      const latest = await identities.batchGetIdentities({ dids });
      await Promise.all(dids.map((did, i) => this.#loadOne(did, latest.identities[i], latest.height)));
    }
  }

  /** Reads the persons that this operation has not read yet. */
  loadMissing(persons: string[]): Promise<void> {
    return this.load([...new Set(persons)].filter((person) => !this.#persons.has(person)));
  }

  /** Returns undefined if a key has never been allowed to send for a person. `height` is the entry's. */
  async verify(person: string, key: string, height: bigint): Promise<Standing | undefined> {
    const isTooOld = (found?: PersonKeys) => !found || (found.latestHeight < height && !found.keys.has(key));
    if (isTooOld(this.#persons.get(person))) await this.load([person]);
    const current = this.get(person).keys.get(key);
    if (current) return current;
    const known = await this.#readKnown(person);
    const seen = known.get(key);
    if (seen) return { isAgent: seen.isAgent, isFormer: true };
    if (isTooOld(this.get(person))) throw new Refusal("NODE_BEHIND", `The node has not reached height ${height}.`);

    const name = `${person} ${key}`;
    const former = this.#disproven.has(name) ? undefined : await proveFormerKey(person, key);
    if (!former) {
      this.#disproven.add(name);
      return undefined;
    }
    known.set(key, { isAgent: former.isAgent, revokedHeight: 0n });
    this.#stage(person, known);
    return { isAgent: former.isAgent, isFormer: true };
  }

  async #loadOne(person: string, latest: GetIdentityResponse | undefined, latestHeight: bigint): Promise<void> {
    const claimed = listMessageKeys(latest?.signingKey, latest?.devices ?? [], latestHeight);
    let proven = await provePerson(person, 0n);
    if (proven.height < latestHeight && [...claimed.keys()].some((key) => !proven.keys.has(key))) {
      proven = await provePerson(person, latestHeight);
    }
    await this.#remember(person, proven);
    const keys = new Map([...proven.keys].filter(([key]) => claimed.has(key)));
    this.#persons.set(person, { ...proven, keys, latestHeight });
  }

  /** Notes the proven keys, and takes out those that a later proof has shown to be revoked. */
  async #remember(person: string, { keys, height }: Omit<PersonKeys, "latestHeight">): Promise<void> {
    const known = await this.#readKnown(person);
    let isChanged = false;
    for (const [key, { isAgent }] of keys) {
      if (known.has(key)) continue;
      known.set(key, { isAgent, revokedHeight: 0n });
      isChanged = true;
    }
    for (const [key, seen] of known) {
      const before = seen.revokedHeight;
      if (before > height) keys.delete(key);
      else seen.revokedHeight = keys.has(key) ? 0n : before || height;
      isChanged ||= seen.revokedHeight !== before;
    }
    if (isChanged) this.#stage(person, known);
  }

  async #readKnown(person: string): Promise<Map<string, KnownKey>> {
    const known = this.#known.get(person) ?? (await (await getDatabase()).get("persons", person)) ?? new Map();
    this.#known.set(person, known);
    return known;
  }

  #stage(person: string, known: Map<string, KnownKey>): void {
    this.#staging.add((transaction) => transaction.objectStore("persons").put(known, person));
  }
}

async function provePerson(person: string, minHeight: bigint): Promise<Omit<PersonKeys, "latestHeight">> {
  const [identity, devices] = await Promise.all([
    prove(stateKey.identity(person), minHeight),
    prove(stateKey.devices(person), minHeight),
  ]);
  const height = identity.height < devices.height ? identity.height : devices.height;
  const signingKey = identity.value ? parseSigningKey(identity.value) : undefined;
  const rotationKeys = identity.value ? parseRotationKeys(identity.value) : [];
  return { signingKey, rotationKeys, keys: listMessageKeys(signingKey, parseDevices(devices.value), height), height };
}

function listMessageKeys(signingKey: string | undefined, devices: Device[], height: bigint): Map<string, Standing> {
  const keys = new Map<string, Standing>();
  for (const device of devices) {
    if (usesMessages(device, height))
      keys.set(device.key, { isAgent: device.purpose === AGENT_MESSAGES_PURPOSE, isFormer: false });
  }
  if (signingKey) keys.set(signingKey, { isAgent: false, isFormer: false });
  return keys;
}
