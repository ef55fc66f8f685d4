import { useQuery } from "@tanstack/react-query";
import { MAX_DOCUMENT_BYTES, parseDocument } from "@vivim/client/internal/protocol/document.ts";
import { parseProfile, stateKey } from "@vivim/client/internal/protocol/records.ts";
import { prove } from "../node/facts.ts";
import { download } from "../node/files.ts";

/** The language of a profile, which only its document has. Empty while that is out of reach. */
export function useProfileLanguage(did: string): string {
  const { data } = useQuery({
    queryKey: ["profile", did, "language"],
    queryFn: () => fetchLanguage(did),
    staleTime: 0,
  });
  return data ?? "";
}

async function fetchLanguage(did: string): Promise<string> {
  const { value } = await prove(stateKey.profile(did));
  if (!value) return "";
  const file = await download(parseProfile(value).document, MAX_DOCUMENT_BYTES);
  return parseDocument(new Uint8Array(await file.arrayBuffer()), "profile").language;
}
