// The part of ts-mls that circles use: docs/spec/messages.md#mls. Each function throws Invalid for what it refuses.
import { ed25519 } from "@noble/curves/ed25519.js";
import { expand } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import * as mls from "ts-mls";
import { defaultClientConfig } from "ts-mls/clientConfig.js";
import { makeKeyPackageRef, verifyKeyPackage } from "ts-mls/keyPackage.js";
import { unprotectPrivateMessage } from "ts-mls/messageProtection.js";
import { type RatchetTree, removeLeafNode } from "ts-mls/ratchetTree.js";
import { toLeafIndex } from "ts-mls/treemath.js";
import { ensure, equal, Invalid, toHex } from "../../protocol/encoding.ts";
import { isSignedByAsync } from "../../protocol/signature.ts";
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
const X25519_BYTES = 32;

/** RFC 9420 §7.2 asks for a maximum. A device's own packages last 366 days. */
const MAX_LIFETIME_SECONDS = 367n * DAY_SECONDS;

/** The u-coordinates of small order: 0, 1, the two of order 8, p - 1, and p and p + 1 for 0 and 1. */
const SMALL_ORDER_POINTS = new Set([
  "0000000000000000000000000000000000000000000000000000000000000000",
  "0100000000000000000000000000000000000000000000000000000000000000",
  "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800",
  "5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157",
  "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
  "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
  "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
]);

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

/** Each message takes five short derivations and a signature. ts-mls would import a key into WebCrypto for each. */
const loadingSuite = mls.getCiphersuiteImpl(mls.getCiphersuiteFromName(SUITE)).then((suite): mls.CiphersuiteImpl => ({
  ...suite,
  kdf: { ...suite.kdf, expand: async (secret, info, length) => expand(sha256, secret, info, length) },
  signature: { ...suite.signature, verify: isSignedByAsync },
}));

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

/** Refuses a key to which nobody can encrypt. One such key in a tree would make the other members' commits fail. */
function validateEncryptionKey(key: Uint8Array): void {
  ensure(key.length === X25519_BYTES, `an X25519 key must have ${X25519_BYTES} bytes`);
  // X25519 ignores the top bit: RFC 7748 §5.
  const point = key.map((byte, i) => (i === X25519_BYTES - 1 ? byte & 0x7f : byte));
  ensure(!SMALL_ORDER_POINTS.has(toHex(point)), "an X25519 key has small order");
}

/** What ts-mls does not check of a package. It leaves out the clock, so that all members agree on a commit. */
function validatePackage({ cipherSuite, initKey, leafNode }: KeyPackage): void {
  const { capabilities, hpkePublicKey } = leafNode;
  ensure(cipherSuite === SUITE && capabilities.ciphersuites.includes(SUITE), "a package has another suite");
  ensure(
    capabilities.versions.includes("mls10") && capabilities.credentials.includes("basic"),
    "a package lacks a capability",
  );
  validateEncryptionKey(initKey);
  validateEncryptionKey(hpkePublicKey);
  ensure(!equal(initKey, hpkePublicKey), "a package's init key equals its leaf's key");
}

/** RFC 9420 §7.3. ts-mls compares the keys of a tree with each other, but not with those that a commit brings. */
function validateKeys(nodes: RatchetTree): void {
  const seen = new Set<string>();
  for (const node of nodes.filter((one) => one !== undefined)) {
    const { hpkePublicKey } = node.nodeType === "leaf" ? node.leaf : node.parent;
    validateEncryptionKey(hpkePublicKey);
    const key = toHex(hpkePublicKey);
    ensure(!seen.has(key), "two nodes have the same encryption key");
    seen.add(key);
  }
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

/** Encodes a group with its secrets. ts-mls would also keep those of blank nodes, which open earlier commits. */
export function encodeGroup(group: Group): Uint8Array {
  const keys = Object.entries(group.privatePath.privateKeys).filter(([node]) => group.ratchetTree[Number(node)]);
  const privatePath = { ...group.privatePath, privateKeys: Object.fromEntries(keys) };
  return mls.encodeGroupState({ ...group, privatePath, historicalReceiverData: new Map() });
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

/** Decodes a key package, and checks its suite, its keys, its lifetime and its signature. */
export function verifyPackage(bytes: Uint8Array): Promise<KeyPackage> {
  return attempt(async (suite) => {
    const keyPackage = decodePackage(bytes);
    validatePackage(keyPackage);
    const { lifetime } = keyPackage.leafNode;
    ensure(lifetime.notBefore <= nowSeconds() && nowSeconds() <= lifetime.notAfter, "it is not valid now");
    ensure(lifetime.notAfter - lifetime.notBefore <= MAX_LIFETIME_SECONDS, "its lifetime is too long");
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
      const group = await mls.joinGroup(
        message.welcome,
        keyPackage,
        secrets,
        mls.emptyPskIndex,
        suite,
        undefined,
        undefined,
        CONFIG,
      );
      validateKeys(group.ratchetTree);
      return group;
    }
    return undefined;
  });
}

/** Commits some adds and removes, with a path. */
export function commit(group: Group, adds: KeyPackage[], removes: number[]): Promise<Staged> {
  return attempt(async (cipherSuite) => {
    // Readers check the tree before they apply the path, which would hide a clash with this device's own keys.
    const staying = removes.reduce((tree, removed) => removeLeafNode(tree, toLeafIndex(removed)), group.ratchetTree);
    validateKeys([...staying, ...adds.map(({ leafNode }) => ({ nodeType: "leaf" as const, leaf: leafNode }))]);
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
    if (newState.groupActiveState.kind !== "active") return { sender, next: undefined };
    const { id, identity } = getLeaf(newState, sender.index);
    ensure(equal(id, sender.id) && equal(identity, sender.identity), "the commit changes its sender's identity");
    validateKeys(newState.ratchetTree);
    return { sender, next: newState };

    function inspect(incoming: Parameters<mls.IncomingMessageCallback>[0]): mls.IncomingMessageAction {
      ensure(incoming.kind === "commit", "the message is no commit");
      const isPlain = incoming.proposals.every(({ proposal }) =>
        ["add", "remove"].includes(`${proposal.proposalType}`),
      );
      ensure(isPlain, "the commit has other proposals than adds and removes");
      for (const { proposal } of incoming.proposals) {
        if (proposal.proposalType === "add") validatePackage(proposal.add.keyPackage);
      }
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
