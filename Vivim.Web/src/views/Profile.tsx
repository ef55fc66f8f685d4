import { useState } from "react";
import { me } from "../device/device.ts";
import { FeedKind, PreferenceKind } from "../gen/vivim/v1/social_pb.js";
import { social } from "../node/clients.ts";
import { prove } from "../node/facts.ts";
import { keysOf, profileOf } from "../node/persons.ts";
import { enqueue } from "../outbox/outbox.ts";
import { isDid } from "../protocol/did.ts";
import { withoutControls } from "../protocol/document.ts";
import { parseAccount, stateKey } from "../protocol/records.ts";
import { t } from "../strings.ts";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Input, Textarea } from "../ui/field.tsx";
import { Copyable } from "./frame/Copyable.tsx";
import { useAction, useLoaded, useNews } from "./frame/hooks.ts";
import { Problem } from "./frame/Problem.tsx";
import { linkTo } from "./frame/routes.ts";
import { Feed } from "./posts/Feed.tsx";
import { excerpt, shortDid } from "./posts/plain.ts";
import { Words } from "./posts/Words.tsx";

/** Null if nobody has this DID. All of it comes from proofs. */
async function read(did: string) {
  if (!isDid(did)) return null;
  const [{ signingKey }, profile, account, edge] = await Promise.all([
    keysOf(did),
    profileOf(did),
    prove(stateKey.account(did)),
    prove(stateKey.edge(me().did, did)),
  ]);
  return signingKey ? { ...profile, ...parseAccount(account.value), isFollowed: edge.value !== null } : null;
}

export default function Profile({ did }: { did: string }) {
  const { value: person, error } = useLoaded(() => read(did), [did, useNews("sent")]);
  if (!person) return person === null ? <p>{t.welcome.unknownDid}</p> : error ? <Problem error={error} /> : <p>{t.loading}</p>;
  return (
    <>
      <h2 dir="auto" className="overflow-clip">{excerpt(person.name, 80) || t.profile.unnamed}</h2>
      <Copyable name={t.profile.did} value={did} />
      {person.about && <Words text={person.about} />}
      <p className="text-sm text-muted-foreground">{t.profile.counts(person.followers, person.following)}</p>
      <div className="flex flex-wrap gap-2">
        {did === me().did ? <Own name={person.name} about={person.about} /> : <Other did={did} isFollowed={person.isFollowed} />}
      </div>
      <Feed kind={FeedKind.PROFILE} subject={did} />
    </>
  );
}

function Own(present: { name: string; about: string }) {
  const [edited, setEdited] = useState<typeof present>();
  const { error, handle } = useAction();
  const { name, about } = edited ?? present;

  async function save(): Promise<void> {
    const text = withoutControls(`${name.trim()}\n${about}`.trimEnd());
    await enqueue(t.outbox.setProfile, { case: "setProfile", value: {} }, { text, attachments: [] });
    setEdited(undefined);
  }

  return (
    <>
      <Button variant="outline" onClick={() => setEdited(present)}>{t.profile.edit}</Button>
      <Button asChild variant="outline"><a href={linkTo("settings")}>{t.views.settings}</a></Button>
      <Dialog title={t.profile.edit} isOpen={edited !== undefined} onClose={() => setEdited(undefined)}>
        <form onSubmit={handle(save)} className="grid gap-3">
          <Input label={t.profile.name} maxLength={40} value={name} onChange={({ target }) => setEdited({ about, name: target.value })} />
          <Textarea
            label={t.profile.about}
            maxLength={2_000}
            value={about}
            onChange={({ target }) => setEdited({ name, about: target.value })}
          />
          <p className="text-sm">{t.compose.audience}</p>
          <Problem error={error} />
          <Button type="submit">{t.profile.save}</Button>
        </form>
      </Dialog>
    </>
  );
}

function Other({ did, isFollowed }: { did: string; isFollowed: boolean }) {
  const [wish, setWish] = useState<boolean>();
  const [changes, setChanges] = useState(0);
  const preferences = useLoaded(() => social.listPreferences({}), [changes]).value?.preferences;
  const { error, handle } = useAction();
  const follows = wish ?? isFollowed;
  const has = (kind: PreferenceKind) => preferences?.some((one) => one.kind === kind && one.name === did);

  async function toggleFollow(): Promise<void> {
    const action = follows ? "unfollow" : "follow";
    await enqueue(t.outbox[action](shortDid(did)), { case: action, value: { followee: did } });
    setWish(!follows);
  }

  const toggle = (kind: PreferenceKind) => handle(async () => {
    await social.setPreference({ kind, name: did, value: has(kind) ? "" : "on" });
    setChanges(changes + 1);
  });

  const { MUTE, BLOCK } = PreferenceKind;
  return (
    <>
      <Button variant={follows ? "outline" : "default"} onClick={handle(toggleFollow)}>
        {follows ? t.profile.unfollow : t.profile.follow}
      </Button>
      <Button variant="outline" onClick={toggle(MUTE)}>{has(MUTE) ? t.profile.unmute : t.profile.mute}</Button>
      <Button variant="outline" onClick={toggle(BLOCK)}>{has(BLOCK) ? t.profile.unblock : t.profile.block}</Button>
      <Problem error={error} />
    </>
  );
}
