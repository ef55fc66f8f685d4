// A person or a bot: its keys, its store, and what it does on the chain.
import { openStorage } from "#storage";
import { createClient } from "@connectrpc/connect";
import { Residents } from "../gen/vivim/v1/residents_pb.js";
import { FeedKind, Social } from "../gen/vivim/v1/social_pb.js";
import { createRegistration } from "../keys/registration.ts";
import { MessageDevice, type RefusedEntry } from "../messages/device.ts";
import { reasonOf } from "../messages/failures.ts";
import { usesMessages } from "../messages/keys/records.ts";
import { sync } from "../messages/operations.ts";
import { Endpoint } from "../node/endpoint.ts";
import { isRetryable } from "../node/errors.ts";
import { Prover } from "../node/prover.ts";
import { upload } from "../node/upload.ts";
import type { UploadProgress } from "../node/upload.ts";
import { addCard, fetchCard, findFirstLink } from "../posts/link-card.ts";
import { cidOf } from "../protocol/cid.ts";
import { didKey } from "../protocol/did.ts";
import { fromHex, Invalid } from "../protocol/encoding.ts";
import type { Key } from "../protocol/signing.ts";
import { type Action, type Content, createEntry } from "../transactions/entry.ts";
import { type AccountRecord, AccountStore, restoreKey } from "./account-store.ts";
import { parseInvitation, requireDid, requireNodeUrl, requirePostId } from "./arguments.ts";
import { Client, type ConnectOptions, type FeedPage, type PageQuery, requireGenesis } from "./client.ts";
import { createPostContent, createProfileContent, type PostOptions, type ProfileInput } from "./content.ts";
import { guard, requireArgument, VivimError } from "./errors.ts";
import { type FileInput, readFileInput } from "./inputs.ts";
import { watchJournal } from "./journal-watch.ts";
import { Messages } from "./messages.ts";
import { type Receipt, Sender } from "./sender.ts";
import { type DeviceRequest, linkAccount, openAccount, recoverAccount, type Setup } from "./setup.ts";

/** Where an account lives. */
export type AccountOptions = ConnectOptions & {
  /** The URL of the node's HTTP port. A page's origin must be in the node's `http.allowed-origins`. */
  node: string | URL;
  /** In Node.js, a folder of its own. In a browser, any name: it tells the origin's accounts apart in IndexedDB. */
  folder: string;
  /** An invitation's code or link, for an operator that admits nobody without one. */
  invitation?: string;
  /** Learns what could not be done, and what is tried again. The default is `console.warn`. */
  onWarning?: (warning: string) => void;
  /** Learns how much of a message's file the node has. */
  onUploadProgress?: (progress: UploadProgress) => void;
  /** Learns of each entry that the device refuses, for a log. It never gets the text of a message. */
  onRefusedEntry?: (entry: RefusedEntry) => void;
};

/** What a new account needs. */
export type OpenOptions = AccountOptions & {
  /** What its profile says. */
  name?: string;
  /** Whether its profile says that it is an AI agent's. It needs `name`. */
  isAgent?: boolean;
  /**
   * Gets its recovery code before the registration, and must store it away from the folder, which never holds it.
   * If it fails, nothing is registered, and the next call brings another code.
   * It also takes a code that the folder has kept.
   */
  onRecoveryCode?: (code: string) => unknown;
};

/** `recoveryCode` has 12 groups of 4 characters. */
export type RecoverOptions = AccountOptions & { recoveryCode: string };

/** `onRequest` shows the person what to approve. `signal` ends the wait. */
export type LinkOptions = AccountOptions & {
  did: string;
  onRequest: (request: DeviceRequest) => void;
  signal?: AbortSignal;
};

/** An account with a durable store. An action returns once a proof shows it in the chain. Calls throw `VivimError`. */
export class Account {
  readonly did: string;
  /** Reads as this account. Its answers include the account's own actions. */
  readonly client: Client;
  /** The end-to-end encrypted messages. */
  readonly messages: Messages;
  readonly #store: AccountStore;
  readonly #device: MessageDevice;
  readonly #sender: Sender;
  readonly #resendLost: () => Promise<void>;
  readonly #closing = new AbortController();
  #record: AccountRecord;

