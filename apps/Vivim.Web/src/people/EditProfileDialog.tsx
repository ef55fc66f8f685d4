import { MAX_TEXT_BYTES } from "@vivim/client/internal/protocol/document.ts";
import { utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import { MAX_NAME_LENGTH } from "@vivim/client/internal/protocol/first-line.ts";
import type { PersonProfile } from "@vivim/client/protos/people_pb.js";
import { Camera, UserRound } from "lucide-react";
import { type ReactNode, type SubmitEvent, useState } from "react";
import { DraftThumbnail } from "../compose/DraftPictures.tsx";
import { NewerVersions } from "../compose/NewerVersions.tsx";
import { type DraftPicture, loadPicture, storePicture } from "../compose/drafts.ts";
import { type Part, textPart } from "../compose/rebase.ts";
import { picturesPart, useStoredRevision } from "../compose/useRevision.ts";
import { enqueue } from "../outbox/outbox.ts";
import { nameProfileRevision } from "../outbox/replaced.ts";
import { PictureInput } from "../pictures/PictureInput.tsx";
import { preparePicture } from "../pictures/prepare.ts";
import { pluralize } from "../text/format.ts";
import { cleanName, cleanText } from "../text/plain.ts";
import { useAct } from "../ui/act.ts";
import { ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Dialog, DialogFooter } from "../ui/dialog.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { Textarea } from "../ui/textarea.tsx";

type ProfileDraft = { name: string; about: string; pictures: DraftPicture[] };

const DRAFT_KEY = "profile";
const PICTURE_SIDE = 400;
const PARTS: Part<ProfileDraft>[] = [
  textPart("name", "name"),
  textPart("text about you", "about"),
  picturesPart("picture"),
];

/** Changes the user's name, description and picture. */
export function EditProfileDialog({ profile, onClose }: { profile: PersonProfile; onClose: () => void }): ReactNode {
  const present = {
    name: profile.name,
    about: profile.about,
    pictures: profile.picture ? [{ cid: profile.picture, mediaType: profile.pictureMediaType, alt: "" }] : [],
  };
  const { draft, update, discard, conflicts } = useStoredRevision<ProfileDraft>(DRAFT_KEY, present, PARTS);
  const [picture] = draft.pictures;
  const [isDiscarding, setDiscarding] = useState(false);
  const isChanged =
    draft.name !== profile.name || draft.about !== profile.about || (picture?.cid ?? "") !== profile.picture;
  const pick = useAct({
    mutationFn: async (file: File) => storePicture(DRAFT_KEY, await preparePicture(file, PICTURE_SIDE)),
    onSuccess: (stored) => update({ pictures: [stored] }),
    scope: { id: DRAFT_KEY },
  });
  const save = useAct({
    mutationFn: (saved: ProfileDraft) => saveProfile(saved, profile),
    onSuccess: finish,
  });

  function finish(): void {
    discard();
    onClose();
  }

  function handleSubmit(event: SubmitEvent): void {
    event.preventDefault();
    save.mutate(draft);
  }

  return (
    <Dialog title="Edit profile" description="Everybody can see your profile." onClose={onClose}>
      <form onSubmit={handleSubmit} className="grid grid-cols-1 gap-4">
        <div className="flex flex-wrap items-center gap-2">
          <div className="me-2 flex size-18 items-center justify-center overflow-hidden rounded-full bg-muted">
            {picture ? <DraftThumbnail picture={picture} /> : <UserRound className="size-8 text-muted-foreground" />}
          </div>
          <PictureInput size="sm" variant="secondary" onPick={([file]) => file && pick.mutate(file)}>
            <Camera />
            Choose picture
          </PictureInput>
          {picture && (
            <Button size="sm" variant="ghost" onClick={() => update({ pictures: [] })}>
              Remove
            </Button>
          )}
        </div>
        <ErrorAlert error={pick.error} />
        <Field label="Name">
          <Input value={draft.name} onChange={({ target }) => update({ name: target.value })} />
        </Field>
        <Field label="About you">
          <Textarea value={draft.about} onChange={({ target }) => update({ about: target.value })} />
        </Field>
        <NewerVersions conflicts={conflicts} />
        <ErrorAlert error={save.error} />
        <DialogFooter>
          <Button variant="secondary" onClick={isChanged ? () => setDiscarding(true) : finish}>
            Discard changes
          </Button>
          <Button type="submit" disabled={pick.isPending || save.isPending || conflicts.length > 0}>
            Save
          </Button>
        </DialogFooter>
      </form>
      {isDiscarding && (
        <ConfirmDialog
          title="Discard your changes?"
          description="What you have written or chosen here is lost. To keep it for later, just close the editor."
          confirmLabel="Discard"
          onConfirm={async () => finish()}
          onClose={() => setDiscarding(false)}
        />
      )}
    </Dialog>
  );
}

async function saveProfile(draft: ProfileDraft, replaced: PersonProfile): Promise<void> {
  const name = cleanName(draft.name);
  if (!name) throw new Error("Enter a name.");
  if ([...name].length > MAX_NAME_LENGTH) throw new Error(`A name can have at most ${MAX_NAME_LENGTH} characters.`);
  const text = cleanText(draft.about);
  const excess = utf8(text).length - MAX_TEXT_BYTES;
  if (excess > 0) throw new Error(`The text about you is ${pluralize(excess, "byte")} too long.`);
  const attachments = await Promise.all(draft.pictures.map(loadPicture));
  await enqueue(
    "Update your profile",
    { case: "setProfile", value: {} },
    { name, text, language: replaced.language, isAgent: replaced.isAgent, attachments },
    nameProfileRevision(replaced),
  );
}
