import type { Attachment } from "@vivim/client/internal/transactions/entry.ts";
import { type ReactNode, type SyntheticEvent, useState } from "react";
import { cn } from "../ui/cn.ts";
import { Picture } from "./Picture.tsx";
import { getLoadedSize, isLong, type Size } from "./size.ts";

type Props = { pictures: Attachment[]; onOpen: (index: number) => void; onUnsupported: (cid: string) => void };

const MAX_HEIGHT_REM = 30;

/** The true sizes by CID, since a post may state none or a wrong one. So a feed has the same layout on a return. */
const sizes = new Map<string, Size>();

/** A post's pictures. A single one takes its own shape, and several share a fixed frame. */
export function PictureGrid({ pictures, onOpen, onUnsupported }: Props): ReactNode {
  const single = pictures.length === 1 ? pictures[0] : undefined;
  const [, setLastLoaded] = useState<Size>();
  const ratio = single && getFrameRatio(findSize(single));

  function noteSize(cid: string, event: SyntheticEvent): void {
    const size = getLoadedSize(event);
    sizes.set(cid, size);
    setLastLoaded(size);
  }

  return (
    <div
      className={cn(
        "grid aspect-video auto-rows-fr gap-0.5 overflow-hidden rounded-xl border in-[blockquote]:max-w-56",
        !single && "grid-cols-2",
      )}
      style={ratio ? { aspectRatio: ratio, width: `min(100%, ${ratio * MAX_HEIGHT_REM}rem)` } : undefined}
    >
      {pictures.map((picture, index) => {
        const size = findSize(picture);
        const isCut = size && isLong(size);
        return (
          <button
            key={`${index} ${picture.cid}`}
            type="button"
            aria-haspopup="dialog"
            onClick={() => onOpen(index)}
            onLoad={(event) => noteSize(picture.cid, event)}
            className={cn(
              "relative overflow-hidden -outline-offset-2 focus-visible:p-1",
              pictures.length === 3 && "first:row-span-2",
            )}
          >
            <Picture
              picture={picture}
              className={cn(isCut ? "object-top" : size && (single || size.height > size.width) && "object-contain")}
              onUnsupported={() => onUnsupported(picture.cid)}
            />
            {isCut && (
              <span className="absolute end-2 bottom-2 rounded-full bg-black/75 px-2 py-0.5 text-xs text-white">
                Long picture
              </span>
            )}
          </button>
        );
      })}
    </div>
  );
}

function findSize({ cid, width, height }: Attachment): Size | undefined {
  return sizes.get(cid) ?? (width && height ? { width, height } : undefined);
}

/** Width by height. A long picture shows only its top, since the whole would be a thin strip. */
function getFrameRatio(size: Size | undefined): number | undefined {
  if (!size) return undefined;
  return isLong(size) ? 3 / 4 : Math.min(size.width / size.height, 4);
}
