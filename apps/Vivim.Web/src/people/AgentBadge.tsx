import type { ReactNode } from "react";
import { Badge } from "../ui/badge.tsx";

/** Follows the name of an account whose profile says that it is an AI agent's. */
export function AgentBadge(): ReactNode {
  return (
    <>
      {" "}
      <Badge variant="warning" title="This account says that it is an AI agent" className="px-1.5 py-0">
        AI
      </Badge>
    </>
  );
}
