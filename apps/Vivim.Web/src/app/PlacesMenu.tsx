import { Menu } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { Button } from "../ui/button.tsx";
import { DropdownMenu, DropdownMenuItem } from "../ui/dropdown-menu.tsx";
import { RESUME } from "./navigation.ts";
import { listOtherPlaces } from "./places.ts";

/** Leads to the places for which a phone's bar has no room. */
export function PlacesMenu(): ReactNode {
  // The scroll margins offset the page's scroll padding, which would move the page when the focus returns here.
  const trigger = (
    <Button variant="ghost" size="icon" aria-label="Menu" className="-me-2 -scroll-mt-16 scroll-mb-16 sm:hidden">
      <Menu />
    </Button>
  );
  return (
    <DropdownMenu trigger={trigger}>
      {listOtherPlaces().map(({ href, icon: Icon, label }) => (
        <DropdownMenuItem key={href} asChild className="py-3 text-base">
          <Link href={href} state={RESUME}>
            <Icon />
            {label}
          </Link>
        </DropdownMenuItem>
      ))}
    </DropdownMenu>
  );
}
