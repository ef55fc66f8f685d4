import { useEffect, useRef } from "react";
import { t } from "../../strings.ts";

let isFirstView = true;

/** Names a view. After the first view it takes the focus, so that a screen reader follows the change. */
export function Heading({ title }: { title: string }) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = t.title(title);
    if (!isFirstView) heading.current!.focus();
    isFirstView = false;
  }, [title]);
  return <h1 ref={heading} tabIndex={-1} className="text-2xl font-bold outline-none">{title}</h1>;
}
