import { LoadError } from "@vivim/client/internal/node/errors.ts";
import { retry } from "@vivim/client/internal/node/retry.ts";
import { CloudOff, TriangleAlert } from "lucide-react";
import { Component, type ReactNode, useEffect, useState } from "react";
import { chain } from "../node/clients.ts";
import { describeError } from "../node/errors.ts";
import { Button } from "../ui/button.tsx";
import { EmptyState } from "../ui/list.tsx";

type Props = { resetKey: string; children: ReactNode };
type State = { error?: unknown };

const RELOADED_ITEM = "reloadedMs";

/** A file that the node lacks must not keep the page reloading. */
const RELOAD_SPACING_MS = 15_000;

/** Contains a view that has crashed or failed to load, until `resetKey` changes. */
export class ErrorBoundary extends Component<Props, State> {
  override state: State = {};

  static getDerivedStateFromError(error: unknown): State {
    return { error };
  }

  override componentDidUpdate(previous: Props): void {
    if (this.state.error && previous.resetKey !== this.props.resetKey) this.setState({ error: undefined });
  }

  override render(): ReactNode {
    if (!this.state.error) return this.props.children;
    const reload = <Button onClick={() => location.reload()}>Reload</Button>;
    if (this.state.error instanceof LoadError) return <Unloaded action={reload} />;
    return (
      <EmptyState icon={TriangleAlert} title="This page could not be shown" action={reload}>
        {describeError(this.state.error)}
      </EmptyState>
    );
  }
}

/** Stands for a view whose code has not come, and reloads the page as soon as the node answers. */
function Unloaded({ action }: { action: ReactNode }): ReactNode {
  const [isMissing, setMissing] = useState(false);
  useEffect(() => {
    const stop = new AbortController();
    retry(() => chain.getStatus({}, stop), stop)
      .then(() => stop.signal.aborted || setMissing(!tryReload()))
      .catch(() => undefined);
    return () => stop.abort();
  }, []);
  return (
    <EmptyState icon={CloudOff} title="This page has not loaded" action={action}>
      {isMissing ? "The node may have been upgraded. Reload in a moment." : "It opens once the node can be reached."}
    </EmptyState>
  );
}

function tryReload(): boolean {
  if (Math.abs(Date.now() - Number(sessionStorage.getItem(RELOADED_ITEM))) < RELOAD_SPACING_MS) return false;
  sessionStorage.setItem(RELOADED_ITEM, `${Date.now()}`);
  location.reload();
  return true;
}
