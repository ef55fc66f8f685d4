// Which names could be taken for one another. Anybody can take any name, so only these need an id beside them.
import { toLatinLook } from "../text/confusables.ts";
import { isBlank } from "../text/plain.ts";

/** Stands for the name of a deleted account. */
export const DELETED_NAME = "Deleted account";

/** What the app itself calls somebody. */
const RESERVED = ["Unnamed", "You", "Assistant", DELETED_NAME].map(getSkeleton);

/** A word with Latin letters, and with those of a script that has more look-alikes than any table lists. */
const MIXED_WORD =
  /^(?=.*\p{sc=Latn}).*[\p{sc=Cyrl}\p{sc=Grek}\p{sc=Armn}\p{sc=Cher}\p{sc=Copt}\p{sc=Lisu}\p{sc=Cans}]/u;

/** What passes for an id or a domain, as if the app had put it there. */
const FALSE_ID = /(?=[a-z]*\d)[a-z\d]{12}|[a-z\d-]{2}\.[a-z]{2}/;

/** What remains of a name at a glance: no case, accents, spaces or ornaments, and one letter for all that look alike. */
export function getSkeleton(name: string): string {
  const look = toLatinLook(isBlank(name) ? "Unnamed" : name);
  const letters = look.replace(/[^\p{L}\p{M}\p{N}|]/gu, "") || look;
  return letters.replace(/[i1|]/g, "l").replaceAll("0", "o").replaceAll("rn", "m").replaceAll("vv", "w");
}

/** People by what their names look like. */
export class Namesakes {
  readonly #skeletons = new Map<string, string>();
  readonly #bearers = new Map<string, Set<string>>();

  /** Notes a person's present name. Returns whether that changes anything. */
  add(did: string, name: string): boolean {
    const [before, skeleton] = [this.#skeletons.get(did), getSkeleton(name)];
    if (before === skeleton) return false;
    if (before !== undefined) this.#bearers.get(before)?.delete(did);
    this.#skeletons.set(did, skeleton);
    this.#bearers.set(skeleton, (this.#bearers.get(skeleton) ?? new Set<string>()).add(did));
    return true;
  }

  /** Whether a name alone does not say that this person is meant. */
  isAmbiguous(did: string, name: string): boolean {
    const skeleton = getSkeleton(name);
    const bearers = this.#bearers.get(skeleton);
    const hasNamesake = bearers !== undefined && bearers.size > (bearers.has(did) ? 1 : 0);
    return hasNamesake || RESERVED.includes(skeleton) || isDisguised(name);
  }
}

function isDisguised(name: string): boolean {
  return name
    .normalize("NFKC")
    .split(/\s/)
    .some((word) => MIXED_WORD.test(word) || FALSE_ID.test(toLatinLook(word)));
}
