// Votes as bars whose full length is the electorate. Text repeats everything that a bar shows.
import type { GovernanceProposal } from "@vivim/client/protos/governance_pb.js";
import { Check, Minus } from "lucide-react";
import type { ReactNode } from "react";
import { formatNumber } from "../operate/format.ts";
import { cn } from "../ui/cn.ts";
import { CHOICES } from "./choices.ts";
import { formatPpm } from "./format.ts";
import { computeTally, getShare } from "./tally.ts";

type Props = { proposal: GovernanceProposal };

/** `color` is a class for text. */
type Segment = { share: number; color: string };

const percentage = new Intl.NumberFormat("en", { style: "percent", maximumFractionDigits: 1 });

/** All choices in one bar, with the quorum marked. */
export function VoteSummary({ proposal }: Props): ReactNode {
  const { electorate, quorumPpm } = proposal;
  const segments = CHOICES.map(({ field, color }) => ({ share: getShare(proposal[field], electorate), color }));
  return (
    <div className="mt-1 grid gap-2">
      <Bar segments={segments} mark={computeTally(proposal).quorum.mark} />
      <p className="flex flex-wrap gap-x-3 text-xs text-muted-foreground tabular-nums">
        {CHOICES.map(({ field, label, color }) => (
          <span key={field} className={cn(proposal[field] > 0n && ["font-semibold", color])}>
            {label} {formatNumber(proposal[field])}{" "}
          </span>
        ))}
        <span className="ms-auto">
          of {formatNumber(electorate)}, quorum {formatPpm(quorumPpm)}
        </span>
      </p>
    </div>
  );
}

/** A bar for each choice and for the turnout, with the thresholds marked and explained. */
export function VoteBars({ proposal }: Props): ReactNode {
  const { electorate, quorumPpm, thresholdPpm, vetoPpm, needsSupermajority } = proposal;
  const { cast, quorum, majority, veto } = computeTally(proposal);
  const marks = { yes: majority.mark, no: 0, abstain: 0, veto: veto.mark };
  const rows = [
    ...CHOICES.map(({ field, label, color }) => ({ label, color, power: proposal[field], mark: marks[field] })),
    { label: "Turnout", color: "text-primary", power: cast, mark: quorum.mark },
  ];
  return (
    <>
      <ul aria-label="Tally" className="grid gap-2 text-sm tabular-nums">
        {rows.map(({ label, color, power, mark }) => (
          <li key={label} className="grid gap-1">
            <p className="flex gap-2">
              <span className="grow font-semibold">{label}</span>{" "}
              <span>
                {formatNumber(power)} of {formatNumber(electorate)}
              </span>{" "}
              <span className="w-12 text-end text-muted-foreground">
                {percentage.format(getShare(power, electorate))}
              </span>
            </p>
            <Bar segments={[{ share: getShare(power, electorate), color }]} mark={mark} />
          </li>
        ))}
      </ul>
      <p className="text-sm text-muted-foreground">The marks show what it takes to pass:</p>
      <ul aria-label="Conditions" className="-mt-2 grid gap-1 text-sm">
        <Condition isMet={quorum.isMet}>A turnout of at least {formatPpm(quorumPpm)}, the quorum.</Condition>
        <Condition isMet={majority.isMet}>
          Yes in more than {formatPpm(thresholdPpm)} of the votes that do not abstain
          {needsSupermajority && ", and from more than two thirds of the whole electorate"}.
        </Condition>
        <Condition isMet={!veto.isMet}>Vetoes in at most {formatPpm(vetoPpm)} of the votes.</Condition>
      </ul>
    </>
  );
}

function Condition({ isMet, children }: { isMet: boolean; children: ReactNode }): ReactNode {
  const Icon = isMet ? Check : Minus;
  return (
    <li className="flex gap-2">
      <Icon className={cn("mt-0.5 size-4 shrink-0", isMet ? "text-success" : "text-muted-foreground")} />
      <span className="sr-only">{isMet ? "Met: " : "Not met: "}</span>
      <span>{children}</span>
    </li>
  );
}

function Bar({ segments, mark }: { segments: Segment[]; mark: number }): ReactNode {
  return (
    <div aria-hidden className="relative">
      <div className="flex h-2 gap-0.5 overflow-hidden rounded-full bg-border">
        {segments
          .filter(({ share }) => share > 0)
          .map(({ share, color }) => (
            <div
              key={color}
              className={cn("bg-current motion-safe:transition-[width] forced-colors:bg-[Highlight]", color)}
              style={{ width: `${100 * share}%` }}
            />
          ))}
      </div>
      {mark > 0 && <div className="absolute -top-1 h-4 border-s-2 border-current" style={{ left: `${100 * mark}%` }} />}
    </div>
  );
}
