#!/usr/bin/env python3
"""Does what a newcomer does: runs every command of README.md and the tutorial in a fresh copy of this checkout, with an empty home.

    Vivim.Tests/scripts/newcomer.py                 all but the blocks that use docker, then the launcher `./vivim` from elsewhere
    Vivim.Tests/scripts/newcomer.py --reuse-build   the same, with the programs that this checkout has built
    Vivim.Tests/scripts/newcomer.py docker          the blocks that use docker, here, with the engine of the environment
    Vivim.Tests/scripts/newcomer.py guides          the guides for messages, sync and governance, each on a new node; also takes --reuse-build

A command is a line that begins with "$ ". What follows it is its output, and must have the same words in the same layout. These may differ:
numbers other than 0, times, identities, keys, hashes, the chain's name, the width of columns. "…" stands for anything: within a line for a
part of it, alone for any number of lines. /home/you is the home, and /home/you/vivim the checkout.
A page may shorten a message's id or a device's request, as in "e5da402a…". Later commands then get the printed one in its place.

Prints PASS and FAIL lines. Exits with 77 when it had to be skipped, saying why.
"""
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGES = ("README.md", "docs/tutorial.md")
GUIDES = ("docs/guides/messages.md", "docs/guides/sync.md", "docs/guides/governance.md")
PORTS = (8080, 8081)
SKIPPED = 77

# The first command builds the node, on a machine that may have other things to do.
PATIENCE_SECONDS = 900

# What runs until Ctrl+C. The node stays for the commands after it; a watcher is stopped when it has shown what README.md shows.
NODE = "./vivim node"
WATCHER = "./vivim supervision watch"

# What a reader copies from one command's output into a later command: as a page shortens it, and as it is printed.
COPIED = [
    (r"\b[0-9a-f]{8}…", r"[0-9a-f]{64}"),
    (r"device:\w+…", r"device:[\w-]+"),
]

# What may differ between two runs, and what it must look like.
VARIABLE = [
    *COPIED,
    (r"https?://\S+|[0-9.]+:[0-9-]+->\S+", None),
    (r"did:vivim:b[a-z2-7]+", r"did:vivim:b[a-z2-7]{52}"),
    (r"did:key:z[A-Za-z0-9]+", r"did:key:z6Mk[A-Za-z0-9]{44}"),
    (r"vivim-dev-[a-z0-9]{4}", r"vivim-dev-[a-z0-9]{4}"),
    (r"\b[0-9a-f]{64}\b", r"[0-9a-f]{64}"),
    (r"\b\d\d:\d\d:\d\d\.\d{3}Z", r"\d\d:\d\d:\d\d\.\d{3}Z"),
    (r"\bUp \d+ \w+", r"Up [^(]*\w"),
    (r"(?<![\w.-])0(?![\w.])", None),
    (r"(?<![\w-])\d+(?:[.,]\d+)*\b", r"\d+(?:[.,]\d+)*"),
    (r"─+", r"─+"),
    (r"\s+", r"\s+"),
    (r"…", r".*"),
]
TOKEN = re.compile("|".join(f"({found})" for found, _ in VARIABLE))


class Command:
    """A command line of README.md with the lines that it prints there."""

    def __init__(self, text):
        self.text = text
        self.output = []


def read_blocks(readme):
    """The commands of each block that has some."""
    for block in re.findall(r"^```\w*\n(.*?)^```$", readme, re.MULTILINE | re.DOTALL):
        commands = []
        for line in block.splitlines():
            if line.startswith("$ "):
                commands.append(Command(line[2:].strip()))
            elif line.strip() and commands:
                commands[-1].output.append(line.rstrip())
        if commands:
            yield commands


def pattern_of(line):
    """The regular expression of all lines that have the shape of this one."""
    parts, end = [], 0
    for token in TOKEN.finditer(line):
        parts += [re.escape(line[end:token.start()]), VARIABLE[token.lastindex - 1][1] or re.escape(token[0])]
        end = token.end()
    return re.compile("".join(parts) + re.escape(line[end:]))


def first_difference(expected, printed):
    """The first line of README.md that has no counterpart; None where the shapes are the same."""
    at = 0
    for index, line in enumerate(expected):
        if line.strip() == "…":
            rest = expected[index + 1:]
            return None if not rest or any(first_difference(rest, printed[i:]) is None for i in range(at, len(printed))) else rest[0]
        if at == len(printed) or not pattern_of(line).fullmatch(printed[at]):
            return line
        at += 1
    return None if at == len(printed) else f"(nothing, where it prints: {printed[at]})"


