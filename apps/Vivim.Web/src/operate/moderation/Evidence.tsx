import { useQuery } from "@tanstack/react-query";
import { type PrivateReport, type ReviewedContent, TargetKind } from "@vivim/client/protos/moderation_pb.js";
import { ReportReason } from "@vivim/client/protos/transaction_pb.js";
import { createContext, type ReactNode, use, useState } from "react";
import { Statement } from "../../moderation/Statement.tsx";
import { describeError } from "../../node/errors.ts";
import { getFileUrl } from "../../node/files.ts";
import { BlobImage } from "../../pictures/BlobImage.tsx";
import { usePublicPicture } from "../../pictures/public-picture.ts";
import { formatDateTime } from "../../text/format.ts";
import { formatName, neutralizeBidi, shortDid } from "../../text/plain.ts";
import { Badge } from "../../ui/badge.tsx";
import { useNearViewport } from "../../ui/hooks.ts";
import { moderation } from "../clients.ts";
import { formatEnum } from "../format.ts";

const PICTURE_CLASSES = "max-h-72 max-w-full rounded-lg border";

/** What a page of the queue says about all its items. */
export const QueueFacts = createContext<{ names: Record<string, string>; withheldFiles: string[] }>({
  names: {},
  withheldFiles: [],
});

/** A person's name and short DID, which lead to the profile. */
export function PersonLink({ did }: { did: string }): ReactNode {
  const { names } = use(QueueFacts);
  return (
    <a href={`/profile/${did}`} target="_blank" className="link">
      <bdi>{formatName(names[did] ?? "")}</bdi> ({shortDid(did)})
    </a>
  );
}

/** A post, a profile or a file, with its text and pictures. */
export function ContentView({ content, lead }: { content: ReviewedContent; lead?: string }): ReactNode {
  const { withheldFiles } = use(QueueFacts);
  const { kind, author, timeMs } = content;
  return (
    <div className="space-y-2 rounded-xl bg-muted/60 p-3">
      <p className="first-letter:uppercase">
        {lead} {kind === TargetKind.FILE ? "a file" : `${kind === TargetKind.POST ? "a post" : "the profile"} of `}
        {author && <PersonLink did={author} />}
        {timeMs > 0 && `, ${formatDateTime(timeMs)}`}
      </p>
      <Statement text={content.text} />
      {content.missing && <p>No text: {neutralizeBidi(content.missing)}.</p>}
      {content.attachments.map(({ cid, alt }, index) => (
        <div key={`${index} ${cid}`} className="space-y-1">
          {withheldFiles.includes(cid) ? <WithheldPicture cid={cid} /> : <PublicFile cid={cid} />}
          <Statement text={alt} />
        </div>
      ))}
      {content.labels.map((label) => (
        <p key={label}>{neutralizeBidi(label)}</p>
      ))}
      <p className="text-xs break-all select-all">{content.target}</p>
    </div>
  );
}

/** A report, with the private messages that its reporter has disclosed. */
export function ReportView({ report }: { report: PrivateReport }): ReactNode {
  return (
    <div className="space-y-2">
      <p>
        <PersonLink did={report.reporter} /> reports <b>{formatEnum(ReportReason[report.reason])}</b>,{" "}
        {formatDateTime(report.createdMs)}
      </p>
      <Statement text={report.comment} />
      {report.snapshot && <ContentView lead="as it was reported:" content={report.snapshot} />}
      {report.messages.map((message, index) => (
        <div key={index} className="space-y-2 rounded-xl border p-3">
          <p>
            {message.isEdit ? "An edited" : "A"} private message of <PersonLink did={message.author} />,{" "}
            {formatDateTime(message.sentAtMs)}{" "}
            <Badge variant={message.isProven && !message.isByFormerKey ? "success" : "warning"}>
              {message.isProven ? "Author proven" : "Unproven"}
            </Badge>
          </p>
          {!message.isProven && <p className="text-muted-foreground">The reporter could have made this up.</p>}
          {message.isByFormerKey && <p>Its key has since been replaced or removed, perhaps after a theft.</p>}
          {message.isByAgent && <p>An AI has sent it with the author’s permission.</p>}
          <Statement text={message.text} />
          {message.pictures.map(({ cid }, number) => (
            <WithheldPicture key={number} cid={cid} />
          ))}
        </div>
      ))}
    </div>
  );
}

/** Tries every file as a picture, because the author may have lied about its type. */
function PublicFile({ cid }: { cid: string }): ReactNode {
  const [isPicture, setPicture] = useState(true);
  const [ref, isNear] = useNearViewport();
  const { data } = usePublicPicture({ cid }, isNear);
  return (
    <a ref={ref} href={getFileUrl(cid)} target="_blank" className="link inline-block">
      {isPicture && data ? (
        <BlobImage blob={data} alt="Attached picture" className={PICTURE_CLASSES} onError={() => setPicture(false)} />
      ) : (
        "Open the attached file"
      )}
    </a>
  );
}

function WithheldPicture({ cid }: { cid: string }): ReactNode {
  const [ref, isNear] = useNearViewport();
  const [isPicture, setPicture] = useState(true);
  const { data, error } = useQuery({
    queryKey: ["evidence", cid],
    async queryFn() {
      const file = await moderation.readEvidence({ cid });
      // An image tag detects the format. With a page's type, a blob that is opened in a tab would run as the app.
      return new Blob([new Uint8Array(file.data)], { type: "application/octet-stream" });
    },
    enabled: isNear,
    staleTime: "static",
    gcTime: 0,
  });
  if (!isPicture) return <p>An attached file is no picture that this browser can show.</p>;
  if (!data) return <p ref={ref}>{error ? describeError(error) : "Loading a picture…"}</p>;
  return <BlobImage blob={data} alt="Attached picture" className={PICTURE_CLASSES} onError={() => setPicture(false)} />;
}
