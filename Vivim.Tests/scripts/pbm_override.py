"""Checks docker-compose.pbm.yml. Reads the output of `docker compose config --format json`, in the checkout's root."""

import json
import re
import sys
from pathlib import Path

services = json.load(sys.stdin)["services"]
ports = [port for service in services.values() for port in service.get("ports", [])]
assert {port.get("host_ip") for port in ports} == {"127.0.0.1"}, f"a port is published beyond loopback: {ports}"
assert len({port["published"] for port in ports}) == len(ports), f"a port is published twice: {ports}"

for name in ("node1", "node2", "node3", "node4"):
    node = services[name]
    assert node["image"] == services["init"]["image"], f"{name} does not run the image that init builds"
    assert node["environment"]["VIVIM_CLUSTER_NAME"] == name, f"{name} has lost its own settings"
    targets = [str(port["target"]) for port in node["ports"]]
    assert node["environment"]["VIVIM_PBM_PORT"] in targets, f"{name} does not publish the port of pbm"

assert services["init"]["build"]["args"] == {"PETABRIDGE_CMD": "true"}
dockerfile = Path("Dockerfile").read_text(encoding="utf-8").replace("\\\n", "")
assert "\nARG PETABRIDGE_CMD=false\n" in dockerfile, "the default image must not have the host"
for verb in ("restore", "publish"):
    command = rf"dotnet {verb} Vivim\.Gateway [^&\n]*-p:VivimPetabridgeCmd=\$PETABRIDGE_CMD\b"
    assert re.search(command, dockerfile), f"{verb} ignores the build argument"
