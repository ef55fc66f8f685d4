// The part of ts-mls that circles use: docs/spec/messages.md#mls. Each function throws Invalid for what it refuses.
import { ed25519 } from "@noble/curves/ed25519.js";
import * as mls from "ts-mls";
import { defaultClientConfig } from "ts-mls/clientConfig.js";
import { makeKeyPackageRef, verifyKeyPackage } from "ts-mls/keyPackage.js";
import { unprotectPrivateMessage } from "ts-mls/messageProtection.js";
import { ensure, equal, Invalid } from "../../protocol/encoding.ts";
import { EMPTY } from "../bytes.ts";
import type { PackageState } from "../database.ts";

/** A group in one epoch. It never changes: each step returns the next. */
export type Group = mls.ClientState;

/** A member of a group. `id` is its signature key, and `identity` its credential. */
export type Leaf = { index: number; id: Uint8Array; identity: Uint8Array };

/** A decoded key package. */
export type KeyPackage = mls.KeyPackage;

/** A commit of this device, and the group after it. */
export type Staged = { next: Group; commit: Uint8Array; welcome: Uint8Array };

const SUITE = "MLS_128_DHKEMX25519_AES128GCM_SHA256_Ed25519";
const DAY_SECONDS = 86_400n;
const PADDING_BYTES = 64;

/** A length and a signature, which the padded content holds beside the data. */
const CONTENT_OVERHEAD_BYTES = 70;

/** The log orders everything, so no key of a past epoch or a skipped message is needed. */
const CONFIG: mls.ClientConfig = {
  ...defaultClientConfig,
  keyRetentionConfig: { retainKeysForGenerations: 0, retainKeysForEpochs: 0, maximumForwardRatchetSteps: 10_000 },
};

const CAPABILITIES: mls.Capabilities = {
  versions: ["mls10"],
  ciphersuites: [SUITE],
  extensions: [],
  proposals: [],
  credentials: ["basic"],
};

const loadingSuite = mls.getCiphersuiteImpl(mls.getCiphersuiteFromName(SUITE));

const nowSeconds = () => BigInt(Math.floor(Date.now() / 1000));

/** ts-mls also throws plain errors for malformed input. */
async function attempt<T>(step: (suite: mls.CiphersuiteImpl) => Promise<T>): Promise<T> {
  const suite = await loadingSuite;
  try {
    return await step(suite);
  } catch (error) {
    throw error instanceof Invalid ? error : new Invalid(error instanceof Error ? error.message : String(error));
  }
}

function decode(bytes: Uint8Array): mls.MLSMessage {
  const [message, length] = mls.decodeMlsMessage(bytes, 0) ?? [];
  ensure(message && length === bytes.length, "the bytes are no MLS message");
  return message;
}

function decodePackage(bytes: Uint8Array): KeyPackage {
  const message = decode(bytes);
  ensure(message.wireformat === "mls_key_package", "the message is no key package");
  return message.keyPackage;
}

function toPrivate({ initKey, leafKey }: PackageState, seed: Uint8Array): mls.PrivateKeyPackage {
  return { initPrivateKey: initKey, hpkePrivateKey: leafKey, signaturePrivateKey: seed };
}

/** The signature key and the credential of a leaf node. */
export function describeLeaf({ signaturePublicKey, credential }: mls.LeafNode): Omit<Leaf, "index"> {
  return { id: signaturePublicKey, identity: credential.credentialType === "basic" ? credential.identity : EMPTY };
}

/** Lists a group's members. */
export function listLeaves({ ratchetTree }: Group): Leaf[] {
  return ratchetTree.flatMap((node, i) =>
    node?.nodeType === "leaf" ? { index: i / 2, ...describeLeaf(node.leaf) } : [],
  );
}

