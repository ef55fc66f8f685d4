"""Verifies a proof file with nothing but the genesis (docs/spec/encoding.md#proofs)."""

from dataclasses import dataclass
from typing import NamedTuple

from consensus import Certificate, Genesis, Header, SetChange
from encoding import Invalid, Reader, did_vivim, require, sha256
from merkle import Leaf, audit_root, check_absence

MAX_FILE_BYTES = 4 * 2**20
MAX_RECEIPT_CODE = 72
STATE_PROOF, RECEIPT_PROOF = 1, 2
EXISTENCE, ABSENCE = 1, 2


class StateFact(NamedTuple):
    """A key and its value. The value of an absent key is None."""

    key: bytes
    value: bytes | None

    def edge(self) -> tuple[str, str] | None:
        """The follower and the followee, if the key is that of an edge."""
        is_edge = len(self.key) == 65 and self.key.startswith(b"f")
        return (did_vivim(self.key[33:]), did_vivim(self.key[1:33])) if is_edge else None


class ReceiptFact(NamedTuple):
    transaction_id: bytes
    code: int


@dataclass(frozen=True)
class Facts:
    """What was true after the block of this height."""

    height: int
    state: list[StateFact]
    receipts: list[ReceiptFact]

    def follows(self, follower: str, followee: str) -> bool:
        return any(fact.edge() == (follower, followee) and fact.value is not None for fact in self.state)


def verify(file: bytes, genesis: Genesis) -> Facts:
    """Returns the facts that the file proves, or raises Invalid."""
    require(len(file) <= MAX_FILE_BYTES, "the file is too large")
    content, digest = file[:-32], file[-32:]
    reader = Reader(content)
    require(reader.raw(8) == b"VIVIMPRF", "this is not a proof file")
    require(sha256(content) == digest, "the file is damaged")
    header = read_certified_header(reader, genesis)
    facts = Facts(header.height - 1, [], [])
    for _ in range(reader.uint(32, at_most=1024)):
        kind = reader.uint(8)
        if kind == STATE_PROOF:
            facts.state.append(read_state_proof(reader, header))
        elif kind == RECEIPT_PROOF:
            facts.receipts.append(read_receipt_proof(reader, header))
        else:
            raise Invalid(f"this verifier does not know entries of the kind {kind}")
    reader.end()
    return facts


def read_certified_header(reader: Reader, genesis: Genesis) -> Header:
    """Trust passes from the genesis' validators through each set change to the header."""
    header, certificate = Header.read(reader), Certificate.read(reader)
    validators, height = genesis.validators, 0
    for _ in range(reader.uint(32, at_most=10_000)):
        change = SetChange.read(reader)
        change.check(genesis.chain_id, validators, height)
        validators, height = change.successors, change.header.height
    require(header.height > height, "the header is not above the genesis and the set changes")
    certificate.check(header, genesis.chain_id, validators)
    return header


def read_state_proof(reader: Reader, header: Header) -> StateFact:
    kind = reader.uint(8)
    if kind == EXISTENCE:
        leaf = Leaf.read(reader, header.state_root)
        return StateFact(leaf.key, leaf.value)
    require(kind == ABSENCE, f"no state proof has the kind {kind}")
    key, neighbours = reader.blob(256), reader.uint(8, at_most=3)
    left = Leaf.read(reader, header.state_root) if neighbours & 1 else None
    right = Leaf.read(reader, header.state_root) if neighbours & 2 else None
    check_absence(key, left, right)
    return StateFact(key, None)


def read_receipt_proof(reader: Reader, header: Header) -> ReceiptFact:
    start = reader.position
    transaction_id, height, index = reader.raw(32), reader.uint(64), reader.uint(32)
    code, _event_count = reader.uint(16, at_most=MAX_RECEIPT_CODE), reader.uint(16)
    receipt = reader.since(start)
    count = reader.uint(32)
    path = [reader.raw(32) for _ in range(reader.uint(8))]
    require(height == header.height - 1, "a receipt is of another height")
    require(audit_root(receipt, index, count, path) == header.receipt_root, "a receipt does not lead to the receipt root")
    return ReceiptFact(transaction_id, code)
