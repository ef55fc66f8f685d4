import { type ReactNode, useLayoutEffect, useMemo, useRef, useState } from "react";
import { Mention } from "../people/Name.tsx";
import { TagLink } from "../tags/TagLink.tsx";
import { cn } from "../ui/cn.ts";
import { type Segment, splitText } from "./segments.ts";

type Props = { text: string; language?: string; className?: string };

/** A stranger's text with its links, mentions and hashtags. A long one is folded, so that it cannot bury a feed. */
export function RichText({ text, language, className }: Props): ReactNode {
  const segments = useMemo(() => splitText(text), [text]);
  const paragraph = useRef<HTMLParagraphElement>(null);
  const [isLong, setLong] = useState(false);
  const [isExpanded, setExpanded] = useState(false);

  useLayoutEffect(() => {
    const element = paragraph.current;
    // Tall glyphs overflow by a few pixels even if no line is hidden.
    setLong(element !== null && element.scrollHeight > element.clientHeight + 8);
  }, [text]);

  if (!text) return null;
  return (
    <div>
      {/* Hiding the overflow keeps a pile of combining marks from covering other posts. */}
      <p
        ref={paragraph}
        dir="auto"
        lang={language || undefined}
        className={cn("overflow-hidden whitespace-pre-wrap", !isExpanded && "line-clamp-14", className)}
      >
        {segments.map(renderSegment)}
      </p>
      {isLong && (
        <button type="button" className="py-1 text-primary hover:underline" onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? "Show less" : "Show more"}
        </button>
      )}
    </div>
  );
}

function renderSegment(segment: Segment, index: number): ReactNode {
  switch (segment.kind) {
    case "text":
      return segment.text;
    case "mention":
      return <Mention key={index} did={segment.did} />;
    case "hashtag":
      return <TagLink key={index} sign={segment.text[0]} tag={segment.text.slice(1)} />;
    case "link":
      return (
        <a key={index} href={segment.href} dir="ltr" target="_blank" rel="noreferrer nofollow" className="link">
          {/* Apart, so that a right-to-left path cannot change places with the end of the host. */}
          <bdi dir="ltr">{segment.host}</bdi>
          {segment.path}
        </a>
      );
  }
}
