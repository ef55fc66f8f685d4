import { useEffect, useState } from "react";
import { listen } from "../../device/tabs.ts";
import { listOutbox } from "../../outbox/outbox.ts";
import { t } from "../../strings.ts";
import { useLoaded, useNews } from "./hooks.ts";
import { linkTo } from "./routes.ts";

/** Tells of the connection and the outbox. It floats, so that its coming and going moves no feed. */
export function Notices() {
  const [connection, setConnection] = useState("up");
  useEffect(() => listen("connection", setConnection), []);
  const entries = useLoaded(listOutbox, [useNews("outbox")]).value ?? [];
  const failed = entries.filter(({ entry }) => entry.failure !== undefined).length;

  const pill = "pointer-events-auto rounded-2xl border border-input bg-background px-4 py-2 text-sm shadow";
  return (
    <div role="status" className="pointer-events-none fixed start-2 end-20 bottom-16 z-10 grid justify-items-start gap-1 md:bottom-2">
      {connection === "down" && <p className={pill}>{t.notices.offline}</p>}
      {connection === "other-chain" && <p className={pill}><a href={linkTo("settings")}>{t.notices.otherChain}</a></p>}
      {entries.length > 0 && (
        <p className={pill}><a href={linkTo("outbox")}>{failed ? t.notices.failed(failed) : t.notices.waiting(entries.length)}</a></p>
      )}
    </div>
  );
}
