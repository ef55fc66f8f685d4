import type { ComponentProps, ReactNode } from "react";
import { cn } from "./cn.ts";

type Props = { label: string; columns: ReactNode[]; children: ReactNode };

/** A table whose children are its rows. On a narrow screen it scrolls sideways, also by keyboard. */
export function Table({ label, columns, children }: Props): ReactNode {
  return (
    <div role="group" aria-label={label} tabIndex={0} className="relative overflow-x-auto">
      <table aria-label={label} className="w-full text-sm tabular-nums">
        <thead>
          <tr className="border-b text-xs whitespace-nowrap text-muted-foreground">
            {columns.map((column, index) => (
              <th key={index} scope="col" className="py-2 pe-4 text-start font-semibold last:pe-0">
                {column}
              </th>
            ))}
          </tr>
        </thead>
        <tbody className="divide-y">{children}</tbody>
      </table>
    </div>
  );
}

/** A cell of a table's row. */
export function TableCell({ className, ...props }: ComponentProps<"td">): ReactNode {
  return <td className={cn("py-2.5 pe-4 whitespace-nowrap last:pe-0", className)} {...props} />;
}