function getLeaf({ ratchetTree }: Group, index: number | undefined): Leaf {
  const node = index === undefined ? undefined : ratchetTree[2 * index];
  ensure(index !== undefined && node?.nodeType === "leaf", "the sender is no member");
  return { index, ...describeLeaf(node.leaf) };
}

/** This device's own leaf. */
export function getOwnLeaf(group: Group): Leaf {
  return getLeaf(group, group.privatePath.leafIndex);
}

/** Encodes a group with its secrets. */
export function encodeGroup(group: Group): Uint8Array {
  return mls.encodeGroupState({ ...group, historicalReceiverData: new Map() });
}

/** Restores what `encodeGroup` has returned. */
export function decodeGroup(bytes: Uint8Array): Group {
  const [state] = mls.decodeGroupState(bytes, 0) ?? [];
  ensure(state, "a stored group is damaged");
  return { ...state, clientConfig: CONFIG };
}

/** Makes a key package that is valid from a day ago, since other devices' clocks may be behind, to a year ahead. */
export function createPackage(identity: Uint8Array, seed: Uint8Array): Promise<PackageState> {
  return attempt(async (suite) => {
    const { publicPackage, privatePackage } = await mls.generateKeyPackageWithKey(
      { credentialType: "basic", identity },
      CAPABILITIES,
      { notBefore: nowSeconds() - DAY_SECONDS, notAfter: nowSeconds() + 365n * DAY_SECONDS },
      [],
      { signKey: seed, publicKey: ed25519.getPublicKey(seed) },
      suite,
    );
    return {
      encoded: mls.encodeMlsMessage({ version: "mls10", wireformat: "mls_key_package", keyPackage: publicPackage }),
      initKey: privatePackage.initPrivateKey,
      leafKey: privatePackage.hpkePrivateKey,
      createdMs: Date.now(),
    };
  });
}

/** The public init key of one of this device's packages. */
export function getInitKey({ encoded }: PackageState): Uint8Array {
  return decodePackage(encoded).initKey;
}

/** Decodes a key package, and checks its suite, its lifetime and its signature. */
export function verifyPackage(bytes: Uint8Array): Promise<KeyPackage> {
  return attempt(async (suite) => {
    const keyPackage = decodePackage(bytes);
    const { lifetime, capabilities } = keyPackage.leafNode;
    ensure(keyPackage.cipherSuite === SUITE && capabilities.ciphersuites.includes(SUITE), "it has another suite");
    ensure(
      capabilities.versions.includes("mls10") && capabilities.credentials.includes("basic"),
      "it lacks a capability",
    );
    ensure(lifetime.notBefore <= nowSeconds() && nowSeconds() <= lifetime.notAfter, "it is not valid now");
    ensure(await verifyKeyPackage(keyPackage, suite.signature), "its signature is invalid");
    return keyPackage;
  });
}

/** Creates a group that has only this device. */
export async function createGroup(id: Uint8Array, identity: Uint8Array, seed: Uint8Array): Promise<Group> {
  const own = await createPackage(identity, seed);
  return attempt((suite) => mls.createGroup(id, decodePackage(own.encoded), toPrivate(own, seed), [], suite, CONFIG));
}

/** Returns undefined if the welcome is for none of the packages. */
export function join(bytes: Uint8Array, packages: PackageState[], seed: Uint8Array): Promise<Group | undefined> {
  return attempt(async (suite) => {
    const message = decode(bytes);
    ensure(message.wireformat === "mls_welcome", "the message is no welcome");
    for (const own of packages) {
      const keyPackage = decodePackage(own.encoded);
      const reference = await makeKeyPackageRef(keyPackage, suite.hash);
      if (!message.welcome.secrets.some(({ newMember }) => equal(newMember, reference))) continue;
      const secrets = toPrivate(own, seed);
      return mls.joinGroup(
        message.welcome,
        keyPackage,
        secrets,
        mls.emptyPskIndex,
        suite,
        undefined,
        undefined,
        CONFIG,
      );
    }
    return undefined;
  });
}

