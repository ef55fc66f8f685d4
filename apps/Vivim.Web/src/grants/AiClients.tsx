import { Plus } from "lucide-react";
import { type ReactNode, useState } from "react";
import type { Role } from "../identity/access.ts";
import { ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Skeleton } from "../ui/skeleton.tsx";
import { GrantRow } from "./GrantRow.tsx";
import { NewGrantDialog } from "./NewGrantDialog.tsx";
import { useGrants } from "./queries.ts";
import { Requests } from "./Requests.tsx";

const GRANT_COMMAND = "vivim mcp grant --name laptop --tool create_post";

/** The AI clients that may call the node's MCP server for the user, and what they ask to do. */
export function AiClients({ role }: { role: Role | undefined }): ReactNode {
  const [isCreating, setCreating] = useState(false);
  const hasSigningKey = role === "signing-key";
  const { data: grants, error, isPending } = useGrants();
  return (
    <Card aria-label="AI clients">
      <CardTitle>AI clients</CardTitle>
      <CardDescription>A grant lets an AI client read as you through MCP, and use the tools you name.</CardDescription>
      <Copyable label="Address for a client that signs in" value={`${location.origin}/mcp`} />
      {isPending && <Skeleton className="h-16" />}
      <ErrorAlert error={error} />
      {grants?.length === 0 && <p className="text-sm">You have no grant.</p>}
      <ul aria-label="Grants" className="divide-y rounded-xl border empty:hidden">
        {grants?.map((grant) => (
          <GrantRow key={grant.id} grant={grant} hasSigningKey={hasSigningKey} />
        ))}
      </ul>
      {hasSigningKey && (
        <Button variant="secondary" className="self-start" onClick={() => setCreating(true)}>
          <Plus />
          New grant
        </Button>
      )}
      {role === "device" && (
        <>
          <p className="text-sm text-muted-foreground">
            This browser cannot make a grant: each adds a device, and only your signing key can do that. Use the browser
            or command line that holds it.
          </p>
          {grants?.length === 0 && <Copyable label="Grant command" value={GRANT_COMMAND} />}
        </>
      )}
      {isCreating && <NewGrantDialog onClose={() => setCreating(false)} />}
      {grants && <Requests hasGrants={grants.length > 0} />}
    </Card>
  );
}
