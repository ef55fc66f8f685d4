import { getOldestCursor } from "@vivim/client/internal/node/errors.ts";
import type { ListHistoryResponse } from "@vivim/client/protos/chain_pb.js";
import { chain } from "./clients.ts";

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
