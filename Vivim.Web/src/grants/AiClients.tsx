import type { ReactNode } from "react";
import { ErrorAlert } from "../ui/alert.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Skeleton } from "../ui/skeleton.tsx";
import { GrantRow } from "./GrantRow.tsx";
import { useGrants } from "./queries.ts";
import { Requests } from "./Requests.tsx";

const GRANT_COMMAND = "vivim mcp grant --name laptop --tool create_post";

/** The AI clients that may call the node's MCP server for the user, and what they ask to do. */
export function AiClients({ hasSigningKey }: { hasSigningKey: boolean }): ReactNode {
  const { data: grants, error, isPending } = useGrants();
  return (
    <Card aria-label="AI clients">
      <CardTitle>AI clients</CardTitle>
      <CardDescription>A grant lets an AI client read as you through MCP, and use the tools you name.</CardDescription>
      {isPending && <Skeleton className="h-16" />}
      <ErrorAlert error={error} />
      {grants?.length === 0 && (
        <>
          <p className="text-sm">You have no grant. Make one on the command line that holds your signing key.</p>
          <Copyable label="Grant command" value={GRANT_COMMAND} />
          {hasSigningKey && (
            <p className="text-sm text-muted-foreground">
              Your signing key is in this browser. First move it to the command line with <code>vivim id recover</code>,
              and then sign in here again by approval.
            </p>
          )}
        </>
      )}
      <ul aria-label="Grants" className="divide-y rounded-xl border empty:hidden">
        {grants?.map((grant) => (
          <GrantRow key={grant.id} grant={grant} hasSigningKey={hasSigningKey} />
        ))}
      </ul>
      {grants && <Requests hasGrants={grants.length > 0} />}
    </Card>
  );
}
