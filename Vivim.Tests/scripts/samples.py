#!/usr/bin/env python3
"""Runs the Python and the TypeScript sample against one node, and kills the node and the watchers while they work.

    Vivim.Tests/scripts/samples.py GATEWAY_DLL

Prints PASS, FAIL and SKIPPED lines. Exits with 77 if neither sample has its tools.
"""
import contextlib
import dataclasses
import http.client
import json
import os
import pathlib
import random
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
SKIPPED = 77
FOLLOWS = 30

# The limit only bounds a failure. Every wait ends as soon as its condition holds.
PATIENCE_SECONDS = 600

# A starved harness may freeze a sender too late. The run then proves nothing, so it starts over with the next pause between follows.
PAUSES_MS = (50, 500, 5000)

# The system gives higher ports to outgoing connections, and one of them could take the node's port during the restart.
PORTS = range(19000, 19100)


class Failure(Exception):
    pass


class TooLate(Exception):
    """A sender has sent all its follows before the harness could freeze it."""


@dataclasses.dataclass(frozen=True)
class Sample:
    name: str
    command: tuple
    protocol: str


def python_sample():
    python, folder = "/usr/bin/python3", ROOT / "samples/python"
    has_programs = all(map(shutil.which, (python, "protoc", "grpc_python_plugin")))
    if not has_programs or subprocess.run([python, "-c", "import base58, google.protobuf, grpc, nacl"], capture_output=True).returncode:
        print("SKIPPED python: install the Debian packages that samples/python/README.md names")
        return None
    subprocess.run([folder / "generate.sh"], check=True)
    return Sample("python", (python, folder / "main.py"), "grpc")


def typescript_sample():
    folder = ROOT / "samples/typescript"
    node = shutil.which(ROOT / "Vivim.Tests/scripts/interop/node_modules/.bin/node") or shutil.which("node")
    if not node or not (folder / "node_modules").exists():
        print("SKIPPED typescript: it needs Node.js 26 or later, and samples/typescript/node_modules")
        return None
    return Sample("typescript", (node, folder / "main.ts"), "http")


class Process(subprocess.Popen):
    """A child that writes to files, so it never waits for the harness to read."""

    def __init__(self, name, command, folder):
        self.name, self.out, self.err = name, folder / f"{name}.out", folder / f"{name}.err"
        self.killed = False
        with self.out.open("w") as out, self.err.open("w") as err:
            super().__init__(list(map(str, command)), stdin=subprocess.DEVNULL, stdout=out, stderr=err, env={**os.environ, "no_proxy": "*"})

    def lines(self):
        """The complete lines so far, each as a list of words."""
        return [line.split() for line in self.out.read_text().split("\n")[:-1]]

    def said(self, word):
        return [line[1:] for line in self.lines() if line[:1] == [word]]

    def tail(self):
        lines = self.out.read_text().splitlines()[-10:] + self.err.read_text().splitlines()[-20:]
        return "\n".join([f"--- {self.name}", *lines])

    def freeze(self):
        """Returns once the process has stopped or ended."""
        self.send_signal(signal.SIGSTOP)
        if self.returncode is None:
            os.waitid(os.P_PID, self.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def thaw(self):
        self.send_signal(signal.SIGCONT)

    def kill(self):
        self.killed = True
        super().kill()
        self.wait()


class Run(contextlib.ExitStack):
    """A temporary folder, a node's ports, and the processes that use them. Leaving the context removes them all."""

    def __init__(self, gateway):
        super().__init__()
        self.gateway = gateway
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="vivim-samples-")))
        self.ports = dict(zip(("http", "grpc"), filter(is_free, random.sample(PORTS, len(PORTS)))))
        self.processes = []

    def start(self, name, *command):
        process = Process(f"{len(self.processes)}-{name}", command, self.folder)
        self.callback(process.kill)
        self.processes.append(process)
        return process

    def start_node(self):
        config = self.folder / "node.conf"
        config.write_text("vivim.genesis.block-interval = 250ms\n")
        ports = ("--http-port", self.ports["http"], "--grpc-port", self.ports["grpc"])
        return self.start("node", "dotnet", self.gateway, "--data", self.folder / "data", "--config", config, *ports)

    def start_client(self, sample, verb, *options):
        url = f"http://127.0.0.1:{self.ports[sample.protocol]}"
        return self.start(f"{sample.name}-{verb}", *sample.command, verb, "--node", url, *options)

    def start_watcher(self, sample):
        return self.start_client(sample, "watch", "--cursor", self.folder / f"{sample.name}.cursor")

    def wait_until(self, what, condition):
        """Returns the condition's first true value. A process that fails meanwhile ends the wait at once."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not (value := condition()):
            for process in self.processes:
                if process.poll() and not process.killed:
                    raise Failure(f"{process.name} has exited with {process.returncode} before {what}")
            if time.monotonic() > deadline:
                raise Failure(f"{PATIENCE_SECONDS} s have passed before {what}")
            time.sleep(0.02)
        return value

    def events(self):
        """All events of the chain as a watcher prints them, or None if the node gives no complete answer."""
        try:
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.ports["http"], timeout=PATIENCE_SECONDS)) as connection:
                connection.request("GET", "/v1/events")
                response = connection.getresponse()
                body = response.read()
        except (OSError, http.client.HTTPException):
            return None
        messages = [json.loads(line) for line in body.splitlines()] if response.status == 200 else []
        if not messages or "progress" not in messages[-1]:
            return None
        events = [message["event"] for message in messages if "event" in message]
        return [[event[field] for field in ("cursor", "type", "actor", "subject", "transactionId")] for event in events]


def is_free(port):
    with socket.socket() as probe, contextlib.suppress(OSError):
        probe.bind(("127.0.0.1", port))
        return True
    return False


def check(claim, holds, details=""):
    if not holds:
        raise Failure(f"{claim}\n{details}")
    print("PASS", claim)


def advance(run, senders, follows):
    """Lets each sender get that many more acknowledgements, and leaves it frozen with follows still to send."""
    goals = {sender: min(len(sender.said("acknowledged")) + follows, FOLLOWS) for sender in senders}
    for sender in senders:
        sender.thaw()

    def freeze_arrivals():
        for sender, goal in list(goals.items()):
            if len(sender.said("acknowledged")) >= goal:
                sender.freeze()
                del goals[sender]
        return not goals

    run.wait_until(f"each sender had {follows} more acknowledgements", freeze_arrivals)
    # A frozen sender may have sent one more follow than it has printed.
    if any(len(sender.said("acknowledged")) + 1 >= FOLLOWS for sender in senders):
        raise TooLate


def await_acknowledged(run, senders, watchers):
    """Waits until each watcher has printed every follow that is acknowledged so far."""
    ids = {line[0] for sender in senders for line in sender.said("acknowledged")}
    run.wait_until(
        "the watchers had printed every acknowledged follow", lambda: all(ids <= {line[-1] for line in w.lines()} for w in watchers)
    )


def survive_crashes(run, samples, pause_ms):
    """Checks the senders and the watchers. Returns each sample's proven follower and followee, with the node stopped."""
    node = run.start_node()
    watchers = [run.start_watcher(sample) for sample in samples]
    senders = [run.start_client(s, "follow", "--count", FOLLOWS, "--out", run.folder / s.name, "--pause-ms", pause_ms) for s in samples]

    # The first stop lines the senders up, so the crash can hit follows of each that no block has included yet.
    advance(run, senders, 1)
    await_acknowledged(run, senders, watchers)
    advance(run, senders, 5)
    node.kill()
    node = run.start_node()

    # The watchers must reconnect by themselves before they are killed. Their successors then have events to catch up on.
    advance(run, senders, 5)
    await_acknowledged(run, senders, watchers)
    for watcher in watchers:
        watcher.kill()
    for sender in senders:
        sender.thaw()
    successors = [run.start_watcher(sample) for sample in samples]

    run.wait_until("the senders had finished", lambda: all(sender.poll() == 0 for sender in senders))
    events = run.wait_until("the node had listed its events", run.events)
    run.wait_until("the watchers had printed the last event", lambda: all(events[-1] in watcher.lines() for watcher in successors))
    for process in (*successors, node):
        process.kill()

    for sample, sender, watcher, successor in zip(samples, senders, watchers, successors):
        check_sender(sample, sender, events)
        check_watcher(sample, watcher.lines(), successor.lines(), events)
    return {sample: sender.lines()[-1][1:] for sample, sender in zip(samples, senders)}


