import { social } from "../../node/clients.ts";
import { t } from "../../strings.ts";
import { useLoaded } from "../frame/hooks.ts";
import { Problem } from "../frame/Problem.tsx";
import { linkTo } from "../frame/routes.ts";
import { plain } from "./plain.ts";

/** The node's account of why the person does or does not see a post. */
export function Why({ id }: { id: string }) {
  const { value, error } = useLoaded(() => social.explainPost({ id }), [id]);
  if (!value) return <Problem error={error} />;
  return (
    <>
      <p>{value.isShown ? t.why.shown : t.why.hidden}</p>
      <ul className="list-disc ps-5 empty:hidden">{value.findings.map(({ detail }, i) => <li key={i} dir="auto">{plain(detail)}</li>)}</ul>
      <p>{value.isShown ? <a href={linkTo("post", id)}>{t.why.open}</a> : <a href={linkTo("settings")}>{t.why.settings}</a>}</p>
    </>
  );
}
