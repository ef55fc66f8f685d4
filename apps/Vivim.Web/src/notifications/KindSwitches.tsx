import { PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { type ReactNode, useState } from "react";
import { setPreference, useHiddenPeople } from "../moderation/preferences.ts";
import { queryClient } from "../node/query-client.ts";
import { useAct } from "../ui/act.ts";
import { ErrorAlert } from "../ui/alert.tsx";

type Preference = PreferenceKind.NOTIFY | PreferenceKind.PUSH;

/** `kinds` has the label of each preference's name. */
type Props = { preference: Preference; legend: string; kinds: Record<string, string>; children?: ReactNode };

/** Turns kinds of notification on and off, for all of the user's devices. */
export function KindSwitches({ preference, legend, kinds, children }: Props): ReactNode {
  const { data, error } = useHiddenPeople();
  const off = preference === PreferenceKind.PUSH ? data?.unpushed : data?.silenced;
  return (
    <fieldset disabled={!data} className="grid grid-cols-1 text-sm disabled:[&_input]:invisible">
      <legend className="mb-1 font-semibold">{legend}</legend>
      {Object.entries(kinds).map(([name, label]) => (
        <Switch key={name} preference={preference} name={name} label={label} isOn={!off?.includes(name)} />
      ))}
      {children}
      <ErrorAlert error={error} className="mt-2" />
    </fieldset>
  );
}

type SwitchProps = { preference: Preference; name: string; label: string; isOn: boolean };

function Switch({ preference, name, label, isOn }: SwitchProps): ReactNode {
  // A mutation reports its variables only after the click, when React has already reset the box.
  const [unsaved, setUnsaved] = useState<boolean>();
  const change = useAct({
    // Changes within a scope are sent in order, so the last click wins.
    scope: { id: `preference ${preference} ${name}` },
    async mutationFn(isWanted: boolean) {
      await setPreference(preference, name, isWanted ? "" : "off");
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
          checked={unsaved ?? isOn}
          onChange={({ target }) => choose(target.checked)}
        />
        {label}
      </label>
      <ErrorAlert error={change.error} />
    </>
  );
}
