import { Search } from "lucide-react";
import type { ReactNode, SubmitEvent } from "react";
import { Input } from "../ui/input.tsx";

type Props = { value: string; onChange: (value: string) => void; onSubmit?: () => void };

/** The text box of a search. */
export function SearchBox({ value, onChange, onSubmit }: Props): ReactNode {
  function handleSubmit(event: SubmitEvent): void {
    event.preventDefault();
    onSubmit?.();
  }

  return (
    <form role="search" className="relative" onSubmit={handleSubmit}>
      <Search className="pointer-events-none absolute top-3.25 left-4 size-4.5 text-muted-foreground" />
      <Input
        type="search"
        aria-label="Search"
        placeholder="Search people and posts"
        className="rounded-full border-transparent bg-muted pl-11 sm:text-body"
        value={value}
        onChange={({ target }) => onChange(target.value)}
      />
    </form>
  );
}
