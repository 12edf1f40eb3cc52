"""Starts etcd, kube-apiserver and kube-controller-manager on loopback, and is their client."""
import json
import os
import ssl
import urllib.error
import urllib.request
from pathlib import Path

from common import run, start, until
from runtime import GATEWAY

SERVER = "https://127.0.0.1:6443"
CONTROLLERS = (
    "statefulset,deployment,replicaset,job,garbagecollector,serviceaccount,pvc-protection," "disruption"
)
CUSTOM_KINDS = {
    "Certificate": "cert-manager.io",
    "Issuer": "cert-manager.io",
    "ServiceMonitor": "monitoring.coreos.com",
}


def schemaless_definition(kind, group):
    plural = kind.lower() + "s"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{plural}.{group}"},
        "spec": {
            "group": group,
            "scope": "Namespaced",
            "names": {"kind": kind, "plural": plural},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
        },
    }


class ControlPlane:
    def __init__(self):
        self._token = os.urandom(16).hex()
        Path("tokens.csv").write_text(f"{self._token},test,test,system:masters\n")
        run(
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-noenc",
            "-keyout",
            "api.key",
            "-out",
            "api.crt",
            "-subj",
            "/CN=api",
            "-addext",
            "subjectAltName=IP:127.0.0.1",
        )
        self._tls = ssl.create_default_context(cafile="api.crt")
        config = Path("kubeconfig").resolve()
        config.touch(0o600)
        config.write_text(
            json.dumps(
                {
                    "apiVersion": "v1",
                    "kind": "Config",
                    "current-context": "test",
                    "clusters": [
                        {"name": "test", "cluster": {"server": SERVER, "certificate-authority": "api.crt"}}
                    ],
                    "users": [{"name": "test", "user": {"token": self._token}}],
                    "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
                }
            )
        )
        os.environ["KUBECONFIG"] = str(config)

        etcd = "http://127.0.0.1:2379"
        start(
            "etcd",
            "etcd",
            "--data-dir=/run/etcd",
            f"--listen-client-urls={etcd}",
            f"--advertise-client-urls={etcd}",
            "--listen-peer-urls=http://127.0.0.1:2380",
        )
        start(
            "kube-apiserver",
            "kube-apiserver",
            f"--etcd-servers={etcd}",
            "--bind-address=127.0.0.1",
            "--secure-port=6443",
            f"--advertise-address={GATEWAY}",
            "--endpoint-reconciler-type=none",
            "--tls-cert-file=api.crt",
            "--tls-private-key-file=api.key",
            "--token-auth-file=tokens.csv",
            "--authorization-mode=RBAC",
            "--service-cluster-ip-range=10.96.0.0/24",
            f"--service-account-issuer={SERVER}",
            "--service-account-key-file=api.crt",
            "--service-account-signing-key-file=api.key",
        )
        until("kube-apiserver is ready", self._is_ready)
        if definitions := os.environ.get("CONTAINERS_CRDS"):
            run("kubectl", "create", "-f", definitions)
        else:
            for kind, group in CUSTOM_KINDS.items():
                run("kubectl", "create", "-f", "-", stdin=json.dumps(schemaless_definition(kind, group)))
        run("kubectl", "wait", "--for=condition=Established", "crd", "--all")
        start(
            "kube-controller-manager",
            "kube-controller-manager",
            f"--kubeconfig={config}",
            "--secure-port=0",
            "--leader-elect=false",
            f"--controllers={CONTROLLERS}",
        )

    def _is_ready(self):
        try:
            return self.open("GET", "/readyz").read() == b"ok"
        except OSError:
            return False

    def open(self, method, path, body=None):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        request = urllib.request.Request(
            SERVER + path,
            body and json.dumps(body).encode(),
            method=method,
            headers={"Authorization": f"Bearer {self._token}", "Content-Type": kind},
        )
        return urllib.request.urlopen(request, context=self._tls)

    def call(self, method, path, body=None):
        """Returns None if the object does not exist or was replaced."""
        try:
            with self.open(method, path, body) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            if error.code in (404, 409):
                return None
            error.msg = error.read().decode()
            raise

    def create_namespace(self, name):
        """The namespace refuses pods below the Pod Security level `restricted`, and warns of templates."""
        labels = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn")}
        self.call("POST", "/api/v1/namespaces", {"metadata": {"name": name, "labels": labels}})
        until(
            "the namespace has a service account",
            lambda: self.call("GET", f"/api/v1/namespaces/{name}/serviceaccounts/default"),
        )