def check_sender(sample, sender, events):
    word, follower, followee = sender.lines()[-1]
    follows = [event for event in events if event[1:3] == ["FOLLOWED", follower]]
    on_chain = [[transaction, cursor.split(":")[0]] for cursor, *_, transaction in follows]
    acknowledged = [line[0] for line in sender.said("acknowledged")]
    check(
        f"{sample.name}: all {FOLLOWS} acknowledged follows are on the chain, across kill -9 of the node",
        len(acknowledged) == FOLLOWS and acknowledged == [transaction for transaction, _ in on_chain],
        f"acknowledged: {acknowledged}\non the chain: {on_chain}",
    )
    check(f"{sample.name}: follow reports each commit with its height", sender.said("committed") == on_chain, f"on the chain: {on_chain}")
    check(f"{sample.name}: follow names the last follow as proven", (word, followee) == ("proof", follows[-1][3]))


def check_watcher(sample, before, after, events):
    """A watcher that dies between printing an event and saving its cursor repeats that one event."""
    printed = before + (after[1:] if after[0] == before[-1] else after)
    check(
        f"{sample.name}: watch prints exactly the chain's {len(events)} events, across kill -9 of the node and of itself",
        printed == events,
        f"printed: {[line[0] for line in printed]}\non the chain: {[event[0] for event in events]}",
    )


def verify_offline(run, edges):
    def expect(code, sample, claim, *arguments):
        result = subprocess.run([*sample.command, *arguments], capture_output=True, text=True, timeout=PATIENCE_SECONDS)
        check(f"{sample.name}: {claim}", result.returncode == code, f"exit code {result.returncode}\n{result.stdout}{result.stderr}")

    for sample in edges:
        for author, (follower, followee) in edges.items():
            folder = run.folder / author.name
            verify = ("verify", "--genesis", folder / "genesis.json", folder / "follow.proof", "--follows")
            expect(0, sample, f"verify accepts the proof from {author.name}", *verify, follower, followee)
            expect(1, sample, f"verify refuses the proof from {author.name} for the reverse follow", *verify, followee, follower)
        expect(0, sample, "the verifier agrees with the test vectors", "vectors", ROOT / "docs/spec/vectors/proofs.json")


def main(gateway):
    samples = [sample for sample in (python_sample(), typescript_sample()) if sample]
    if not samples:
        return SKIPPED
    for pause_ms in PAUSES_MS:
        with Run(gateway) as run:
            try:
                verify_offline(run, survive_crashes(run, samples, pause_ms))
                return 0
            except TooLate:
                print(f"A sender was too fast with a pause of {pause_ms} ms.")
            except Failure as failure:
                print("FAIL", failure, *(f"\n{process.tail()}" for process in run.processes))
                return 1
    print("FAIL no pause was long enough to freeze the senders in time")
    return 1


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    sys.stdout.reconfigure(line_buffering=True)
    # Exiting by an exception lets the run kill its processes.
    for ending in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    sys.exit(main(sys.argv[1]))
