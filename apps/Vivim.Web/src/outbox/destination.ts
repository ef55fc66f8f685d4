import type { Destination } from "@vivim/client/internal/transactions/delivery.ts";
import { storage } from "../device/database.ts";
import { device } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import { content } from "../node/clients.ts";

/** The page's own node, as where actions go. All tabs learn how far an upload is. */
export function getDestination(): Destination {
  return { prover: device.prover, content, storage, onUpload: (progress) => publish("uploadProgress", progress) };
}
