// A stranger who takes a friend's name must stand out also in a browser that has never shown that friend.
import { graph, people } from "../node/clients.ts";
import { learnNames } from "./known-names.ts";

/** Of each list. It bounds the calls at each start. */
const MAX_PAGES = 10;

/** As many profiles as one call returns. */
const FOLLOWS_PER_PAGE = 100;

/** Learns the names of the user, of their friends, and of those whom they follow. */
export async function learnContacts(did: string): Promise<void> {
  await Promise.all([
    learnProfiles([did]),
    readPages(async (pageToken) => {
      const page = await people.listFriends({ did, pageToken });
      learnNames(page.profiles);
      return page;
    }),
    readPages(async (pageToken) => {
      const page = await graph.listFollowing({ did, pageToken, pageSize: FOLLOWS_PER_PAGE });
      await learnProfiles(page.following.map((followee) => followee.did));
      return page;
    }),
  ]);
}

async function learnProfiles(dids: string[]): Promise<void> {
  if (dids.length > 0) learnNames((await people.batchGetProfiles({ dids })).profiles);
}

async function readPages(read: (pageToken: string) => Promise<{ nextPageToken: string }>): Promise<void> {
  let pageToken = "";
  for (let count = 0; count < MAX_PAGES; count++) {
    pageToken = (await read(pageToken)).nextPageToken;
    if (!pageToken) return;
  }
}