  private constructor({ store, prover }: Setup, record: AccountRecord, key: Key, options: AccountOptions) {
    const { did, inboxSinceMs } = record;
    const { storage } = store;
    const { onWarning = console.warn } = options;
    const changes = new EventTarget();
    this.did = did;
    this.#store = store;
    this.#record = record;
    this.#device = new MessageDevice({
      did,
      key,
      prover,
      storage,
      inboxSinceMs,
      host: {
        publish(kind, detail) {
          if (kind === "messagesChanged") changes.dispatchEvent(new Event("change"));
          if (kind === "sendingDelayed") changes.dispatchEvent(new Event("delay"));
          if (kind === "messageWarnings") for (const warning of detail as string[]) onWarning(warning);
          if (kind === "uploadProgress") options.onUploadProgress?.(detail as UploadProgress);
          if (kind === "entryRefused") options.onRefusedEntry?.(detail as RefusedEntry);
        },
        claimMailbox: async (action) => void (await this.#send(action)),
      },
    });
    this.#sender = new Sender(this.#device, key, storage.locks, this.#closing.signal);
    this.client = Client.ofAccount(prover, () => this.#device.issueToken());
    const closed = this.#closing.signal;
    const { content } = this.#device;
    const send = (_: string, action: Action) => this.#send(action);
    this.#resendLost = watchJournal({ did, key, prover, content, storage, send, onWarning }, closed);
    this.messages = new Messages(this.#device, { changes, closed, onWarning, resendLost: this.#resendLost });
  }

  /**
   * Opens the folder's account, also while the node is down. In an empty folder, it creates and registers one.
   * The first call pins the node's genesis.
   */
  static open(options: OpenOptions): Promise<Account> {
    return Account.#start(options, (setup) => openAccount(setup, options.onRecoveryCode));
  }

  /** Takes an account into an empty folder, with its archived messages. All its other devices lose their access. */
  static recover(options: RecoverOptions): Promise<Account> {
    return Account.#start(options, (setup) => recoverAccount(setup, options.recoveryCode));
  }

  /** Becomes a device of an existing account, once its owner approves. Later calls return at once, as `open` does. */
  static link(options: LinkOptions): Promise<Account> {
    return Account.#start(options, (setup) => linkAccount(setup, options.did, options.onRequest, options.signal));
  }

  /** The code of an account which `open` has created without `onRecoveryCode`. Keep a copy, and then forget it here. */
  get recoveryCode(): string | undefined {
    return this.#record.recoveryCode;
  }

  /** Erases the recovery code from the store, so that whoever steals the store cannot keep the account. */
  forgetRecoveryCode(): Promise<void> {
    return this.#run(() => this.#update({ recoveryCode: undefined }));
  }

  /** Publishes a post. Each DID in its text is a mention. A quote with nothing of its own is a repost. */
  post(text: string, input: PostOptions = {}): Promise<Receipt> {
    return this.#run(async () => {
      const { replyTo, quote, card } = input;
      const content = await createPostContent(text, input);
      const { attachments, warning, tags, mentions } = content;
      const hasBody = content.text.trim() || attachments.length > 0;
      requireArgument(hasBody || quote, "A post needs a text, a file or a quote.");
      if (quote && !(hasBody || replyTo || warning || card || tags?.length || mentions?.length))
        return this.repost(quote);
      const value = {
        mentions,
        replyTo: replyTo ? fromHex(requirePostId(replyTo)) : undefined,
        quote: quote ? fromHex(requirePostId(quote)) : undefined,
      };
      const link = card === undefined && findFirstLink(content.text);
      const made = link && (await fetchCard(createClient(Social, this.client.transport), link));
      return this.#send({ case: "post", value }, made ? addCard(content, made) : content);
    });
  }

  /** Passes a post on to the account's followers. `deletePost` with the receipt's id takes that back. */
  async repost(id: string): Promise<Receipt> {
    return this.submit({ case: "repost", value: { post: fromHex(requirePostId(id)) } });
  }

  /** Deletes one of the account's posts. */
  async deletePost(id: string): Promise<Receipt> {
    return this.submit({ case: "deletePost", value: { post: fromHex(requirePostId(id)) } });
  }

  /** Sets the account's one reaction to a post. */
  async react(id: string, emoji: string): Promise<Receipt> {
    return this.submit({ case: "react", value: { post: fromHex(requirePostId(id)), emoji } });
  }

  /** Follows a person. */
  async follow(did: string): Promise<Receipt> {
    return this.submit({ case: "follow", value: { followee: requireDid(did) } });
  }

  /** Stops following a person. */
  async unfollow(did: string): Promise<Receipt> {
    return this.submit({ case: "unfollow", value: { followee: requireDid(did) } });
  }

  /** Replaces the profile. */
  setProfile(profile: ProfileInput, avatar?: FileInput): Promise<Receipt>;
  /** Replaces the profile. The text's first line is the name, and the rest describes the account. */
  setProfile(text: string, avatar?: FileInput): Promise<Receipt>;
  setProfile(profile: ProfileInput | string, avatar?: FileInput): Promise<Receipt> {
    return this.#run(async () => {
      const content = await createProfileContent(profile, avatar);
      return this.#send({ case: "setProfile", value: {} }, content);
    });
  }

  /** Signs and sends any other action of transaction.proto. */
  submit(action: Action): Promise<Receipt> {
    return this.#run(() => this.#send(action));
  }

  /** Lists one page of the account's own posts and of those whom it follows, the newest first. */
  listHomePosts(page: PageQuery = {}): Promise<FeedPage> {
    return this.client.listFeed(FeedKind.HOME, "", page);
  }

  /** Stores a file unchanged and unencrypted, under the account's quota, and returns its CID. A repeated call resumes. */
  upload(data: Blob | Uint8Array): Promise<string> {
    return this.#run(async () => {
      const { file } = readFileInput({ data });
      const cid = await cidOf(file);
      await upload(this.#device.content, file, cid, { reason: "upload" });
      return cid;
    });
  }

  /** Ends the inbox, waits for what is signed or under way, and releases the store. */
  async close(): Promise<void> {
    const { storage } = this.#store;
    this.#closing.abort(new VivimError("CLOSED", "The account is closed."));
    await this.#sender.settle();
    await this.messages.settle();
    await storage.close();
  }

  static #start(options: OpenOptions, obtain: (setup: Setup) => Promise<AccountRecord>): Promise<Account> {
    return guard(async () => {
      const endpoint = new Endpoint(requireNodeUrl(options.node));
      requireArgument(typeof options.folder === "string" && options.folder.trim(), "An account needs a folder.");
      const storage = await openStorage(options.folder);
      try {
        // Two tabs must not create two accounts.
        return await storage.locks.run("account", async () => {
          const store = await AccountStore.open(storage);
          const stored = await store.read();
          const genesis = stored?.genesis ?? (await endpoint.fetchGenesis());
          const prover = new Prover(endpoint, requireGenesis(genesis, options.genesisHash), { storage });
          if (stored) await checkChain(prover);
          const setup = { store, prover, genesis, record: stored };
          const record = await obtain(setup);
          const account = new Account(setup, record, await restoreKey(record.key), options);
          try {
            if (stored && !stored.recoveryKey) await account.#resendLost();
            if (!record.isReady) await account.#prepare(options);
            return account;
          } catch (error) {
            account.#closing.abort(error);
            throw error;
          }
        });
      } catch (error) {
        await storage.close();
        throw error;
      }
    });
  }

  /** Each step can be repeated, so a crash or a refusal leaves an account that the next call completes. */
  async #prepare({ name, isAgent, invitation }: OpenOptions): Promise<void> {
    const { prover, key } = this.#device;
    const { recoveryKey } = this.#record;
    if (recoveryKey && !(await prover.proveKeys(this.did)).signingKey) await this.#register(recoveryKey);
    const { signingKey, devices } = await prover.proveKeys(this.did);
    const device = devices.find((one) => one.key === didKey(key.publicKey));
    if (!device && signingKey !== didKey(key.publicKey)) {
      throw new VivimError("SIGNER_NOT_AUTHORIZED", `${this.did} has not approved this folder's key. Call link again.`);
    }
    if (invitation)
      await createClient(Residents, this.client.transport).moveIn({ invitation: parseInvitation(invitation) });
    if (recoveryKey && name) await (isAgent ? this.setProfile({ name, isAgent }) : this.setProfile(name));
    if (!device || usesMessages(device)) await sync(this.#device, "if-missing");
    await this.#update({ recoveryKey: undefined, isReady: true });
  }

  async #register(recoveryKey: string): Promise<void> {
    const value = createRegistration(this.#device.key, recoveryKey);
    try {
      await this.#sender.send(createEntry("", value.signingKey, { case: "registerIdentity", value }));
    } catch (error) {
      // The registration of an interrupted call has entered the chain meanwhile.
      if (!["IDENTITY_EXISTS", "KEY_IN_USE"].includes(reasonOf(error) ?? "")) throw error;
    }
  }

  async #send(action: Action, content?: Content): Promise<Receipt> {
    requireArgument(action?.case, 'An action is such as { case: "follow", value: { followee } }.');
    try {
      return await this.#sender.send(createEntry("", this.did, action, content));
    } catch (error) {
      // The proofs of another chain look forged.
      if (error instanceof Invalid) await checkChain(this.#device.prover);
      throw error;
    }
  }

  #run<T>(call: () => Promise<T>): Promise<T> {
    return guard(() => {
      this.#closing.signal.throwIfAborted();
      return call();
    });
  }

  async #update(change: Partial<AccountRecord>): Promise<void> {
    this.#record = await this.#store.write({ ...this.#record, ...change });
  }
}

/** A node that is down passes, since it can prove nothing of another chain later either. */
async function checkChain({ endpoint, genesis }: Prover): Promise<void> {
  const status = await endpoint.chain.getStatus({}).catch((error: unknown) => {
    if (!isRetryable(error)) throw error;
  });
  if (!status || status.genesisHash === genesis.hash) return;
  const message = `The folder is of the genesis ${genesis.hash}, but the node runs ${status.genesisHash}.`;
  throw new VivimError("OTHER_CHAIN", message);
}
