import type { ReactNode } from "react";
import { describeError } from "../node/errors.ts";
import { Alert } from "../ui/alert.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { Skeleton } from "../ui/skeleton.tsx";

type Props<T> = {
  title: string;
  description?: string;
  /** Takes both columns of the dashboard. */
  isWide?: boolean;
  query: { data: T | undefined; error: unknown };
  children: (data: T) => ReactNode;
};

/** A card for one query. If a refresh fails, the last answer stays and is marked as outdated. */
export function Panel<T>({ title, description, isWide, query, children }: Props<T>): ReactNode {
  const { data, error } = query;
  return (
    <Card aria-label={title} className={isWide ? "col-span-full" : undefined}>
      <CardTitle>{title}</CardTitle>
      {description && <CardDescription>{description}</CardDescription>}
      {Boolean(error) && (
        <Alert variant="warning">
          {describeError(error)} {data !== undefined && <p>What you see may be outdated.</p>}
        </Alert>
      )}
      {data === undefined && !error && <Skeleton className="h-20" />}
      {data !== undefined && children(data)}
    </Card>
  );
}

/** Stands in for a list without items. */
export function PanelNote({ children }: { children: ReactNode }): ReactNode {
  return <p className="rounded-xl border border-dashed p-5 text-center text-sm text-muted-foreground">{children}</p>;
}
