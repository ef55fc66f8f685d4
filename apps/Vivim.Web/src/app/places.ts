import {
  Bell,
  Bookmark,
  CircleUserRound,
  Globe,
  House,
  Landmark,
  type LucideIcon,
  MessageCircle,
  Search,
  Settings,
  UsersRound,
} from "lucide-react";
import { getViewer } from "../device/device.ts";

/** A view that the navigation leads to. */
export type Place = { href: string; icon: LucideIcon; label: string };

/** The places of a phone's bar, which has room for five. */
export function listTabs(): Place[] {
  const search = { href: "/search", icon: Search, label: "Search" };
  if (!getViewer()) return [{ href: "/", icon: Globe, label: "Public" }, search];
  return [
    { href: "/", icon: House, label: "Home" },
    { href: "/public", icon: Globe, label: "Public" },
    search,
    { href: "/notifications", icon: Bell, label: "Notifications" },
    { href: "/chat", icon: MessageCircle, label: "Chat" },
  ];
}

/** The places that a phone has in a menu. */
export function listOtherPlaces(): Place[] {
  const viewer = getViewer();
  const common = [
    { href: "/govern", icon: Landmark, label: "Govern" },
    { href: "/settings", icon: Settings, label: "Settings" },
  ];
  if (!viewer) return common;
  return [
    { href: "/friends", icon: UsersRound, label: "Friends" },
    { href: "/bookmarks", icon: Bookmark, label: "Bookmarks" },
    { href: `/profile/${viewer}`, icon: CircleUserRound, label: "Profile" },
    ...common,
  ];
}
