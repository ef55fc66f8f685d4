// How trust passes from one validator set to a later one: docs/spec/encoding.md#proofs.
import { type CertifiedHeader, readCertified, verifyCertificate } from "./block.ts";
import { ensure, equal, type Reader, toHex } from "./encoding.ts";
import { createSet, readSet, readValidators, sumPower, type ValidatorSet } from "./validators.ts";

/** What a set change adds if it leaves out earlier ones: the height that it starts from, and its header's own set. */
type Skip = { trustedHeight: bigint; set: ValidatorSet };

/** A header that names a new set, which is not verified yet. */
export type SetChange = { certified: CertifiedHeader; skip?: Skip; next: ValidatorSet };

/** Reads a set change of either form. */
export function readSetChange(reader: Reader, chainId: string): SetChange {
  const certified = readCertified(reader, chainId);
  const validators = readValidators(reader);
  if (validators.length > 0) return { certified, next: createSet(validators) };
  // No set is empty, so an empty list marks a skip.
  return { certified, skip: { trustedHeight: reader.u64(), set: readSet(reader) }, next: readSet(reader) };
}

/** Throws unless trust passes to the next set from `trusted`, which the header of `trustedHeight` has named. */
export function verifySetChange(change: SetChange, trusted: ValidatorSet, trustedHeight: bigint): void {
  const { certified, skip, next } = change;
  const { header } = certified;
  ensure(header.height > trustedHeight, "the set changes do not ascend");
  const own = skip?.set ?? trusted;
  const signers = verifyCertificate(certified, own);
  if (skip) {
    ensure(skip.trustedHeight === trustedHeight, "a skip starts from another set change than the previous one");
    // More than a third of the trusted power includes an honest validator, which signs only the true chain.
    const keys = new Set(signers.map(({ key }) => toHex(key)));
    const power = sumPower(trusted.validators.filter(({ key }) => keys.has(toHex(key))));
    ensure(3n * power > trusted.power, "the signers of a skip have too little of the trusted power");
  }
  ensure(equal(header.nextSetHash, next.hash), "a set change names another set than the file holds");
  ensure(!equal(next.hash, own.hash), "a set change changes nothing");
}
