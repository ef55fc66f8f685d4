import { type Allowance, type ApiKey, ApiKeyMeter } from "@vivim/client/protos/keys_pb.js";
import type { ReactNode } from "react";
import { Badge } from "../../ui/badge.tsx";
import { cn } from "../../ui/cn.ts";
import { Progress } from "../../ui/progress.tsx";
import { Panel, PanelNote } from "../Panel.tsx";
import { apiKeys } from "../clients.ts";
import { formatMicros, formatNumber, formatTime } from "../format.ts";
import { usePoll } from "../queries.ts";

const WARNING_SHARE = 0.8;

const METERS: Partial<Record<ApiKeyMeter, { label: string; format: (value: bigint) => string }>> = {
  [ApiKeyMeter.MICROS_PER_DAY]: { label: "Today", format: formatMicros },
  [ApiKeyMeter.MICROS_PER_MONTH]: { label: "This month", format: formatMicros },
  [ApiKeyMeter.MICROS_IN_TOTAL]: { label: "In total", format: formatMicros },
  [ApiKeyMeter.REQUESTS_PER_MINUTE]: { label: "Requests this minute", format: formatNumber },
  [ApiKeyMeter.TOKENS_PER_MINUTE]: { label: "Tokens this minute", format: formatNumber },
};

/** What each API key has used of its limits. */
export function BudgetsPanel(): ReactNode {
  const query = usePoll("api keys", fetchUnrevokedKeys, 5_000);
  return (
    <Panel
      title="Budgets"
      description="The amounts include what open calls have reserved. Days and months follow UTC."
      isWide
      query={query}
    >
      {(keys) =>
        keys.length === 0 ? (
          <PanelNote>
            The cluster has no API key. Add one with <code>vivim keys add</code>.
          </PanelNote>
        ) : (
          <ul className="grid grid-cols-1 gap-3 lg:grid-cols-2">
            {keys.map((apiKey) => (
              <KeyItem key={apiKey.name} apiKey={apiKey} />
            ))}
          </ul>
        )
      }
    </Panel>
  );
}

async function fetchUnrevokedKeys(): Promise<ApiKey[]> {
  const { keys } = await apiKeys.listApiKeys({});
  return keys.filter(({ revokedReason }) => !revokedReason);
}

function KeyItem({ apiKey }: { apiKey: ApiKey }): ReactNode {
  const shown = apiKey.allowances.filter(
    ({ meter, limit }) => limit !== undefined || meter === ApiKeyMeter.MICROS_PER_DAY,
  );
  const isExpired = apiKey.expiresAtMs > 0n && apiKey.expiresAtMs <= Date.now();
  return (
    <li aria-label={apiKey.name} className="space-y-3 rounded-xl border p-4 text-sm">
      <div className="flex items-center gap-2">
        <h3 className="me-auto truncate text-body font-bold">{apiKey.name}</h3>
        {isExpired && <Badge variant="warning">expired</Badge>}
        <Badge variant="secondary">{apiKey.provider || "virtual key"}</Badge>
      </div>
      {apiKey.lockedReason && <p className="text-destructive">Locked: {apiKey.lockedReason}</p>}
      {shown.map((allowance) => (
        <Usage key={allowance.meter} allowance={allowance} />
      ))}
    </li>
  );
}

function Usage({ allowance }: { allowance: Allowance }): ReactNode {
  const { used, limit, renewsAtMs } = allowance;
  const meter = METERS[allowance.meter];
  if (!meter) return null;
  const share = limit ? Number(used) / Number(limit) : 1;
  return (
    <div className="space-y-1.5">
      <p className="flex flex-wrap justify-between gap-x-2 tabular-nums">
        <span>{meter.label}</span>
        <span>
          <strong>{meter.format(used)}</strong>
          {limit === undefined ? ", no limit" : ` of ${meter.format(limit)}`}
        </span>
      </p>
      {limit !== undefined && (
        <>
          <Progress
            label={meter.label}
            value={share}
            className={cn("h-2", share >= WARNING_SHARE && "text-warning", share >= 1 && "text-destructive")}
          />
          {renewsAtMs > 0n && <p className="text-xs text-muted-foreground">Renews {formatTime(renewsAtMs)}</p>}
        </>
      )}
    </div>
  );
}
