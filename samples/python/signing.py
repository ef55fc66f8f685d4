"""Keys and signed transactions (docs/spec/encoding.md#transactions)."""

from dataclasses import dataclass

from nacl.signing import SigningKey

from encoding import did_key, did_vivim, sha256, signing_frame, text
from vivim.v1.transaction_pb2 import RegisterIdentity, SignedTransaction, TransactionBody


@dataclass(frozen=True)
class Transaction:
    id: str
    signed: SignedTransaction


class Person:
    """A new key, and the did:vivim that its registration creates."""

    def __init__(self) -> None:
        self._key = SigningKey.generate()
        self.key_did = did_key(bytes(self._key.verify_key))
        # A real client keeps a separate rotation key offline, so that its owner can undo a theft (docs/spec/keys.md).
        self.registration = RegisterIdentity(signing_key=self.key_did, rotation_keys=[self.key_did])
        self.did = did_vivim(sha256(text("vivim/did/v1"), self.registration.SerializeToString()))

    def sign(self, body: TransactionBody) -> Transaction:
        encoded = body.SerializeToString()
        frame = signing_frame("vivim/transaction/v1", body.chain_id, encoded)
        signed = SignedTransaction(body=encoded, signer=bytes(self._key.verify_key), signature=self._key.sign(frame).signature)
        return Transaction(sha256(frame).hex(), signed)
