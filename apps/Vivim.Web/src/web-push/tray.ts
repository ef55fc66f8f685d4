// Shows and closes notifications, one operation at a time across the tabs and the service worker.
// Chromium forgets a notification if the list is read while it appears. It then can be neither opened nor closed.

/** The Web Lock under which notifications are shown and listed. */
export const TRAY_LOCK = "web-push-tray";

/** A frozen tab may hold the lock, and must not hold back a push. */
const LOCK_TIMEOUT_MS = 5_000;

/** Shows a notification. */
export function showNotification(
  registration: ServiceWorkerRegistration,
  title: string,
  options: NotificationOptions,
): Promise<void> {
  return runExclusively(() => registration.showNotification(title, options));
}

/** Closes the notifications that match, by default all. */
export function closeNotifications(
  registration: ServiceWorkerRegistration,
  matches: (notification: Notification) => boolean = () => true,
): Promise<void> {
  return runExclusively(async () => {
    for (const notification of await registration.getNotifications()) {
      if (matches(notification)) notification.close();
    }
  });
}

async function runExclusively(work: () => Promise<void>): Promise<void> {
  let hasStarted = false;
  try {
    await navigator.locks.request(TRAY_LOCK, { signal: AbortSignal.timeout(LOCK_TIMEOUT_MS) }, () => {
      hasStarted = true;
      return work();
    });
  } catch (error) {
    if (hasStarted) throw error;
    await work();
  }
}
