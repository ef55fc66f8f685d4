// One operation's view of the store, which it has locked. After a failure, its memory may be ahead of the store.
import { requireSession } from "../../device/device.ts";
import type { ReceivedEvent } from "../../gen/vivim/v1/message_pb.js";
import { didKey } from "../../protocol/did.ts";
import type { Database, Stage } from "../database.ts";
import { addEvent, decodeEvent } from "../events/table.ts";
import { ChainKeys } from "../keys/chain-keys.ts";
import { Installation } from "../keys/installation.ts";
import { getDatabase, Staging } from "../store.ts";
import { LocalCircle } from "./local-circle.ts";
import { getConversation } from "./roster.ts";

/** Names this tab. Each tab commits before its first message, so a restored profile never repeats a key. */
export const OPENING = crypto.randomUUID();

/** What the steps of an operation share. */
export class Session {
  readonly self = requireSession().did;
  /** The did:key of this browser. */
  readonly key = didKey(requireSession().key.publicKey);
  readonly database: Database;
  readonly staging: Staging;
  readonly installation: Installation;
  readonly chain: ChainKeys;
  /** Why entries were refused, and what could not be done. */
  readonly warnings: string[] = [];
  /** The name of the node's operator. */
  home = "";
  /** Whether anything that the views show may have changed. */
  hasChanged = false;
  readonly #circles = new Map<string, LocalCircle>();

  private constructor(database: Database, staging: Staging, installation: Installation) {
    this.database = database;
    this.staging = staging;
    this.installation = installation;
    this.chain = new ChainKeys(staging);
  }

  static async begin(): Promise<Session> {
    const staging = new Staging();
    return new Session(await getDatabase(), staging, await Installation.load(staging));
  }

  async getCircle(id: string): Promise<LocalCircle> {
    const circle = this.#circles.get(id) ?? new LocalCircle(id, await this.database.get("circles", id));
    this.#circles.set(id, circle);
    return circle;
  }

  async listCircles(): Promise<LocalCircle[]> {
    return Promise.all((await this.database.getAllKeys("circles")).map((id) => this.getCircle(id)));
  }

  /** Makes a circle durable, together with all that is staged. */
  async save(circle: LocalCircle): Promise<void> {
    const state = circle.capture();
    if (state.roster) state.conversation = getConversation(state.roster, this.self);
    this.staging.add((transaction) => transaction.objectStore("circles").put(state));
    await this.staging.commit();
    this.hasChanged = true;
  }

  /** Stages an event, unless it has expired. A call judges its signals itself, by the node's clock. */
  add(record: ReceivedEvent, stage: Stage): void {
    const { expiresMs, action } = decodeEvent(record);
    if (expiresMs === 0n || expiresMs > Date.now() || action.case === "signal")
      this.staging.add((transaction) => addEvent(transaction, record, stage));
  }
}
