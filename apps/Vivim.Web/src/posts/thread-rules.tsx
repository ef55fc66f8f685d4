import type { ReactNode } from "react";
import { RulesActivation, useRules } from "../app/RulesNotice.tsx";
import { Alert } from "../ui/alert.tsx";

const VERSION = 4;

/** A notice that says how to activate the control of threads, if the chain is known to lack it. */
export function useThreadRulesNotice(): ReactNode {
  const { data: status } = useRules(VERSION);
  if (!status || status.rulesVersion >= VERSION) return undefined;
  return (
    <Alert variant="warning">
      Limiting and hiding replies need rules-version {VERSION}. <RulesActivation status={status} />
    </Alert>
  );
}
