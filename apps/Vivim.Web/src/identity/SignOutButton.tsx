import { type ReactNode, useState } from "react";
import { Button } from "../ui/button.tsx";
import { EraseDialog } from "./EraseDialog.tsx";

type Props = { label: string; warning: string; size?: "sm" };

/** Deletes this browser's key, after a warning that says what is lost. */
export function SignOutButton({ label, warning, size }: Props): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button variant="outline" size={size} className="self-start" onClick={() => setOpen(true)}>
        {label}
      </Button>
      {isOpen && (
        <EraseDialog title={`${label}?`} description={warning} confirmLabel={label} onClose={() => setOpen(false)} />
      )}
    </>
  );
}
