import { Circle, CircleCheck } from "lucide-react";
import type { ReactNode } from "react";
import { formatTime } from "../operate/format.ts";
import { cn } from "../ui/cn.ts";
import { Countdown } from "./Countdown.tsx";
import type { Step } from "./steps.ts";

/** A proposal's steps, of which the next has a countdown. */
export function Timeline({ steps }: { steps: Step[] }): ReactNode {
  const next = steps.find(({ isDone }) => !isDone);
  return (
    <ol>
      {steps.map((step) => (
        <StepRow key={step.label} step={step} isNext={step === next} isLast={step === steps.at(-1)} />
      ))}
    </ol>
  );
}

function StepRow({ step, isNext, isLast }: { step: Step; isNext: boolean; isLast: boolean }): ReactNode {
  const { label, isDone, timeMs, note } = step;
  const Icon = isDone ? CircleCheck : Circle;
  return (
    <li aria-current={isNext ? "step" : undefined} className="flex gap-3 text-sm">
      <div className={cn("flex flex-col items-center", isDone || isNext ? "text-primary" : "text-muted-foreground")}>
        <Icon className="size-5 shrink-0" />
        {!isLast && <div className={cn("grow border-s-2", isDone && "border-current")} />}
      </div>
      <div className={cn("min-w-0 grow", !isLast && "pb-3")}>
        <p className="flex flex-wrap justify-between gap-x-3">
          <span className="font-semibold">
            {label} {isNext && timeMs !== undefined && <Countdown timeMs={timeMs} />}
          </span>{" "}
          {timeMs !== undefined && <span className="text-muted-foreground tabular-nums">{formatTime(timeMs)}</span>}
        </p>
        {note && <p className="text-muted-foreground">{note}</p>}
      </div>
    </li>
  );
}
