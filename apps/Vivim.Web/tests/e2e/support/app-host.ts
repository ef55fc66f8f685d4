// Runs in the browser: a host of MCP Apps, made of the official bridge. app-view.ts bundles it.
import { AppBridge, PostMessageTransport } from "@modelcontextprotocol/ext-apps/app-bridge";

/** Shows a UI resource in a sandboxed frame that follows its height. Returns once the view has initialized. */
export async function mount(html: string): Promise<AppBridge> {
  const frame = document.createElement("iframe");
  frame.title = "View";
  frame.sandbox.add("allow-scripts");
  frame.style.cssText = "width: 100%; height: 0; border: 0";
  document.body.replaceChildren(frame);

  const bridge = new AppBridge(null, { name: "test-host", version: "1" }, {}, { hostContext: { theme: "light" } });
  bridge.onsizechange = ({ height }) => {
    frame.style.height = `${height}px`;
  };
  const initialized = new Promise((resolve) => {
    bridge.oninitialized = resolve;
  });
  const view = frame.contentWindow as Window;
  await bridge.connect(new PostMessageTransport(view, view));
  frame.srcdoc = html;
  await initialized;
  return bridge;
}
