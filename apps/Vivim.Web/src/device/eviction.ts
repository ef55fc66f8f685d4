// A browser may delete a site's storage without asking. These marks outlast the key, so that the app can say so.
const ITEM = "signed-in";

/** Ports share their cookies, but not their storage. */
const getCookieName = () => `vivim-signed-in${location.port && `-${location.port}`}`;

/** The longest that browsers keep a cookie. */
const COOKIE_LIFETIME_S = 400 * 24 * 60 * 60;

/** What is left of a deleted session. `did` is missing if localStorage has gone too. */
export type Trace = { did?: string };

/** Marks this browser as signed in. The cookie outlasts localStorage, and names nobody, since the node sees it. */
export function leaveTrace(did: string): void {
  setCookie(COOKIE_LIFETIME_S);
  try {
    localStorage.setItem(ITEM, did);
  } catch (error) {
    // A full storage must not keep the app from starting.
    console.warn(error);
  }
}

/** Returns the marks of a session. Without that session, they mean an eviction. */
export function findTrace(): Trace | undefined {
  const did = localStorage.getItem(ITEM) ?? undefined;
  return did || document.cookie.split("; ").includes(`${getCookieName()}=1`) ? { did } : undefined;
}

/** Removes the marks, because the user has signed out on purpose. */
export function eraseTrace(): void {
  localStorage.removeItem(ITEM);
  setCookie(0);
}

function setCookie(lifetimeS: number): void {
  const secure = location.protocol === "https:" ? "; secure" : "";
  document.cookie = `${getCookieName()}=1; max-age=${lifetimeS}; path=/; samesite=strict${secure}`;
}
