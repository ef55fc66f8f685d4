"""Paths in the state tree and in the receipt tree (docs/spec/encoding.md#proofs)."""

from dataclasses import dataclass
from typing import NamedTuple

from encoding import Reader, require, sha256

PLACEHOLDER = b"SPARSE_MERKLE_PLACEHOLDER_HASH__"
LEFT, RIGHT = 0, 1


class Step(NamedTuple):
    turn: int
    sibling: bytes


@dataclass(frozen=True)
class Leaf:
    """A key of the state with its value. The path leads from the root down to the leaf."""

    key: bytes
    value: bytes
    path: list[Step]

    @staticmethod
    def read(reader: Reader, state_root: bytes) -> "Leaf":
        """Reads a proven leaf, and raises Invalid unless it leads to the state root."""
        key, value, depth = reader.blob(256), reader.blob(65_536), reader.uint(16, at_most=256)
        require(key and value, "a leaf has an empty key or value")
        placeholders = bits(reader.raw((depth + 7) // 8))
        require(not any(placeholders[depth:]), "the padding of the placeholders is not zero")
        turns = bits(sha256(key))[:depth]
        node = sha256(b"JMT::LeafNode", sha256(key), sha256(value))
        path: list[Step] = []
        for turn, is_placeholder in zip(reversed(turns), placeholders):
            sibling = PLACEHOLDER if is_placeholder else reader.raw(32)
            require(is_placeholder or sibling != PLACEHOLDER, "a placeholder is written out")
            node = sha256(b"JMT::IntrnalNode", node + sibling if turn == LEFT else sibling + node)
            path.insert(0, Step(turn, sibling))
        require(node == state_root, "a leaf does not lead to the state root")
        return Leaf(key, value, path)

    def is_outermost(self, side: int, from_depth: int) -> bool:
        """Whether no leaf lies further to that side, in the subtree at that depth of the path."""
        return all(step.turn == side or step.sibling == PLACEHOLDER for step in self.path[from_depth:])


def check_absence(key: bytes, left: Leaf | None, right: Leaf | None) -> None:
    """Raises Invalid unless the key's place lies between the neighbours, and no other leaf does."""
    require(left or right, "a proof of absence names no neighbour")
    below_fork = 0
    if left and right:
        forks = [depth for depth, (a, b) in enumerate(zip(left.path, right.path)) if a.turn != b.turn]
        require(forks, "the paths of the neighbours do not part")
        below_fork = forks[0] + 1
    if left:
        require(sha256(left.key) < sha256(key), "the absent key does not lie after its left neighbour")
        require(left.is_outermost(RIGHT, below_fork), "another leaf follows the left neighbour")
    if right:
        require(sha256(key) < sha256(right.key), "the absent key does not lie before its right neighbour")
        require(right.is_outermost(LEFT, below_fork), "another leaf precedes the right neighbour")


def audit_root(leaf: bytes, index: int, count: int, path: list[bytes]) -> bytes:
    """The root to which an audit path leads, in a list of `count` leaves (RFC 6962 §2.1.1)."""
    require(index < count, "a receipt's index is not below the number of receipts")
    if count == 1:
        require(not path, "an audit path is too long")
        return sha256(b"\x00", leaf)
    require(path, "an audit path is too short")
    *below, sibling = path
    split = 1 << ((count - 1).bit_length() - 1)
    if index < split:
        return sha256(b"\x01", audit_root(leaf, index, split, below), sibling)
    return sha256(b"\x01", sibling, audit_root(leaf, index - split, count - split, below))


def bits(data: bytes) -> list[int]:
    return [byte >> shift & 1 for byte in data for shift in reversed(range(8))]
