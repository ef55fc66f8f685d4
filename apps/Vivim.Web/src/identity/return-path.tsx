// Joining and signing in reload the page, and may outlast the tab. So the view to come back to is stored.
import { type ReactNode, useEffect, useState } from "react";
import { Redirect } from "wouter";

const ITEM = "return-path";

/** The tab's own note comes first, and outlasts the removal of a lost key. The other reaches a new tab. */
const getStorages = () => [sessionStorage, localStorage];

/** Notes the open view, unless it is itself a part of joining or signing in. */
export function rememberPlace(): void {
  if (/^\/(join|sign-in)(\/|$)/.test(location.pathname)) return;
  for (const storage of getStorages()) storage.setItem(ITEM, location.pathname + location.search + location.hash);
}

/** Leads to the noted view, once, and otherwise to the start page. */
export function ReturnToPlace(): ReactNode {
  const [path] = useState(
    () =>
      getStorages()
        .map((storage) => storage.getItem(ITEM))
        .find(Boolean) ?? "/",
  );
  useEffect(() => getStorages().forEach((storage) => storage.removeItem(ITEM)), []);
  return <Redirect to={path} replace />;
}
