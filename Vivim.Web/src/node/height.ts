// Reading one's own writes: docs/spec/api.md#reading-your-own-writes.
import { device } from "../device/device.ts";
import { subscribe } from "../device/tabs.ts";

let minHeight = 0n;
let sentHeight = 0n;

function raise(height: bigint): void {
  if (height > minHeight) minHeight = height;
}

/** Makes this tab's reads and proofs include an action of the user. */
export function raiseMinHeight(height: bigint): void {
  raise(height);
  if (height > sentHeight) sentHeight = height;
}

subscribe("sent", ({ height }) => raiseMinHeight(height));
subscribe("notified", raise);

/** The height of the last transaction by or about the user. Every read must include it. */
export function getMinHeight(): bigint {
  return minHeight;
}

/** What every proof must include. A mined chain proves a notification many blocks late, so it holds up no proof. */
export function getMinProofHeight(): bigint {
  return device.genesis.work ? sentHeight : minHeight;
}
