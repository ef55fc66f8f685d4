// Reading one's own writes, also those that another tab has sent.
import { subscribe } from "../device/tabs.ts";
import { endpoint } from "./clients.ts";

subscribe("sent", ({ height }) => endpoint.heights.noteSent(height));
subscribe("notified", (height) => endpoint.heights.noteNotified(height));

/** The height of the last transaction by or about the user. Every read must include it. */
export function getMinHeight(): bigint {
  return endpoint.heights.latest;
}
