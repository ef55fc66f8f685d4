// What the browser tells of its network.

/** Only Chromium has it, and only on phones with a `type`. */
type Connection = EventTarget & { type?: string };

/** Reports a return to the network, and a change of its kind, as from Wi-Fi to mobile data. */
export function watchNetwork(onChange: () => void, signal: AbortSignal): void {
  addEventListener("online", onChange, { signal });
  const { connection } = navigator as { connection?: Connection };
  let type = connection?.type;

  // The event also fires for each new estimate of the speed.
  function compare(): void {
    if (connection?.type !== type && navigator.onLine) onChange();
    type = connection?.type;
  }

  connection?.addEventListener("change", compare, { signal });
}
