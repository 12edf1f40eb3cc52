"""Operates a release of the chart, named lockd, with helm and kubectl."""
import base64
import json
import socket
import ssl
from pathlib import Path

from common import CHART, attempt, output_of, run, until
from load import Client
from runtime import Host


class Release:
    def __init__(self, node):
        self.node = node
        self.namespace = f"--namespace={node.namespace}"
        self.host = Host(node.runtime, f"{node.namespace}-client", node.search)
        self.admin = None  # a Client

    def kubectl(self, *args, stdin=""):
        return run("kubectl", self.namespace, *args, stdin=stdin)

    def helm(self, *args):
        return attempt("helm", self.namespace, *args)

    def try_install(self, values, *flags):
        repository = self.node.runtime.image.split(":")[0]
        return self.helm("install", "lockd", CHART, f"--set=image.repository={repository},{values}", *flags)

    def install(self, values):
        output_of(self.try_install(values))

    def try_upgrade(self, values, *flags):
        return self.helm("upgrade", "lockd", CHART, "--reuse-values", f"--set={values}", *flags)

    def upgrade(self, values, *flags):
        output_of(self.try_upgrade(values, *flags))

    def address(self, number):
        return f"lockd-{number}.lockd-peers.{self.node.domain}:7101"

    def pod(self, number):
        return self.node.pods[f"lockd-{number}"]

    def servers(self):
        return {
            name: pod for name, pod in list(self.node.pods.items()) if name.removeprefix("lockd-").isdigit()
        }

    def leader(self):
        """Returns the number of the leader's pod."""
        members = map(json.loads, self.admin.run("members", "--output", "json").splitlines())
        [address] = [member["address"] for member in members if member["role"] == "leader"]
        return int(address.split(".")[0].removeprefix("lockd-"))

    def settle(self, replicas):
        """Waits until exactly these pods are current, ready and voters. Returns their member ids."""

        def has_rolled_out():
            servers = self.servers().values()
            found = self.node.api.call(
                "GET", f"/apis/apps/v1/namespaces/{self.node.namespace}/statefulsets/lockd"
            )
            status = found["status"]
            return (
                status.get("observedGeneration") == found["metadata"]["generation"]
                and status.get("updatedReplicas") == len(servers) == replicas
                and all(pod.is_ready() for pod in servers)
            )

        until(f"{replicas} pods are ready", has_rolled_out, 180)
        members = until("all members vote", self.admin.members)
        assert members.keys() == set(map(self.address, range(replicas))), members
        restarted = [name for name, pod in self.servers().items() if pod.restarts]
        assert not restarted, f"the containers of {restarted} have restarted"
        return [members[self.address(number)] for number in range(replicas)]

    def lose_volumes(self, *numbers):
        """These servers fall silent, as if their nodes had failed. Their pods and volumes are deleted."""
        old = [self.pod(number) for number in numbers]
        for pod in old:
            pod.host.disconnect()
        self.kubectl("delete", "pvc", "--wait=false", *(f"data-{pod.name}" for pod in old))
        self.kubectl("delete", "pod", "--force", "--wait=false", *(pod.name for pod in old))
        until("the old pods have ended", lambda: not any(pod.is_alive() for pod in old))

    def scale(self, replicas):
        self.kubectl("scale", "statefulset", "lockd", f"--replicas={replicas}")
        until(f"there are {replicas} pods", lambda: len(self.servers()) == replicas)

    def finish_job(self, name, succeeds=True):
        """Waits for a job to end, deletes it, and returns its output."""

        def outcome():
            job = self.node.api.call("GET", f"/apis/batch/v1/namespaces/{self.node.namespace}/jobs/{name}")
            return job["status"].keys() & {"succeeded", "failed"}

        succeeded = until(f"the job {name} has ended", outcome) == {"succeeded"}
        output = "".join(log.read_text() for log in Path("logs").glob(f"{name}-?????.log"))
        assert succeeded == succeeds, f"the job {name} has not ended as expected:\n{output}"
        self.kubectl("delete", "job", name, "--cascade=foreground")
        return output

    def run_cronjob(self, cronjob, name):
        self.kubectl("create", "job", name, f"--from=cronjob/{cronjob}")
        return self.finish_job(name)

    def create_secret(self, name, certificate, key, ca):
        self.kubectl(
            "create",
            "secret",
            "generic",
            name,
            f"--from-file=tls.crt={certificate}",
            f"--from-file=tls.key={key}",
            f"--from-file=ca.crt={ca}",
        )

    def _secret_file(self, name, key):
        file = self.host.directory / name / key
        file.parent.mkdir(exist_ok=True)
        file.write_bytes(base64.b64decode(self.node.get(f"secrets/{name}")["data"][key]))
        return file

    def client(self, secret=None):
        env = {"LOCKD_ENDPOINTS": f"lockd.{self.node.namespace}.svc"}
        if not secret:
            return Client(self.host, env)
        keys = {"LOCKD_CERT": "tls.crt", "LOCKD_KEY": "tls.key", "LOCKD_CA": "ca.crt"}
        env |= {name: f"/tls/{self._secret_file(secret, key).name}" for name, key in keys.items()}
        return Client(self.host, env, [(self.host.directory / secret, "/tls", True)])

    def scrape(self):
        """Requests the metrics of every target of the ServiceMonitor, with its TLS settings."""
        monitor = json.loads(self.kubectl("get", "servicemonitor", "lockd", "--output=json"))["spec"]
        [endpoint] = monitor["endpoints"]
        [service] = [
            one["spec"]
            for one in self.node.get("services")["items"]
            if monitor["selector"]["matchLabels"].items() <= one["metadata"]["labels"].items()
        ]
        [port] = [one["port"] for one in service["ports"] if one["name"] == endpoint["port"]]
        settings = endpoint["tlsConfig"]
        tls = ssl.create_default_context(cafile=self._secret_file(**settings["ca"]["secret"]))
        tls.load_cert_chain(
            self._secret_file(**settings["cert"]["secret"]), self._secret_file(**settings["keySecret"])
        )
        for pod in self.servers().values():
            connection = socket.create_connection((pod.host.address, port), 10)
            with tls.wrap_socket(connection, server_hostname=settings["serverName"]) as stream:
                stream.sendall(f"GET /metrics HTTP/1.0\r\nHost: {pod.host.address}:{port}\r\n\r\n".encode())
                response = stream.makefile().read()
            assert "\nlockd_raft_term " in response, response[:500]

    def issue_certificates(self):
        """Stands in for cert-manager: creates the secret of each Certificate with OpenSSL."""

        def specs(kind):
            items = json.loads(self.kubectl("get", kind, "--output=json"))["items"]
            return {item["metadata"]["name"]: item["spec"] for item in items}

        issuers = specs("issuers")
        purposes = {"server auth": "serverAuth", "client auth": "clientAuth"}
        for spec in sorted(specs("certificates").values(), key=lambda spec: not spec.get("isCA")):
            name = spec["secretName"]
            ca = issuers[spec["issuerRef"]["name"]].get("ca", spec)["secretName"]
            extensions = {
                "basicConstraints": f"critical,CA:{str(ca == name).upper()}",
                "keyUsage": "critical,digitalSignature" + (",keyCertSign" if spec.get("isCA") else ""),
                "extendedKeyUsage": ",".join(
                    purposes[use] for use in spec.get("usages", []) if use in purposes
                ),
                "subjectAltName": ",".join(f"DNS:{host}" for host in spec.get("dnsNames", [])),
            }
            run(
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-noenc",
                "-keyout",
                f"{name}.key",
                "-out",
                f"{name}.crt",
                "-subj",
                f"/CN={spec['commonName']}",
                *([] if ca == name else ["-CA", f"{ca}.crt", "-CAkey", f"{ca}.key"]),
                *(
                    word
                    for key, value in extensions.items()
                    if value
                    for word in ("-addext", f"{key}={value}")
                ),
            )
            self.create_secret(name, f"{name}.crt", f"{name}.key", f"{ca}.crt")
