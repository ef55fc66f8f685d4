// One operation's view of the store, which it has locked. After a failure, its memory may be ahead of the store.
import type { ReceivedEvent } from "../../gen/vivim/v1/message_pb.js";
import { MailboxStatus } from "../../gen/vivim/v1/messaging_pb.js";
import { didKey } from "../../protocol/did.ts";
import { Invalid } from "../../protocol/encoding.ts";
import { type Database, readRecord } from "../database.ts";
import type { MessageDevice } from "../device.ts";
import { findCircle, ofCircle } from "../events/conversation.ts";
import { causeOf, isTolerable } from "../failures.ts";
import { ChainKeys } from "../keys/chain-keys.ts";
import { Installation } from "../keys/installation.ts";
import { listBlocked } from "../preference-copy.ts";
import { LOCK, Staging } from "../store.ts";
import { LocalCircle } from "./local-circle.ts";
import { PageCache } from "./page-cache.ts";
import { getConversation } from "./roster.ts";

/** While a call is being set up, each signal is answered within this time. */
const CALL_QUIET_MS = 3_000;

/** What the steps of an operation share. */
export class Session {
  readonly device: MessageDevice;
  readonly self: string;
  /** The did:key of this device. */
  readonly key: string;
  readonly database: Database;
  readonly staging: Staging;
  readonly installation: Installation;
  readonly chain: ChainKeys;
  readonly pages = new PageCache();
  /** Why entries were refused, and what could not be done. */
  readonly warnings: string[] = [];
  /** Whether a reader of what was sent is at an operator that cannot be reached now. */
  isDelayed = false;
  /** The name of the node's operator. */
  home = "";
  /** Whether other operators find the user's mailbox there, or it talks to none. */
  isAtHome = false;
  /** For how long it can show that a message has existed. */
  keepHeadersMs = 0;
  /** Whether it drops what is withdrawn. One that runs 0.2.0 does not. */
  hasWithdrawals = false;
  /** The operators that have not answered in this operation. */
  readonly awayHomes = new Set<string>();
  /** The gaps that a resend has closed, which the store may not show yet. */
  readonly answeredGaps = new Set<string>();
  /** Whether anything that the views show may have changed. */
  hasChanged = false;
  /** Only in a dry run, which collects events here and stores none. */
  readonly previewed: ReceivedEvent[] | undefined;
  readonly #circles = new Map<string, LocalCircle>();
  #blocked: Set<string> | undefined;

  protected constructor(
    device: MessageDevice,
    database: Database,
    staging: Staging,
    installation: Installation,
    chain: ChainKeys,
  ) {
    this.device = device;
    this.self = device.did;
    this.key = didKey(device.key.publicKey);
    this.database = database;
    this.staging = staging;
    this.installation = installation;
    this.chain = chain;
  }

  static async begin(device: MessageDevice): Promise<Session> {
    const staging = new Staging(device);
    const installation = await Installation.load(device, staging);
    return new Session(device, await device.getDatabase(), staging, installation, new ChainKeys(device, staging));
  }

  /** Whether an AI uses this device. Its keys must have been loaded. */
  get isAgent(): boolean {
    return this.chain.get(this.self).keys.get(this.key)?.isAgent ?? false;
  }

  async getCircle(id: string): Promise<LocalCircle> {
    const circle = this.#circles.get(id) ?? new LocalCircle(this.database, id, await this.database.get("circles", id));
    this.#circles.set(id, circle);
    return circle;
  }

  /** Returns a circle's last successor, or else the circle. */
  async getNewest(id: string): Promise<LocalCircle> {
    const circle = await this.getCircle(id);
    return circle.state.successor ? this.getNewest(circle.state.successor) : circle;
  }

  /** Returns the conversation in which another one goes on, or else that one. */
  async findNewest(conversation: string): Promise<string> {
    const id = findCircle(conversation);
    return id === undefined ? conversation : ofCircle((await this.getNewest(id)).id);
  }

  async listCircles(): Promise<LocalCircle[]> {
    return Promise.all((await this.database.getAllKeys("circles")).map((id) => this.getCircle(id)));
  }

  /** Lists the conversations that are requests, or hidden. */
  async listUnaccepted(): Promise<Set<string>> {
    const unaccepted = (await this.listCircles()).filter(({ state }) => state.status > MailboxStatus.ACTIVE);
    return new Set(unaccepted.map(({ state }) => state.conversation));
  }

  /** Lists whom the user has blocked. It asks the node once. */
  async listBlocked(): Promise<Set<string>> {
    this.#blocked ??= await listBlocked(this.device);
    return this.#blocked;
  }

  async isBlocked(person: string): Promise<boolean> {
    return (await this.listBlocked()).has(person);
  }

  /** Makes a circle durable, together with all that is staged. */
  async save(circle: LocalCircle): Promise<void> {
    this.stage(circle);
    await this.staging.commit();
  }

  /** Stages a circle as it is now. */
  stage(circle: LocalCircle): void {
    const state = circle.capture();
    if (state.roster) state.conversation = getConversation(state.roster, this.self);
    const copy = structuredClone(state);
    this.staging.add((transaction) => transaction.objectStore("circles").put(copy));
    this.hasChanged = true;
  }

  /** Logs an entry that the device skips, and warns of it. `problem` names a rule, and never quotes the payload. */
  refuse({ id }: LocalCircle, sequence: bigint, problem: string): void {
    if (!this.previewed) this.device.host.publish("entryRefused", { circle: id, sequence, problem });
    this.warnings.push(`A message is refused: ${problem}.`);
  }

  /** Runs a step that may find its entry invalid, and then returns undefined. */
  async check<T>(circle: LocalCircle, sequence: bigint, step: () => Promise<T>): Promise<T | undefined> {
    try {
      return await step();
    } catch (error) {
      if (!(error instanceof Invalid)) throw error;
      this.refuse(circle, sequence, error.message);
      return undefined;
    }
  }

  /** Tells the sender if some readers' operators have not answered. */
  reportUnreachable(readers: { isUnknown: boolean }[]): void {
    const count = readers.filter(({ isUnknown }) => isUnknown).length;
    if (count === 0) return;
    this.isDelayed = true;
    const whom = count === 1 ? "one person's operator" : `the operators of ${count} people`;
    this.warnings.push(`Your operator cannot reach ${whom} now, and delivers this when it can.`);
  }

  /** Lets the views show what has changed so far. */
  showChanges(): void {
    if (this.hasChanged) this.device.host.publish("messagesChanged", null);
    this.hasChanged = false;
  }

  /**
   * Whether work that nobody waits for should be left to a later synchronisation. It would hold up another operation,
   * or the next signal of a call.
   */
  async shouldYield(): Promise<boolean> {
    const [isWanted, callSeenMs = 0] = await Promise.all([
      this.device.storage.locks.isWanted(LOCK),
      readRecord(this.database, "callSeenMs"),
    ]);
    return Math.abs(Date.now() - callSeenMs) < CALL_QUIET_MS || isWanted;
  }

  /** Runs a step that may fail alone, with a warning. Only a failure of the called node is thrown. */
  async tolerate(failure: string, step: () => Promise<unknown>): Promise<boolean> {
    try {
      await step();
      return true;
    } catch (error) {
      if (!isTolerable(error)) throw error;
      this.warnings.push(`${failure}: ${causeOf(error)}`);
      return false;
    }
  }
}
