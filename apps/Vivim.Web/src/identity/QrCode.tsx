import encodeQR from "qr";
import { type ReactNode, useMemo } from "react";

/** The margin that ISO/IEC 18004 demands, in modules. */
const QUIET_ZONE = 4;

/** A QR code. It is black on white in dark mode too, since many scanners read nothing else. */
export function QrCode({ label, text }: { label: string; text: string }): ReactNode {
  // A screen has no stains, and less correction gives larger modules.
  const rows = useMemo(() => encodeQR(text, "raw", { ecc: "low", border: QUIET_ZONE }), [text]);
  const path = rows.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ""))).join("");
  return (
    <svg
      role="img"
      aria-label={label}
      viewBox={`0 0 ${rows.length} ${rows.length}`}
      shapeRendering="crispEdges"
      className="mx-auto aspect-square w-full max-w-64 rounded-xl border bg-white forced-color-adjust-none"
    >
      <path d={path} fill="black" />
    </svg>
  );
}
