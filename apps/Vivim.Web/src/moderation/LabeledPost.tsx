import { useQuery } from "@tanstack/react-query";
import { MAX_DOCUMENT_BYTES, parseDocument } from "@vivim/client/internal/protocol/document.ts";
import { ensure } from "@vivim/client/internal/protocol/encoding.ts";
import { parsePost, stateKey } from "@vivim/client/internal/protocol/records.ts";
import type { ReactNode } from "react";
import { prove } from "../node/facts.ts";
import { download } from "../node/files.ts";
import { QuotedPost } from "../posts/QuotedPost.tsx";
import { concealPost } from "../posts/content-warning.ts";
import { usePost } from "../posts/queries.ts";
import { excerpt } from "../text/plain.ts";

const EXCERPT_LENGTH = 280;

/** A labeled post of the user. The feeds hide it from its author too, so its text then comes from its document. */
export function LabeledPost({ id }: { id: string }): ReactNode {
  const isHidden = usePost(id).data === null;
  const { data: text } = useQuery({ queryKey: ["post", id, "text"], queryFn: () => fetchText(id), enabled: isHidden });
  if (!isHidden || text === undefined) return <QuotedPost id={id} />;
  return (
    <div className="overflow-hidden rounded-xl border p-3">
      <p className="text-sm text-muted-foreground">This operator hides it:</p>
      <p dir="auto" className="wrap-anywhere">
        {excerpt(text, EXCERPT_LENGTH)}
      </p>
    </div>
  );
}

async function fetchText(id: string): Promise<string> {
  const { value } = await prove(stateKey.post(id));
  ensure(value, "the chain has no such post");
  const file = await download(parsePost(value).revision.document, MAX_DOCUMENT_BYTES);
  const { text, warning } = parseDocument(new Uint8Array(await file.arrayBuffer()), "post");
  return concealPost(text, warning);
}
