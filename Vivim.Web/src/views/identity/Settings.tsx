import { type ReactNode, useState } from "react";
import { type Preference, PreferenceKind } from "../../gen/vivim/v1/social_pb.js";
import { social } from "../../node/clients.ts";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";
import { useAction, useLoaded } from "../frame/hooks.ts";
import { Problem } from "../frame/Problem.tsx";
import { linkTo } from "../frame/routes.ts";
import { Name } from "../posts/Name.tsx";
import { Devices } from "./Devices.tsx";
import { PinnedChain } from "./PinnedChain.tsx";

/** Each name costs two calls. */
const PAGE_SIZE = 50;

export default function Settings() {
  return (
    <>
      <Section title={t.settings.storage}><Storage /></Section>
      <Section title={t.devices.title}><Devices /></Section>
      <Section title={t.settings.silenced}><Silenced /></Section>
      <Section title={t.settings.chain}><PinnedChain /></Section>
      <p className="flex gap-4 text-sm"><a href="/status">{t.settings.status}</a><a href="/licenses.txt">{t.settings.licenses}</a></p>
    </>
  );
}

const Section = ({ title, children }: { title: string; children: ReactNode }) => (
  <section className="grid grid-cols-1 gap-3 border-b pb-6"><h2>{title}</h2>{children}</section>
);

function Storage() {
  const [asked, setAsked] = useState(0);
  const isKept = useLoaded(() => (asked ? navigator.storage.persist() : navigator.storage.persisted()), [asked]).value;
  return (
    <>
      <p role="status">{isKept === undefined ? t.loading : isKept ? t.settings.kept : t.settings.notKept}</p>
      {isKept === false && <Button variant="outline" onClick={() => setAsked(asked + 1)}>{t.settings.askAgain}</Button>}
    </>
  );
}

function Silenced() {
  const [changes, setChanges] = useState(0);
  const [count, setCount] = useState(PAGE_SIZE);
  const list = useLoaded(() => social.listPreferences({}), [changes]);
  const { error, handle } = useAction();
  const silenced = list.value?.preferences.filter(({ kind }) => kind === PreferenceKind.MUTE || kind === PreferenceKind.BLOCK) ?? [];
  const lift = ({ kind, name }: Preference) => handle(() => social.setPreference({ kind, name }).then(() => setChanges(changes + 1)));
  return (
    <>
      <p>{t.settings.silencedAdvice}</p>
      {silenced.slice(0, count).map((one) => (
        <p key={`${one.kind} ${one.name}`} className="flex items-center justify-between gap-2">
          <a href={linkTo("person", one.name)} className="min-w-0"><Name did={one.name} /></a>
          <Button variant="outline" onClick={lift(one)}>{one.kind === PreferenceKind.MUTE ? t.profile.unmute : t.profile.unblock}</Button>
        </p>
      ))}
      {silenced.length > count && <Button variant="outline" onClick={() => setCount(count + PAGE_SIZE)}>{t.feed.showMore}</Button>}
      <Problem error={error ?? list.error} />
    </>
  );
}
