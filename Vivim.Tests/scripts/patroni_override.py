"""Checks deploy/patroni/compose.yml. Reads the output of `docker compose config --format json`.

usage: patroni_override.py ADMIN_PASSWORD
"""

import json
import sys

config = json.load(sys.stdin)
services = config["services"]
servers = ["db1", "db2", "db3"]
etcds = ["etcd1", "etcd2", "etcd3"]

assert config["networks"]["patroni"]["internal"]
inside = {name for name, service in services.items() if "patroni" in service["networks"]}
assert inside == {*servers, *etcds}, f"these reach etcd: {inside}"
informed = {name for name, service in services.items() if sys.argv[1] in json.dumps(service)}
assert informed == {*servers, "postgres"}, f"these have the administrator's password: {informed}"

for name in servers + etcds:
    member = services[name]
    assert "ports" not in member, f"{name} publishes a port"
    assert member["read_only"], f"{name} can write its image"
    assert member["cap_drop"] == ["ALL"], f"{name} has capabilities"
    assert [volume["source"] for volume in member["volumes"]] == [name], f"{name} has no volume of its own"
    assert set(member["networks"]) == ({"patroni"} if name in etcds else {"patroni", "default"})

for name in servers:
    host = services[name]["environment"]["PATRONI_RESTAPI_LISTEN"].split(":")[0]
    assert [host] == services[name]["networks"]["patroni"]["aliases"], f"the nodes reach the API of {name}"

assert not services["postgres"].get("command"), "the single server would still run"
for name in ("init", "node1", "node2", "node3", "node4"):
    node = services[name]
    assert node["environment"]["VIVIM_DATABASE_HOST"].split(", ") == servers
    assert node["environment"]["VIVIM_DATABASE_PASSWORD"] == services["postgres"]["environment"]["POSTGRES_PASSWORD"]
    assert node["depends_on"]["postgres"]["condition"] == "service_completed_successfully", f"{name} starts too early"
