import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { decodeBody, type Entry } from "@vivim/client/internal/transactions/entry.ts";
import { useEffect } from "react";
import { openDatabase } from "../device/database.ts";
import { subscribe } from "../device/tabs.ts";
import { forgetDevice, type Snapshot, type Watch } from "./alarms.ts";
import { answerNotice, checkSnapshot, proveSnapshot } from "./watch.ts";

const POLL_INTERVAL_MS = 30_000;

/** The account, and what this browser has made of it. */
export type Check = Snapshot & { watch: Watch };

/** Checks the account's keys and devices while the tab is visible. */
export function useKeyCheck(): UseQueryResult<Check> {
  const query = useQuery({
    queryKey: ["key-check"],
    queryFn: check,
    refetchInterval: POLL_INTERVAL_MS,
    refetchOnWindowFocus: "always",
  });
  const { refetch } = query;
  useEffect(() => subscribe("keyNoticeAnswered", () => refetch()), [refetch]);
  useEffect(() => subscribe("sent", ({ entry }) => forgetRevoked(entry).catch(console.warn)), []);
  return query;
}

/** Revoking a device answers its warning, wherever in the app the user does it. */
async function forgetRevoked(entry: Entry): Promise<void> {
  const { action } = decodeBody(entry);
  if (action.case === "removeDevice") await answerNotice((watch) => forgetDevice(watch, action.value.key));
}

async function check(): Promise<Check> {
  const snapshot = await proveSnapshot();
  // The tab that has sent this browser's own operation may have closed before the answer.
  if (await (await openDatabase()).getKey("session", "key-change")) {
    const { finishChange } = await import("./change.ts").catch(throwLoadError);
    await finishChange(snapshot);
  }
  return { ...snapshot, watch: await checkSnapshot(snapshot) };
}
