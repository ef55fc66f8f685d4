"""Headers, and the validators that certify them (docs/spec/encoding.md#consensus)."""

import struct
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import pairwise
from typing import Any, NamedTuple

from nacl.exceptions import BadSignatureError
from nacl.signing import VerifyKey

from encoding import Invalid, Reader, parse_did_key, require, sha256, signing_frame

PRECOMMIT = 2
MAX_VALIDATORS = 1024
MAX_TOTAL_POWER = (2**64 - 1) // 8


class Validator(NamedTuple):
    key: bytes
    power: int


def read_members(reader: Reader) -> list[Validator]:
    return reader.items(MAX_VALIDATORS, lambda r: Validator(r.raw(32), r.uint(64)))


class ValidatorSet:
    def __init__(self, members: list[Validator]) -> None:
        self.members = members
        self.power = sum(member.power for member in members)
        require(1 <= len(members) <= MAX_VALIDATORS, "a validator set is empty or too large")
        require(ascends(member.key for member in members), "the validators do not ascend by key")
        require(all(member.power >= 1 for member in members) and self.power <= MAX_TOTAL_POWER, "a validator's power is out of range")
        self.hash = sha256(struct.pack(">I", len(members)), *(struct.pack(">32sQ", *member) for member in members))

    @staticmethod
    def read(reader: Reader) -> "ValidatorSet":
        return ValidatorSet(read_members(reader))


@dataclass(frozen=True)
class Genesis:
    """The fields of a genesis file that a verifier needs."""

    chain_id: str
    validators: ValidatorSet

    @staticmethod
    def of(document: Any) -> "Genesis":
        try:
            members = sorted(Validator(parse_did_key(entry["key"]), entry["power"]) for entry in document["validators"])
            return Genesis(document["chainId"], ValidatorSet(members))
        except (KeyError, TypeError) as error:
            raise Invalid(f"the genesis is malformed: {error!r}") from error


@dataclass(frozen=True)
class Header:
    """The fields of a header that a verifier needs. The roots describe the parent block."""

    id: bytes
    chain_id: bytes
    height: int
    validators_hash: bytes
    next_validators_hash: bytes
    state_root: bytes
    receipt_root: bytes

    @staticmethod
    def read(reader: Reader) -> "Header":
        start = reader.position
        require(reader.uint(16) == 1, "the header has an unknown version")
        _rules_version = reader.uint(32)
        chain_id = reader.raw(reader.uint(16, at_most=50))
        height, _round, _time = reader.uint(64), reader.uint(32, at_most=10_000), reader.raw(8)
        _parent, _transactions, validators, next_validators, _proposer = (reader.raw(32) for _ in range(5))
        _evidence, _parent_certificate, state, receipts, _events = (reader.raw(32) for _ in range(5))
        return Header(sha256(reader.since(start)), chain_id, height, validators, next_validators, state, receipts)


@dataclass(frozen=True)
class Certificate:
    height: int
    round: int
    block_id: bytes
    signatures: list[tuple[int, bytes]]

    @staticmethod
    def read(reader: Reader) -> "Certificate":
        height, round_, block_id = reader.uint(64), reader.uint(32), reader.raw(32)
        return Certificate(height, round_, block_id, reader.items(MAX_VALIDATORS, lambda r: (r.uint(16), r.raw(64))))

    def check(self, header: Header, chain_id: str, validators: ValidatorSet) -> None:
        """Raises Invalid unless more than two thirds of the validators' power has signed the header."""
        require(header.chain_id == chain_id.encode(), "the header is of another chain")
        require(header.validators_hash == validators.hash, "the header names another validator set")
        require((self.height, self.block_id) == (header.height, header.id), "the certificate is of another block")
        require(ascends(index for index, _ in self.signatures), "the signers do not ascend by index")
        vote = signing_frame("vivim/vote/v1", chain_id, struct.pack(">BQI?32s", PRECOMMIT, self.height, self.round, True, self.block_id))
        power = 0
        for index, signature in self.signatures:
            require(index < len(validators.members), f"the validator set has no index {index}")
            signer = validators.members[index]
            try:
                # PyNaCl wraps libsodium, whose rules for signatures are the chain's.
                VerifyKey(signer.key).verify(vote, signature)
            except BadSignatureError as error:
                raise Invalid(f"the signature of validator {index} is wrong") from error
            power += signer.power
        require(3 * power > 2 * validators.power, f"the signers hold only {power} of {validators.power} votes")


class Skip(NamedTuple):
    """What a set change adds if it leaves out earlier ones: the height that it starts from, and its header's own set."""

    trusted_height: int
    validators: ValidatorSet


@dataclass(frozen=True)
class SetChange:
    header: Header
    certificate: Certificate
    skip: Skip | None
    successors: ValidatorSet

    @staticmethod
    def read(reader: Reader) -> "SetChange":
        header, certificate = Header.read(reader), Certificate.read(reader)
        if members := read_members(reader):
            return SetChange(header, certificate, None, ValidatorSet(members))
        # No set is empty, so an empty list marks a skip.
        skip = Skip(reader.uint(64), ValidatorSet.read(reader))
        return SetChange(header, certificate, skip, ValidatorSet.read(reader))

    def check(self, chain_id: str, trusted: ValidatorSet, trusted_height: int) -> None:
        """Raises Invalid unless trust passes to the successors from the set that the header of `trusted_height` has named."""
        require(self.header.height > trusted_height, "the set changes do not ascend by height")
        own = self.skip.validators if self.skip else trusted
        self.certificate.check(self.header, chain_id, own)
        if self.skip:
            require(self.skip.trusted_height == trusted_height, "a skip starts from another set change than the previous one")
            # More than a third of the trusted power includes an honest validator, which signs only the true chain.
            signers = {own.members[index].key for index, _ in self.certificate.signatures}
            power = sum(member.power for member in trusted.members if member.key in signers)
            require(3 * power > trusted.power, f"the signers of a skip hold only {power} of {trusted.power} trusted votes")
        require(self.successors.hash == self.header.next_validators_hash, "a set change names another set than it gives")
        require(self.successors.hash != own.hash, "a set change changes nothing")


def ascends(values: Iterable[Any]) -> bool:
    return all(a < b for a, b in pairwise(values))
