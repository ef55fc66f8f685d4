import { keepPreviousData, useMutation, useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Link } from "wouter";
import { people } from "../node/clients.ts";
import { isDid } from "../protocol/did.ts";
import { ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { Screen } from "../ui/screen.tsx";
import { requestApproval } from "./account.ts";

/** Finds the account for which this browser asks to be approved. */
export function FindAccount(): ReactNode {
  const [typed, setTyped] = useState("");
  const query = typed.trim();
  const search = useQuery({
    queryKey: ["accounts", query],
    queryFn: ({ signal }) => findAccounts(query, signal),
    placeholderData: keepPreviousData,
  });
  const request = useMutation({ mutationFn: requestApproval });
  return (
    <Screen
      title="Find your account"
      description="Several people can have one name. Settings on your other device shows your DID."
    >
      <Field label="Your name or DID">
        <Input autoFocus type="search" value={typed} onChange={(event) => setTyped(event.target.value)} />
      </Field>
      <div className="h-64 space-y-1 overflow-y-auto">
        <ErrorAlert error={search.error ?? request.error} />
        {search.data?.map(({ did, name }) => (
          <button
            key={did}
            type="button"
            disabled={request.isPending}
            className="block w-full rounded-xl px-3.5 py-2 text-start -outline-offset-2 hover:bg-muted"
            onClick={() => request.mutate(did)}
          >
            <span className="block truncate font-semibold">
              <bdi>{name}</bdi>
            </span>
            <span className="block truncate text-sm text-muted-foreground">{did}</span>
          </button>
        ))}
        <p role="status" className="text-muted-foreground">
          {query && !search.isFetching && search.data?.length === 0 && "Nobody has that name."}
        </p>
      </div>
      <Button asChild variant="secondary" size="lg" className="self-start">
        <Link href="/sign-in">Back</Link>
      </Button>
    </Screen>
  );
}

async function findAccounts(query: string, signal: AbortSignal): Promise<{ did: string; name: string }[]> {
  if (!query) return [];
  // An account need not have a profile.
  if (isDid(query)) return [{ did: query, name: "Continue with this DID" }];
  const { profiles } = await people.searchPeople({ query }, { signal });
  return profiles;
}
