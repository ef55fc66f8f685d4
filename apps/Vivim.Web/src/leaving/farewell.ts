// Deleting the account erases this browser's storage and reloads. Only the tab's own storage can carry word of it.
const ITEM = "deleted-until";

/** Notes until when the recovery code undoes the deletion. It names nobody. */
export const leaveFarewell = (openUntilMs: number): void => sessionStorage.setItem(ITEM, `${openUntilMs}`);

/** Returns that time, if this tab has deleted an account. */
export const findFarewell = (): number | undefined => Number(sessionStorage.getItem(ITEM)) || undefined;

/** Forgets it, because the user has read it or has signed in. */
export const eraseFarewell = (): void => sessionStorage.removeItem(ITEM);
