/**
 * As `fetch`. With Connect's `redirect: "error"`, Node.js loses the signal in a garbage collection, so that an abort no
 * longer ends the body. Its connection would stay open, and keep the process alive. A pipe follows the signal itself.
 */
export async function fetchAbortably(input: RequestInfo | URL, init?: RequestInit): Promise<Response> {
  const response = await fetch(input, init);
  const signal = init?.signal;
  if (!globalThis.process?.versions?.node || !response.body || !signal) return response;
  return new Response(response.body.pipeThrough(new TransformStream(), { signal }), response);
}
