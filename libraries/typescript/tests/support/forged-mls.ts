// Makes the key packages and commits that the web app refuses to make.
import { signKeyPackage } from "ts-mls/keyPackage.js";
import { signLeafNodeKeyPackage } from "ts-mls/leafNode.js";
import { ok } from "node:assert/strict";
import type { KeyPackage, LeafNodeKeyPackage, Proposal } from "ts-mls";
import type { Group, Staged } from "../../src/messages/crypto/mls.ts";
import * as tsMls from "ts-mls";
import * as mls from "../../src/messages/crypto/mls.ts";

/** The cipher suite of circles. */
export const suite = await tsMls.getCiphersuiteImpl(
  tsMls.getCiphersuiteFromName("MLS_128_DHKEMX25519_AES128GCM_SHA256_Ed25519"),
);

/** Encodes a key package as it is published. */
export function encodePackage(keyPackage: KeyPackage): Uint8Array {
  return tsMls.encodeMlsMessage({ version: "mls10", wireformat: "mls_key_package", keyPackage });
}

/** Changes fields of a package, and signs it again. */
export async function alterPackage(
  original: KeyPackage,
  seed: Uint8Array,
  { initKey = original.initKey, ...leaf }: Partial<LeafNodeKeyPackage> & { initKey?: Uint8Array },
): Promise<KeyPackage> {
  const leafNode = await signLeafNodeKeyPackage({ ...original.leafNode, ...leaf }, seed, suite.signature);
  return signKeyPackage({ ...original, initKey, leafNode }, seed, suite.signature);
}

/** Commits adds with only the checks of ts-mls, as in data written by 0.1. */
export async function commitUnchecked(group: Group, adds: KeyPackage[]): Promise<Staged> {
  const extraProposals = adds.map((keyPackage): Proposal => ({ proposalType: "add", add: { keyPackage } }));
  const options = { extraProposals, wireAsPublicMessage: true, ratchetTreeExtension: true };
  const { newState, commit, welcome } = await tsMls.createCommit({ state: group, cipherSuite: suite }, options);
  ok(welcome);
  return {
    next: mls.decodeGroup(mls.encodeGroup(newState)),
    commit: tsMls.encodeMlsMessage(commit),
    welcome: tsMls.encodeMlsMessage({ version: "mls10", wireformat: "mls_welcome", welcome }),
  };
}
