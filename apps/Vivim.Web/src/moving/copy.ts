// What a person can read of an export without VIVIM: docs/spec/export.md. No import reads it.
// It mirrors apps/Vivim.Cli/Commands/Syncing/Copying/AccountCopy.cs, which explains the fields.

/** The conversations and the notes are null unless the user has asked for them. */
export type AccountCopy = {
  time: string;
  people: CopiedPeople;
  posts: CopiedPost[];
  conversations: CopiedConversation[] | null;
  notes: CopiedNotes | null;
  lacks: string[];
};

export type CopiedPerson = { did: string; name: string };

/** The file people.json. */
export type CopiedPeople = {
  profile: CopiedPerson & { about: string; files: CopiedFile[] };
  following: CopiedPerson[];
  followers: CopiedPerson[];
  friends: CopiedPerson[];
};

/** `path` is that of the named copy, or null if the export lacks it. */
export type CopiedFile = { cid: string; mediaType: string; name: string; alt: string; path: string | null };

/** `text` is null if the export lacks it. */
export type CopiedVersion = { text: string | null; files: CopiedFile[] };

export type CopiedPost = CopiedVersion & {
  id: string;
  time: string;
  replyTo: string | null;
  quote: string | null;
};

export type CopiedConversation = { id: string; name: string; path: string; messages: CopiedMessage[] };

export type CopiedMessage = {
  id: string;
  time: string;
  kind: "message" | "post" | "call" | "deleted" | "system";
  sender: CopiedPerson;
  text: string;
  ai: string;
  replyTo: string | null;
  files: CopiedFile[];
  earlierTexts: string[];
  poll: CopiedChoice[];
  reactions: CopiedChoice[];
  quotes: { time: string; sender: CopiedPerson; text: string }[];
};

/** A poll's option or an emoji, with who has chosen it. */
export type CopiedChoice = { text: string; people: CopiedPerson[] };

/** The file notes.json. */
export type CopiedNotes = {
  drafts: { name: string; text: string }[];
  lists: { name: string; items: string[] }[];
  bookmarks: { post: string; note: string; timeMs: number }[];
  assistant: { time: string; text: string }[];
};

const LAST_TIME_MS = Date.UTC(9999, 11, 31, 23, 59, 59);

/** Writes a time in UTC, as in 2027-01-05T13:40:00Z. A number that is no date becomes the nearest one. */
export function formatTime(milliseconds: bigint | number): string {
  const clamped = Math.min(Math.max(Number(milliseconds), 0), LAST_TIME_MS);
  return `${new Date(clamped).toISOString().slice(0, 19)}Z`;
}
