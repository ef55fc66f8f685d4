"""Calls to a node that outlast its restarts (docs/spec/api.md, docs/reference/errors.md)."""

import logging
import threading
import time
from collections.abc import Callable, Iterator
from typing import TypeVar
from urllib.parse import urlsplit

import grpc
from google.protobuf.message import Message

from google.rpc.error_details_pb2 import ErrorInfo, RetryInfo
from google.rpc.status_pb2 import Status
from signing import Transaction
from vivim.v1 import chain_pb2 as chain
from vivim.v1.chain_pb2_grpc import ChainStub
from vivim.v1.graph_pb2 import GetEdgeRequest, GetEdgeResponse
from vivim.v1.graph_pb2_grpc import GraphStub
from vivim.v1.transaction_pb2 import TransactionBody

M = TypeVar("M", bound=Message)

DEADLINE_SECONDS = 30
SILENCE_SECONDS = 45
RECONNECT_MS = 500
LIFETIME = 1000


class Failed(Exception):
    """A call or a transaction has failed, and repeating it would not help."""


class Node:
    """A connection to a node. Each method retries until it succeeds or raises Failed."""

    def __init__(self, url: str) -> None:
        channel = grpc.insecure_channel(urlsplit(url).netloc, [("grpc.max_reconnect_backoff_ms", RECONNECT_MS)])
        self._chain = ChainStub(channel)
        self._graph = GraphStub(channel)

    def genesis(self) -> bytes:
        response: chain.GetGenesisResponse = call(self._chain.GetGenesis, chain.GetGenesisRequest())
        return response.genesis

    def next_free_nonce(self, did: str) -> int:
        response: chain.GetNonceResponse = call(self._chain.GetNonce, chain.GetNonceRequest(did=did))
        return response.next_free_nonce

    def complete(self, body: TransactionBody) -> TransactionBody:
        """Returns a copy of the body with the chain id and an expiry."""
        status: chain.GetStatusResponse = call(self._chain.GetStatus, chain.GetStatusRequest())
        completed = TransactionBody(chain_id=status.chain_id, expiry_height=status.height + LIFETIME)
        # On a busy chain, heights pass much faster than slots.
        completed.expiry_slot = status.slot + LIFETIME if status.slot else 0
        completed.MergeFrom(body)
        return completed

    def submit(self, transaction: Transaction) -> None:
        """Returns once the transaction is durable. Retries send the same bytes, which the chain includes at most once."""
        call(self._chain.Submit, chain.SubmitRequest(transaction=transaction.signed))

    def await_commit(self, transaction: Transaction) -> int:
        """Waits until a submitted transaction has succeeded, and returns the height of its block."""
        request = chain.GetTransactionRequest(id=transaction.id, wait=True)
        while True:
            response: chain.GetTransactionResponse = call(self._chain.GetTransaction, request)
            match response.state:
                case chain.PENDING:
                    continue
                case chain.DROPPED if response.dropped.reason == "POOL_FULL":
                    self.submit(transaction)
                case chain.COMMITTED if response.receipt.code == "OK":
                    return response.receipt.height
                case state:
                    reason = response.receipt.code or response.dropped.reason or chain.TransactionState.Name(state)
                    raise Failed(f"{reason}: the transaction {transaction.id} has not succeeded")

    def prove_edge(self, follower: str, followee: str, min_height: int) -> bytes:
        request = GetEdgeRequest(follower=follower, followee=followee, prove=True, min_height=min_height)
        response: GetEdgeResponse = call(self._graph.GetEdge, request)
        return response.proof

    def watch(self, cursor: str) -> Iterator[tuple[chain.Event | None, str]]:
        """Yields each event from the cursor on, with the cursor at which to resume. Mere progress has no event."""
        while True:
            # `from` is a keyword in Python.
            request = chain.SubscribeEventsRequest(watch=True)
            setattr(request, "from", cursor)
            stream = self._chain.SubscribeEvents(request)
            try:
                while message := receive(stream):
                    event = message.event if message.HasField("event") else None
                    cursor = event.next_cursor if event else message.progress
                    yield event, cursor
            except grpc.RpcError as error:
                back_off(error)


def call(method: Callable[..., M], request: Message) -> M:
    while True:
        try:
            return method(request, timeout=DEADLINE_SECONDS)
        except grpc.RpcError as error:
            back_off(error)


def receive(stream: grpc.Call) -> chain.SubscribeEventsResponse | None:
    """The next message, or None at the stream's end. A live stream repeats its progress, so silence means a broken connection."""
    watchdog = threading.Timer(SILENCE_SECONDS, stream.cancel)
    watchdog.start()
    try:
        return next(stream, None)
    finally:
        watchdog.cancel()


def back_off(error: grpc.RpcError) -> None:
    """Sleeps until a retry is due, or raises Failed if the node has refused for good."""
    status = Status.FromString(dict(error.trailing_metadata() or ()).get("grpc-status-details-bin", b""))
    info, retry = detail(status, ErrorInfo), detail(status, RetryInfo)
    problem = f"{info.reason if info else error.code().name}: {error.details()}"
    # An error without ErrorInfo comes from the connection. A missed deadline leaves the outcome open, whichever side reports it.
    unanswered = info is None or error.code() == grpc.StatusCode.DEADLINE_EXCEEDED
    if not (retry or unanswered):
        raise Failed(problem) from error
    delay_ms = retry.retry_delay.ToMilliseconds() if retry else RECONNECT_MS
    logging.warning("Retrying in %d ms after %s", delay_ms, problem)
    time.sleep(delay_ms / 1000)


def detail(status: Status, kind: type[M]) -> M | None:
    message = kind()
    return message if any(packed.Unpack(message) for packed in status.details) else None
