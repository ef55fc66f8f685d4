// The links that the QR codes of linking hold: docs/spec/keys.md#linking. No node sees what follows their #.
import { parseDid } from "@vivim/client/internal/protocol/did.ts";

/** The view that asks for a new device's approval. */
export const APPROVAL_PATH = "/sign-in/device";

/** Where a new device makes its request for an account. */
export const getAccountPath = (did: string): string => `/sign-in/approval#${did}`;

/** Where the device with the signing key is asked to approve a request. */
export const getRequestPath = (request: string): string => `${APPROVAL_PATH}#${request}`;

/** Returns what follows the # of a link, or the whole of another text. Some scanners escape its colons. */
export const readFragment = (text: string): string => text.slice(text.indexOf("#") + 1).replace(/%3a/gi, ":");

/** Returns the account that a link names, if any. */
export const parseAccountLink = (link: string): string | undefined => parseDid(readFragment(link));
