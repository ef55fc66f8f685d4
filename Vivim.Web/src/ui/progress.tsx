import { Progress as Radix } from "radix-ui";

/** `share` runs from 0 to 1. */
export function Progress({ label, share }: { label: string; share: number }) {
  const percent = Math.round(100 * Math.min(1, Math.max(0, share || 0)));
  return (
    <Radix.Root aria-label={label} value={percent} className="h-2.5 w-full overflow-hidden rounded-full border border-input">
      <Radix.Indicator className="h-full bg-primary forced-colors:bg-[Highlight]" style={{ width: `${percent}%` }} />
    </Radix.Root>
  );
}
