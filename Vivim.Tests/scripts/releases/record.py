#!/usr/bin/env python3
"""Records what a release's own programs store, as fixtures in Vivim.Tests/fixtures/releases/VERSION. README.md there describes them.

usage: record.py VERSION [node|cluster]
It needs Debian's packages libfaketime and postgresql.
"""
import contextlib
import getpass
import http.server
import json
import os
import random
import re
import shutil
import sys
import tarfile
import tempfile
import threading
import urllib.request
from collections.abc import Iterator
from pathlib import Path

from programs import ROOT, Programs, find_port, run
from story import Story

# The story begins more than 30 days before its end, so that the agents' log gets a segment.
# It ends more than 72 hours before today, so that a test on the real clock sees a deletion run out.
FIRST_DAYS_AGO = 40
LAST_DAYS_AGO = 5
PASSWORD = "of-a-throwaway-server"
KEPT = [
    "data", "network", "config", "backups", "export", "segments", "bot", "genesis", "proof", "node.keys", "passphrase",
    "forbidden", "dump.sql", "ann.recovery", "gus.recovery", "hal.recovery",
]


class Provider(http.server.BaseHTTPRequestHandler):
    """Answers every chat completion with one word."""

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        is_streamed = request.get("stream", False)
        message = {"role": "assistant", "content": "Fine."}
        answer = json.dumps({
            "id": "chatcmpl-1",
            "object": "chat.completion.chunk" if is_streamed else "chat.completion",
            "created": 1,
            "model": request["model"],
            "choices": [{"index": 0, "delta" if is_streamed else "message": message, "finish_reason": "stop"}],
            "usage": {"prompt_tokens": 20, "completion_tokens": 2, "total_tokens": 22},
        })
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream" if is_streamed else "application/json")
        self.end_headers()
        self.wfile.write((f"data: {answer}\n\ndata: [DONE]\n\n" if is_streamed else answer).encode())

    def log_message(self, *_: object) -> None:
        pass


def start_provider() -> str:
    """The fixture stores this address, so it gets a loopback host of its own, where a test finds the port free."""
    host = f"127.{random.randrange(1, 255)}.{random.randrange(1, 255)}.1"
    server = http.server.ThreadingHTTPServer((host, 18_000), Provider)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://{host}:{server.server_port}/openai/v1"


@contextlib.contextmanager
def run_postgres(dump: Path) -> Iterator[int]:
    """Yields the port of a new server, and dumps its database at the end."""
    programs = max(Path("/usr/lib/postgresql").glob("*/bin"))
    account = "postgres" if os.geteuid() == 0 else getpass.getuser()
    port = find_port()
    server = f"postgresql://vivim:{PASSWORD}@127.0.0.1:{port}"
    with tempfile.TemporaryDirectory() as folder:
        shutil.chown(folder, account)
        Path(folder, "password").write_text(PASSWORD)
        options = ["-U", "vivim", "--pwfile=password", "--auth=scram-sha-256", "-E", "UTF8", "--locale=C"]
        run(programs / "initdb", "-D", "data", *options, user=account, cwd=folder)
        control = [programs / "pg_ctl", "-D", "data", "-l", f"{folder}/log"]
        run(*control, "-o", f"-h 127.0.0.1 -p {port} -k {folder}", "start", user=account, cwd=folder)
        try:
            run(programs / "createdb", f"--maintenance-db={server}/postgres", "vivim")
            yield port
            run(programs / "pg_dump", "-f", dump, f"{server}/vivim")
        finally:
            run(*control, "stop", user=account, cwd=folder)


def list_metrics(programs: Programs) -> dict[str, list[str]]:
    """Returns the names of each metric's labels, by its name and type."""
    with urllib.request.urlopen(f"{programs.http}/metrics", timeout=30) as answer:
        families = answer.read().decode().split("# TYPE ")
    return {
        family.partition("\n")[0]: sorted(set(re.findall(r'(?<=[{,])\w+(?==")', family)))
        for family in families if family.startswith("vivim_")
    }


def tell_story(programs: Programs, bot: str | None, is_cluster: bool) -> dict[str, object]:
    story = Story(programs, start_provider(), bot)
    if is_cluster:
        programs.days_ago = FIRST_DAYS_AGO
        programs.init_cluster()
    with programs.run_node(FIRST_DAYS_AGO):
        story.begin()
    # The first release's files get their checksums at the upgrade, which must cope with a log that a crash has left.
    with programs.run_node(LAST_DAYS_AGO, is_killed=is_cluster or not programs.is_at_least("0.1.0b")):
        story.go_on()
        answers = {query: programs.await_answer(query, expected) for query, expected in story.questions.items()}
        metrics = list_metrics(programs) if programs.is_at_least("0.2.0") else {}
        programs.tell("backup create")
    return {
        "recordedAt": programs.read_clock(),
        "facts": story.facts,
        "lostByRestore": story.lost_by_restore,
        "answers": answers,
        "metrics": metrics,
    }


def record(version: str, kind: str, bot: str | None) -> None:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        settings = f'genesis.block-interval = 250ms, workers.backup.directory = "{folder / "backups"}"'
        if kind == "node":
            recorded = tell_story(Programs(version, folder, settings, "data/keys"), bot, is_cluster=False)
        else:
            with run_postgres(folder / "dump.sql") as database_port:
                port = find_port()
                programs = Programs(version, folder, f"""{settings}
                    genesis.validators = 2, network = "{folder / "network"}"
                    cluster {{ name = node1, port = {port}, seed-nodes = "127.0.0.1:{port}", home-of = "1, 2" }}
                    database {{ provider = postgresql, port = {database_port}, password-file = "{folder / "password"}" }}
                    """, "network/keys")
                programs.write_secret("password", PASSWORD)
                recorded = tell_story(programs, bot, is_cluster=True)
        target = ROOT / "Vivim.Tests/fixtures/releases" / version
        target.mkdir(exist_ok=True)
        with tarfile.open(target / f"{kind}.tar.gz", "w:gz") as archive:
            for kept in KEPT:
                if (folder / kept).exists():
                    archive.add(folder / kept, kept)
        (target / f"{kind}.json").write_text(json.dumps(recorded, indent=1, ensure_ascii=False) + "\n")
    print(f"recorded {version}/{kind}", flush=True)


def main() -> None:
    if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["node"], ["cluster"]):
        sys.exit(__doc__)
    version = sys.argv[1]
    has_libraries = version >= "0.2.0"
    run(ROOT / "Vivim.Tests/scripts/release.sh", "packages" if has_libraries else "build", version)
    with tempfile.TemporaryDirectory() as folder:
        built = ROOT / "artifacts/releases" / version
        build_bot = [ROOT / "Vivim.Tests/scripts/build-bot.sh", built / "packages", folder, built / "samples/bot.cs"]
        bot = run(*build_bot).strip() if has_libraries else None
        for kind in sys.argv[2:] or ["node", "cluster"]:
            record(version, kind, bot)


if __name__ == "__main__":
    main()
