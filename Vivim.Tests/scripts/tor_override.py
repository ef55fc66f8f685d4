"""Checks docker-compose.tor.yml. Reads the output of `docker compose config --format json`, in the checkout's root.

The argument is the peers.privacy that the nodes must have.
"""

import json
import sys
from pathlib import Path, PurePosixPath


def get_mounts(service):
    return {volume["target"]: volume["source"] for volume in service["volumes"]}


services = json.load(sys.stdin)["services"]
tor = services.pop("tor")
lines = Path(tor["build"]["context"], "torrc").read_text(encoding="utf-8").splitlines()
torrc = dict(line.split()[:2] for line in lines if line and not line.startswith("#"))
folder = PurePosixPath(torrc["CookieAuthFile"]).parent

assert "ports" not in tor, "Tor publishes a port"
assert torrc["CookieAuthentication"] == "1", "the control socket asks for no cookie"
assert torrc["DataDirectory"] in get_mounts(tor), "Tor would forget its guards"
assert tor["healthcheck"]["test"], "Tor has no healthcheck"
for key in ("read_only", "cap_drop", "security_opt", "restart", "logging"):
    assert tor[key] == services["node1"][key], f"Tor differs from the nodes in {key}"
for name, service in services.items():
    assert not service["networks"].keys() & tor["networks"].keys(), f"Tor can reach {name}"

for name in ("node1", "node2", "node3", "node4"):
    node = services[name]
    settings, mounts = node["environment"], get_mounts(node)
    assert settings["VIVIM_CLUSTER_NAME"] == name, f"{name} has lost its own settings"
    assert mounts["/data"] == name, f"{name} has lost its own volume"
    assert node["depends_on"].keys() == {"init", "postgres", "tor"}, f"{name} starts too early"
    assert mounts[str(folder)] == get_mounts(tor)[str(folder)], f"{name} does not share Tor's folder"
    assert settings["VIVIM_PEERS_PRIVACY"] == sys.argv[1], f"{name} has another privacy"
    assert settings["VIVIM_PEERS_TOR_SOCKS"] == torrc["SocksPort"] == f"unix:{folder}/socks"
    assert settings["VIVIM_PEERS_TOR_CONTROL"] == torrc["ControlPort"] == f"unix:{folder}/control"
    assert settings["VIVIM_PEERS_TOR_TARGET"] == f"unix:{folder}/{name}", f"{name} has no socket of its own"
