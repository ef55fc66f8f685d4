import { getCheckpointsName } from "@vivim/client/internal/storage/names.ts";
import { deleteDB } from "idb";
import { device } from "./device.ts";
import { publish } from "./tabs.ts";

/** Makes every tab reload, and verify the node's headers from the pinned genesis again. */
export async function forgetCheckpoints(): Promise<void> {
  await deleteDB(getCheckpointsName(device.genesis.hash));
  publish("deviceChanged", null);
}
