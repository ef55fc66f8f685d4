import { type ReactNode, useEffect, useState } from "react";
import { clock } from "../node/clock.ts";
import { formatWait } from "./format.ts";

const TICK_MS = 1_000;

/** The wait until a time of the chain. It counts by the node's clock, since this device's may be off. */
export function Countdown({ timeMs }: { timeMs: bigint }): ReactNode {
  const [nowMs, setNowMs] = useState(() => clock.toNodeTime(Date.now()));
  useEffect(() => {
    const timer = setInterval(() => setNowMs(clock.toNodeTime(Date.now())), TICK_MS);
    return () => clearInterval(timer);
  }, []);
  return formatWait(Number(timeMs) - nowMs);
}
