import type { ListHistoryResponse } from "../gen/vivim/v1/chain_pb.js";
import { chain } from "./clients.ts";
import { getOldestCursor } from "./errors.ts";

/** Pages through a DID's events of one type, as far back as the node has blocks. They are the node's word. */
export async function* listHistory(
  did: string,
  type: string,
  from: string,
  signal: AbortSignal,
): AsyncGenerator<ListHistoryResponse> {
  const list = (cursor: string) => chain.listHistory({ did, types: [type], from: cursor }, { signal });
  let page = await list(from).catch((error: unknown) => {
    const oldest = getOldestCursor(error);
    if (!oldest) throw error;
    return list(oldest);
  });
  yield page;
  while (page.hasMore) {
    page = await list(page.nextCursor);
    yield page;
  }
}
