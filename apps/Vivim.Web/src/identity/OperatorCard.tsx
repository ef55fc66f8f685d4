import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { operator } from "../node/residents.ts";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";

/** Shows the operator's name, rules and contact, if it has set any. */
export function OperatorCard(): ReactNode {
  const { data } = useQuery({ queryKey: ["operator-terms"], queryFn: () => operator.getOperatorTerms({}) });
  if (!data || !(data.name || data.rules || data.contact)) return null;
  return (
    <Card aria-label="Operator" className="wrap-anywhere">
      <CardTitle>
        <bdi>{data.name || "This operator"}</bdi>
      </CardTitle>
      <CardDescription>Runs this node, and keeps its residents' posts, files and encrypted messages.</CardDescription>
      {data.rules && (
        <p
          role="group"
          aria-label="Rules"
          tabIndex={0}
          dir="auto"
          className="max-h-60 overflow-y-auto whitespace-pre-wrap"
        >
          {data.rules}
        </p>
      )}
      {data.contact && (
        <p>
          Contact: <bdi>{data.contact}</bdi>
        </p>
      )}
    </Card>
  );
}
