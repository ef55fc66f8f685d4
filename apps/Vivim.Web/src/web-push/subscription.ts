// Makes the browser's subscription, and hands it to the node. The tabs and the service worker both do.
import type { Client } from "@connectrpc/connect";
import { equal } from "@vivim/client/internal/protocol/encoding.ts";
import type { WebPush } from "@vivim/client/protos/web_push_pb.js";
import { readShared, writeShared } from "./shared.ts";

type Service = Client<typeof WebPush>;

/** The Web Lock under which the subscription changes. */
export const PUSH_LOCK = "web-push";

/** Subscribes, and notes that the user wants notifications. */
export function startPushes({ pushManager }: ServiceWorkerRegistration, service: Service): Promise<void> {
  return navigator.locks.request(PUSH_LOCK, async () => {
    await subscribe(pushManager, service);
    await writeShared({ isOn: true });
  });
}

/** Makes sure that the node has a working subscription, if the user still wants notifications. */
export function renewPushes({ pushManager }: ServiceWorkerRegistration, service: Service): Promise<void> {
  return navigator.locks.request(PUSH_LOCK, async () => {
    if (await readShared("isOn")) await subscribe(pushManager, service);
  });
}

/** Keeps the browser's subscription, unless it is for another key or has ended. */
async function subscribe(manager: PushManager, service: Service): Promise<void> {
  const { publicKey } = await service.getPushKey({});
  if (publicKey.length === 0) throw new Error("Your operator sends no notifications.");
  const present = await manager.getSubscription();
  const hasKey = present && equal(toBytes(present.options.applicationServerKey), publicKey);
  if (hasKey && (await store(present, service))) return;
  await present?.unsubscribe();
  const made = await manager
    .subscribe({ userVisibleOnly: true, applicationServerKey: publicKey.slice() })
    .catch((cause: unknown) => {
      throw new Error("This browser cannot reach its push service, or has that turned off.", { cause });
    });
  if (!(await store(made, service))) throw new Error("This browser's push service has ended the subscription.");
}

/** Returns false if the push service has told the node that the subscription is gone. */
async function store(subscription: PushSubscription, service: Service): Promise<boolean> {
  const { isGone } = await service.setPushSubscription({
    endpoint: subscription.endpoint,
    p256dh: toBytes(subscription.getKey("p256dh")),
    auth: toBytes(subscription.getKey("auth")),
  });
  return !isGone;
}

function toBytes(buffer: ArrayBuffer | null): Uint8Array {
  return new Uint8Array(buffer ?? new ArrayBuffer(0));
}
