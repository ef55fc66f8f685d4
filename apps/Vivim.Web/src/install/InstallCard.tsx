import type { ReactNode } from "react";
import { useStore } from "../device/store.ts";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { toastError } from "../ui/toast.tsx";
import { installOffer, isAppleMobile, isInstalled } from "./offer.ts";

/** Offers to install the app, or says how. */
export function InstallCard(): ReactNode {
  const install = useStore(installOffer);
  if (isInstalled()) return null;
  return (
    <Card>
      <CardTitle>Install the app</CardTitle>
      <CardDescription>It gets an icon and a window of its own, and opens your chats offline.</CardDescription>
      {install ? (
        <Button variant="outline" className="self-start" onClick={() => void install().catch(toastError)}>
          Install
        </Button>
      ) : (
        <p className="text-sm">
          {isAppleMobile()
            ? "Choose Share, and then Add to Home Screen. The installed app starts signed out, so link it as a new device. Your recovery code would sign this browser out."
            : "Choose Install or Add to Home screen in your browser's menu, if it has that."}
        </p>
      )}
    </Card>
  );
}
