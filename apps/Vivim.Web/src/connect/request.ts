// An AI client's authorization request, which is this page's query: docs/spec/oauth.md#consent.
import { ensure } from "@vivim/client/internal/protocol/encoding.ts";

/** Who asks. The name is only the client's claim. `documentHost` is empty unless it has a metadata document. */
export type Applicant = { name: string; redirectHost: string; documentHost: string };

const MAX_NAME_LENGTH = 28;

/** Has the node check the request. */
export async function describeRequest(query: string): Promise<Applicant> {
  const {
    name = "",
    redirect_host: redirectHost = "",
    document_host: documentHost = "",
  } = await post("describe", query);
  return { name, redirectHost, documentHost };
}

/** Gives the client the grant of this token. Returns the address that carries the code to it. */
export async function approveRequest(query: string, token: string): Promise<URL> {
  return readLocation(await post("approve", query, { authorization: `Bearer ${token}` }));
}

/** Returns the address that tells the client of a denial. */
export async function denyRequest(query: string): Promise<URL> {
  return readLocation(await post("deny", query));
}

/** Whether the code goes to a program on the person's own machine. */
export function isLocal({ redirectHost }: Applicant): boolean {
  return ["localhost", "127.0.0.1", "[::1]"].includes(redirectHost);
}

/** Derives a grant's name from the client's, with a number if it is taken. */
export function suggestName({ name }: Applicant, taken: string[]): string {
  const words = name.toLowerCase().match(/[a-z\d]+/g) ?? ["client"];
  const stem = words.join("-").slice(0, MAX_NAME_LENGTH);
  let suggestion = stem;
  for (let number = 2; taken.includes(suggestion); number++) suggestion = `${stem}-${number}`;
  return suggestion;
}

async function post(step: string, query: string, headers: HeadersInit = {}): Promise<Partial<Record<string, string>>> {
  const response = await fetch(`/oauth/${step}`, { method: "POST", headers, body: new URLSearchParams(query) }).catch(
    (cause: unknown) => Promise.reject(new Error("The node cannot be reached.", { cause })),
  );
  // A proxy's error is no JSON.
  const answer = (await response.json().catch(() => ({}))) as Partial<Record<string, string>>;
  if (!response.ok) throw new Error(`The node refused: ${answer.error_description ?? `status ${response.status}`}`);
  return answer;
}

function readLocation({ location = "" }: Partial<Record<string, string>>): URL {
  ensure(/^https?:\/\//i.test(location), "it names no address to return to");
  return new URL(location);
}
