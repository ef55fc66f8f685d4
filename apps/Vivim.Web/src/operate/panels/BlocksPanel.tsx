import { type ReactNode, useState } from "react";
import { device } from "../../device/device.ts";
import { cn } from "../../ui/cn.ts";
import { type BlockSummary, CHART_HEIGHTS, fetchLatestBlocks } from "../blocks.ts";
import { formatNumber, formatTime } from "../format.ts";
import { Panel, PanelNote } from "../Panel.tsx";
import { usePoll } from "../queries.ts";

/** A bar chart of the transactions in the latest blocks. */
export function BlocksPanel(): ReactNode {
  const query = usePoll("blocks", fetchLatestBlocks);
  return (
    <Panel title="Transactions per block" isWide query={query}>
      {(blocks) => <Chart blocks={blocks} />}
    </Panel>
  );
}

function Chart({ blocks }: { blocks: BlockSummary[] }): ReactNode {
  const [hoveredHeight, setHoveredHeight] = useState<bigint>();
  const first = blocks[0];
  const last = blocks.at(-1);
  if (!first || !last) return <PanelNote>The chain has no {device.genesis.work && "final "}block yet.</PanelNote>;

  const counts = blocks.map(({ transactions }) => transactions);
  // An even maximum gives the middle line a whole number.
  const axisMax = 2 * Math.ceil(Math.max(4, ...counts) / 2);
  const selected = blocks.find(({ height }) => height === hoveredHeight) ?? last;
  const intervalMs = Number(last.timeMs - first.timeMs) / Number(last.height - first.height);
  return (
    <figure className="grid grid-cols-[auto_1fr] gap-x-2 gap-y-3 pt-2 text-xs text-muted-foreground tabular-nums">
      <div aria-hidden className="-my-2 flex flex-col justify-between text-end">
        {[axisMax, axisMax / 2, 0].map((tick) => (
          <span key={tick}>{formatNumber(tick)}</span>
        ))}
      </div>
      <div
        role="img"
        aria-label={`Transactions in the blocks ${first.height} to ${last.height}: ${counts.join(", ")}`}
        className="relative grid h-36 border-y"
        style={{ gridTemplateColumns: `repeat(${CHART_HEIGHTS}, 1fr)` }}
        onMouseLeave={() => setHoveredHeight(undefined)}
      >
        <div className="absolute inset-x-0 top-1/2 border-t border-dashed" />
        {blocks.map(({ height, transactions }) => (
          <div
            key={height}
            className="relative flex items-end px-px hover:bg-muted sm:px-0.5"
            style={{ gridColumn: CHART_HEIGHTS - Number(last.height - height) }}
            onMouseEnter={() => setHoveredHeight(height)}
          >
            <div
              className={cn(
                "min-h-0.5 grow rounded-t-sm forced-color-adjust-none",
                transactions > 0 ? "bg-primary" : "bg-input",
              )}
              style={{ height: `${(100 * transactions) / axisMax}%` }}
            />
          </div>
        ))}
      </div>
      <figcaption className="col-start-2 flex flex-wrap justify-between gap-x-4">
        <span>{first !== last && `A block every ${formatNumber(intervalMs / 1000)} s on average`}</span>
        <span>
          Block {formatNumber(selected.height)} at {formatTime(selected.timeMs)}: {formatNumber(selected.transactions)}{" "}
          {selected.transactions === 1 ? "transaction" : "transactions"}
        </span>
      </figcaption>
    </figure>
  );
}
