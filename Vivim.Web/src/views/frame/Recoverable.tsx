import { Component, type ReactNode } from "react";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";

/** Shows a way on instead of a blank page. A view fails if its script does not load, as after an upgrade of the node. */
export class Recoverable extends Component<{ children: ReactNode }, { hasFailed: boolean }> {
  override state = { hasFailed: false };

  static getDerivedStateFromError = () => ({ hasFailed: true });

  override render() {
    if (!this.state.hasFailed) return this.props.children;
    return <p role="alert" className="p-4">{t.problem.view} <Button onClick={() => location.reload()}>{t.problem.reload}</Button></p>;
  }
}
