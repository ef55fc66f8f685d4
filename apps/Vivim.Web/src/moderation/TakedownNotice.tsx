import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Link, useLocation } from "wouter";
import { useStore } from "../device/store.ts";
import { getViewerToken } from "../node/clients.ts";
import { Alert } from "../ui/alert.tsx";
import { getMark, seenTakedowns, type TakedownState } from "./seen-takedowns.ts";

const PAGE = "/notifications/takedowns";
const POLL_INTERVAL_MS = 120_000;

/** Tells an author of a takedown: everywhere until they have seen it, and then among their notifications. */
export function TakedownNotice(): ReactNode {
  const [path] = useLocation();
  const seen = useStore(seenTakedowns);
  const { data = [] } = useQuery({
    queryKey: ["takedowns", "states"],
    queryFn: fetchStates,
    refetchInterval: POLL_INTERVAL_MS,
    refetchOnWindowFocus: true,
  });
  const isDue = data.some((takedown) => path === "/notifications" || !seen.includes(getMark(takedown)));
  if (!isDue || path === PAGE) return null;
  return (
    <Alert variant="warning" className="rounded-none">
      This operator has taken something of yours down.{" "}
      <Link href={PAGE} className="link">
        See the decision
      </Link>
    </Alert>
  );
}

/** Reads JSON, which spares every page the service's descriptors. */
async function fetchStates(): Promise<TakedownState[]> {
  const response = await fetch("/v1/own-takedowns", { headers: { authorization: `Bearer ${await getViewerToken()}` } });
  const { takedowns = [] } = (await response.json()) as { takedowns?: TakedownState[] };
  if (!response.ok) throw new Error(`The takedowns did not load: HTTP ${response.status}`);
  return takedowns;
}
