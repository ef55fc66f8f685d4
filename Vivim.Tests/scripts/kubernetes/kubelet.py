"""usage: kubelet.py GATEWAY_FOLDER

Stands in for the scheduler, the kubelet and the cluster's DNS, inside the namespaces and the folder of run.sh.
Each pod becomes a process with the pod's command, environment, user and volumes, and with a new address.
It logs to POD.log. Its exit code, and any probe that would have killed it, go to events.log.
"""

import base64
import http.client
import itertools
import json
import os
import re
import shutil
import signal
import ssl
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

Resource = dict[str, Any]
CORE = "/api/v1/namespaces/vivim"
HOSTS_BYTES = 4096
addresses = itertools.count(2)


def call(path: str, method: str = "GET", body: Resource | None = None) -> Resource:
    context = ssl.create_default_context(cafile="api/apiserver.crt")
    connection = http.client.HTTPSConnection("127.0.0.1", 6443, context=context, timeout=60)
    headers = {
        "Authorization": f"Bearer {Path('token').read_text().strip()}",
        "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json",
    }
    connection.request(method, path, json.dumps(body) if body else None, headers)
    with connection.getresponse() as response:
        answer: Resource = json.load(response)
        if response.status >= 300:
            raise RuntimeError(f"{method} {path}: {answer}")
    return answer


def run_ip(arguments: str) -> None:
    subprocess.run(["ip", *arguments.split()], check=True)


def project_files(folder: Path, files: dict[str, bytes], mode: int) -> None:
    """Lays a Secret or a ConfigMap out as the kubelet does: each name is a link through the link ..data."""
    (folder / "..version").mkdir()
    (folder / "..data").symlink_to("..version")
    for name, content in files.items():
        (folder / name).symlink_to(f"..data/{name}")
        (folder / name).write_bytes(content)
        (folder / name).chmod(mode)


