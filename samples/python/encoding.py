"""The byte formats and DIDs of docs/spec/encoding.md."""

import base64
import hashlib
from collections.abc import Callable
from typing import TypeVar

import base58

T = TypeVar("T")

ED25519_MULTICODEC = b"\xed\x01"


class Invalid(Exception):
    """The input is malformed, or does not prove its claim."""


def require(condition: object, otherwise: str) -> None:
    if not condition:
        raise Invalid(otherwise)


def sha256(*parts: bytes) -> bytes:
    return hashlib.sha256(b"".join(parts)).digest()


def text(value: str) -> bytes:
    utf8 = value.encode()
    return len(utf8).to_bytes(2, "big") + utf8


def signing_frame(domain: str, chain_id: str, body: bytes) -> bytes:
    """The bytes under a signature. The frame keeps a signature from serving another purpose or chain."""
    return text(domain) + text(chain_id) + body


def did_key(public_key: bytes) -> str:
    return "did:key:z" + base58.b58encode(ED25519_MULTICODEC + public_key).decode()


def parse_did_key(did: str) -> bytes:
    public_key = base58.b58decode(did.removeprefix("did:key:z"))[2:]
    require(len(public_key) == 32 and did_key(public_key) == did, f"{did} is not a did:key")
    return public_key


def did_vivim(identifier: bytes) -> str:
    return "did:vivim:b" + base64.b32encode(identifier).decode().lower().rstrip("=")


class Reader:
    """Reads fields in order. It raises Invalid if the input ends early or a field exceeds its limit."""

    def __init__(self, data: bytes) -> None:
        self._data = data
        self.position = 0

    def raw(self, length: int) -> bytes:
        require(self.position + length <= len(self._data), "the input ends inside a field")
        self.position += length
        return self._data[self.position - length : self.position]

    def uint(self, bits: int, at_most: int | None = None) -> int:
        value = int.from_bytes(self.raw(bits // 8), "big")
        require(at_most is None or value <= at_most, f"a field holds {value}, but its limit is {at_most}")
        return value

    def blob(self, at_most: int) -> bytes:
        return self.raw(self.uint(32, at_most))

    def items(self, at_most: int, read: Callable[["Reader"], T]) -> list[T]:
        return [read(self) for _ in range(self.uint(32, at_most))]

    def since(self, start: int) -> bytes:
        """The bytes read since the position `start`. Callers hash them."""
        return self._data[start : self.position]

    def end(self) -> None:
        require(self.position == len(self._data), "bytes are left over")
