import type { ReactNode } from "react";
import { Route, Switch } from "wouter";
import { Logo } from "../ui/logo.tsx";

/** Chooses the page for the address. */
export function App(): ReactNode {
  return (
    <Switch>
      <Route>
        <Logo />
      </Route>
    </Switch>
  );
}
