// Makes the browser's subscription, and hands it to the node. The tabs and the service worker both do.
import type { Client } from "@connectrpc/connect";
import type { WebPush } from "../gen/vivim/v1/web_push_pb.js";
import { equal } from "../protocol/encoding.ts";

type Service = Client<typeof WebPush>;

/** Subscribes unless the browser has, and replaces a subscription that is for another key or that has ended. */
export function subscribeToPushes({ pushManager }: ServiceWorkerRegistration, service: Service): Promise<void> {
  return navigator.locks.request("web-push", async () => {
    const { publicKey } = await service.getPushKey({});
    if (publicKey.length === 0) throw new Error("Your operator sends no notifications.");
    const present = await pushManager.getSubscription();
    if (present && equal(toBytes(present.options.applicationServerKey), publicKey) && (await store(present, service))) {
      return;
    }
    await present?.unsubscribe();
    const made = await pushManager
      .subscribe({ userVisibleOnly: true, applicationServerKey: publicKey.slice() })
      .catch((cause: unknown) => {
        throw new Error("This browser cannot reach its push service, or has that turned off.", { cause });
      });
    if (!(await store(made, service))) throw new Error("This browser's push service has ended the subscription.");
  });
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
