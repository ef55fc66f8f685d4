import { useQuery } from "@tanstack/react-query";
import { File, X } from "lucide-react";
import { type ReactNode, useState } from "react";
import { isPicture } from "../pictures/formats.ts";
import { Picture } from "../pictures/Picture.tsx";
import { Button } from "../ui/button.tsx";
import { Textarea } from "../ui/textarea.tsx";
import { type DraftPicture, loadPicture } from "./drafts.ts";

type Props = { pictures: DraftPicture[]; onChange: (pictures: DraftPicture[]) => void };

/** The pictures of a draft, each with its alt text. */
export function DraftPictures({ pictures, onChange }: Props): ReactNode {
  return pictures.map((picture, index) => (
    <div key={picture.cid} className="flex items-start gap-2">
      <div className="flex size-20 shrink-0 items-center justify-center overflow-hidden rounded-xl border">
        <DraftThumbnail picture={picture} />
      </div>
      <Textarea
        aria-label={`Alt text for picture ${index + 1}`}
        placeholder="Alt text: describe it for people who cannot see it"
        className="min-h-20 sm:text-sm"
        value={picture.alt}
        onChange={({ target }) => onChange(pictures.with(index, { ...picture, alt: target.value }))}
      />
      <Button
        variant="ghost"
        size="icon"
        aria-label={`Remove picture ${index + 1}`}
        onClick={() => onChange(pictures.toSpliced(index, 1))}
      >
        <X />
      </Button>
    </div>
  ));
}

/** A draft's picture, filling its parent. */
export function DraftThumbnail({ picture }: { picture: DraftPicture }): ReactNode {
  const { data } = useQuery({
    queryKey: ["draft-picture", picture.storageKey ?? picture.cid],
    queryFn: () => loadPicture(picture),
    gcTime: 0,
  });
  const [unsupportedCid, setUnsupportedCid] = useState<string>();
  if (!isPicture(picture) || picture.cid === unsupportedCid) return <File />;
  return (
    data && (
      <Picture
        key={picture.cid}
        picture={{ ...data, alt: "Preview" }}
        onUnsupported={() => setUnsupportedCid(picture.cid)}
      />
    )
  );
}
