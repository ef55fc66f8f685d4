"""Runs a release's node and command line in one folder, on a clock that is set back."""
import contextlib
import json
import os
import socket
import subprocess
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[3]
PATIENCE_SECONDS = 120
SECONDS_PER_DAY = 24 * 60 * 60


def find_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


def run(*command: str | Path, **options: Any) -> str:
    done = subprocess.run(command, capture_output=True, encoding="utf-8", timeout=600, check=False, **options)
    if done.returncode != 0:
        raise SystemExit(f"{' '.join(map(str, command))}: {done.stderr or done.stdout}")
    return str(done.stdout)


class Programs:
    """A word of a command that begins with @ is a path in the folder, as in the tests' CliProcess."""

    def __init__(self, version: str, folder: Path, settings: str, keys: str) -> None:
        self.version = version
        self.folder = folder
        self.settings = settings
        self.keys = keys
        self.days_ago = 0
        self.http = f"http://127.0.0.1:{find_port()}"
        self.grpc = f"http://127.0.0.1:{find_port()}"
        self.built = ROOT / "artifacts/releases" / version

    def is_at_least(self, version: str) -> bool:
        """Compares by text, which holds while every part of a version has one digit."""
        return self.version >= version

    def read_clock(self) -> int:
        return int(time.time()) - self.days_ago * SECONDS_PER_DAY

    def make_environment(self) -> dict[str, str]:
        own = {name: value for name, value in os.environ.items() if not name.startswith("VIVIM_")}
        return own | {
            "XDG_CONFIG_HOME": str(self.folder / "config"),
            "LD_PRELOAD": "/usr/$LIB/faketime/libfaketimeMT.so.1",
            "FAKETIME": f"-{self.days_ago}d",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
            "FAKETIME_FORCE_MONOTONIC_FIX": "0",
        }

    def ask(self, command: str) -> Any:
        """Returns the JSON that a command prints. Several lines become a list."""
        words = [str(self.folder / word[1:]) if word.startswith("@") else word for word in command.split()]
        environment = self.make_environment() | {
            "VIVIM_NODE": self.grpc,
            "VIVIM_OPERATOR_KEY": str(self.folder / self.keys / "operator.key"),
        }
        output = run("dotnet", self.built / "Vivim.Cli/vivim.dll", *words, "--json", env=environment, cwd=self.folder)
        lines = [json.loads(line) for line in output.splitlines()]
        return lines[0] if len(lines) == 1 else lines

    def tell(self, *commands: str) -> None:
        for command in commands:
            self.ask(command)

    def await_answer(self, query: str, expected: str) -> Any:
        """Repeats a query until its JSON has some text, because an empty answer would prove nothing."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while expected not in json.dumps(answer := self.ask(query), separators=(",", ":"), ensure_ascii=False):
            if time.monotonic() > deadline:
                raise SystemExit(f"`{query}` does not show {expected}: {answer}")
            time.sleep(0.5)
        return answer

    def post(self, path: str, body: bytes, content_type: str, token: str = "") -> bytes:
        headers = {"Content-Type": content_type} | ({"Authorization": f"Bearer {token}"} if token else {})
        try:
            with urllib.request.urlopen(urllib.request.Request(self.http + path, body, headers), timeout=30) as answer:
                return bytes(answer.read())
        except urllib.error.HTTPError as refusal:
            raise SystemExit(f"{path}: {refusal.read().decode()}") from refusal

    def write_secret(self, name: str, text: str) -> None:
        (self.folder / name).touch(mode=0o600)
        (self.folder / name).write_text(text)

    def init_cluster(self) -> None:
        run(*self.make_node_command(), "init", env=self.make_environment(), cwd=self.folder)

    @contextlib.contextmanager
    def run_node(self, days_ago: int, is_killed: bool = False) -> Iterator[None]:
        self.days_ago = days_ago
        ports = ["--http-port", self.http.rsplit(":", 1)[1], "--grpc-port", self.grpc.rsplit(":", 1)[1]]
        log = self.folder / "node.log"
        with log.open("a") as output:
            node = subprocess.Popen(
                [*self.make_node_command(), *ports],
                env=self.make_environment(), cwd=self.folder, stdout=output, stderr=output)
        try:
            deadline = time.monotonic() + PATIENCE_SECONDS
            while not self.is_ready():
                if node.poll() is not None or time.monotonic() > deadline:
                    raise SystemExit(f"the node is not ready: {log.read_text()[-2000:]}")
                time.sleep(0.2)
            yield
            if not is_killed:
                node.terminate()
                node.wait(PATIENCE_SECONDS)
        finally:
            node.kill()
            node.wait()

    def make_node_command(self) -> list[str]:
        (self.folder / "settings.conf").write_text(f"vivim {{\n{self.settings}\n}}\n")
        gateway = str(self.built / "Vivim.Gateway/Vivim.Gateway.dll")
        return ["dotnet", gateway, "--data", str(self.folder / "data"), "--config", str(self.folder / "settings.conf")]

    def is_ready(self) -> bool:
        with contextlib.suppress(OSError), urllib.request.urlopen(f"{self.http}/readyz", timeout=5):
            return True
        return False
