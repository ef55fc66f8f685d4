// The latest blocks, reduced to what the chart shows.
import { chain } from "../node/clients.ts";

/** One bar of the chart. */
export type BlockSummary = { height: bigint; timeMs: bigint; transactions: number };

/** How many heights the chart spans. */
export const CHART_HEIGHTS = 40;

const RECEIPT_BYTES = 48;

/** The API serves only whole blocks. On a busy chain the chart has gaps, so that it does not add much to the load. */
const BYTES_PER_REFRESH = 1024 * 1024;

/** Returns the latest blocks, oldest first. It fetches only those that are not known yet. */
export async function fetchLatestBlocks(known: BlockSummary[] = []): Promise<BlockSummary[]> {
  const status = await chain.getStatus({});
  const heights = Array.from({ length: CHART_HEIGHTS }, (_, age) => status.height - BigInt(age));
  const blocks: BlockSummary[] = [];
  let bytes = 0;
  for (const height of heights.filter((one) => one > 0n && one >= status.oldestHeight)) {
    const cached = known.find((block) => block.height === height);
    if (cached) {
      blocks.push(cached);
    } else if (bytes < BYTES_PER_REFRESH) {
      const { block, receipts, events, timeMs } = await chain.getBlock({ height });
      bytes += block.length + receipts.length + events.length;
      blocks.push({ height, timeMs, transactions: receipts.length / RECEIPT_BYTES });
    }
  }
  return blocks.reverse();
}
