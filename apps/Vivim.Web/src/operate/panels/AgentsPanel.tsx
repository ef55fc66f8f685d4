import { type Agent, AutonomyLevel, ModelFailureKind } from "@vivim/client/protos/agents_pb.js";
import type { ReactNode } from "react";
import { neutralizeBidi } from "../../text/plain.ts";
import { Badge } from "../../ui/badge.tsx";
import { Panel } from "../Panel.tsx";
import { formatEnum, formatTime } from "../format.ts";
import { useAgents } from "../queries.ts";

/** Each agent with its state and its last report. */
export function AgentsPanel(): ReactNode {
  return (
    <Panel title="Agents" description="What each agent saw in its last cycle." query={useAgents()}>
      {({ agents, stop }) => (
        <ul className="space-y-3">
          {agents.map((agent) => (
            <AgentItem key={agent.name} agent={agent} isPaused={stop?.stopped ?? false} />
          ))}
        </ul>
      )}
    </Panel>
  );
}

function AgentItem({ agent, isPaused }: { agent: Agent; isPaused: boolean }): ReactNode {
  const { name, running, lastCycle, modelFailure } = agent;
  return (
    <li aria-label={name} className="space-y-1 rounded-xl border p-3 text-sm">
      <div className="flex flex-wrap items-center justify-between gap-2">
        <p className="font-semibold">{name}</p>
        {running && <Badge variant={isPaused ? "warning" : "success"}>{isPaused ? "paused" : "running"}</Badge>}
        {!running && <Badge variant="secondary">stopped</Badge>}
      </div>
      <p className="text-xs text-muted-foreground">
        {formatEnum(AutonomyLevel[agent.level])} · decides by {agent.decidesBy}
        {lastCycle && ` · reported ${formatTime(lastCycle.atMs)} on ${lastCycle.node}`}
      </p>
      {running && modelFailure && (
        <p className="text-destructive">
          {modelFailure.kind === ModelFailureKind.BUDGET_SPENT ? "A budget is spent" : "Its model fails"}:{" "}
          {neutralizeBidi(modelFailure.cause)}
        </p>
      )}
      {lastCycle?.report.map((line, index) => (
        <p key={index}>{neutralizeBidi(line)}</p>
      ))}
      {!running && <code className="text-xs select-all">vivim agents start {name}</code>}
    </li>
  );
}
