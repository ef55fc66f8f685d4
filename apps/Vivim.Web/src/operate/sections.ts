import { OperatorRight } from "@vivim/client/protos/admissions_pb.js";
import { Bot, Cog, Flag, Gauge, HardDrive, ListTree, type LucideIcon, Siren, Wallet } from "lucide-react";
import type { ComponentType } from "react";
import { DecidedPanel } from "./moderation/DecidedPanel.tsx";
import { QueuePanel } from "./moderation/QueuePanel.tsx";
import { TakedownsPanel } from "./moderation/TakedownsPanel.tsx";
import { AgentsPanel } from "./panels/AgentsPanel.tsx";
import { BlocksPanel } from "./panels/BlocksPanel.tsx";
import { BudgetsPanel } from "./panels/BudgetsPanel.tsx";
import { CostsPanel } from "./panels/CostsPanel.tsx";
import { EmergencyStopPanel } from "./panels/EmergencyStopPanel.tsx";
import { EventsPanel } from "./panels/EventsPanel.tsx";
import { IncidentsPanel } from "./panels/IncidentsPanel.tsx";
import { MiningPanel } from "./panels/MiningPanel.tsx";
import { NodesPanel } from "./panels/NodesPanel.tsx";
import { OpenDecisionsPanel } from "./panels/OpenDecisionsPanel.tsx";
import { OpenIncidentsPanel } from "./panels/OpenIncidentsPanel.tsx";
import { PeersPanel } from "./panels/PeersPanel.tsx";
import { RecentDecisionsPanel } from "./panels/RecentDecisionsPanel.tsx";
import { StoragePanel } from "./panels/StoragePanel.tsx";
import { SummaryPanel } from "./panels/SummaryPanel.tsx";
import { TreePanel } from "./panels/TreePanel.tsx";
import { ValidatorsPanel } from "./panels/ValidatorsPanel.tsx";
import { WorkersPanel } from "./panels/WorkersPanel.tsx";

/** A page of the dashboard. Without a right of its own, it needs VIEW. */
export type Section = { path: string; title: string; icon: LucideIcon; panels: ComponentType[]; right?: OperatorRight };

/** The dashboard's pages. Only the open page's panels poll. */
const SECTIONS: Section[] = [
  {
    path: "/operate",
    title: "Overview",
    icon: Gauge,
    panels: [SummaryPanel, OpenIncidentsPanel, MiningPanel, BlocksPanel, NodesPanel, ValidatorsPanel, PeersPanel],
  },
  { path: "/operate/incidents", title: "Incidents", icon: Siren, panels: [IncidentsPanel] },
  { path: "/operate/workers", title: "Workers", icon: Cog, panels: [WorkersPanel] },
  { path: "/operate/storage", title: "Storage", icon: HardDrive, panels: [StoragePanel] },
  { path: "/operate/supervision", title: "Supervision", icon: ListTree, panels: [TreePanel, EventsPanel] },
  {
    path: "/operate/agents",
    title: "Agents",
    icon: Bot,
    panels: [EmergencyStopPanel, OpenDecisionsPanel, AgentsPanel, RecentDecisionsPanel],
  },
  { path: "/operate/ai", title: "AI spending", icon: Wallet, panels: [BudgetsPanel, CostsPanel] },
  {
    path: "/operate/moderation",
    title: "Moderation",
    icon: Flag,
    panels: [QueuePanel, DecidedPanel, TakedownsPanel],
    right: OperatorRight.MODERATE,
  },
];

/** The pages that a browser with these rights may open. */
export function listSections(rights: OperatorRight[]): Section[] {
  return SECTIONS.filter(({ right = OperatorRight.VIEW }) => rights.includes(right));
}
