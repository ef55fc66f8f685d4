"""A VIVIM client that follows people, watches events and verifies proofs."""

import argparse
import json
import logging
import sys
import time
from pathlib import Path
from typing import Any

from client import Failed, Node
from consensus import Genesis
from encoding import Invalid, require
from proof import verify
from signing import Person, Transaction
from vivim.v1.transaction_pb2 import Follow, TransactionBody


def follow(node: Node, count: int, out: Path, pause_ms: int) -> None:
    """Registers new people, lets the first follow the others, and saves a proof of the last follow."""
    follower, *followees = people = [Person() for _ in range(count + 1)]

    def send(signer: Person, body: TransactionBody) -> Transaction:
        transaction = signer.sign(node.complete(body))
        node.submit(transaction)
        return transaction

    registrations = [send(person, TransactionBody(sender=person.key_did, register_identity=person.registration)) for person in people]
    for registration in registrations:
        node.await_commit(registration)

    follows: list[Transaction] = []
    for nonce, followee in enumerate(followees, start=node.next_free_nonce(follower.did)):
        if follows:
            time.sleep(pause_ms / 1000)
        follows.append(send(follower, TransactionBody(sender=follower.did, nonce=nonce, follow=Follow(followee=followee.did))))
        print("acknowledged", follows[-1].id, flush=True)
    for transaction in follows:
        height = node.await_commit(transaction)
        print("committed", transaction.id, height, flush=True)

    out.mkdir(parents=True, exist_ok=True)
    (out / "genesis.json").write_bytes(node.genesis())
    (out / "follow.proof").write_bytes(node.prove_edge(follower.did, followees[-1].did, min_height=height))
    print("proof", follower.did, followees[-1].did)


def watch(node: Node, cursor: Path) -> None:
    """Prints all events from the saved cursor on, forever."""
    draft = cursor.with_name(cursor.name + ".new")
    for event, resume_at in node.watch(cursor.read_text().strip() if cursor.exists() else ""):
        # Printing comes before saving, so a crash may repeat an event but never skips one.
        if event:
            print(f"{event.cursor} {event.type} {event.actor} {event.subject} {event.transaction_id}", flush=True)
        draft.write_text(resume_at)
        draft.replace(cursor)


def verify_file(genesis: Path, proof: Path, follows: list[str] | None) -> None:
    """Verifies a proof file offline, and prints the proven facts."""
    trusted = Genesis.of(json.loads(genesis.read_bytes()))
    facts = verify(proof.read_bytes(), trusted)
    if follows:
        require(facts.follows(*follows), f"the file does not prove that {follows[0]} follows {follows[1]}")
    print(f"Proven at height {facts.height} of {trusted.chain_id}:")
    for fact in facts.state:
        if edge := fact.edge():
            print(edge[0], "follows" if fact.value else "does not follow", edge[1])
        else:
            print("key", fact.key.hex(), f"has the value {fact.value.hex()}" if fact.value else "is absent")
    for receipt in facts.receipts:
        print("transaction", receipt.transaction_id.hex(), "has the code", receipt.code)


def vectors(file: Path) -> None:
    """Compares the verifier with the test vectors of the specification."""
    document = json.loads(file.read_bytes())
    genesis, cases = Genesis.of(document["genesis"]), document["cases"]
    wrong = [case["name"] for case in cases if outcome(bytes.fromhex(case["file"]), genesis) != case.get("facts")]
    require(not wrong, f"these cases disagree: {', '.join(wrong)}")
    print(f"All {len(cases)} cases agree.")


def outcome(file: bytes, genesis: Genesis) -> dict[str, Any] | None:
    """The proven facts in the form of the test vectors, or None if the file is invalid."""
    try:
        facts = verify(file, genesis)
    except Invalid:
        return None
    return {
        "height": facts.height,
        "state": [{"key": key.hex(), "value": value.hex() if value else None} for key, value in facts.state],
        "receipts": [{"transactionId": transaction_id.hex(), "code": code} for transaction_id, code in facts.receipts],
    }


def positive(argument: str) -> int:
    if int(argument) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(argument)


def command_line() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(required=True, metavar="COMMAND")
    online = argparse.ArgumentParser(add_help=False)
    online.add_argument("--node", type=Node, required=True, metavar="URL", help="the gRPC address, such as http://127.0.0.1:8081")

    command = commands.add_parser("follow", parents=[online], help=follow.__doc__)
    command.add_argument("--count", type=positive, required=True, help="the number of people to follow")
    command.add_argument("--out", type=Path, required=True, help="the folder for genesis.json and follow.proof")
    command.add_argument("--pause-ms", type=int, default=0, help="the pause between two follows")
    command.set_defaults(run=follow)

    command = commands.add_parser("watch", parents=[online], help=watch.__doc__)
    command.add_argument("--cursor", type=Path, required=True, help="the file that keeps the cursor")
    command.set_defaults(run=watch)

    command = commands.add_parser("verify", help=verify_file.__doc__)
    command.add_argument("--genesis", type=Path, required=True, help="a genesis file that you trust")
    command.add_argument("proof", type=Path)
    command.add_argument("--follows", nargs=2, metavar=("FOLLOWER", "FOLLOWEE"), help="fail unless the file proves this follow")
    command.set_defaults(run=verify_file)

    command = commands.add_parser("vectors", help=vectors.__doc__)
    command.add_argument("file", type=Path)
    command.set_defaults(run=vectors)
    return parser


if __name__ == "__main__":
    logging.basicConfig(format="%(message)s")
    arguments = vars(command_line().parse_args())
    try:
        arguments.pop("run")(**arguments)
    except (Failed, Invalid, OSError, ValueError) as error:
        sys.exit(f"Error: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
