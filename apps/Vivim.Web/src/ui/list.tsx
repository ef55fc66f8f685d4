// The states of a list: loading, failed, empty and unfinished.
import type { UseInfiniteQueryResult } from "@tanstack/react-query";
import { CloudAlert, type LucideIcon } from "lucide-react";
import { type ReactNode, useEffect } from "react";
import { describeError } from "../node/errors.ts";
import { ErrorAlert } from "./alert.tsx";
import { Button } from "./button.tsx";
import { useNearViewport } from "./hooks.ts";
import { Skeleton } from "./skeleton.tsx";

type EmptyProps = { icon: LucideIcon; title: string; children?: ReactNode; action?: ReactNode };

/** Says why there is nothing to see, and what to do about it. */
export function EmptyState({ icon: Icon, title, children, action }: EmptyProps): ReactNode {
  return (
    <div className="mx-auto flex max-w-md flex-col items-center gap-2 px-6 py-14 text-center">
      <span className="mb-2 rounded-full bg-accent p-4 text-primary">
        <Icon className="size-7" />
      </span>
      <h2 className="text-lg font-bold">{title}</h2>
      {children && <p className="max-w-full text-muted-foreground">{children}</p>}
      {action && <div className="mt-3">{action}</div>}
    </div>
  );
}

type FallbackProps = { query: { error: unknown; refetch: () => unknown }; rows?: number };

/** Stands in for a query without data: skeleton rows while it loads, and a way to retry once it has failed. */
export function QueryFallback({ query, rows }: FallbackProps): ReactNode {
  if (query.error) {
    const retry = (
      <Button variant="secondary" onClick={() => query.refetch()}>
        Try again
      </Button>
    );
    return (
      <div role="alert">
        <EmptyState icon={CloudAlert} title="This could not be loaded" action={retry}>
          {describeError(query.error)}
        </EmptyState>
      </div>
    );
  }
  return <ListSkeleton rows={rows} />;
}

/** Rows that hold the place of posts or people. */
export function ListSkeleton({ rows = 5 }: { rows?: number }): ReactNode {
  return (
    <div role="status" aria-label="Loading">
      {Array.from({ length: rows }, (_, row) => (
        <div key={row} className="flex gap-3 border-b p-4">
          <Skeleton className="size-11 rounded-full" />
          <div className="grid grow gap-2.5">
            <Skeleton className="w-1/3" />
            <Skeleton />
            <Skeleton className="w-2/3" />
          </div>
        </div>
      ))}
    </div>
  );
}

/** The end of a paged list. It loads the next page as it comes near. */
export function LoadMore({ query }: { query: UseInfiniteQueryResult<{ pages: unknown[] }> }): ReactNode {
  // A new key for each page measures the distance anew, after that page has been laid out.
  return query.hasNextPage && <NextPage key={query.data?.pages.length} query={query} />;
}

function NextPage({ query }: { query: UseInfiniteQueryResult }): ReactNode {
  const { error, isFetching, fetchNextPage } = query;
  const [ref, isNear] = useNearViewport();
  useEffect(() => {
    if (isNear && !isFetching && !error) void fetchNextPage();
  }, [isNear, isFetching, error, fetchNextPage]);
  return (
    <div ref={ref} className="grid justify-items-center gap-3 p-6 [overflow-anchor:none]">
      <ErrorAlert error={error} />
      <Button variant="secondary" disabled={isFetching} onClick={() => void fetchNextPage()}>
        {isFetching ? "Loading…" : "Load more"}
      </Button>
    </div>
  );
}
