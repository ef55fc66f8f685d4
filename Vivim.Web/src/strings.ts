// Every word that the page says. A translation replaces this file. The details of a failed proof and the node's own messages stay English.

const language = "en";
const number = (value: number | bigint) => value.toLocaleString(language);
const count = (value: number, one: string, many = `${one}s`) => `${number(value)} ${value === 1 ? one : many}`;

/** Keeps a stranger's words from turning the sentence around them. */
const quoted = (words: string) => `“\u2068${words}\u2069”`;

function time(ms: bigint): string {
  const date = new Date(Number(ms));
  const isToday = date.toDateString() === new Date().toDateString();
  return isToday ? date.toLocaleTimeString([], { timeStyle: "short" }) : date.toLocaleDateString([], { dateStyle: "medium" });
}

const PERMISSIONS = ["", "follow", "invite", "read", "post", "react", "befriend", "anchor", "moderate"];

export const t = {
  language,
  direction: "ltr",
  time,
  title: (view: string) => `${view} · VIVIM`,
  close: "Close",
  copied: "Copied",
  copy: (what: string) => `Copy: ${what}`,
  loading: "Loading…",
  navigation: "Views",
  skip: "Skip to the content",

  views: {
    home: "Home",
    public: "Public",
    search: "Search",
    notifications: "Notifications",
    person: "Profile",
    post: "Thread",
    why: "Why this post?",
    network: "Network",
    outbox: "Outbox",
    settings: "Settings",
  },

  start: {
    insecure: "This address cannot keep a key",
    insecureAdvice:
      "A browser keeps keys only for pages that come by HTTPS, or from its own machine. Ask the operator for an HTTPS address.",
    tooOld: "This browser cannot keep a key",
    tooOldAdvice: "The page needs Ed25519 in WebCrypto: Chrome 137, Firefox 130, Safari 18, or a later version.",
    waiting: "Waiting for the node",
    failed: "The page cannot start",
  },

  problem: {
    unreachable: "The node cannot be reached.",
    refused: (message: string) => `The node has refused: ${message}`,
    wrong: (why: string) => `The node's answer is wrong: ${why}.`,
    fileMissing: "The node does not have this file, or it is too large for this page.",
    view: "This view has failed.",
    reload: "Reload the page",
    reasons: {
      NOT_A_PERSON: "This browser's key may no longer read for your identity. Settings tells more.",
      SIGNER_NOT_AUTHORIZED: "This browser's key may not do that for your identity. Settings tells more.",
      TOKEN_EXPIRED: "This device's clock is behind the node's. Set the clock.",
      TOKEN_NOT_YET_VALID: "This device's clock is ahead of the node's. Set the clock.",
    } as Record<string, string>,
  },

  notices: {
    offline: "Offline. You see what you have read before.",
    otherChain: "This address now serves another chain.",
    waiting: (entries: number) => `${count(entries, "action")} in the outbox`,
    failed: (entries: number) => `${count(entries, "action")} could not be sent`,
  },

  welcome: {
    title: "Welcome to VIVIM",
    introduction: "Your identity is a key that stays in this browser. The page checks every post against the chain.",
    lost: "Were you here before? Then this browser has deleted its key. Your recovery code brings your identity back.",
    look: "Look at the network first",
    back: "Back",
    working: "Working…",
    code: "Recovery code",
    saveCode: "Save as a file",
    otherEnd: "The code ends with other characters.",
    unknownDid: "Nobody on this chain has that DID.",
    mistypedCode: "That code has a typing error. A code has 12 groups of 4 characters.",
    unknownCode: "Nobody on this chain has that recovery code.",
    undoNeeded: "Another key has displaced this code. If a thief did that, run “vivim id undo” within 72 hours of the theft.",
    create: {
      choice: "Make an identity",
      title: "Save your recovery code",
      advice: "A browser can lose its key. Only this code brings your identity back, and nobody can show it again. "
        + "Anybody who reads it can take your identity, so keep it away from this device.",
      question: "The last four characters of the code",
      submit: "I have saved the code",
    },
    join: {
      choice: "Add this browser to my identity",
      title: "Add this browser",
      advice: "This browser gets a key of its own. The device with your signing key must approve it.",
      question: "Your DID, from your profile",
      submit: "Make a request",
    },
    recover: {
      choice: "Recover with my code",
      title: "Recover your identity",
      advice: "This browser gets your new signing key. All your other keys and devices stop working. The code stays valid.",
      question: "Your recovery code",
      submit: "Recover",
    },
  },

  admission: {
    registerTitle: "Registering",
    register: "The chain is taking your identity in. That usually takes a few seconds.",
    approveTitle: "Approve this browser",
    approve: "Paste this request into Settings, in the browser with your signing key. This page then goes on by itself.",
    byCommand: "If the command line has your signing key, run this there:",
    request: "Request",
    command: "Command",
  },

  feed: {
    empty: "There are no posts yet.",
    emptyHome: "Nothing is here yet. Find people to follow in the public feed.",
    showNewer: "Show new posts",
    showMore: "Show more",
  },

  post: {
    deleted: "The author has deleted this post.",
    changed: "This post has changed since the node sent it. Open the feed anew.",
    showAll: "Show all",
    showLess: "Show less",
    missing: "The node does not have the text of this post.",
    wrong: (why: string) => `The page does not show this post, because the node's answer is wrong: ${why}.`,
    uncover: (labels: string) => `Labeled ${quoted(labels)}. Show it`,
    edited: ", edited",
    isReply: "Replies to another post",
    notShown: "This post is not shown. See why",
    leaves: "Opens another site",
    undescribed: "A picture without a description",
    download: (alt: string, type: string) => (alt ? `Save ${quoted(alt)} (${type})` : `Save the file (${type})`),
    downloading: "Downloading",
    reply: (replies: number) => `Reply, ${replies} so far`,
    quote: (quotes: number) => `Quote, ${quotes} so far`,
    like: (reactions: number) => `Like, ${count(reactions, "reaction")}`,
    more: "More about this post",
    why: "Why do I see this post?",
    delete: "Delete this post",
    deleteAdvice: "Deletion is final. Other people may keep copies.",
    deleting: "The deletion is on its way. The post goes when you next open the feed.",
  },

  seal: {
    names: {
      checking: "Checking",
      verified: "Verified",
      old: "Verified earlier",
      wrong: "Wrong",
      changed: "Unverified",
      textless: "Unverified",
      unanswered: "Unverified",
    },
    meanings: {
      checking: "The page is asking for a proof.",
      verified: "This page has checked the author, the time, the text and the attachments. Counts and order are the node's word.",
      old: "The proof is more than five minutes old. The author may since have edited or deleted the post.",
      wrong: "The node has sent something that the chain does not prove. Use another operator's node.",
      changed: "The chain proves another revision than the node has shown. The author may just have edited or deleted the post.",
      textless: "The page has checked the author and the time. The node does not have the text.",
      unanswered: "The node has sent no proof. What you see is only its word.",
    },
    text: "The text belongs to a document with this hash.",
    deleted: "The deleted text had this hash.",
    state: (height: bigint, ms: bigint) => `The state of block ${number(height)} (${time(ms)}) names that hash and this author.`,
    certificate: (signers: number, signed: bigint, total: bigint) =>
      `${count(signers, "validator")} with a power of ${number(signed)} out of ${number(total)} signed that block.`,
    genesis: (changes: number, chainId: string) =>
      `The validators descend, by ${count(changes, "change")}, from the genesis of ${chainId} that this browser has pinned.`,
    signature: (isInForce: boolean) => isInForce
      ? "The post's signature is good, and its key still signs for the author."
      : "The node shows a signature by a key that does not sign for the author today. The page cannot tie that key to the author.",
    noSignature: (why: string) => `The page could not check the post's own signature. ${why}`,
  },

  why: {
    shown: "This node shows you the post in the public feed. The home feed shows it if you follow its author. No ranking is applied.",
    hidden: "This node does not show you the post.",
    open: "Open the post",
    settings: "Your mutes and blocks",
  },

  compose: {
    open: "New post",
    reply: "Reply",
    quote: "Quote",
    text: "Your text",
    send: "Post",
    audience: "Public: everybody can read this.",
    attach: "Attach pictures or files",
    asTheyAre: "Files are published as they are. A photo may hold the place where you took it.",
    describePicture: (name: string) => `Describe ${quoted(name)} for people who cannot see it`,
    describeFile: (name: string) => `Say what ${quoted(name)} is`,
    remove: (name: string) => `Remove ${quoted(name)}`,
    nothing: "Write something, or attach a file.",
    tooLong: (bytes: number) => `The text is ${count(bytes, "byte")} too long.`,
    tooManyFiles: (most: number) => `A post has at most ${most} files.`,
    sameFile: "One file is attached twice.",
    fileTooLarge: (name: string) => `${quoted(name)} is larger than 1 GiB.`,
    altTooLong: (name: string) => `The description of ${quoted(name)} is too long.`,
  },

  outbox: {
    empty: "Everything is sent.",
    waiting: "Waiting",
    sending: "Sending",
    uploading: (alt: string) => `Uploading ${quoted(alt)}`,
    retry: "Try again",
    discard: "Discard",
    full: (most: number) => `The outbox holds at most ${most} actions.`,
    failedInBlock: (code: string) => `The chain has refused this action: ${code}.`,
    mayBeSent: "It may have been sent all the same. To try again is safe, but to write it anew could repeat it.",
    delayed: (why: string) => `${why} The page keeps trying.`,
    register: "Register your identity",
    post: (text: string) => `Post ${quoted(text)}`,
    delete: (text: string) => `Delete ${quoted(text)}`,
    react: (text: string) => `Like ${quoted(text)}`,
    unreact: (text: string) => `Take back the like of ${quoted(text)}`,
    follow: (person: string) => `Follow ${person}`,
    unfollow: (person: string) => `Unfollow ${person}`,
    setProfile: "Change your profile",
    addDevice: (name: string) => `Approve the device ${name}`,
  },

  search: { label: "Words, a DID or a post's id", empty: "No post has all of these words." },

  notifications: {
    empty: "You have no notifications.",
    unread: "Some are unread",
    new: "New",
    /** By the numbers of NotificationKind. */
    kinds: [
      "", "has replied to you", "has quoted you", "has mentioned you", "has reacted to your post", "follows you", "asks to be your friend",
    ],
  },

  profile: {
    unnamed: "No name yet",
    did: "DID",
    counts: (followers: number, following: number) => `${count(followers, "follower")}, follows ${number(following)}`,
    edit: "Edit profile",
    name: "Name",
    about: "About you",
    save: "Save",
    follow: "Follow",
    unfollow: "Unfollow",
    mute: "Mute",
    unmute: "Unmute",
    block: "Block",
    unblock: "Unblock",
  },

  settings: {
    storage: "Your key",
    kept: "This browser has promised to keep your key, unless you clear the site's data.",
    notKept: "This browser has refused to keep your key for good. It may delete the key, and you would then need your recovery code.",
    askAgain: "Ask the browser again",
    silenced: "Mutes and blocks",
    silencedAdvice:
      "A mute hides a person from you. A block also hides replies to that person, and quotes. Only this operator knows of them.",
    chain: "The chain",
    pinned: (chainId: string) =>
      `This browser pinned the chain ${chainId} at your first visit. Compare its genesis hash with a source that you trust.`,
    genesisHash: "Genesis hash",
    status: "The node's status",
    licenses: "Licences",
  },

  devices: {
    title: "Devices",
    isSigner: "This browser holds your signing key, so it can approve and remove devices.",
    isDevice: "This browser is one of your devices. Only your signing key can approve and remove devices.",
    isRemoved: "This browser's key no longer signs for you. If you did not change your keys, run “vivim id undo” within 72 hours.",
    thisBrowser: "(this browser)",
    /** By the numbers of DevicePermission. */
    may: (permissions: number[]) =>
      `may ${permissions.map((one) => PERMISSIONS[one]).join(", ")}`,
    remove: (name: string) => `Remove ${name}`,
    request: "The new device's request",
    requestHint: "Approve only a request from a device of your own. That device can then post as you.",
    noRequest: "That is not a request. Copy the whole line, which begins with “device:”.",
    name: "A name for the device",
    nameHint: "Letters, digits, '-', '.' or '_'. Everybody can read the name.",
    approve: "Approve",
  },

  erase: {
    title: "Erase this browser",
    warning: "This deletes the key, the outbox and the pinned chain. You come back only with your recovery code, or from another device.",
    keep: "Keep everything",
    confirm: "Erase",
  },

  shortcuts: {
    title: "Keyboard",
    use: "Use these keys",
    head: ["Key", "Action"],
    keys: {
      j: "Next post",
      k: "Previous post",
      o: "Open the thread",
      r: "Reply",
      n: "New post",
      "/": "Search",
      t: "Show a picture as a table",
      "?": "This list",
    },
  },

  pictures: {
    claims: "These pictures are the node's word. They have no proofs.",
    pause: "Pause",
    resume: "Resume",
    table: "Table",
    graph: {
      title: "Who follows whom",
      sentence: (persons: number, follows: number, isPartial: boolean) =>
        `${count(persons, "person")} and ${count(follows, "follow")}${isPartial ? ", which are only a part of the chain's" : ""}. `
        + "The table lists those with the most followers.",
      failed: "The node has not sent the graph.",
      head: ["Person", "Followers", "Follows"],
    },
    rounds: {
      title: "Heights and votes",
      sentence: (heights: number, late: number, validators: number) =>
        `${count(validators, "validator")} decided the last ${count(heights, "height")}. ${number(late)} needed more than one round.`,
      legend: "A dot is a vote in this node's certificate, which needs only two thirds of the power. A ring marks the proposer.",
      head: ["Height", "Round", "Proposer", "Voters", "Actions"],
    },
    links: {
      title: "Nodes and links",
      sentence: (members: number, outsiders: number, silent: number) =>
        `This node has links to ${count(members, "node")} of its own operator, and to ${number(outsiders)} of others. `
        + `${count(silent, "link is", "links are")} silent.`,
      outsider: "another operator",
      silent: "silent",
      delay: (ms: number) => `${ms.toLocaleString(language, { maximumFractionDigits: 1 })} ms`,
      head: ["Node", "Height", "Round trip"],
    },
    sync: {
      title: "Sync and content",
      sentence: (chain: number, feeds: number, files: number) =>
        `This node is ${count(chain, "height")} behind its cluster, and its feeds are ${number(feeds)} behind the node. `
        + `${count(files, "file lacks", "files lack")} replicas.`,
      chain: "Heights of the chain",
      feeds: "Heights in the feeds",
      files: "Files stored",
      of: (done: number, all: number) => `${number(done)} of ${number(all)}`,
      head: ["What", "Done", "Of"],
    },
  },
};
