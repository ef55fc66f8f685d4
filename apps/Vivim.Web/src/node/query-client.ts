import { QueryClient } from "@tanstack/react-query";
import { isRetryable } from "@vivim/client/internal/node/errors.ts";

const MAX_RETRIES = 2;

/** The tab's cache of answers. It ignores `navigator.onLine`, because a node on this machine needs no network. */
export const queryClient = new QueryClient({
  defaultOptions: {
    queries: {
      networkMode: "always",
      staleTime: 30_000,
      // Back restores the scroll position only if the list is still cached.
      gcTime: 30 * 60_000,
      refetchOnWindowFocus: false,
      retry: (failures, error) => failures < MAX_RETRIES && isRetryable(error),
    },
    mutations: { networkMode: "always" },
  },
});