class Walk:
    """Runs commands in one folder, one after the other, and keeps the node that one of them starts."""

    def __init__(self, folder, environment, home):
        self.folder, self.environment, self.home = folder, environment, home
        self.node = None
        self.copied: dict[str, str] = {}

    def start(self, command):
        # Ctrl+C reaches a command that was started from a terminal; where this script runs in the background it would be ignored.
        return subprocess.Popen(
            ["bash", "-c", command], cwd=self.folder, env=self.environment, text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.PIPE, start_new_session=True, preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))

    def lines_of(self, text):
        """What a newcomer would see whose home is /home/you."""
        text = text.replace(str(self.folder), "/home/you/vivim").replace(str(self.home), "/home/you")
        return [line.rstrip() for line in text.splitlines() if line.strip()]

    def copy(self, command: Command, output: str) -> None:
        """Remembers the printed values that the page has shortened."""
        for short, whole in COPIED:
            self.copied.update(zip(re.findall(short, "\n".join(command.output)), re.findall(whole, output)))

    def paste(self, text: str) -> str:
        """Puts the remembered values into a command: whole where it has "…", and otherwise only their start."""
        for short, whole in self.copied.items():
            start = short.removesuffix("…")
            text = text.replace(short, whole).replace(start, whole[:len(start)])
        return text

    def run(self, command):
        """Runs a command to its end.  Returns what is wrong with it, or None."""
        process = self.start(self.paste(command.text))
        output, errors = process.communicate(timeout=PATIENCE_SECONDS)
        if process.returncode != 0:
            return f"exit code {process.returncode}: {output}{errors}"
        self.copy(command, output)
        difference = first_difference(command.output, self.lines_of(output))
        return difference and f"the page has: {difference}\nit printed:\n{output}"

    def run_until_seen(self, command, stays):
        """Runs a command that does not end by itself until it has printed what README.md shows; other lines may come before."""
        process = self.start(command.text)
        printed = []
        for stream in (process.stdout, process.stderr):
            threading.Thread(target=lambda lines=stream: printed.extend(lines), daemon=True).start()
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not self.has_shown(command, list(printed)):
            if process.poll() is not None or time.monotonic() > deadline:
                process.kill()
                return f"the page has other output than:\n{''.join(printed)}"
            time.sleep(0.1)
        if stays:
            self.node = process
            return None
        return self.interrupt(process)

    def has_shown(self, command, printed):
        seen = self.lines_of("".join(printed))
        return any(first_difference([*command.output, "…"], seen[i:]) is None for i in range(len(seen)))

    @staticmethod
    def interrupt(process):
        """Ctrl+C.  Returns what is wrong with the end of the command, or None."""
        os.killpg(process.pid, signal.SIGINT)
        return None if process.wait(timeout=60) == 0 else f"Ctrl+C ended it with exit code {process.returncode}"

    def do(self, command):
        if command.text.startswith(NODE):
            return self.run_until_seen(command, stays=True)
        return self.run_until_seen(command, stays=False) if command.text.startswith(WATCHER) else self.run(command)

    def end(self):
        """Ends the node, if one was started.  Returns what is wrong with that, or None."""
        return self.interrupt(self.node) if self.node and self.node.poll() is None else None


def report(name, start, fault):
    print(f"{'FAIL' if fault else 'PASS'}  {name} ({time.monotonic() - start:.1f} s)", flush=True)
    if fault:
        print("      " + fault.replace("\n", "\n      "), flush=True)
    return fault is None


def walk(blocks, steps):
    """Runs the commands in order, up to the first that fails: what comes after builds on it."""
    for command in (command for block in blocks for command in block):
        start = time.monotonic()
        if command.text.startswith("grpcurl") and not shutil.which("grpcurl"):
            print("SKIPPED: grpcurl is not installed")
        elif not report(command.text, start, steps.do(command)):
            return False
    return True


def copy_checkout(to):
    """What a clone has once all that is here is committed."""
    files = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], cwd=ROOT, check=True, capture_output=True, text=True)
    for name in files.stdout.split("\0"):
        if name and (ROOT / name).is_file():
            (to / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(ROOT / name, to / name)


def copy_build(to):
    """Gives the copy this checkout's programs, and the stamps by which the launcher takes them for current."""
    configuration = os.environ.get("TEST_CONFIGURATION", "release")
    for project in ("Vivim.Gateway", "Vivim.Cli"):
        built = pathlib.Path("artifacts", "bin", project, configuration)
        shutil.copytree(ROOT / built, to / built)
        (to / "artifacts" / f"{project}.{configuration}.stamp").touch()
    # `dotnet run` of the tutorial's sample looks for a Debug build of the libraries.
    for library in ("bin/Vivim.Client", "bin/Vivim.Protocol", "obj/Vivim.Client", "obj/Vivim.Protocol"):
        shutil.copytree(ROOT / "artifacts" / library / configuration, to / "artifacts" / library / "debug")


def newcomers_environment(home):
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("VIVIM_", "XDG_"))}
    packages = os.environ.get("NUGET_PACKAGES") or pathlib.Path.home() / ".nuget" / "packages"
    if "--reuse-build" in sys.argv:
        kept["BuildProjectReferences"] = "false"
    # The main build has already downloaded the packages and analyzed the source. Repeating that would only take time.
    return kept | {"HOME": str(home), "NUGET_PACKAGES": str(packages), "RunAnalyzers": "false"}


