// Joining and signing in reload the page, and may outlast the tab. So the view to come back to is stored.
import { type ReactNode, useEffect, useState } from "react";
import { Redirect } from "wouter";

const ITEM = "return-path";

/** Notes the open view, unless it is itself a part of joining or signing in. */
export function rememberPlace(): void {
  if (/^\/(join|sign-in)(\/|$)/.test(location.pathname)) return;
  localStorage.setItem(ITEM, location.pathname + location.search + location.hash);
}

/** Leads to the noted view, once, and otherwise to the start page. */
export function ReturnToPlace(): ReactNode {
  const [path] = useState(() => localStorage.getItem(ITEM) ?? "/");
  useEffect(() => localStorage.removeItem(ITEM), []);
  return <Redirect to={path} replace />;
}
