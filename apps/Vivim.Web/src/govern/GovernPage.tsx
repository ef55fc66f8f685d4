import type { GetGovernanceResponse } from "@vivim/client/protos/governance_pb.js";
import type { ReactNode } from "react";
import { NotFoundPage } from "../app/NotFoundPage.tsx";
import { Page } from "../app/Page.tsx";
import { Alert } from "../ui/alert.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { QueryFallback } from "../ui/list.tsx";
import { Tabs } from "../ui/tabs.tsx";
import { Parameters } from "./Parameters.tsx";
import { ProposalList } from "./ProposalList.tsx";
import { ProposalPage } from "./ProposalPage.tsx";
import { Schedule } from "./Schedule.tsx";
import { StakeOverview } from "./StakeOverview.tsx";
import { Treasury } from "./Treasury.tsx";
import { capitalize } from "./format.ts";
import { useLiveRefresh, useOverview } from "./queries.ts";

const TABS = {
  proposals: { href: "/govern", label: "Proposals" },
  stake: { href: "/govern/stake", label: "Stake" },
  parameters: { href: "/govern/parameters", label: "Parameters" },
};

type Tab = keyof typeof TABS;

/** 19 digits always fit into a u64. */
const PROPOSAL_ID = /^[1-9]\d{0,18}$/;

/** Everything below `/govern`. `segment` is a proposal's number, or the name of a tab. */
export default function GovernPage({ segment }: { segment?: string }): ReactNode {
  useLiveRefresh();
  if (segment === undefined) return <OverviewPage tab="proposals" />;
  if (segment === "stake" || segment === "parameters") return <OverviewPage tab={segment} />;
  return PROPOSAL_ID.test(segment) ? <ProposalPage key={segment} id={BigInt(segment)} /> : <NotFoundPage />;
}

function OverviewPage({ tab }: { tab: Tab }): ReactNode {
  const query = useOverview();
  return (
    <Page title="Govern">
      {query.data ? <Overview overview={query.data} tab={tab} /> : <QueryFallback query={query} />}
    </Page>
  );
}

function Overview({ overview, tab }: { overview: GetGovernanceResponse; tab: Tab }): ReactNode {
  if (!overview.hasTokens) {
    return (
      <>
        <ActivationNotice hint={overview.activationHint} />
        <Parameters overview={overview} />
      </>
    );
  }
  return (
    <>
      <div className="grid grid-cols-1 gap-3 p-4">
        <Treasury overview={overview} />
        <Schedule overview={overview} />
      </div>
      <Tabs label="Govern" tabs={Object.values(TABS)} current={TABS[tab].href} />
      {tab === "proposals" && <ProposalList deposit={overview.nextDeposit} />}
      {tab === "stake" && <StakeOverview overview={overview} />}
      {tab === "parameters" && <Parameters overview={overview} />}
    </>
  );
}

/** The node's hint ends with a command, which is set apart for copying. */
function ActivationNotice({ hint }: { hint: string }): ReactNode {
  const [sentence = "", command] = hint.split(/ (?=vivim )/, 2);
  return (
    <div className="grid grid-cols-1 gap-3 border-b p-4">
      <Alert variant="warning">{capitalize(sentence)}</Alert>
      {command && <Copyable label="Command for each validator" value={command} />}
    </div>
  );
}
