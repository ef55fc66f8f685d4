// Lets the next message to a conversation leave in one call: docs/spec/messages.md#sending-in-one-call. Nothing here is
// trusted to be current: the node refuses the entry if it is not.
import type { MessageDevice } from "../device.ts";
import type { PersonKeys } from "../keys/chain-keys.ts";
import type { MemberKeys } from "../keys/directory.ts";

/** What a device has read before its last message to a circle. */
export type SendingView = MemberKeys & { circle: string; home: string; keys: Map<string, PersonKeys>; readMs: number };

const MAX_CONVERSATIONS = 256;

/** Key packages expire by time alone. */
const LIFETIME_MS = 3_600_000;

/** The views of one instance of a device, by conversation. */
export class RememberedKeys {
  readonly #views = new Map<string, SendingView>();

  add(conversation: string, view: SendingView): void {
    this.#views.delete(conversation);
    if (!view.condition) return;
    if (this.#views.size >= MAX_CONVERSATIONS) this.#views.delete(this.#views.keys().next().value ?? "");
    this.#views.set(conversation, view);
  }

  /**
   * A browser cannot tell whether a failed call has left. So a message that is written offline must meet that failure
   * before it is encrypted, or it could not be cancelled.
   */
  find(conversation: string): SendingView | undefined {
    if (globalThis.navigator?.onLine === false) this.clear();
    const view = this.#views.get(conversation);
    return view && Math.abs(Date.now() - view.readMs) < LIFETIME_MS ? view : undefined;
  }

  /** After any failure, the next message to each conversation asks the node first. */
  clear(): void {
    this.#views.clear();
  }
}

const byDevice = new WeakMap<MessageDevice, RememberedKeys>();

/** Returns what an instance of a device remembers. */
export function getRemembered(device: MessageDevice): RememberedKeys {
  const remembered = byDevice.get(device) ?? new RememberedKeys();
  byDevice.set(device, remembered);
  return remembered;
}
