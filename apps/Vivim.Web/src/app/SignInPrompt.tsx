import type { ReactNode } from "react";
import { Link } from "wouter";
import { getViewer } from "../device/device.ts";
import { createStore, useStore } from "../device/store.ts";
import { rememberPlace } from "../identity/return-path.tsx";
import { Button } from "../ui/button.tsx";
import { cn } from "../ui/cn.ts";
import { Dialog } from "../ui/dialog.tsx";

const isOpen = createStore(false);
const close = () => isOpen.set(false);

/** Wraps the handler of an action that needs an account. A visitor is invited to join instead. */
export function withAccount(action: () => void): () => void {
  return () => (getViewer() ? action() : isOpen.set(true));
}

/** The invitation that `withAccount` opens. The shell mounts it once. */
export function SignInPrompt(): ReactNode {
  return (
    useStore(isOpen) && (
      <Dialog
        title="You need an account for that"
        description="All it takes is a name. There is no email and no password."
        onClose={close}
      >
        <AccountLinks />
      </Dialog>
    )
  );
}

/** The two ways in for a visitor. Both lead back to this view, also if they open in a new tab. */
export function AccountLinks({ className }: { className?: string }): ReactNode {
  return (
    <div className={cn("flex gap-2 *:grow", className)} onClickCapture={rememberPlace} onPointerDown={rememberPlace}>
      <Button asChild>
        <Link href="/join" onClick={close}>
          Create account
        </Link>
      </Button>
      <Button asChild variant="secondary">
        <Link href="/sign-in" onClick={close}>
          Sign in
        </Link>
      </Button>
    </div>
  );
}
