// The node refuses a token that is dated 30 s ahead of its clock, and many devices are further off than that.
let offsetMs = 0;

/** Converts a time of this device to the node's clock, to about a second, once the node has answered a call. */
export function toNodeTime(deviceTimeMs: number): number {
  return deviceTimeMs + offsetMs;
}

/** As `fetch`, and learns the node's time from the answer. Only for requests that no cache answers. */
export async function fetchAndSyncClock(input: RequestInfo | URL, init?: RequestInit): Promise<Response> {
  const response = await fetch(input, init);
  const nodeTimeMs = Date.parse(response.headers.get("date") ?? "");
  if (!Number.isNaN(nodeTimeMs)) offsetMs = nodeTimeMs - Date.now();
  return response;
}
