import { Bot, Cog, Gauge, ListTree, type LucideIcon, Wallet } from "lucide-react";
import type { ComponentType } from "react";
import { AgentsPanel } from "./panels/AgentsPanel.tsx";
import { BlocksPanel } from "./panels/BlocksPanel.tsx";
import { BudgetsPanel } from "./panels/BudgetsPanel.tsx";
import { CostsPanel } from "./panels/CostsPanel.tsx";
import { EmergencyStopPanel } from "./panels/EmergencyStopPanel.tsx";
import { EventsPanel } from "./panels/EventsPanel.tsx";
import { MiningPanel } from "./panels/MiningPanel.tsx";
import { NodesPanel } from "./panels/NodesPanel.tsx";
import { OpenDecisionsPanel } from "./panels/OpenDecisionsPanel.tsx";
import { PeersPanel } from "./panels/PeersPanel.tsx";
import { RecentDecisionsPanel } from "./panels/RecentDecisionsPanel.tsx";
import { SummaryPanel } from "./panels/SummaryPanel.tsx";
import { TreePanel } from "./panels/TreePanel.tsx";
import { ValidatorsPanel } from "./panels/ValidatorsPanel.tsx";
import { WorkersPanel } from "./panels/WorkersPanel.tsx";

type Section = { path: string; title: string; icon: LucideIcon; panels: ComponentType[] };

/** The dashboard's pages. Only the open page's panels poll. */
export const SECTIONS: Section[] = [
  {
    path: "/operate",
    title: "Overview",
    icon: Gauge,
    panels: [SummaryPanel, MiningPanel, BlocksPanel, NodesPanel, ValidatorsPanel, PeersPanel],
  },
  { path: "/operate/workers", title: "Workers", icon: Cog, panels: [WorkersPanel] },
  { path: "/operate/supervision", title: "Supervision", icon: ListTree, panels: [TreePanel, EventsPanel] },
  {
    path: "/operate/agents",
    title: "Agents",
    icon: Bot,
    panels: [EmergencyStopPanel, OpenDecisionsPanel, AgentsPanel, RecentDecisionsPanel],
  },
  { path: "/operate/ai", title: "AI spending", icon: Wallet, panels: [BudgetsPanel, CostsPanel] },
];
