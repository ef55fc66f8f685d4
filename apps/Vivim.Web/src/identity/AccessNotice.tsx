import { lazy, type ReactNode, Suspense, useState } from "react";
import { Link, useRoute } from "wouter";
import { isOfferOpen } from "../moving/offer.ts";
import { Alert } from "../ui/alert.tsx";
import { useAccess } from "./access.ts";
import { rememberPlace } from "./return-path.tsx";

// An offer that fails to load must not take the app down.
const MoveOffer = lazy(() => import("../moving/MoveOffer.tsx").catch(() => ({ default: (): ReactNode => null })));

/** Tells a signed-in user when this browser's key no longer signs for the account, or when the account lies elsewhere. */
export function AccessNotice(): ReactNode {
  const access = useAccess();
  const [mayHaveMoved] = useState(isOfferOpen);
  const [isHome] = useRoute("/");
  if (mayHaveMoved && isHome && access.data?.role === "signing-key")
    return (
      <Suspense>
        <MoveOffer />
      </Suspense>
    );
  if (access.data?.role !== "none") return null;
  return (
    <Alert variant="warning" className="m-3">
      This browser has lost access to your account.{" "}
      <Link href="/sign-in" className="link font-semibold" onClick={rememberPlace}>
        Sign in again
      </Link>
    </Alert>
  );
}
