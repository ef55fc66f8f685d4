import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useEffect, useState } from "react";
import { Redirect } from "wouter";
import { captureInvitation } from "../node/residents.ts";
import { generateAccount } from "./account.ts";
import { NameStep } from "./NameStep.tsx";
import { PendingSession } from "./PendingSession.tsx";
import { RecoveryCodeStep } from "./RecoveryCodeStep.tsx";
import { RequireKeySupport } from "./RequireKeySupport.tsx";
import { AcceptInvitation, RequireWelcome } from "./Residence.tsx";
import { useSession } from "./session.ts";

/** /join: creates an account, or resumes a session that the chain has yet to confirm. */
export default function JoinPage(): ReactNode {
  const session = useSession();
  const [invitation, setInvitation] = useState(captureInvitation);
  useEffect(() => {
    // A link that is pasted over /join loads no new page.
    const capture = () => setInvitation(captureInvitation());
    addEventListener("hashchange", capture);
    return () => removeEventListener("hashchange", capture);
  }, []);

  if (session?.isConfirmed) return invitation ? <AcceptInvitation /> : <Redirect to="/" replace />;
  return (
    <RequireKeySupport>
      {session ? (
        <PendingSession />
      ) : (
        <RequireWelcome invitation={invitation}>
          <JoinSteps />
        </RequireWelcome>
      )}
    </RequireKeySupport>
  );
}

function JoinSteps(): ReactNode {
  const [name, setName] = useState("");
  const [step, setStep] = useState<"name" | "code">("name");
  const account = useMutation({ mutationFn: generateAccount, gcTime: 0, throwOnError: true });

  function showCode(chosenName: string): void {
    setName(chosenName);
    setStep("code");
    // Going back must not replace a code that the user has already saved.
    if (account.isIdle) account.mutate();
  }

  if (step === "code" && account.data) {
    return <RecoveryCodeStep account={account.data} name={name} onBack={() => setStep("name")} />;
  }
  return <NameStep initialName={name} onContinue={showCode} />;
}
