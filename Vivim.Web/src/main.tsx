import type { ReactNode } from "react";
import { createRoot } from "react-dom/client";
import { canKeepKeys, loadDevice } from "./device/device.ts";
import { scriptUrl } from "./device/scripts.ts";
import { listen } from "./device/tabs.ts";
import { patiently } from "./node/errors.ts";
import { fetchGenesis, watchChain } from "./node/chain.ts";
import { runOutbox } from "./outbox/outbox.ts";
import { t } from "./strings.ts";
import { App } from "./views/App.tsx";
import { Alone } from "./views/frame/Alone.tsx";
import { Problem } from "./views/frame/Problem.tsx";

const root = createRoot(document.getElementById("root")!);
const show = (title: string, content: ReactNode) => root.render(<Alone title={title}>{content}</Alone>);

async function start(): Promise<void> {
  Object.assign(document.documentElement, { lang: t.language, dir: t.direction });
  if (!isSecureContext) return show(t.start.insecure, <p>{t.start.insecureAdvice}</p>);
  if (!(await canKeepKeys())) return show(t.start.tooOld, <p>{t.start.tooOldAdvice}</p>);
  const { session } = await loadDevice(() => patiently(fetchGenesis, (error) => show(t.start.waiting, <Problem error={error} />)));
  listen("device", () => location.reload());
  root.render(<App />);
  if (session) void Promise.all([runOutbox(), watchChain(session.did)]);
  // The worker fetches all files, which must not delay the first feed. Without it the page works, but does not open offline.
  setTimeout(() => navigator.serviceWorker?.register(scriptUrl("/offline.js")).catch(console.warn), 2_000);
}

start().catch((error) => show(t.start.failed, <Problem error={error} />));
