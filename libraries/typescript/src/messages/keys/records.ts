// The parts of the state that only messages read: docs/spec/encoding.md#state.
import { identifierOf } from "../../protocol/did.ts";
import { concat, Reader, utf8 } from "../../protocol/encoding.ts";
import type { DeviceRecord } from "../../protocol/records.ts";

/** The purpose of a person's device that takes part in private messages. */
export const MESSAGES_PURPOSE = "messages";

/** The purpose of an AI's device that does. */
export const AGENT_MESSAGES_PURPOSE = "agent-messages";

/** Whether a device has one of these purposes. */
export function usesMessages({ purpose }: Pick<DeviceRecord, "purpose">): boolean {
  return purpose === MESSAGES_PURPOSE || purpose === AGENT_MESSAGES_PURPOSE;
}

/** The state's key of a person's endpoints. */
export function getEndpointsKey(person: string): Uint8Array {
  return concat(utf8("s"), identifierOf(person));
}

/** Parses the value at `getEndpointsKey`. */
export function parseEndpoints(value: Uint8Array | null): { type: string; uri: string }[] {
  if (!value) return [];
  const reader = new Reader(value);
  return reader.list(8, () => ({ type: reader.text(32), uri: reader.text(256) }));
}
