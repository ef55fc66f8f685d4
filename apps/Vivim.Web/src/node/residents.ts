// Who may live at this operator: docs/operations/residents.md.
import { createClient } from "@connectrpc/connect";
import { isRetryable } from "@vivim/client/internal/node/errors.ts";
import { Residents } from "@vivim/client/protos/residents_pb.js";
import { anonymousTransport, sessionTransport } from "./clients.ts";

const KEY = "invitation";

/** The calls that need no account. */
export const operator = createClient(Residents, anonymousTransport);

/** The calls about the user. */
export const residents = createClient(Residents, sessionTransport);

/** Keeps the code of an opened link until the browser has an account, and takes it out of the address. */
export function captureInvitation(): string {
  const code = new URLSearchParams(location.hash.slice(1)).get(KEY);
  if (code !== null) {
    localStorage.setItem(KEY, code);
    history.replaceState(history.state, "", location.pathname);
  }
  return localStorage.getItem(KEY) ?? "";
}

/** Drops the kept code. */
export const forgetInvitation = (): void => localStorage.removeItem(KEY);

/** Makes the user a resident, by the kept code. Without one, it succeeds if another call or tab has just used it. */
export async function moveIn(): Promise<void> {
  try {
    await residents.moveIn({ invitation: localStorage.getItem(KEY) ?? "" });
  } catch (error) {
    if (!isRetryable(error)) forgetInvitation();
    throw error;
  }
  forgetInvitation();
}
