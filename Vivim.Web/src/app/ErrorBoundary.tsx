import { TriangleAlert } from "lucide-react";
import { Component, type ReactNode } from "react";
import { describeError } from "../node/errors.ts";
import { Button } from "../ui/button.tsx";
import { EmptyState } from "../ui/list.tsx";

type Props = { resetKey: string; children: ReactNode };
type State = { error?: unknown };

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
    return (
      <EmptyState icon={TriangleAlert} title="This page could not be shown" action={reload}>
        {describeError(this.state.error)}
      </EmptyState>
    );
  }
}
