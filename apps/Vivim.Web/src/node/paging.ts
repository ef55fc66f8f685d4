/** The options of an infinite query over a list with page tokens. */
export const PAGING = {
  initialPageParam: "",
  getNextPageParam: (page: { nextPageToken: string }): string | undefined => page.nextPageToken || undefined,
};
