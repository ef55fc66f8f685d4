// A recovery erases the address of the mailbox, so only the pins tell that the user comes from another operator.
const KEY = "may-have-moved";

/** Whether the user has recovered the account in this browser, and has neither moved nor declined since. */
export const isOfferOpen = (): boolean => localStorage.getItem(KEY) !== null;

/** Notes a recovery. */
export const openOffer = (): void => localStorage.setItem(KEY, "");

/** Notes that the user needs no offer. */
export const closeOffer = (): void => localStorage.removeItem(KEY);
