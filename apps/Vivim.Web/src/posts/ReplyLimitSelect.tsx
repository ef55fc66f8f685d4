import { ReplyLimit } from "@vivim/client/protos/transaction_pb.js";
import type { ReactNode } from "react";
import { Select } from "../ui/select.tsx";

type Props = { value: ReplyLimit; className?: string; onChange: (limit: ReplyLimit) => void };

/** Chooses who may reply in the user's thread. */
export function ReplyLimitSelect({ value, className, onChange }: Props): ReactNode {
  return (
    <Select
      aria-label="Who can reply"
      className={className}
      value={value}
      onChange={(event) => onChange(Number(event.target.value))}
    >
      <option value={ReplyLimit.NONE}>Replies: anybody</option>
      <option value={ReplyLimit.FOLLOWED}>Replies: followed or mentioned</option>
      <option value={ReplyLimit.MENTIONED}>Replies: only mentioned</option>
      <option value={ReplyLimit.NOBODY}>Replies: nobody</option>
    </Select>
  );
}
