import { useQuery } from "@tanstack/react-query";
import { File, X } from "lucide-react";
import { type ReactNode, useState } from "react";
import { useBlobSource } from "../pictures/blob-source.ts";
import { getPlayer, isPicture, nameFile } from "../pictures/formats.ts";
import { Picture } from "../pictures/Picture.tsx";
import { Button } from "../ui/button.tsx";
import { Textarea } from "../ui/textarea.tsx";
import { deletePicture, type DraftPicture, loadPicture } from "./drafts.ts";

type Props = { pictures: DraftPicture[]; onChange: (pictures: DraftPicture[]) => void };

/** The pictures and videos of a draft, each with its alt text. */
export function DraftPictures({ pictures, onChange }: Props): ReactNode {
  function remove(picture: DraftPicture): void {
    onChange(pictures.filter((other) => other !== picture));
    deletePicture(picture).catch(console.warn);
  }

  return pictures.map((picture, index) => (
    <div key={picture.cid} className="flex flex-wrap items-start gap-2">
      <div className="flex size-20 shrink-0 items-center justify-center overflow-hidden rounded-xl border">
        <DraftThumbnail picture={picture} />
      </div>
      <Textarea
        aria-label={`Alt text for ${nameFile(picture)} ${index + 1}`}
        placeholder="Alt text: describe it for people who cannot see it"
        className="min-h-20 flex-1 sm:text-sm"
        value={picture.alt}
        onChange={({ target }) => onChange(pictures.with(index, { ...picture, alt: target.value }))}
      />
      <Button
        variant="ghost"
        size="icon"
        aria-label={`Remove ${nameFile(picture)} ${index + 1}`}
        onClick={() => remove(picture)}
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
  if (data?.file && getPlayer(picture.mediaType) === "video") return <VideoThumbnail file={data.file} />;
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

function VideoThumbnail({ file }: { file: Blob }): ReactNode {
  return <video ref={useBlobSource(file)} aria-label="Preview" muted playsInline className="size-full object-cover" />;
}
