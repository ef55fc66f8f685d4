import { listTags } from "@vivim/client/internal/protocol/hashtags.ts";
import type { Content } from "@vivim/client/internal/transactions/entry.ts";
import type { ReactNode } from "react";
import { Mention } from "../people/Name.tsx";
import { Attachments } from "../pictures/Attachments.tsx";
import { TagLink } from "../tags/TagLink.tsx";
import { RichText } from "../text/RichText.tsx";
import { Fold } from "./Fold.tsx";
import { LinkCardView } from "./LinkCardView.tsx";

/** `labels` are those of which the node warns. */
type Props = { content: Content; labels?: string[]; textClassName?: string; children?: ReactNode };

/** What a public post says, followed by `children`. All of it stays behind a warning until the reader asks. */
export function PostContent({ content, labels, textClassName, children }: Props): ReactNode {
  const { text, language, warning = "", tags = [], mentions = [], card, attachments } = content;
  const written = listTags(text);
  const otherTags = tags.filter((tag) => !written.includes(tag));
  const otherMentions = mentions.filter((did) => !text.includes(did));
  return (
    <Fold warning={warning} labels={labels}>
      <div className="grid grid-cols-1 gap-2">
        <RichText text={text} language={language} className={textClassName} />
        <div className="flex flex-wrap gap-x-2 overflow-hidden text-sm empty:hidden">
          {otherMentions.map((did, index) => (
            <Mention key={index} did={did} />
          ))}
          {otherTags.map((tag, index) => (
            <TagLink key={index} tag={tag} />
          ))}
        </div>
        <Attachments attachments={attachments} />
        {card && <LinkCardView card={card} />}
        {children}
      </div>
    </Fold>
  );
}