/** Commits some adds and removes, with a path. */
export function commit(group: Group, adds: KeyPackage[], removes: number[]): Promise<Staged> {
  return attempt(async (cipherSuite) => {
    const extraProposals: mls.Proposal[] = [
      ...removes.map((removed) => ({ proposalType: "remove" as const, remove: { removed } })),
      ...adds.map((keyPackage) => ({ proposalType: "add" as const, add: { keyPackage } })),
    ];
    const options = { extraProposals, wireAsPublicMessage: true, ratchetTreeExtension: true };
    const { newState, commit: message, welcome } = await mls.createCommit({ state: group, cipherSuite }, options);
    return {
      next: newState,
      commit: mls.encodeMlsMessage(message),
      welcome: welcome ? mls.encodeMlsMessage({ version: "mls10", wireformat: "mls_welcome", welcome }) : EMPTY,
    };
  });
}

/** Applies another member's commit. `next` is undefined if that has removed this device. */
export function processCommit(group: Group, bytes: Uint8Array): Promise<{ sender: Leaf; next: Group | undefined }> {
  return attempt(async (suite) => {
    const message = decode(bytes);
    const isHandshake = message.wireformat === "mls_public_message" || message.wireformat === "mls_private_message";
    ensure(isHandshake, "the message is no commit");
    let sender: Leaf | undefined;
    const { newState } = await mls.processMessage(message, group, mls.emptyPskIndex, inspect, suite);
    ensure(sender, "the message is no commit");
    return { sender, next: newState.groupActiveState.kind === "active" ? newState : undefined };

    function inspect(incoming: Parameters<mls.IncomingMessageCallback>[0]): mls.IncomingMessageAction {
      ensure(incoming.kind === "commit", "the message is no commit");
      const isPlain = incoming.proposals.every(({ proposal }) =>
        ["add", "remove"].includes(`${proposal.proposalType}`),
      );
      ensure(isPlain, "the commit has other proposals than adds and removes");
      sender = getLeaf(group, incoming.senderLeafIndex);
      return "accept";
    }
  });
}

/** Encrypts application data. */
export function encrypt(group: Group, data: Uint8Array): Promise<{ next: Group; message: Uint8Array }> {
  return attempt(async (suite) => {
    const padUntilLength = Math.ceil((data.length + CONTENT_OVERHEAD_BYTES) / PADDING_BYTES) * PADDING_BYTES;
    const clientConfig: mls.ClientConfig = { ...CONFIG, paddingConfig: { kind: "padUntilLength", padUntilLength } };
    const { newState, privateMessage } = await mls.createApplicationMessage({ ...group, clientConfig }, data, suite);
    const message = mls.encodeMlsMessage({ version: "mls10", wireformat: "mls_private_message", privateMessage });
    return { next: newState, message };
  });
}

/** Decrypts application data. The public function of ts-mls would not tell who has sent it. */
export function decrypt(group: Group, bytes: Uint8Array): Promise<{ next: Group; sender: Leaf; data: Uint8Array }> {
  return attempt(async (suite) => {
    const message = decode(bytes);
    ensure(message.wireformat === "mls_private_message", "the message is not private");
    const { keySchedule, secretTree, ratchetTree, groupContext } = group;
    const { privateMessage } = message;
    ensure(privateMessage.epoch === groupContext.epoch, "the message is of another epoch");
    const { tree, content: authenticated } = await unprotectPrivateMessage(
      keySchedule.senderDataSecret,
      privateMessage,
      secretTree,
      ratchetTree,
      groupContext,
      CONFIG.keyRetentionConfig,
      suite,
    );
    const { content } = authenticated;
    ensure(content.contentType === "application" && content.sender.senderType === "member", "it has no data");
    const sender = getLeaf(group, content.sender.leafIndex);
    return { next: { ...group, secretTree: tree }, sender, data: content.applicationData };
  });
}
