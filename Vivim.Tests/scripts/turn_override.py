"""Checks docker-compose.turn.yml. Reads the output of `docker compose config --format json`, in the checkout's root.

The arguments are the host and the secret that it was rendered with.
"""

import json
import sys
from pathlib import Path

host, secret = sys.argv[1:]
services = json.load(sys.stdin)["services"]
coturn = services.pop("coturn")
lines = Path(coturn["build"]["context"], "turnserver.conf").read_text(encoding="utf-8").splitlines()
conf = dict(line.partition("=")[::2] for line in lines if line and not line.startswith("#"))
port = int(conf["listening-port"])
relay_ports = range(int(conf["min-port"]), int(conf["max-port"]) + 1)

published = {(int(entry["published"]), entry["target"], entry["protocol"]) for entry in coturn["ports"]}
assert published == {(port, port, "tcp")} | {(p, p, "udp") for p in (port, *relay_ports)}, "other ports are published"
assert int(conf["total-quota"]) <= len(relay_ports), "the ports run out before the quota"
assert conf.keys() >= {"use-auth-secret", "no-tcp-relay", "no-cli", "denied-peer-ip"}, "coturn is too open"
assert "static-auth-secret" not in conf, "the image holds a secret"
assert coturn["environment"] == {"VIVIM_TURN_HOST": host, "VIVIM_ICE_SECRET": secret}
assert coturn["healthcheck"]["test"], "coturn has no healthcheck"
for key in ("read_only", "tmpfs", "cap_drop", "security_opt", "restart", "logging"):
    assert coturn[key] == services["node1"][key], f"coturn differs from the nodes in {key}"
for name, service in services.items():
    assert not service["networks"].keys() & coturn["networks"].keys(), f"coturn can reach {name}"

for name in ("node1", "node2", "node3", "node4"):
    settings = services[name]["environment"]
    assert settings["VIVIM_CLUSTER_NAME"] == name, f"{name} has lost its own settings"
    assert settings["VIVIM_ICE_SECRET"] == secret, f"{name} has another secret"
    assert settings["VIVIM_ICE_SERVERS"] == f"stun:{host}:{port}, turn:{host}:{port}, turn:{host}:{port}?transport=tcp"
