"""A light load in a container, and the checks of what its clients have observed."""
import contextlib
import json
import os
import time

from common import output_of, passed, run, until
from runtime import Container

# Two clients compete for one lock, and a third increments a counter. Each call is a new process.
SCRIPT = """
cd /load
repeat() {
  pause=$1
  shift
  until [ -e stop ]; do
    lockctl --timeout 30s "$@" 2>>errors || echo "exit code $?: $*" >>failures
    sleep "$pause"
  done
}
repeat 0.1 --history history run -w 30s work -- true &
repeat 0.1 --history history run -w 30s work -- true &
repeat 0.3 kv next counter >>counts
wait
"""


def now():
    """Returns nanoseconds on the clock of histories."""
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


class Client:
    """Runs lockctl in new containers with these variables and mounts."""

    def __init__(self, host, env, mounts=()):
        self.host, self.env, self.mounts = host, env, list(mounts)

    def attempt(self, *args):
        return Container(self.host, ["lockctl"], args, self.env, self.mounts).run()

    def run(self, *args):
        return output_of(self.attempt(*args))

    def members(self):
        """Returns the ids by address once every member votes and has replied, or else None."""
        result = self.attempt("members", "--output", "json", "--timeout", "2s")
        members = [json.loads(line) for line in result.stdout.splitlines()]
        if all(m["role"] in ("leader", "voter") and m["heard"] and not m["changing"] for m in members):
            return {member["address"]: member["id"] for member in members}
        return None


class Load:
    def __init__(self, client):
        self._client = client
        self._directory = client.host.directory / f"load{client.host.runtime.number()}"
        self._directory.mkdir()
        os.chown(self._directory, 65532, 65532)
        self._token = client.run("acquire", "--ttl", "1h", "held").strip()
        self._container = Container(
            client.host,
            ["sh", "-c", SCRIPT],
            env=client.env,
            mounts=[*client.mounts, (self._directory, "/load", False)],
        ).start()
        until("the load runs", self.grants)

    def _lines(self, name):
        file = self._directory / name
        return file.read_text().split("\n")[:-1] if file.exists() else []

    def grants(self):
        """Returns the (time, token) of each grant, oldest first."""
        operations = map(json.loads, self._lines("history"))
        return sorted(
            (one["end"], one["ret"]["token"]) for one in operations if one.get("ret", {}).get("granted")
        )

    @contextlib.contextmanager
    def during(self, what):
        """No request may fail during the block. Reports the longest gap between grants."""
        began = now()
        yield
        ended = now()
        until("a lock is granted again", lambda: self.grants()[-1][0] > ended)
        assert not self._lines("failures"), "\n".join(self._lines("failures") + self._lines("errors")[-10:])
        self._client.run("check", "held", "--token", self._token)
        times = [time for time, _ in self.grants()]
        gap = max(
            after - before for before, after in zip(times, times[1:]) if after > began and before <= ended
        )
        passed(f"{what}: took {(ended - began) / 1e9:.0f} s, longest gap between grants {gap / 1e6:.0f} ms")

    def abandon(self):
        self._container.signal("KILL")

    def finish(self):
        """Stops the load and checks that nothing that was acknowledged is lost."""
        (self._directory / "stop").touch()
        self._container.process.wait()
        tokens = [token for _, token in self.grants()]
        assert tokens == sorted(set(tokens)), "a token was repeated or went back"
        counts = [int(line) for line in self._lines("counts")]
        counts.append(int(self._client.run("kv", "next", "counter")))
        assert len(counts) > 1 and counts == sorted(set(counts)), "an acknowledged increment was lost"
        self._client.run("release", "held", "--token", self._token)
        verdict = run("raftsim", "check", "--budget", "60s", self._directory / "history").strip()
        passed(f"{len(tokens)} grants and {len(counts)} increments, none lost; {verdict}")
