import { type ClipboardEvent, type DragEvent, type ReactNode, useState } from "react";
import { listTransferredFiles } from "../pictures/transfer.ts";

/** Without `onFiles`, it takes none. */
type Props = { onFiles: ((files: File[]) => void) | undefined; children: ReactNode };

/** A chat's pane, which takes the files that are dropped on it or pasted in it. */
export function FileDropZone({ onFiles, children }: Props): ReactNode {
  const [isOver, setOver] = useState(false);

  function take(event: ClipboardEvent | DragEvent, transfer: DataTransfer): void {
    setOver(false);
    const files = listTransferredFiles(transfer);
    // React also passes on the events of the chat's dialogs.
    if (files.length === 0 || !event.currentTarget.contains(event.target as Node)) return;
    // A browser would leave the app to show a dropped file.
    event.preventDefault();
    onFiles?.(files);
  }

  function handleDragOver(event: DragEvent): void {
    if (!event.dataTransfer.types.includes("Files")) return;
    event.preventDefault();
    setOver(onFiles !== undefined);
  }

  return (
    <div
      className="relative flex min-h-0 grow flex-col"
      onPaste={(event) => take(event, event.clipboardData)}
      onDrop={(event) => take(event, event.dataTransfer)}
      onDragOver={handleDragOver}
      onDragLeave={({ currentTarget, relatedTarget }) =>
        currentTarget.contains(relatedTarget as Node) || setOver(false)
      }
    >
      {children}
      {isOver && (
        <p className="pointer-events-none absolute inset-2 grid place-items-center rounded-2xl border-2 border-dashed border-primary bg-background/90 font-semibold text-primary">
          Drop to attach
        </p>
      )}
    </div>
  );
}
