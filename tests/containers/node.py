"""Stands in for the scheduler, the kubelet and the cluster's DNS of one Kubernetes namespace."""
import base64
import http.client
import json
import os
import re
import ssl
import threading
import time
import urllib.error
from pathlib import Path

from runtime import Container, Host

# The kubelet neither verifies the server of a probe nor has a client certificate.
PROBE_TLS = ssl._create_unverified_context()


def expand(text, env):
    """Expands $(NAME) and $$ as Kubernetes does."""
    return re.sub(r"\$\$|\$\(([^)]*)\)", lambda m: "$" if m[0] == "$$" else env.get(m[1], m[0]), text)


class Node:
    def __init__(self, api, runtime, namespace):
        api.create_namespace(namespace)
        self.api, self.runtime, self.namespace = api, runtime, namespace
        self.path = f"/api/v1/namespaces/{namespace}"
        self.domain = f"{namespace}.svc.cluster.local"
        self.search = f"{self.domain} svc.cluster.local cluster.local"
        self.pods = {}  # by name
        self.unschedulable = set()  # the names of pods that stay Pending
        self.next_addresses = {}  # by pod name; any other pod gets an address that was never used
        threading.Thread(target=self._watch, daemon=True).start()

    def get(self, resource):
        return self.api.call("GET", f"{self.path}/{resource}")

    def volume(self, claim):
        """Returns the directory of a claim, or None. A new claim of the same name has a new directory."""
        metadata = (self.get(f"persistentvolumeclaims/{claim}") or {}).get("metadata")
        if not metadata or "deletionTimestamp" in metadata:
            return None
        directory = Path("volumes", metadata["uid"]).resolve()
        (directory / "lost+found").mkdir(0o700, parents=True, exist_ok=True)
        return directory

    def _watch(self):
        for line in self.api.open(
            "GET", f"{self.path}/pods?watch=true&resourceVersion=0&timeoutSeconds=3600"
        ):
            event = json.loads(line)
            name = event["object"]["metadata"]["name"]
            if event["type"] == "ADDED":
                self.pods[name] = Pod(self, event["object"])
                self.pods[name].start()
            self.pods[name].object = event["object"]
            if event["type"] == "DELETED":
                self.pods.pop(name).deleted = True
            self._publish()

    def _publish(self):
        """Without kube-proxy, the name of every Service resolves to the addresses of its pods."""
        records = []
        for service in self.get("services")["items"]:
            name, spec = service["metadata"]["name"], service["spec"]
            for pod in self.pods.values():
                address = pod.object["status"].get("podIP")
                labels = pod.object["metadata"].get("labels", {})
                if not address or not spec["selector"].items() <= labels.items():
                    continue
                if pod.is_ready() or spec.get("publishNotReadyAddresses"):
                    records.append((address, f"{name}.{self.domain}"))
                    if pod.spec.get("subdomain") == name:
                        records.append((address, f"{pod.spec['hostname']}.{name}.{self.domain}"))
        self.runtime.publish(self.namespace, records)


class Stopped(Exception):
    pass


