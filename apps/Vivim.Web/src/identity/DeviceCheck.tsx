import { deviceCheck } from "@vivim/client/internal/protocol/signing.ts";
import type { ReactNode } from "react";

/** The digits that both screens show while a device is linked. `children` say what to do with them. */
export function DeviceCheck(props: { did: string; publicKey: Uint8Array; children: ReactNode }): ReactNode {
  return (
    <div role="group" aria-label="Check" className="grid gap-1 rounded-xl bg-accent p-3 text-center">
      <code translate="no" className="mx-auto max-w-[18ch] text-xl font-semibold">
        {deviceCheck(props.did, props.publicKey)}
      </code>
      <p className="text-sm text-balance">{props.children}</p>
    </div>
  );
}
