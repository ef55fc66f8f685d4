import { social } from "../../node/clients.ts";
import { orCopy } from "../../node/copies.ts";
import { readDocument } from "../../node/files.ts";
import { provePost } from "../../node/posts.ts";
import { t } from "../../strings.ts";
import { useLoaded } from "../frame/hooks.ts";
import { linkTo } from "../frame/routes.ts";
import { Name } from "./Name.tsx";
import { excerpt } from "./plain.ts";

/** Null if the person's mutes or labels would hide or cover the post. */
async function read(id: string): Promise<{ author: string; text: string } | null> {
  const [{ isShown, findings }, { record }] = await Promise.all([orCopy(`why ${id}`, () => social.explainPost({ id })), provePost(id)]);
  if (!record || record.isDeleted || !isShown || findings.some(({ reason }) => reason === "LABELED")) return null;
  return { author: record.author, text: (await readDocument(record.author, record.revision)).text };
}

/** The start of another post, from proofs. Its height is fixed, so its arrival moves nothing. */
export function Excerpt({ id }: { id: string }) {
  const { value: post, error } = useLoaded(() => read(id), [id]);
  const isHidden = post === null || error !== undefined;
  return (
    <a href={linkTo(isHidden ? "why" : "post", id)} className="block h-22 overflow-clip rounded-lg border px-3 py-2 text-sm hover:bg-muted">
      {post ? <><Name did={post.author} /><span dir="auto" className="line-clamp-2">{excerpt(post.text, 300)}</span></>
        : isHidden ? t.post.notShown : t.loading}
    </a>
  );
}
