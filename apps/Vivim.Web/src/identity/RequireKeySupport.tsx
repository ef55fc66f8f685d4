import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { canKeepKeys } from "../device/device.ts";
import { Copyable } from "../ui/copyable.tsx";
import { Screen } from "../ui/screen.tsx";

/** Shows its children if this browser can keep a key here, and otherwise says what to do. */
export function RequireKeySupport({ children }: { children: ReactNode }): ReactNode {
  const support = useQuery({ queryKey: ["key-support"], queryFn: canKeepKeys, staleTime: "static" });
  if (support.isPending) return null;
  if (support.data) return children;

  const publicFeed = (
    <Link href="/public" className="link self-start">
      Read the public feed without a key
    </Link>
  );
  if (isSecureContext) {
    return (
      <Screen title="Update your browser" description="This browser cannot keep an Ed25519 key.">
        <p>Open this page in a current version of Chrome, Edge, Firefox or Safari.</p>
        {publicFeed}
      </Screen>
    );
  }
  return (
    <Screen
      title="This page needs a secure connection"
      description="Browsers keep keys only for pages that come by HTTPS or from localhost."
    >
      <p>
        Ask the node’s operator for its <strong>https://</strong> address.
      </p>
      <p>
        If the node is yours, open it as <strong>localhost</strong>. From another machine, start this tunnel and open{" "}
        <strong>http://localhost:8080</strong>.
      </p>
      <Copyable label="Tunnel" value={`ssh -N -L 8080:127.0.0.1:${location.port || 80} ${location.hostname}`} />
      {publicFeed}
    </Screen>
  );
}
