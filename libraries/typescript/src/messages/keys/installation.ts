// This store's own secrets: the signature key of its leaves, its key packages and the archive's keys.
import { ed25519 } from "@noble/curves/ed25519.js";
import { equal } from "../../protocol/encoding.ts";
import { randomBytes } from "../bytes.ts";
import { importOpener } from "../crypto/boxes.ts";
import { createPackage, getInitKey } from "../crypto/mls.ts";
import { issueCredential } from "../crypto/signatures.ts";
import { type InstallationState, type Opener, readRecord, type StoredOpener } from "../database.ts";
import type { MessageDevice } from "../device.ts";
import { reasonOf } from "../failures.ts";
import { restoreOpener } from "../openers.ts";
import type { Staging } from "../store.ts";

const DAY_MS = 86_400_000;
const ROTATE_AFTER_MS = 7 * DAY_MS;

/** How long a replaced package still opens welcomes, which another operator may deliver late. */
const KEEP_REPLACED_MS = 30 * DAY_MS;

/** An operator keeps the packages of the installations that show that they are in use. */
const REPUBLISH_AFTER_MS = 3_600_000;

/** The state of a store that has not been used yet. */
export function createInstallationState(): InstallationState {
  return {
    seed: randomBytes(32),
    createdMs: Date.now(),
    counter: 0n,
    packages: [],
    publishedAt: "",
    archiveKeys: [],
    hasNewKeys: false,
  };
}

/** One operation's view of the installation. Each change is staged. */
export class Installation {
  /** The public signature key of its leaves. */
  id: Uint8Array;
  readonly state: InstallationState;
  readonly #device: MessageDevice;
  readonly #staging: Staging;
  readonly #chainOpeners: StoredOpener[];
  #openers: Promise<Opener[]> | undefined;
  #hasPublished = false;

  private constructor(device: MessageDevice, staging: Staging, state: InstallationState, chainOpeners: StoredOpener[]) {
    this.#device = device;
    this.#staging = staging;
    this.state = state;
    this.#chainOpeners = chainOpeners;
    this.id = ed25519.getPublicKey(state.seed);
  }

  /** Reads the installation, or begins one. */
  static async load(device: MessageDevice, staging: Staging): Promise<Installation> {
    const database = await device.getDatabase();
    const state = (await readRecord(database, "installation")) ?? createInstallationState();
    const installation = new Installation(device, staging, state, (await readRecord(database, "openers")) ?? []);
    if (state.packages.length === 0) await installation.#addPackage();
    return installation;
  }

  /** The keys of the chain that this device can open boxes with, and the init keys of its packages. */
  listOpeners(): Promise<Opener[]> {
    // Each notice needs them, and importing the keys costs more than opening a box.
    this.#openers ??= Promise.all([
      ...this.#chainOpeners.map(restoreOpener),
      ...this.state.packages.map((own) => importOpener(getInitKey(own), own.initKey)),
    ]);
    return this.#openers;
  }

  /** Becomes another installation, because a copy of this store has written in its name. */
  async renew(): Promise<void> {
    this.state.seed = randomBytes(32);
    this.state.createdMs = Date.now();
    this.id = ed25519.getPublicKey(this.state.seed);
    await this.#addPackage();
  }

  takeCounter(): bigint {
    this.state.counter++;
    this.#stage();
    return this.state.counter;
  }

  addArchiveKeys(keys: Uint8Array[]): void {
    for (const key of keys) {
      if (this.state.archiveKeys.some((known) => equal(known, key))) continue;
      this.state.archiveKeys.push(key);
      this.state.hasNewKeys = true;
      this.#stage();
    }
  }

  /** Notes that the archive has been tried with all known keys. */
  clearNewKeys(): void {
    this.state.hasNewKeys = false;
    this.#stage();
  }

  /** Makes sure that the operator has a recent key package. Its secrets are durable before it leaves. */
  async publish(home: string, isForced = false): Promise<void> {
    let [newest] = this.state.packages;
    if (!newest || Date.now() - newest.createdMs > ROTATE_AFTER_MS) newest = await this.#addPackage();
    if (this.state.publishedAt === home && !isForced) return;
    await this.#staging.commit();
    await this.#device.messaging.publishKeyPackage({ installation: this.id, keyPackage: newest.encoded });
    this.#hasPublished = true;
    this.state.publishedAt = home;
    this.#stage();
    await this.#staging.commit();
  }

  /** Publishes the package at an operator that may have lost it, unless this operation has just done so. */
  publishAgain(home: string): Promise<void> {
    return this.publish(home, !this.#hasPublished);
  }

  /** As `publish`, and publishes the package again: once for each run, and then hourly. */
  async showUse(home: string): Promise<void> {
    const isDue = Math.abs(Date.now() - this.#device.shownUseMs) > REPUBLISH_AFTER_MS;
    try {
      await this.publish(home, isDue);
      if (isDue) this.#device.shownUseMs = Date.now();
    } catch (error) {
      // An operator that cannot write has the package already, and may still serve reads.
      if (this.state.publishedAt !== home || reasonOf(error) === undefined) throw error;
    }
  }

  /** Erases old packages, and a borrowed recovery key. Call it only after all logs are read. */
  prune(): void {
    const { packages } = this.state;
    while (Date.now() - (packages.at(-2)?.createdMs ?? Infinity) > KEEP_REPLACED_MS) {
      packages.pop();
      this.#openers = undefined;
      this.#stage();
    }
    const own = this.#chainOpeners.filter(({ isBorrowed }) => !isBorrowed);
    if (own.length === this.#chainOpeners.length) return;
    this.#staging.add((transaction) => transaction.objectStore("records").put(own, "openers"));
  }

  async #addPackage(): Promise<InstallationState["packages"][number]> {
    const added = await createPackage(await issueCredential(this.#device, this.id), this.state.seed);
    this.state.packages.unshift(added);
    this.#openers = undefined;
    this.state.publishedAt = "";
    this.#stage();
    return added;
  }

  #stage(): void {
    this.#staging.add((transaction) => transaction.objectStore("records").put(this.state, "installation"));
  }
}
