import type { ReactNode } from "react";
import { useAccess } from "../identity/access.ts";
import { Alert } from "../ui/alert.tsx";

/** Says whom a key operation of this browser signs out. */
export function SignOutWarning(): ReactNode {
  const { data: access } = useAccess();
  const names = access?.devices.filter(({ isOwn }) => !isOwn).map(({ name }) => name) ?? [];
  if (access && access.role !== "signing-key") names.unshift("the browser or command line with your signing key");
  return (
    <Alert variant="warning">
      <strong>This signs out all your other devices and AI clients.</strong> What they have not sent yet is lost. This
      browser gets the new signing key, and keeps your chats, drafts and bookmarks.
      <ul aria-label="Signed out" className="mt-1 list-inside list-disc font-semibold empty:hidden">
        {names.map((name, index) => (
          <li key={index}>{name}</li>
        ))}
      </ul>
    </Alert>
  );
}
