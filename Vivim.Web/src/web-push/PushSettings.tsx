import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { useStore } from "../device/store.ts";
import { PreferenceKind } from "../gen/vivim/v1/social_pb.js";
import { isAppleMobile, isInstalled } from "../install/offer.ts";
import { setPreference, useHiddenPeople } from "../moderation/preferences.ts";
import { queryClient } from "../node/query-client.ts";
import { Alert, ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { turnOff, turnOn } from "./control.ts";
import { pushStatus } from "./summary.ts";

const KINDS = {
  message: "Messages and invitations",
  call: "Calls",
  mention: "Mentions, replies and quotes",
  approval: "Requests of AI clients",
};

/** Turns this browser's notifications on or off, and chooses their kinds for all of the user's devices. */
export function PushSettings(): ReactNode {
  const status = useStore(pushStatus);
  const isOn = status?.state === "on";
  const change = useMutation({ mutationFn: (wanted: boolean) => (wanted ? turnOn() : turnOff()) });
  return (
    <Card aria-label="Notifications">
      <CardTitle>Notifications</CardTitle>
      <CardDescription>
        They come while the app is closed. One says who has written, and never what. Your browser's maker delivers it,
        and learns only its time and urgency.
      </CardDescription>
      {status?.state === "unsupported" && (
        <p className="text-sm">
          {isAppleMobile() && !isInstalled()
            ? "On this device, only the installed app gets notifications."
            : "This browser cannot get notifications, or not in a private window."}
        </p>
      )}
      {status?.state === "blocked" && (
        <p className="text-sm">This browser blocks notifications. Allow them in its settings for this site.</p>
      )}
      {status?.problem && <Alert variant="warning">You get no notifications here. {status.problem}</Alert>}
      {(isOn || status?.state === "off") && (
        <Button
          variant={isOn ? "outline" : "default"}
          className="self-start"
          disabled={change.isPending}
          onClick={() => change.mutate(!isOn)}
        >
          {isOn ? "Turn off in this browser" : "Turn on notifications"}
        </Button>
      )}
      <ErrorAlert error={change.error} />
      {isOn && <Kinds />}
    </Card>
  );
}

function Kinds(): ReactNode {
  const { data, error } = useHiddenPeople();
  return (
    <fieldset disabled={!data} className="grid grid-cols-1 text-sm">
      <legend className="mb-1 font-semibold">On all your devices</legend>
      {Object.entries(KINDS).map(([name, label]) => (
        <Kind key={name} name={name} label={label} isPushed={!data?.unpushed.includes(name)} />
      ))}
      <p className="mt-1 text-muted-foreground">To silence one chat, mute it in its menu.</p>
      <ErrorAlert error={error} className="mt-2" />
    </fieldset>
  );
}

type KindProps = { name: string; label: string; isPushed: boolean };

function Kind({ name, label, isPushed }: KindProps): ReactNode {
  // A mutation reports its variables only after the click, when React has already reset the box.
  const [unsaved, setUnsaved] = useState<boolean>();
  const change = useMutation({
    // Changes within a scope are sent in order, so the last click wins.
    scope: { id: `push-${name}` },
    async mutationFn(isWanted: boolean) {
      await setPreference(PreferenceKind.PUSH, name, isWanted ? "" : "off");
      await queryClient.refetchQueries({ queryKey: ["preferences"] });
    },
  });

  function choose(isWanted: boolean): void {
    setUnsaved(isWanted);
    change.mutate(isWanted, { onSettled: () => setUnsaved(undefined) });
  }

  return (
    <>
      <label className="flex cursor-pointer items-center gap-3 py-2">
        <input
          type="checkbox"
          className="size-4 shrink-0 accent-primary"
          checked={unsaved ?? isPushed}
          onChange={({ target }) => choose(target.checked)}
        />
        {label}
      </label>
      <ErrorAlert error={change.error} />
    </>
  );
}