class Pod(threading.Thread):
    """Runs the init containers and the one container of a pod."""

    def __init__(self, node, pod):
        super().__init__(name=pod["metadata"]["name"], daemon=True)
        self.node, self.object, self.spec = node, pod, pod["spec"]
        self.uid = pod["metadata"]["uid"]
        self.deleted = False
        self.host = self.container = None
        self.restarts = 0

    def is_ready(self):
        conditions = self.object["status"].get("conditions", [])
        return not self._is_stopping() and any(
            c["type"] == "Ready" and c["status"] == "True" for c in conditions
        )

    def _is_stopping(self):
        return self.deleted or "deletionTimestamp" in self.object["metadata"]

    def _call(self, method, part, body):
        try:
            self.node.api.call(method, f"{self.node.path}/pods/{self.name}{part}", body)
        except urllib.error.HTTPError as error:
            if "metadata.uid" not in error.msg:  # A new pod has this name.
                raise

    def _report(self, phase, ready=False):
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        status = {
            "phase": phase,
            "conditions": [{"type": "Ready", "status": str(ready), "lastTransitionTime": now}],
        }
        if self.host:
            status.update(podIP=self.host.address, podIPs=[{"ip": self.host.address}])
        self._call("PATCH", "/status", {"metadata": {"uid": self.uid}, "status": status})

    def _pause(self, seconds=0.1):
        deadline = time.monotonic() + seconds
        while not self._is_stopping():
            if time.monotonic() >= deadline:
                return
            time.sleep(0.05)
        raise Stopped

    def run(self):
        self._call(
            "POST", "/binding", {"metadata": {"name": self.name, "uid": self.uid}, "target": {"name": "node"}}
        )
        try:
            self._report(self._run_containers())
            self._pause(3600)
        except Stopped:
            self._terminate()
        if self.host:
            self.host.remove()
        if not self.deleted:
            self._report("Failed" if self.container and self.container.process.returncode else "Succeeded")
            self._call("DELETE", "", {"gracePeriodSeconds": 0, "preconditions": {"uid": self.uid}})

    def _terminate(self):
        """A pod that was deleted by force dies as it would with its node."""
        if not self.container:
            return
        seconds = self.object["metadata"].get("deletionGracePeriodSeconds", 0)
        if seconds:
            self.container.signal("TERM")
        deadline = time.monotonic() + seconds
        while self.container.process.poll() is None and time.monotonic() < deadline:
            time.sleep(0.05)
        self.container.signal("KILL")
        self.container.process.wait()

    def _run_containers(self):
        """Returns the pod's last phase."""
        self.volumes = {}
        has_image = self.spec["containers"][0]["image"] in self.node.runtime.roots
        while self.name in self.node.unschedulable or not has_image:
            self._pause()
        for volume in self.spec.get("volumes", []):
            while not (directory := self._prepare(volume)):
                self._pause(0.3)
            self.volumes[volume["name"]] = directory
        address = self.node.next_addresses.pop(self.name, None)
        self.host = Host(self.node.runtime, self.name, self.node.search, address)
        self._report("Pending")
        for spec in self.spec.get("initContainers", []):
            self._start(spec)
            while self.container.process.poll() is None:
                self._pause()
            if self.container.process.returncode != 0:
                return "Failed"
        [spec] = self.spec["containers"]
        while True:
            self._start(spec)
            self._supervise(spec)
            if self.spec["restartPolicy"] == "Never":
                return "Succeeded" if self.container.process.returncode == 0 else "Failed"
            self._report("Running")
            self._pause(10 if self.restarts else 0)
            self.restarts += 1

    def _prepare(self, volume):
        """Returns the directory of a volume, or None if its claim or secret does not exist yet."""
        group = self.spec["securityContext"].get("fsGroup", 0)
        if "persistentVolumeClaim" in volume:
            directory = self.node.volume(volume["persistentVolumeClaim"]["claimName"])
        else:
            directory = Path("volumes", f"{self.uid}-{volume['name']}").resolve()
            directory.mkdir(parents=True, exist_ok=True)
        if source := volume.get("secret"):
            secret = self.node.get(f"secrets/{source['secretName']}")
            if not secret and not source.get("optional"):
                return None
            for key, value in (secret["data"] if secret else {}).items():
                (directory / key).write_bytes(base64.b64decode(value))
                (directory / key).chmod(source["defaultMode"])
                os.chown(directory / key, 0, group)
        if source := volume.get("configMap"):
            if not (config := self.node.get(f"configmaps/{source['name']}")):
                return None
            for key, value in config["data"].items():
                (directory / key).write_text(value)
                (directory / key).chmod(0o644)
        if directory:
            os.chown(directory, 0, group)
            directory.chmod(0o2775)
        return directory

    def _start(self, spec):
        env = {}
        for variable in spec.get("env", []):
            source = variable.get("valueFrom", {})
            if field := source.get("fieldRef"):
                value = self.object["metadata"][field["fieldPath"].removeprefix("metadata.")]
            elif entry := source.get("configMapKeyRef"):
                if entry.get("optional") and not self.node.get(f"configmaps/{entry['name']}"):
                    continue
                # The kubelet starts no container while its ConfigMap is missing, as during an uninstall.
                while not (config := self.node.get(f"configmaps/{entry['name']}")):
                    self._pause(0.3)
                value = config["data"][entry["key"]]
            else:
                value = expand(variable.get("value", ""), env)
            env[variable["name"]] = value
        command, args = ([expand(word, env) for word in spec.get(key, [])] for key in ("command", "args"))
        mounts = [
            (self.volumes[mount["name"]], mount["mountPath"], mount.get("readOnly"))
            for mount in spec.get("volumeMounts", [])
        ]
        context = self.spec["securityContext"]
        user = {
            "uid": context["runAsUser"],
            "gid": context.get("runAsGroup", 0),
            "additionalGids": [context["fsGroup"]],
        }
        self.container = Container(self.host, command, args, env, mounts, spec["image"], user).start()

    def _supervise(self, spec):
        """Runs the probes until the container has ended."""
        probes = {
            kind: spec[kind] for kind in ("startupProbe", "livenessProbe", "readinessProbe") if kind in spec
        }
        due, failures = dict.fromkeys(probes, 0), dict.fromkeys(probes, 0)
        ready = "readinessProbe" not in probes
        self._report("Running", ready)
        while self.container.process.poll() is None:
            for kind in ["startupProbe"] if "startupProbe" in probes else list(probes):
                probe = probes[kind]
                if time.monotonic() < due[kind]:
                    continue
                due[kind] = time.monotonic() + probe["periodSeconds"]
                failures[kind] = 0 if self._passes(spec, probe) else failures[kind] + 1
                failed = failures[kind] >= probe["failureThreshold"]
                if kind == "readinessProbe":
                    if failed if ready else failures[kind] == 0:
                        ready = not ready
                        self._report("Running", ready)
                elif failed:
                    self.container.signal("KILL")
                elif kind == "startupProbe" and failures[kind] == 0:
                    del probes[kind]
            self._pause()

    def _passes(self, spec, probe):
        request = probe["httpGet"]
        [port] = [port["containerPort"] for port in spec["ports"] if port["name"] == request["port"]]
        target = {"host": self.host.address, "port": port, "timeout": probe["timeoutSeconds"]}
        secure = request["scheme"] == "HTTPS"
        client = (
            http.client.HTTPSConnection(**target, context=PROBE_TLS)
            if secure
            else http.client.HTTPConnection(**target)
        )
        try:
            client.request(
                "GET", request["path"], headers={"User-Agent": "kube-probe", "Connection": "close"}
            )
            return 200 <= client.getresponse().status < 400
        except (OSError, http.client.HTTPException):
            return False
        finally:
            client.close()
