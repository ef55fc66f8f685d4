import { ChevronRight, KeyRound, type LucideIcon, MonitorSmartphone } from "lucide-react";
import type { ReactNode } from "react";
import { Link, Route, Switch, useRoute } from "wouter";
import { KeyNoticeSlot } from "../keys/slot.tsx";
import { Screen } from "../ui/screen.tsx";
import { useAccess } from "./access.ts";
import { FindAccount } from "./FindAccount.tsx";
import { APPROVAL_PATH } from "./links.ts";
import { OpenedRequest } from "./OpenedRequest.tsx";
import { PendingSession } from "./PendingSession.tsx";
import { Recover } from "./Recover.tsx";
import { RequireKeySupport } from "./RequireKeySupport.tsx";
import { ReturnToPlace } from "./return-path.tsx";
import { useSession } from "./session.ts";
import { SignOutButton } from "./SignOutButton.tsx";

/** /sign-in: gets this browser a key for an existing account. */
export default function SignInPage(): ReactNode {
  const session = useSession();
  const [isApproving] = useRoute(APPROVAL_PATH);
  if (isApproving) return <OpenedRequest />;
  if (session) return session.isConfirmed ? <ExistingSession /> : <PendingSession />;
  return (
    <RequireKeySupport>
      <Switch>
        <Route path="/sign-in/approval" component={FindAccount} />
        <Route path="/sign-in/recovery" component={Recover} />
        <Route component={Methods} />
      </Switch>
    </RequireKeySupport>
  );
}

function ExistingSession(): ReactNode {
  const access = useAccess();
  if (access.isPending) return null;
  if (access.data?.role !== "none") return <ReturnToPlace />;
  return (
    <Screen
      title="This browser has lost access"
      description="Its key was revoked or has expired, or the account was recovered or deleted elsewhere."
    >
      <div className="-m-3 empty:hidden">
        <KeyNoticeSlot />
      </div>
      <p>Remove the old key, and then sign in by approval or with your recovery code.</p>
      <SignOutButton
        label="Remove the old key"
        warning="This deletes the key, and this browser’s copy of your chats, drafts and bookmarks. It changes nothing about your account or your posts."
      />
    </Screen>
  );
}

function Methods(): ReactNode {
  return (
    <Screen title="Sign in" description="Each browser gets a key of its own for your account.">
      <Method href="/sign-in/approval" icon={MonitorSmartphone} title="Approve from another device">
        Link this one by a QR code. Your other devices stay signed in.
      </Method>
      <Method href="/sign-in/recovery" icon={KeyRound} title="Use your recovery code">
        This signs out all your other devices.
      </Method>
      <p className="text-center text-muted-foreground">
        New here?{" "}
        <Link href="/join" className="link">
          Create an account
        </Link>
      </p>
    </Screen>
  );
}

type MethodProps = { href: string; icon: LucideIcon; title: string; children: ReactNode };

function Method({ href, icon: Icon, title, children }: MethodProps): ReactNode {
  return (
    <Link href={href} className="flex items-center gap-4 rounded-2xl border p-4 hover:bg-muted">
      <Icon className="size-11 shrink-0 rounded-xl bg-accent p-2.5 text-primary" />
      <span className="grow">
        <span className="block font-bold">{title}</span>
        <span className="text-sm text-muted-foreground">{children}</span>
      </span>
      <ChevronRight className="size-5 shrink-0 text-muted-foreground" />
    </Link>
  );
}