class Pod:
    """A pod with one container, which starts at once."""

    def __init__(self, resource: Resource) -> None:
        self.metadata = resource["metadata"]
        self.name = self.metadata["name"]
        self.path = f"{CORE}/pods/{self.name}"
        self.spec = resource["spec"]
        (self.container,) = self.spec["containers"]
        self.address = f"192.0.2.{next(addresses)}"
        self.deleted_at: float | None = None
        self.is_signalled = False
        self.is_ready: bool | None = None
        call(f"{self.path}/binding", "POST", {"metadata": {"name": self.name}, "target": {"name": "machine"}})
        self.connect()
        self.volumes = {volume["name"]: self.create_volume(volume) for volume in self.spec["volumes"]}
        self.start()

    def connect(self) -> None:
        run_ip(f"netns add {self.name}")
        run_ip(f"link add {self.name} type veth peer name eth0 netns {self.name}")
        run_ip(f"link set {self.name} master pods up")
        run_ip(f"-n {self.name} address add {self.address}/24 dev eth0")
        run_ip(f"-n {self.name} link set eth0 up")
        run_ip(f"-n {self.name} link set lo up")

    def create_volume(self, volume: Resource) -> Path:
        claim = volume.get("persistentVolumeClaim")
        folder = Path("volumes", claim["claimName"] if claim else f"{self.address}-{volume['name']}").absolute()
        folder.mkdir(parents=True, exist_ok=True)
        os.chown(folder, 0, self.spec["securityContext"].get("fsGroup", 0))
        folder.chmod(0o2775)
        if source := volume.get("secret"):
            data = call(f"{CORE}/secrets/{source['secretName']}")["data"]
            project_files(folder, {name: base64.b64decode(text) for name, text in data.items()}, source["defaultMode"])
        elif source := volume.get("configMap"):
            data = call(f"{CORE}/configmaps/{source['name']}")["data"]
            project_files(folder, {name: text.encode() for name, text in data.items()}, source["defaultMode"])
        return folder

    def build_environment(self) -> dict[str, str]:
        fields = {f"metadata.labels['{key}']": value for key, value in self.metadata["labels"].items()}
        fields["metadata.name"] = self.name
        environment = {"PATH": "/dotnet:/usr/sbin:/usr/bin", "HOME": "/home/app"}
        if self.spec["enableServiceLinks"]:
            environment["VIVIM_SERVICE_HOST"] = call(f"{CORE}/services/vivim")["spec"]["clusterIP"]
        for variable in self.container["env"]:
            if "valueFrom" in variable:
                value = fields[variable["valueFrom"]["fieldRef"]["fieldPath"]]
            else:
                value = re.sub(r"\$\((\w+)\)", lambda match: environment.get(match[1], match[0]), variable["value"])
            environment[variable["name"]] = value
        return environment

    def build_mounts(self) -> list[str]:
        """The machine's own programs take the place of the image."""
        dotnet = Path(shutil.which("dotnet") or "dotnet").resolve(strict=True).parent
        options = ["--proc", "/proc", "--dev", "/dev", "--dir", "/network"]
        for folder in ("/usr", "/bin", "/lib", "/lib64", "/etc", "/sys"):
            options += ["--ro-bind-try", folder, folder]
        for source, target in ((dotnet, "/dotnet"), (sys.argv[1], "/app"), ("/etc/hosts", "/etc/hosts")):
            options += ["--ro-bind", str(source), target]
        for mount in self.container["volumeMounts"]:
            path = self.volumes[mount["name"]] / mount.get("subPath", "")
            options += ["--ro-bind" if mount.get("readOnly") else "--bind", str(path), mount["mountPath"]]
        return [*options, "--remount-ro", "/", "--chdir", "/app"]

    def start(self) -> None:
        user = self.spec["securityContext"]
        reader, writer = os.pipe()
        command = ["ip", "netns", "exec", self.name, "bwrap", *self.build_mounts(), "--info-fd", str(writer)]
        command += ["--unshare-pid", "--as-pid-1", "--unshare-uts", "--hostname", self.name]
        command += ["setpriv", f"--reuid={user['runAsUser']}", f"--regid={user['runAsGroup']}"]
        command += [f"--groups={user['fsGroup']}", "--inh-caps=-all", "--bounding-set=-all", *self.container["command"]]
        with open(f"{self.name}.log", "ab") as log:
            environment = self.build_environment()
            self.process = subprocess.Popen(command, env=environment, stdout=log, stderr=log, pass_fds=[writer])
        os.close(writer)
        with open(reader) as info:
            self.pid: int = json.load(info)["child-pid"]
        Path(f"{self.name}.pid").write_text(str(self.pid))
        self.deadly_probe = "startupProbe"
        self.alive_at = time.monotonic()

    def run_probe(self, kind: str) -> bool:
        probe = self.container[kind]
        ports = {port["name"]: port["containerPort"] for port in self.container["ports"]}
        connection = http.client.HTTPConnection(self.address, ports[probe["httpGet"]["port"]], probe["timeoutSeconds"])
        try:
            connection.request("GET", probe["httpGet"]["path"])
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def record(self, event: str) -> None:
        with open("events.log", "a") as log:
            print(self.name, event, file=log)

    def supervise(self) -> None:
        if self.process.poll() is not None:
            self.record(f"crashed with {self.process.returncode}")
            self.start()
        probe = self.container[self.deadly_probe]
        if self.run_probe(self.deadly_probe):
            self.deadly_probe = "livenessProbe"
            self.alive_at = time.monotonic()
        elif time.monotonic() - self.alive_at > probe["periodSeconds"] * probe["failureThreshold"]:
            self.record(f"failed its {self.deadly_probe}")
        is_ready = self.run_probe("readinessProbe")
        if is_ready != self.is_ready:
            self.is_ready = is_ready
            conditions = [{"type": "Ready", "status": str(is_ready)}]
            status = {"phase": "Running", "podIP": self.address, "conditions": conditions}
            call(f"{self.path}/status", "PATCH", {"status": status})

    def terminate(self) -> bool:
        """Takes the next step of a deletion, and returns whether the pod is gone."""
        if self.process.poll() is not None:
            self.record(f"stopped with {self.process.returncode}")
            run_ip(f"link delete {self.name}")
            run_ip(f"netns delete {self.name}")
            call(self.path, "DELETE", {"gracePeriodSeconds": 0})
            return True
        self.deleted_at = self.deleted_at or time.monotonic()
        waited_s = time.monotonic() - self.deleted_at
        if waited_s > self.spec["terminationGracePeriodSeconds"]:
            os.kill(self.pid, signal.SIGKILL)
        elif waited_s > self.container["lifecycle"]["preStop"]["sleep"]["seconds"] and not self.is_signalled:
            self.is_signalled = True
            os.kill(self.pid, signal.SIGTERM)
        return False


def publish_names() -> None:
    """Only the endpoints that the real controller publishes get a name."""
    lines = ["127.0.0.1 localhost", "192.0.2.1 postgres"]
    for group in call("/apis/discovery.k8s.io/v1/namespaces/vivim/endpointslices")["items"]:
        service = group["metadata"]["labels"]["kubernetes.io/service-name"]
        for endpoint in group["endpoints"] or []:
            if endpoint["conditions"]["ready"]:
                name = f"{endpoint['hostname']}.{service}" if "hostname" in endpoint else f"{service}.vivim.svc"
                lines.append(f"{endpoint['addresses'][0]} {name}")
    # The file is mounted, so it cannot be replaced. Truncating it would show readers an empty one.
    with open("hosts", "r+") as hosts:
        hosts.write("\n".join(lines).ljust(HOSTS_BYTES, "\n"))


def main() -> None:
    call("/api/v1/nodes", "POST", {"metadata": {"name": "machine"}})
    pods: dict[str, Pod] = {}
    while True:
        for resource in call(f"{CORE}/pods")["items"]:
            uid = resource["metadata"]["uid"]
            if uid not in pods:
                pods[uid] = Pod(resource)
            if "deletionTimestamp" not in resource["metadata"]:
                pods[uid].supervise()
            elif pods[uid].terminate():
                del pods[uid]
        publish_names()
        time.sleep(1)


if __name__ == "__main__":
    main()
