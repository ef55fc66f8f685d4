import { QueryClientProvider } from "@tanstack/react-query";
import { createRoot } from "react-dom/client";
import { App } from "./app/App.tsx";
import { device, loadDevice } from "./device/device.ts";
import { subscribe } from "./device/tabs.ts";
import { fetchGenesis, watchChain } from "./node/chain.ts";
import { queryClient } from "./node/query-client.ts";
import { retry } from "./node/retry.ts";
import { trackOutbox } from "./outbox/pending.ts";
import { startSender } from "./outbox/sender.ts";
import { Toaster } from "./ui/toast.tsx";

const root = createRoot(document.getElementById("root")!);

async function start(): Promise<void> {
  await loadDevice(() => retry(fetchGenesis));
  subscribe("deviceChanged", () => location.reload());
  subscribe("sessionBegun", () => (device.session ? startSender() : location.reload()));
  await trackOutbox(() => queryClient.invalidateQueries());
  if (device.session) startSender();
  watchChain();
  root.render(
    <QueryClientProvider client={queryClient}>
      <App />
      <Toaster />
    </QueryClientProvider>,
  );
}

void start();
