import { ChevronLeft, ChevronRight } from "lucide-react";
import { type KeyboardEvent, type ReactNode, useState } from "react";
import { neutralizeBidi } from "../text/plain.ts";
import { Button } from "../ui/button.tsx";
import { cn } from "../ui/cn.ts";
import { Dialog } from "../ui/dialog.tsx";
import { getLoadedSize, isLong } from "./size.ts";

type Props<T> = {
  pictures: T[];
  index: number;
  /** Gets undefined when the viewer closes. */
  onChange: (index: number | undefined) => void;
  renderPicture: (picture: T, className: string) => ReactNode;
  renderActions?: (picture: T) => ReactNode;
};

/** Shows the pictures of a post or a message on the whole screen. A tap zooms, and a long picture scrolls. */
export function Lightbox<T extends { alt: string }>(props: Props<T>): ReactNode {
  const { pictures, index, onChange, renderPicture, renderActions } = props;
  const [isZoomed, setZoomed] = useState(false);
  const [isScrolling, setScrolling] = useState(false);
  const picture = pictures[index];

  function move(step: number): void {
    setZoomed(false);
    onChange((index + step + pictures.length) % pictures.length);
  }

  function handleKeyDown({ key }: KeyboardEvent): void {
    if (isZoomed) return;
    if (key === "ArrowLeft") move(-1);
    if (key === "ArrowRight") move(1);
  }

  if (!picture) return null;
  return (
    <Dialog
      title={`Picture ${index + 1} of ${pictures.length}`}
      className="on-black fixed inset-0 max-w-none grid-rows-[auto_minmax(0,1fr)_auto] gap-3 rounded-none border-0 pb-3"
      onClose={() => onChange(undefined)}
      onKeyDown={handleKeyDown}
    >
      <div key={index} className="-mx-5 overflow-auto" onLoad={(event) => setScrolling(isLong(getLoadedSize(event)))}>
        <button
          type="button"
          aria-label="Zoom"
          aria-pressed={isZoomed}
          className={cn(
            "mx-auto block -outline-offset-2",
            isZoomed ? "min-h-full w-[200%] cursor-zoom-out" : "w-full cursor-zoom-in",
            !isZoomed && !isScrolling && "h-full",
            isScrolling && (isZoomed ? "max-w-5xl" : "max-w-lg"),
          )}
          onClick={() => setZoomed(!isZoomed)}
        >
          {renderPicture(
            picture,
            cn("w-full bg-transparent object-contain", isZoomed || isScrolling ? "h-auto" : "h-full"),
          )}
        </button>
      </div>
      <div className="flex items-start gap-2">
        <p dir="auto" className="line-clamp-6 grow self-center text-muted-foreground">
          {neutralizeBidi(picture.alt)}
        </p>
        {renderActions?.(picture)}
        {pictures.length > 1 && (
          <>
            <Button variant="secondary" size="icon" aria-label="Previous picture" onClick={() => move(-1)}>
              <ChevronLeft />
            </Button>
            <Button variant="secondary" size="icon" aria-label="Next picture" onClick={() => move(1)}>
              <ChevronRight />
            </Button>
          </>
        )}
      </div>
    </Dialog>
  );
}
