"""An aiortc peer for the tests and the benchmark of the WebRTC transport. It ends with its standard input.

Each line in is {id, command, arguments}. Each line out is {id, result} or {id, error}. Commands may overlap.
Signalling is one POST with a complete offer. Its one data channel carries a byte stream.
"""

import asyncio
import json
import os
import socket
import struct
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine
from contextlib import asynccontextmanager, closing, suppress
from contextvars import ContextVar
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from typing import Any

import aioice.ice  # type: ignore[import-not-found]
from aiortc import RTCConfiguration, RTCPeerConnection, RTCSessionDescription  # type: ignore[import-not-found]
from aiortc.rtcsctptransport import StreamResetOutgoingParam  # type: ignore[import-not-found]
from aiortc.utils import uint32_gt  # type: ignore[import-not-found]

MESSAGE_BYTES = 16 << 10
MAX_BUFFERED_BYTES = 1 << 20
SOCKET_BUFFER_BYTES = 4 << 20
# Generous, so that a busy machine fails no test.
TIMEOUT_SECONDS = 60
CLOSE_SECONDS = 5
# An upload begins with its length, and the sink confirms it with the number of bytes that it has counted.
COUNT = struct.Struct(">Q")

stats = {"channels": 0, "sent": 0, "received": 0}
links: set["Link"] = set()
tasks: set[asyncio.Task[None]] = set()

signalling_host: ContextVar[str] = ContextVar("signalling_host")
get_interface_addresses = aioice.ice.get_host_addresses


def get_host_addresses(use_ipv4: bool, use_ipv6: bool) -> list[str]:
    """aioice skips loopback. Where the signalling runs there, the channel does too."""
    host = signalling_host.get()
    return [host] if host in ("127.0.0.1", "::1") else get_interface_addresses(use_ipv4, use_ipv6)


def describe(error: BaseException) -> str:
    return f"{type(error).__name__}: {error}"


