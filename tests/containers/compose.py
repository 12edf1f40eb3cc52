"""Runs the services of the Compose file as `docker-compose config` resolves them."""
import json
from pathlib import Path

from common import SOURCE, output_of, passed, run, until
from load import Client, Load
from runtime import Container, Host


class Project:
    def __init__(self, runtime):
        self.runtime = runtime
        self.services = json.loads(
            run(
                "docker-compose",
                "--file",
                SOURCE / "packaging/compose/compose.yaml",
                "--profile",
                "client",
                "config",
                "--format",
                "json",
            )
        )["services"]
        self.servers = [name for name, service in self.services.items() if "profiles" not in service]
        self.hosts, self.containers = {}, {}

    def _publish(self):
        self.runtime.publish("compose", [(host.address, name) for name, host in self.hosts.items()])

    def _volume(self, volume):
        """A new volume is a copy of its mount point in the image."""
        directory = Path(f"compose-{volume['source']}").resolve()
        if not directory.exists():
            run("cp", "-a", f"{self.runtime.roots[self.runtime.image]}{volume['target']}", directory)
        return directory, volume["target"], False

    def start(self, *names):
        for name in names:
            service = self.services[name]
            self.hosts[name] = Host(self.runtime, name)
            self._publish()
            self.containers[name] = Container(
                self.hosts[name],
                service.get("entrypoint"),
                service.get("command") or (),
                # Docker adds these if its client has a proxy.
                service["environment"] | {"http_proxy": "http://127.0.0.1:9", "no_proxy": "127.0.0.1"},
                [self._volume(volume) for volume in service["volumes"]],
                service["image"],
            ).start()

    def up(self, *names):
        self.start(*names)
        until("all containers are healthy", lambda: all(map(self._is_healthy, self.containers)))

    def _is_healthy(self, name):
        kind, *command = self.services[name]["healthcheck"]["test"]
        assert kind == "CMD" and self.containers[name].process.poll() is None, f"{name} has ended"
        return self.containers[name].exec(*command).returncode == 0

    def down(self, name, signal="TERM"):
        container = self.containers.pop(name)
        container.signal(signal)
        assert container.process.wait(10) == 0 or signal == "KILL", f"{name} did not stop cleanly"
        self.hosts.pop(name).remove()
        self._publish()


def test(runtime):
    print("The Compose file")
    project = Project(runtime)
    project.up(*project.servers)
    service = project.services["lockctl"]
    client = Client(Host(runtime, "compose-client"), service["environment"])
    output_of(
        Container(client.host, service["entrypoint"], ["health"], client.env, image=service["image"]).run()
    )
    first = until("all servers vote", client.members)
    assert len(first) == 3, first
    client.run("once", "--every", "day", "--zone", "Europe/Berlin", "zoned", "--", "true")
    passed("three servers start, and the image has time zone data")

    load = Load(client)
    with load.during("each container is recreated"):
        for name in project.servers:
            project.down(name)
            project.up(name)
        assert until("all servers vote", client.members) == first
    with load.during("a volume is lost"):
        project.down("lockd1", "KILL")
        run("rm", "-r", "compose-lockd1")
        project.up("lockd1")
        members = until("all servers vote", client.members)
        assert members.keys() == first.keys() and members["lockd1:7101"] not in first.values(), members
    load.finish()
    for name in project.servers:
        project.down(name)
        run("rm", "-r", f"compose-{name}")
    project.start(*project.servers)
    until("all servers refuse to found", lambda: client.attempt("health").stderr.count("has belonged") >= 3)
    passed("all data volumes are lost: the servers found no cluster")
    for name in project.servers:
        project.down(name)
