import type { ReactNode } from "react";
import { Alert } from "../../ui/alert.tsx";
import { useAgents } from "../queries.ts";

/** Warns while no agent keeps the incidents, because an empty list would then look like good health. */
export function UnwatchedAlert(): ReactNode {
  const { data } = useAgents();
  const isRunning = data?.agents.some(({ name, running }) => name === "network-health" && running);
  if (!data || (isRunning && !data.stop?.stopped)) return null;
  return <Alert variant="warning">The network-health agent is stopped, so incidents may be missing or outdated.</Alert>;
}
