import type { ReactNode } from "react";

export const Table = ({ caption, head, rows }: { caption: string; head: readonly string[]; rows: ReactNode[][] }) => (
  <table className="w-full text-sm">
    <caption className="sr-only">{caption}</caption>
    <thead>
      <tr>{head.map((name) => <th key={name} scope="col" className="py-2 pe-2 text-start font-semibold">{name}</th>)}</tr>
    </thead>
    <tbody>
      {rows.map((cells, row) => (
        <tr key={row} className="border-t">{cells.map((cell, column) => <td key={column} className="py-2 pe-2">{cell}</td>)}</tr>
      ))}
    </tbody>
  </table>
);
