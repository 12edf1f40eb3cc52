"""Runs an OCI image with runc, in network namespaces on one bridge with a DNS server."""
import itertools
import json
import os
import shutil
import signal
import threading
from pathlib import Path

from common import attempt, run, start

GATEWAY = "10.0.0.1"
RUNC = ["runc", "--root", "/run/runc"]


class Runtime:
    def __init__(self, archive):
        run("mount", "-t", "tmpfs", "tmpfs", "/run")
        # Without a MAC address of its own, the bridge would change it when a host is removed.
        for command in (
            "link set lo up",
            "link add lan address 02:00:00:00:00:01 type bridge",
            f"addr add {GATEWAY}/16 dev lan",
            "link set lan up",
        ):
            run("ip", *command.split())
        self._unpack(archive)
        self._numbers = itertools.count(2)
        self._names = {}
        self._lock = threading.Lock()
        self._hosts = Path("hosts").resolve()
        self._hosts.touch()
        self._dns = start(
            "dnsmasq",
            "dnsmasq",
            "--no-daemon",
            "--conf-file=/dev/null",
            "--no-resolv",
            "--no-hosts",
            f"--addn-hosts={self._hosts}",
            "--address=/#/",
            "--bind-interfaces",
            f"--listen-address={GATEWAY}",
        )

    def _unpack(self, archive):
        Path("layout").mkdir()
        run("tar", "-xf", archive, "-C", "layout")
        manifest = json.loads(Path("layout/index.json").read_text())["manifests"][0]
        self.image = manifest["annotations"]["org.opencontainers.image.ref.name"]
        run("umoci", "unpack", "--image", f"layout:{self.image}", "image")
        self.roots = {self.image: Path("image/rootfs").resolve(), "busybox": Path("busybox").resolve()}
        # This stands for a user's image, which has neither lockctl nor time zone data.
        shutil.copytree("image/rootfs/bin", "busybox/bin", symlinks=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        # Control groups would outlive the namespaces.
        self._lock.acquire()
        for container in attempt(*RUNC, "list", "--quiet").stdout.split():
            attempt(*RUNC, "delete", "--force", container)

    def number(self):
        with self._lock:
            return next(self._numbers)

    def publish(self, owner, records):
        """Replaces the owner's DNS records with these (address, name) pairs."""
        with self._lock:
            if self._names.get(owner) == records:
                return
            self._names[owner] = records
            Path("hosts.new").write_text(
                "".join(f"{a} {n}\n" for all in self._names.values() for a, n in all)
            )
            Path("hosts.new").replace(self._hosts)
            self._dns.send_signal(signal.SIGHUP)


class Host:
    """A network namespace with one address: a pod, or the network of a Compose container."""

    def __init__(self, runtime, name, search="", address=None):
        number = runtime.number()
        self.runtime, self.name, self.namespace = runtime, name, f"host{number}"
        self.address = address or f"10.0.{number // 250 + 1}.{number % 250 + 1}"
        self.directory = Path("hosts.d", self.namespace).resolve()
        self.directory.mkdir(parents=True)
        self.resolver = self.directory / "resolv.conf"
        self.resolver.write_text(
            f"nameserver {GATEWAY}\n" + (search and f"search {search}\noptions ndots:5\n")
        )
        inside = f"-n {self.namespace}"
        for command in (
            f"netns add {self.namespace}",
            f"link add {self.namespace} type veth peer name eth0 netns {self.namespace}",
            f"link set {self.namespace} master lan up",
            f"{inside} link set lo up",
        ):
            run("ip", *command.split())
        # The other hosts learn at once that a reused address has moved.
        run(
            "ip",
            "netns",
            "exec",
            self.namespace,
            "sh",
            "-c",
            "echo 1 >/proc/sys/net/ipv4/conf/eth0/arp_notify",
        )
        for command in (f"addr add {self.address}/16 dev eth0", "link set eth0 up"):
            run("ip", *inside.split(), *command.split())

    def disconnect(self):
        run("ip", "link", "set", self.namespace, "down")

    def block(self, hosts):
        """Drops the packets to these hosts until unblock()."""
        for host in hosts:
            run("ip", "-n", self.namespace, "route", "add", "blackhole", host.address)

    def unblock(self):
        run("ip", "-n", self.namespace, "route", "flush", "type", "blackhole")

    def remove(self):
        run("ip", "link", "delete", self.namespace)
        run("ip", "netns", "delete", self.namespace)


class Container:
    """Has a read-only root and no capabilities. `mounts` are (source, destination, read_only)."""

    def __init__(self, host, command=None, args=(), env=None, mounts=(), image=None, user=None):
        runtime = host.runtime
        self.id = f"lockd-test-{os.urandom(6).hex()}"
        self.bundle = host.directory / self.id
        self.bundle.mkdir()
        spec = json.loads(Path("image/config.json").read_text())
        process = spec["process"]
        env = dict(one.split("=", 1) for one in process["env"]) | (env or {})
        process.update(
            terminal=False,
            args=[*(command or process["args"]), *args],
            capabilities={},
            noNewPrivileges=True,
            env=[f"{name}={value}" for name, value in env.items()],
            rlimits=[],
        )
        process["user"].update(user or {})
        assert process["user"]["uid"] != 0, "the container would run as root"
        spec.update(
            hostname=host.name, root={"path": str(runtime.roots[image or runtime.image]), "readonly": True}
        )
        for namespace in spec["linux"]["namespaces"]:
            if namespace["type"] == "network":
                namespace["path"] = f"/run/netns/{host.namespace}"
        for source, destination, read_only in [(host.resolver, "/etc/resolv.conf", True), *mounts]:
            spec["mounts"].append(
                {
                    "type": "bind",
                    "source": str(source),
                    "destination": destination,
                    "options": ["bind", "ro" if read_only else "rw"],
                }
            )
        (self.bundle / "config.json").write_text(json.dumps(spec))
        self._command = [*RUNC, "run", "--bundle", str(self.bundle), self.id]
        self._name = host.name
        self.process = None

    def run(self):
        return attempt(*self._command)

    def start(self):
        self.process = start(self._name, *self._command)
        return self

    def exec(self, *command):
        return attempt(*RUNC, "exec", self.id, *command)

    def signal(self, name):
        # runc refuses a container that it has not created yet.
        while self.process.poll() is None and attempt(*RUNC, "kill", self.id, name).returncode != 0:
            pass
