import { QueryClientProvider } from "@tanstack/react-query";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { retry } from "@vivim/client/internal/node/retry.ts";
import { createRoot } from "react-dom/client";
import { App, preloadOnInput } from "./app/App.tsx";
import { loadChat } from "./app/chat-view.ts";
import { watchNavigation } from "./app/navigation.ts";
import { refreshAfter, startRefreshing } from "./app/refresh.ts";
import { CallSlot } from "./calls/slot.tsx";
import { device, getViewer, loadDevice, requireSession } from "./device/device.ts";
import { subscribe } from "./device/tabs.ts";
import { resumeLastChat } from "./install/launch.ts";
import { watchInstallOffer } from "./install/offer.ts";
import { keepAppCached } from "./install/updates.ts";
import { watchChain } from "./node/chain.ts";
import { endpoint } from "./node/clients.ts";
import { queryClient } from "./node/query-client.ts";
import { trackOutbox } from "./outbox/pending.ts";
import { startResending, startSender } from "./outbox/sender.ts";
import { recallNames } from "./people/appearance.ts";
import { learnContacts } from "./people/contacts.ts";
import { ErrorAlert } from "./ui/alert.tsx";
import { preloadMenus } from "./ui/dropdown-menu.tsx";
import { Screen } from "./ui/screen.tsx";
import { Toaster } from "./ui/toast.tsx";

const root = createRoot(document.getElementById("root")!);

function showError(title: string, description: string, error: unknown): void {
  root.render(
    <Screen title={title} description={description}>
      <ErrorAlert error={error} />
    </Screen>,
  );
}

/** Starts the messages, the replica and the pushes. Their code loads apart from the feed, which does not wait. */
function startBackground(): void {
  import("./messages/background.ts").then(({ watchMailbox }) => watchMailbox(), throwLoadError).catch(console.warn);
  import("./sync/background.ts").then(({ watchReplica }) => watchReplica(), throwLoadError).catch(console.warn);
  import("./web-push/background.ts").then(({ watchPushes }) => watchPushes(), throwLoadError).catch(console.warn);
}

async function start(): Promise<void> {
  watchInstallOffer();
  await loadDevice(endpoint, () =>
    retry(() => endpoint.fetchGenesis(), {
      onRetry: (error) => showError("Waiting for the node", "This page keeps trying.", error),
    }),
  );
  resumeLastChat();
  const chat = getViewer() && location.pathname.startsWith("/chat") ? loadChat().catch(console.warn) : undefined;
  // The outbox needs this part, which could not load once the node is down.
  if (device.genesis.work) device.prover.loadMining().catch(console.warn);
  subscribe("deviceChanged", () => location.reload());
  // Only the tab that has begun the session has it in memory.
  subscribe("sessionBegun", () => (device.session ? startSender() : location.reload()));
  await trackOutbox(refreshAfter);
  if (device.session) startSender();
  // A signed-in person can react and delete while the node is down, and that needs the menus.
  if (getViewer()) preloadMenus();
  if (getViewer()) startResending().catch(console.warn);
  if (getViewer()) startBackground();
  recallNames();
  if (getViewer()) retry(() => learnContacts(requireSession().did)).catch(console.warn);
  keepAppCached().catch(console.warn);
  startRefreshing();
  watchChain();
  watchNavigation();
  preloadOnInput();
  // From the worker's cache, the chat arrives sooner than a fallback would leave.
  if (navigator.serviceWorker?.controller) await chat;
  root.render(
    <QueryClientProvider client={queryClient}>
      <CallSlot />
      <App />
      <Toaster />
    </QueryClientProvider>,
  );
}

start().catch((error: unknown) =>
  showError("The app cannot start", "Check that the browser lets this site store data, then reload.", error),
);
