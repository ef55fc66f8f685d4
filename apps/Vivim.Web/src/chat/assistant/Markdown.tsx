import { MarkdownTextPrimitive } from "@assistant-ui/react-markdown";
import type { ComponentProps, ReactNode } from "react";
import remarkGfm from "remark-gfm";
import { formatHost } from "../../text/hosts.ts";
import { neutralizeBidi } from "../../text/plain.ts";

const PLUGINS = [remarkGfm];

/** A model may repeat a stranger's words, so a link shows where it leads, and no picture is fetched. */
const COMPONENTS = {
  a({ href = "", children }: ComponentProps<"a">): ReactNode {
    const url = URL.parse(href);
    if (url?.protocol !== "https:" && url?.protocol !== "http:") return children;
    return (
      <a href={url.href} title={url.href} target="_blank" rel="noreferrer nofollow" className="link">
        {children}{" "}
        {children !== href && (
          <bdi dir="ltr" className="text-xs">
            ({formatHost(url)})
          </bdi>
        )}
      </a>
    );
  },
  img: ({ alt }: ComponentProps<"img">): ReactNode => `[picture${alt ? `: ${alt}` : ""}]`,
  input: ({ checked }: ComponentProps<"input">): ReactNode => (checked ? "☑" : "☐"),
};

/** A text part of an answer. HTML in it stays text. */
export function Markdown(): ReactNode {
  return (
    <MarkdownTextPrimitive
      smooth={false}
      preprocess={neutralizeBidi}
      remarkPlugins={PLUGINS}
      components={COMPONENTS}
      containerProps={{ dir: "auto" }}
      className="markdown"
    />
  );
}
