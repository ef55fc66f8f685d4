import { UserRound } from "lucide-react";
import { type ReactNode, useState } from "react";
import { Link } from "wouter";
import { BlobImage } from "../pictures/BlobImage.tsx";
import { usePublicPicture } from "../pictures/public-picture.ts";
import { cn } from "../ui/cn.ts";
import { useNearViewport } from "../ui/hooks.ts";
import { useAppearance } from "./appearance.ts";
import { DELETED_NAME } from "./namesakes.ts";

type Props = { did: string; className?: string };

/** A hue that is always the same for a DID. */
export function getHue(did: string): number {
  return [...did].reduce((hue, character) => (hue * 31 + character.charCodeAt(0)) % 360, 0);
}

/** A person's picture, or else their initials. It is decoration: a name always stands beside it. */
export function Avatar({ did, className }: Props): ReactNode {
  const profile = useAppearance(did);
  const [brokenCid, setBrokenCid] = useState<string>();
  const cid = profile?.picture ?? "";
  const [ref, isNear] = useNearViewport();
  const { data, error } = usePublicPicture({ cid }, isNear && cid !== "");
  const classes = cn("size-11 shrink-0 rounded-full bg-muted object-cover", className);
  const hasPicture = cid !== "" && cid !== brokenCid && !error;
  if (hasPicture && data) return <BlobImage blob={data} alt="" className={classes} onError={() => setBrokenCid(cid)} />;
  if (hasPicture || !profile) return <span ref={ref} className={cn(classes, "block")} />;
  const initials =
    profile.name !== DELETED_NAME &&
    profile.name
      .match(/(?<!\S)[\p{L}\p{N}]/gu)
      ?.slice(0, 2)
      .join("");
  const hue = getHue(did);
  return (
    <span
      aria-hidden
      className={cn(classes, "@container flex items-center justify-center select-none")}
      style={{
        color: `oklch(0.32 0.08 ${hue})`,
        background: `linear-gradient(135deg, oklch(0.9 0.07 ${hue}), oklch(0.78 0.12 ${hue + 40}))`,
      }}
    >
      {initials ? (
        <span className="text-[38cqw] font-semibold uppercase">{initials}</span>
      ) : (
        <UserRound className="size-1/2" />
      )}
    </span>
  );
}

/** An avatar that leads to the profile. The keyboard skips it, since the name beside it is the same link. */
export function AvatarLink(props: Props): ReactNode {
  return (
    <Link href={`/profile/${props.did}`} aria-hidden tabIndex={-1} className="h-fit shrink-0">
      <Avatar {...props} />
    </Link>
  );
}