def log(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def spawn(work: Coroutine[Any, Any, None]) -> None:
    """The event loop holds its tasks only weakly."""
    task = asyncio.create_task(work)
    tasks.add(task)
    task.add_done_callback(tasks.discard)


def post_offer(url: str, sdp: str) -> str:
    request = urllib.request.Request(url, sdp.encode(), {"Content-Type": "application/sdp"})
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with without_proxy.open(request, timeout=TIMEOUT_SECONDS) as response:
            return str(response.read(), "utf-8")
    except urllib.error.HTTPError as refusal:
        raise ConnectionError(f"the offer was refused with {refusal.code}: {refusal.read().decode()}") from None


class Link:
    """A peer connection with its one channel."""

    def __init__(self) -> None:
        # The default configuration names a public STUN server.
        self.connection = RTCPeerConnection(RTCConfiguration(iceServers=[]))
        self.channel: Any = None
        # aiortc cannot stop receiving, so this has no bound. None is the end.
        self.inbox: asyncio.Queue[bytes | None] = asyncio.Queue()
        self.changed = asyncio.Event()
        self.has_opened = self.has_ended = self.is_closing = False
        links.add(self)

    async def offer(self, url: str) -> None:
        signalling_host.set(urllib.parse.urlsplit(url).hostname or "")
        self.adopt(self.connection.createDataChannel("vivim"))
        self.watch_transport()
        self.defer_resets()
        await self.connection.setLocalDescription(await self.connection.createOffer())
        answer = await asyncio.to_thread(post_offer, url, self.connection.localDescription.sdp)
        await self.connection.setRemoteDescription(RTCSessionDescription(answer, "answer"))
        await self.wait_until_open()

    async def answer(self, host: str, offer: str) -> str:
        signalling_host.set(host)
        self.connection.once("datachannel", self.adopt)
        await self.connection.setRemoteDescription(RTCSessionDescription(offer, "offer"))
        if self.connection.sctp is None:
            raise ValueError("the offer has no data channel")
        self.watch_transport()
        self.defer_resets()
        await self.connection.setLocalDescription(await self.connection.createAnswer())
        return str(self.connection.localDescription.sdp)

    def adopt(self, channel: Any) -> None:
        self.channel = channel
        channel.bufferedAmountLowThreshold = MAX_BUFFERED_BYTES // 2
        channel.on("bufferedamountlow", self.changed.set)
        channel.on("message", self.on_message)
        channel.on("close", self.end)
        if channel.readyState == "open":
            self.on_open()
        else:
            channel.on("open", self.on_open)

    def watch_transport(self) -> None:
        """aiortc leaves a channel open when the transport under it ends."""
        dtls = self.connection.sctp.transport

        def check() -> None:
            states = (dtls.transport.state, dtls.state)
            if not self.has_ended and ("failed" in states or "closed" in states):
                self.end(f"ICE is {states[0]}, and DTLS is {states[1]}")

        dtls.on("statechange", check)
        dtls.transport.on("statechange", check)

    def defer_resets(self) -> None:
        """aiortc obeys a stream reset at once, and drops the data that it has overtaken (RFC 6525, 5.2.2)."""
        sctp = self.connection.sctp
        receive = sctp._receive_reconfig_param

        def is_early(parameter: Any) -> bool:
            is_reset = isinstance(parameter, StreamResetOutgoingParam)
            return is_reset and uint32_gt(parameter.last_tsn, sctp._last_received_tsn)

        async def receive_later(parameter: Any) -> None:
            while not self.has_ended:
                if not is_early(parameter):
                    await receive(parameter)
                    return
                await asyncio.sleep(0.01)

        async def receive_in_order(parameter: Any) -> None:
            if is_early(parameter):
                spawn(receive_later(parameter))
            else:
                await receive(parameter)

        sctp._receive_reconfig_param = receive_in_order

    def on_open(self) -> None:
        # With the default buffer, the kernel drops datagrams of a fast sender, and aiortc recovers slowly.
        for protocol in self.connection.sctp.transport.transport._connection._protocols:
            udp = protocol.transport.get_extra_info("socket")
            udp.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, SOCKET_BUFFER_BYTES)
        stats["channels"] += 1
        self.has_opened = True
        self.changed.set()

    def on_message(self, message: bytes | str) -> None:
        if isinstance(message, str) or len(message) > MESSAGE_BYTES:
            self.end(f"a message is {type(message).__name__} of length {len(message)}")
        else:
            stats["received"] += len(message)
            self.inbox.put_nowait(message)

    def end(self, cause: str | None = None) -> None:
        if cause and not self.is_closing:
            log(f"a channel has failed: {cause}")
        self.has_ended = True
        self.inbox.put_nowait(None)
        self.changed.set()

    async def wait_until(self, condition: Callable[[], bool]) -> None:
        while not condition() and not self.has_ended:
            self.changed.clear()
            await self.changed.wait()

    async def wait_until_open(self) -> None:
        with suppress(TimeoutError):
            await asyncio.wait_for(self.wait_until(lambda: self.has_opened), TIMEOUT_SECONDS)
        if not self.has_opened:
            dtls = self.connection.sctp.transport
            raise ConnectionError(f"no channel has opened: ICE is {dtls.transport.state}, and DTLS is {dtls.state}")

    def is_open(self) -> bool:
        return self.has_opened and not self.has_ended and self.channel.readyState == "open"

    async def send(self, message: bytes) -> bool:
        """Returns whether the channel was still open."""
        await self.wait_until(lambda: self.channel.bufferedAmount < MAX_BUFFERED_BYTES)
        if not self.is_open():
            return False
        self.channel.send(message)
        stats["sent"] += len(message)
        return True

    async def flush(self) -> None:
        """Waits for all acknowledgements, because aiortc resets a stream ahead of what is queued or lost."""
        sctp = self.connection.sctp
        while self.is_open() and (self.channel.bufferedAmount or sctp._outbound_queue or sctp._sent_queue):
            await asyncio.sleep(0.01)

    async def read_count(self) -> tuple[int, int]:
        """Returns the count that the stream begins with, and how many bytes have come with it."""
        head = b""
        while len(head) < COUNT.size:
            head += await self.read_more()
        return COUNT.unpack_from(head)[0], len(head) - COUNT.size

    async def read_more(self) -> bytes:
        message = await self.inbox.get()
        if message is None:
            raise ConnectionError("the channel has closed before the upload's end")
        return message

    async def close(self) -> None:
        self.is_closing = True
        if self.is_open():
            self.channel.close()
        if self.has_opened:
            with suppress(TimeoutError):
                await asyncio.wait_for(self.wait_until(lambda: self.has_ended), CLOSE_SECONDS)
        self.end()
        await self.connection.close()
        links.discard(self)


@asynccontextmanager
async def guarded(link: Link) -> AsyncIterator[None]:
    """For work that no command awaits: logs its failure, and closes the link after it."""
    try:
        yield
    except Exception as error:  # noqa: BLE001
        log(f"a connection has failed: {describe(error)}")
    finally:
        await link.close()


