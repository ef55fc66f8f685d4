// Reading one's own writes: docs/spec/api.md#reading-your-own-writes.
import { subscribe } from "../device/tabs.ts";

let minHeight = 0n;

function raise(height: bigint): void {
  if (height > minHeight) minHeight = height;
}

subscribe("sent", ({ height }) => raise(height));
subscribe("notified", raise);

/** The height of the last transaction by or about the user. Every read must include it. */
export function getMinHeight(): bigint {
  return minHeight;
}
