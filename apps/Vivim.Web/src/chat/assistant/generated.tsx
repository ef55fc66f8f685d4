// The only components that a model can show. assistant-ui would spread a model's props over a component unchecked, so
// each gets them as one text, and parses that with its strict schema.
import { type ReactNode, useState } from "react";
import type { z } from "zod";
import { PersonList } from "../../people/PersonList.tsx";
import { QuotedPost } from "../../posts/QuotedPost.tsx";
import { excerpt, neutralizeBidi } from "../../text/plain.ts";
import { Button } from "../../ui/button.tsx";
import { Card, CardTitle } from "../../ui/card.tsx";
import { Table, TableCell } from "../../ui/table.tsx";
import { PollDialog } from "../PollDialog.tsx";
import { componentSchemas, parseJson } from "./schemas.ts";

type Props<Name extends keyof typeof componentSchemas> = z.infer<(typeof componentSchemas)[Name]>;

/** Stands in for an unknown component, and for one with foreign props. */
export function Unsupported(): ReactNode {
  return (
    <p className="text-sm text-muted-foreground">The assistant has sent something that this page does not show.</p>
  );
}

function guard<T extends object>(schema: z.ZodType<T>, Component: (props: T) => ReactNode) {
  return function Guarded({ json }: { json: string }): ReactNode {
    const props = parseJson(schema, json);
    return <div className="w-full max-w-lg overflow-hidden">{props ? <Component {...props} /> : <Unsupported />}</div>;
  };
}

function Person({ did }: Props<"person">): ReactNode {
  return (
    <Card aria-label="Person" className="py-1">
      <PersonList people={[{ did }]} isCompact />
    </Card>
  );
}

function Post({ id }: Props<"post">): ReactNode {
  return <QuotedPost id={id} />;
}

function Poll(poll: Props<"poll">): ReactNode {
  const [isSending, setSending] = useState(false);
  return (
    <Card aria-label="Suggested poll">
      <CardTitle dir="auto">{neutralizeBidi(poll.question)}</CardTitle>
      <ul className="grid grid-cols-1 gap-1.5">
        {poll.options.map((option, index) => (
          <li key={index} dir="auto" className="rounded-xl border px-3 py-2">
            {neutralizeBidi(option)}
          </li>
        ))}
      </ul>
      <Button variant="secondary" className="self-end" onClick={() => setSending(true)}>
        Send to a conversation
      </Button>
      {isSending && <PollDialog initial={poll} onClose={() => setSending(false)} />}
    </Card>
  );
}

function DataTable({ title, columns, rows }: Props<"table">): ReactNode {
  return (
    <Card>
      <CardTitle dir="auto">{excerpt(title, 200) || "Table"}</CardTitle>
      <Table label={excerpt(title) || "Table"} columns={columns.map((column) => excerpt(column, 100))}>
        {rows.map((row, index) => (
          <tr key={index}>
            {columns.map((_, column) => (
              <TableCell key={column} className="whitespace-normal">
                <bdi>{neutralizeBidi(row[column] ?? "")}</bdi>
              </TableCell>
            ))}
          </tr>
        ))}
      </Table>
    </Card>
  );
}

function Chart({ title, bars }: Props<"chart">): ReactNode {
  const values = bars.map(({ value }) => value);
  const low = Math.min(0, ...values);
  const span = Math.max(0, ...values) - low || 1;
  const toPercent = (length: number) => `${(100 * length) / span}%`;
  return (
    <Card>
      <CardTitle dir="auto">{excerpt(title, 200) || "Chart"}</CardTitle>
      <dl className="grid grid-cols-[fit-content(40%)_1fr] items-center gap-x-3 gap-y-1.5 text-sm">
        {bars.map(({ label, value }, index) => (
          <div key={index} className="contents">
            <dt dir="auto" className="truncate">
              {excerpt(label, 100)}
            </dt>
            <dd className="flex items-center gap-2 tabular-nums">
              <span className="min-w-0 grow">
                <span
                  className="block h-4 rounded-sm bg-primary"
                  style={{ width: toPercent(Math.abs(value)), marginInlineStart: toPercent(Math.min(0, value) - low) }}
                />
              </span>
              <span className="w-20 truncate text-end">{value.toLocaleString()}</span>
            </dd>
          </div>
        ))}
      </dl>
    </Card>
  );
}

/** The components, by the names of their tools. */
export const COMPONENTS = {
  show_person: guard(componentSchemas.person, Person),
  show_post: guard(componentSchemas.post, Post),
  show_poll: guard(componentSchemas.poll, Poll),
  show_table: guard(componentSchemas.table, DataTable),
  show_chart: guard(componentSchemas.chart, Chart),
};