async def pipe(link: Link, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    async def send_all() -> None:
        async with guarded(link):
            while (chunk := await reader.read(MESSAGE_BYTES)) and await link.send(chunk):
                pass
            await link.flush()

    spawn(send_all())
    while (message := await link.inbox.get()) is not None:
        writer.write(message)
        await writer.drain()


def serve_signalling(host: str, use: Callable[[Link], Awaitable[None]]) -> int:
    loop = asyncio.get_running_loop()

    async def run(link: Link) -> None:
        async with guarded(link):
            await link.wait_until_open()
            await use(link)

    async def accept(offer: str) -> tuple[int, str, str]:
        link = Link()
        try:
            answer = await link.answer(host, offer)
        except Exception as error:  # noqa: BLE001
            log(f"an offer was refused: {describe(error)}")
            await link.close()
            return 400, "text/plain", describe(error)
        spawn(run(link))
        return 201, "application/sdp", answer

    class Handler(BaseHTTPRequestHandler):
        def do_OPTIONS(self) -> None:
            self.reply(200, "text/plain", "")

        def do_POST(self) -> None:
            offer = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode(errors="replace")
            if self.headers.get_content_type() == "application/sdp":
                self.reply(*asyncio.run_coroutine_threadsafe(accept(offer), loop).result())
            else:
                log("an offer was refused: it is not application/sdp")
                self.reply(415, "text/plain", "An offer must be application/sdp.")

        def reply(self, status: int, content_type: str, text: str) -> None:
            body = text.encode()
            self.send_response_only(status)
            self.send_header("Access-Control-Allow-Origin", "*")
            self.send_header("Access-Control-Allow-Headers", "Content-Type")
            self.send_header("Content-Type", content_type)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    class Server(ThreadingHTTPServer):
        request_queue_size = 128

        def server_bind(self) -> None:
            # The inherited method looks the address up in the DNS.
            self.socket.bind(self.server_address)

    server = Server((host, 0), Handler)
    Thread(target=server.serve_forever, daemon=True).start()
    return int(server.socket.getsockname()[1])


async def offer(url: str, host: str) -> int:
    """Returns a TCP port. Each connection there gets a channel to `url`."""

    async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        link = Link()
        async with guarded(link):
            with closing(writer):
                await link.offer(url)
                await pipe(link, reader, writer)

    server = await asyncio.start_server(lambda reader, writer: spawn(forward(reader, writer)), host, 0)
    return int(server.sockets[0].getsockname()[1])


async def answer(host: str, target: str) -> int:
    """Returns an HTTP port. Each channel offered there gets a TCP connection to `target`."""
    address = urllib.parse.urlsplit(f"//{target}")

    async def forward(link: Link) -> None:
        reader, writer = await asyncio.open_connection(address.hostname, address.port)
        with closing(writer):
            await pipe(link, reader, writer)

    return serve_signalling(host, forward)


async def sink(host: str) -> int:
    """Returns an HTTP port. Each channel offered there takes one upload."""

    async def discard(link: Link) -> None:
        expected, counted = await link.read_count()
        while counted < expected:
            counted += len(await link.read_more())
        await link.send(COUNT.pack(counted))
        await link.wait_until(lambda: link.has_ended)

    return serve_signalling(host, discard)


async def upload(url: str, **arguments: int) -> float:
    """Returns the milliseconds from the open channel until the sink has confirmed `bytes` bytes."""
    total, message, link = arguments["bytes"], os.urandom(MESSAGE_BYTES), Link()
    try:
        await link.offer(url)
        begun = time.perf_counter()
        await link.send(COUNT.pack(total))
        for sent in range(0, total, MESSAGE_BYTES):
            if not await link.send(message[: total - sent]):
                break
        confirmed, _ = await link.read_count()
        if confirmed != total:
            raise ConnectionError(f"the sink has counted {confirmed} bytes, not {total}")
        return (time.perf_counter() - begun) * 1000
    finally:
        await link.close()


async def get_stats() -> dict[str, int]:
    return stats


async def hang_up() -> None:
    await asyncio.gather(*(link.close() for link in links))


COMMANDS: dict[str, Callable[..., Awaitable[object]]] = {
    "offer": offer,
    "answer": answer,
    "sink": sink,
    "upload": upload,
    "stats": get_stats,
    "hangUp": hang_up,
}


async def obey(request: dict[str, Any]) -> None:
    try:
        reply = {"result": await COMMANDS[request["command"]](**(request.get("arguments") or {}))}
    except Exception as error:  # noqa: BLE001
        log(f"{request['command']} has failed: {describe(error)}")
        reply = {"error": describe(error)}
    print(json.dumps({"id": request["id"], **reply}), flush=True)


async def main() -> None:
    aioice.ice.get_host_addresses = get_host_addresses
    while line := await asyncio.to_thread(sys.stdin.readline):
        spawn(obey(json.loads(line)))
    # An orderly exit would wait for the threads of offers that are still unanswered.
    os._exit(0)


if __name__ == "__main__":
    asyncio.run(main())