def check_launcher(steps, home):
    """`./vivim` from another folder, by a symbolic link, and what the shells complete."""
    link = home / "vivim"
    link.symlink_to(steps.folder / "vivim")
    words = "COMP_LINE='./vivim supervision w' COMP_POINT=21 COMP_WORDS=(./vivim supervision w) COMP_CWORD=2"
    checks = {
        "from another folder, by a link": ("cd / && ~/vivim key list", "alice"),
        "completion in bash": (f'eval "$(./vivim completion bash)" && {words} && _vivim && echo "${{COMPREPLY[@]}}"', "watch"),
    }
    if shutil.which("zsh"):
        # Outside an editor there is no compadd: what it would offer is printed.
        script = 'eval "$(./vivim completion zsh)"; compadd() { print -r -- $found }; words=(./vivim supervision w) CURRENT=3; _vivim'
        checks["completion in zsh"] = (f"zsh -c '{script}'", "watch")
    else:
        print("SKIPPED: zsh is not installed")
    results = []
    for name, (command, wanted) in checks.items():
        start, process = time.monotonic(), steps.start(command)
        output, errors = process.communicate(timeout=PATIENCE_SECONDS)
        results.append(report(name, start, None if re.search(rf"\b{wanted}\b", output) else f"'{wanted}' is not in: {output}{errors}"))
    return all(results)


def check_build_lock(checkout, home):
    """A build leaves the compiler's server behind, which must not keep the next build waiting."""
    start, folder = time.monotonic(), home / "lingering"
    folder.mkdir()
    shutil.copy2(checkout / "vivim", folder)
    (folder / "dotnet").write_text('#!/bin/sh\n[ "$1" != build ] || { sleep 30 > /dev/null 2>&1 & }\n')
    (folder / "dotnet").chmod(0o755)
    done = subprocess.run('PATH="$PWD:$PATH" ./vivim && flock -n artifacts/vivim.lock true', shell=True, cwd=folder, capture_output=True)
    return report("a build gives its lock back", start, "the lock is still held" if done.returncode else None)


def require_free_ports():
    for port in PORTS:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                print(f"SKIPPED: README.md starts a node on port {port}, which is in use")
                sys.exit(SKIPPED)


def check_page(page):
    text = (ROOT / page).read_text(encoding="utf-8")
    blocks = list(read_blocks(text))
    if sum(map(len, blocks)) != text.count("\n$ "):
        sys.exit(f"FAIL  {page} has a command outside a code block, which would not be run")
    if not blocks:
        sys.exit(f"FAIL  {page} has no commands")
    is_guide = page in GUIDES
    if is_guide:
        # A guide sends its reader to the tutorial's first block, which starts the node.
        blocks.insert(0, next(read_blocks((ROOT / "docs/tutorial.md").read_text(encoding="utf-8"))))
    of_docker = [block for block in blocks if any(command.text.startswith("docker") for command in block)]
    if sys.argv[1:] == ["docker"]:
        return walk(of_docker, Walk(ROOT, dict(os.environ), pathlib.Path.home()))
    require_free_ports()
    with tempfile.TemporaryDirectory(prefix="vivim newcomer ") as folder:
        home, checkout = pathlib.Path(folder) / "home", pathlib.Path(folder) / "vivim"
        home.mkdir()
        copy_checkout(checkout)
        if "--reuse-build" in sys.argv:
            copy_build(checkout)
        steps = Walk(checkout, newcomers_environment(home), home)
        try:
            passed = walk([block for block in blocks if block not in of_docker], steps)
            passed = passed and (is_guide or check_launcher(steps, home))
        finally:
            start = time.monotonic()
            ended = report("Ctrl+C ends the node", start, steps.end())
        return passed and ended and (is_guide or not shutil.which("flock") or check_build_lock(checkout, home))


if __name__ == "__main__":
    sys.exit(0 if all(map(check_page, GUIDES if "guides" in sys.argv else PAGES)) else 1)
