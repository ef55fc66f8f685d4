// The present names of the people in a copy.
import { createClient } from "@connectrpc/connect";
import { People } from "@vivim/client/protos/people_pb.js";
import { anonymousTransport } from "../node/clients.ts";
import type { CopiedPerson } from "./copy.ts";
import { persist } from "./files.ts";

const PROFILES_PER_CALL = 100;

/** The user's own preferences must hide nobody, and a browser that is signed out still exports. */
export const publicPeople = createClient(People, anonymousTransport);

export class PersonNames {
  readonly #names = new Map<string, string>();

  /** Reads the names that it lacks. It skips what is no DID. */
  async load(persons: string[]): Promise<void> {
    const wanted = [...new Set(persons)].filter((one) => one.startsWith("did:vivim:") && !this.#names.has(one));
    for (let start = 0; start < wanted.length; start += PROFILES_PER_CALL) {
      const dids = wanted.slice(start, start + PROFILES_PER_CALL);
      const { profiles } = await persist(() => publicPeople.batchGetProfiles({ dids }));
      for (const { did, name } of profiles) this.#names.set(did, name);
    }
  }

  describe(did: string): CopiedPerson {
    return { did, name: this.#names.get(did) ?? "" };
  }

  /** A person's name, or their DID if they have none. */
  label(did: string): string {
    return this.describe(did).name || did;
  }
}
