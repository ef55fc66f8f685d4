// Operations on a device's messages take turns, also across tabs.
import { type Claim, connect } from "./circles/mailbox.ts";
import { getRemembered } from "./circles/remembered-keys.ts";
import { Session } from "./circles/session.ts";
import type { MessageDevice } from "./device.ts";
import { LOCK } from "./store.ts";

/** Runs an operation with the store locked and the mailbox connected. */
export function run<T>(device: MessageDevice, claim: Claim, operation: (session: Session) => Promise<T>): Promise<T> {
  return takeTurn(device, async (session) => {
    await connect(session, claim);
    return operation(session);
  });
}

/** Runs an operation with the store locked. */
export function takeTurn<T>(device: MessageDevice, operation: (session: Session) => Promise<T>): Promise<T> {
  return device.storage.locks.run(LOCK, async () => {
    const session = await Session.begin(device);
    try {
      const result = await operation(session);
      await session.staging.commit();
      return result;
    } catch (error) {
      getRemembered(device).clear();
      throw error;
    } finally {
      session.showChanges();
      if (session.warnings.length > 0) device.host.publish("messageWarnings", session.warnings);
    }
  });
}
