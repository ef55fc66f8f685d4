// Text from strangers. React writes it as text, so it cannot run. What remains is to keep it from deceiving.
import { useState } from "react";
import { DID, isDid } from "../../protocol/did.ts";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";
import { linkTo } from "../frame/routes.ts";
import { Name } from "./Name.tsx";
import { plain } from "./plain.ts";

/** A name costs two calls, and a post mentions at most this many persons. */
const MAX_LINKS = 16;

const LINK = new RegExp(`(${DID.source}|https?://[^\\s<>"]*[^\\s<>".,;:!?)])`);

/** The first 16 lines, or about 1,000 characters, so that no post buries a feed. It cuts no word, since half a link is another link. */
function startOf(text: string): string {
  const lines = text.split("\n", 16).join("\n");
  return lines.length > 1_000 ? lines.slice(0, 1_000).replace(/[!-~]{1,1000}$/, "") : lines;
}

/** Clipping keeps a pile of combining marks from covering other posts. */
export function Words({ text, language }: { text: string; language?: string }) {
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll ? text : startOf(text);
  const parts = plain(shown).split(LINK);
  return (
    <>
      <p dir="auto" lang={language || undefined} className="overflow-clip whitespace-pre-wrap">
        {parts.map((part, i) => (i % 2 === 0 || i > 2 * MAX_LINKS ? part : <Link key={i} target={part} />))}
      </p>
      {(showsAll || shown !== text) && (
        <Button variant="ghost" onClick={() => setShowsAll(!showsAll)}>{showsAll ? t.post.showLess : t.post.showAll}</Button>
      )}
    </>
  );
}

/** It shows the address as the browser will use it: a look-alike host in Punycode, and no user name that poses as a host. */
function Link({ target }: { target: string }) {
  if (isDid(target)) return <a href={linkTo("person", target)}><Name did={target} /></a>;
  const url = URL.parse(target);
  if (!url || url.username || url.password) return target;
  return <a href={url.href} dir="ltr" target="_blank" rel="noreferrer nofollow" title={t.post.leaves}>{url.href}</a>;
}
