const WINDOW_MS = 5;

/** Merges the requests of one render into calls of at most `maxSize`. Each caller gets its call's whole response. */
export function batchCalls<Request, Response>(
  maxSize: number,
  call: (requests: Request[]) => Promise<Response>,
): (request: Request) => Promise<Response> {
  let open: { requests: Request[]; response: Promise<Response> } | undefined;

  async function callSoon(requests: Request[]): Promise<Response> {
    await new Promise((resolve) => setTimeout(resolve, WINDOW_MS));
    if (open?.requests === requests) open = undefined;
    return call(requests);
  }

  return (request) => {
    if (!open || open.requests.length === maxSize) {
      const requests: Request[] = [];
      open = { requests, response: callSoon(requests) };
    }
    open.requests.push(request);
    return open.response;
  };
}
