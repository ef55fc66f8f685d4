import { type ReactNode, useState } from "react";
import { Dialog } from "../../ui/dialog.tsx";
import { SearchField, SearchResults } from "../ChatSearch.tsx";

/** Searches one conversation. Choosing a result scrolls to it. */
export function SearchDialog({ id, onClose }: { id: string; onClose: () => void }): ReactNode {
  const [query, setQuery] = useState("");
  return (
    <Dialog title="Search this chat" onClose={onClose}>
      <SearchField label="Search messages" value={query} onChange={setQuery} />
      <div className="-mx-4 empty:hidden">
        <SearchResults conversations={[id]} query={query} onChoose={onClose} />
      </div>
    </Dialog>
  );
}
