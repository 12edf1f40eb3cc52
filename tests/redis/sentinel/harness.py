"""Checks the locks of Redis client libraries while the server that Sentinel names as master fails.

    harness.py DIRECTORY FAULTS CLIENT=COMMAND...

run.sh starts this program in network, mount and process namespaces of its own.

Two worker processes of each client contend for that client's lock. A worker gets the arguments
LOCK LEASE_MS HOST:PORT... and reads the lines `acquire` and `release`. It replies to each with one line: `ok MASTER`,
`busy MASTER` or `error TEXT`.

All times come from this process's monotonic clock. A hold starts with the reply to `acquire`. It ends before `release`
is sent, or when the lease expires, counted from before `acquire` was sent.

A fault lasts until every worker has acquired its lock again, so a client cannot pass by waiting for the old master. In
every second round of faults, the holders keep their locks through the failover until the lease expires, so that a lost
or shortened lease shows as an overlap. A final control deletes held locks and must cause an overlap for every client.

A gap is a time without a holder. An outage is a time in which one worker's requests fail or get no reply. A client is
stuck if one of its workers does not acquire the lock within RECOVERY_LIMIT_S. Master changes count for each worker.
"""
import collections
import contextlib
import os
import random
import re
import shlex
import signal
import subprocess
import sys
import threading
import time

HOSTS = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]
MEMBERS = ",".join(f"{host}:7101" for host in HOSTS)
LEASE_S = 3
HOLD_S = 0.1
HEALTHY_S = 30
RECOVERY_LIMIT_S = 30

Hold = collections.namedtuple("Hold", "start end")
Reply = collections.namedtuple("Reply", "time outage master_changed")
Phase = collections.namedtuple("Phase", "kind start end stuck")
now = time.monotonic


def run(command):
    subprocess.run(command.split(), check=True)


def output_of(*command):
    """Returns an empty string if the command takes more than two seconds."""
    try:
        return subprocess.run(command, capture_output=True, text=True, timeout=2, check=False).stdout
    except subprocess.TimeoutExpired:
        return ""


def wait_until(condition, limit_s=RECOVERY_LIMIT_S, interval_s=0.02):
    """Returns the first true result of the condition, or its last result after the limit."""
    deadline = now() + limit_s
    while not (result := condition()) and now() < deadline:
        time.sleep(interval_s)
    return result


class Cluster:
    """Three servers, each in a network namespace named after its address. The clients use the bridge between them."""

    def __init__(self):
        self.servers = {}
        run("mount -t tmpfs tmpfs /run")
        run("ip link set lo up")
        run("ip link add lan up type bridge")
        run("ip addr add 10.0.0.100/24 dev lan")
        for number, host in enumerate(HOSTS):
            run(f"ip netns add {host}")
            run(f"ip link add to-{number} up master lan type veth peer name eth0 netns {host}")
            run(f"ip -n {host} addr add {host}/24 dev eth0")
            run(f"ip -n {host} link set eth0 up")
            run(f"ip -n {host} link set lo up")
            self.start(host)

    def start(self, host):
        command = (f"ip netns exec {host} lockd --insecure --data {host} --listen {host}:7101 --redis {host}:6379 "
                   f"--members {MEMBERS}")
        with open(f"{host}.log", "ab") as log:
            self.servers[host] = subprocess.Popen(command.split(), stdout=log, stderr=log)

    def master(self):
        """Waits until all servers have a leader, and returns the host that most of them name as master."""
        def named():
            health = output_of("lockctl", "--endpoints", MEMBERS, "health", "--output", "json")
            if len(re.findall(r'"leader":[1-9]', health)) < len(HOSTS):
                return None
            replies = [output_of("redis-cli", "-h", host, "sentinel", "get-master-addr-by-name", "mymaster")
                       for host in HOSTS]
            hosts = [reply.partition("\n")[0] for reply in replies]
            return set(hosts) <= set(HOSTS) and max(hosts, key=hosts.count)

        return wait_until(named, interval_s=0.2) or sys.exit("sentinel: the servers did not become healthy")

    @contextlib.contextmanager
    def kill(self, host):
        self.servers[host].kill()
        self.servers[host].wait()
        yield
        self.start(host)

    @contextlib.contextmanager
    def pause(self, host):
        self.servers[host].send_signal(signal.SIGSTOP)
        yield
        self.servers[host].send_signal(signal.SIGCONT)

    @contextlib.contextmanager
    def partition(self, host):
        """Drops packets between the host and the other servers silently, by sending them to an unused MAC address."""
        links = [link for other in HOSTS if other != host for link in ((host, other), (other, host))]
        for source, target in links:
            run(f"ip -n {source} neigh replace {target} dev eth0 lladdr 02:00:00:00:00:01 nud permanent")
        yield
        for source, target in links:
            run(f"ip -n {source} neigh del {target} dev eth0")


class Worker:
    """Drives one worker process and records its holds."""

    def __init__(self, client, number, command):
        self.client = client
        self.holds = []
        self.replies = []
        self.master = None
        self.waiting_since = None
        self.last_granted_request = 0
        self.log = open(f"{client.name}.{number}.log", "a", buffering=1, encoding="utf-8")
        arguments = [client.name, str(LEASE_S * 1000), *(f"{host}:6379" for host in HOSTS)]
        self.process = subprocess.Popen(shlex.split(command) + arguments, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=self.log, text=True, bufsize=1)
        threading.Thread(target=self.contend, daemon=True).start()

    def call(self, request):
        sent = now()
        self.waiting_since = self.waiting_since or sent
        print(request, file=self.process.stdin)
        reply = self.process.stdout.readline().strip()
        print(f"{sent:.3f} {now():.3f} {request}: {reply}", file=self.log)
        status, _, master = reply.partition(" ")
        if status in ("ok", "busy"):
            self.replies.append(Reply(now(), now() - self.waiting_since, self.master not in (None, master)))
            self.master, self.waiting_since = master, None
        return status == "ok"

    def contend(self):
        while self.process.poll() is None:
            requested = now()
            if self.call("acquire"):
                self.hold(requested)
                self.call("release")
                # The other worker gets time to acquire the lock.
                time.sleep(HOLD_S)
            time.sleep(random.uniform(0.02, 0.08))

    def hold(self, requested):
        start, expiry = now(), requested + LEASE_S
        if start >= expiry:
            return
        end = expiry if self.client.keep_next else min(start + HOLD_S, expiry)
        self.holds.append(Hold(start, end))
        self.last_granted_request = requested
        self.client.keep_next = False
        time.sleep(end - start)


class Client:
    """A library, with the workers that contend for its lock. The lock has the name of the library."""

    def __init__(self, name, command):
        self.name = name
        self.keep_next = False
        self.workers = [Worker(self, number, command) for number in (1, 2)]

    def acquired_since(self, moment):
        return all(worker.last_granted_request > moment for worker in self.workers)

    def measure(self, phases):
        """Returns the holds, overlaps, longest gap, longest outage and master changes of the phases."""
        holds = sorted(hold for worker in self.workers for hold in worker.holds)
        count = overlaps = gap = 0
        for phase in phases:
            held_until = max((hold.end for hold in holds if hold.start < phase.start), default=phase.start)
            for hold in holds:
                if phase.start <= hold.start < phase.end:
                    count += 1
                    overlaps += hold.start < held_until
                    gap = max(gap, hold.start - held_until)
                    held_until = max(held_until, hold.end)
            gap = max(gap, phase.end - held_until)
        replies = [reply for worker in self.workers for reply in worker.replies
                   if any(phase.start <= reply.time < phase.end for phase in phases)]
        outage = max((reply.outage for reply in replies), default=float("inf"))
        return count, overlaps, gap, outage, sum(reply.master_changed for reply in replies)


def await_holds(clients, limit_s=RECOVERY_LIMIT_S):
    """Waits until every worker is granted a new request. Returns the names of the clients for which one is not."""
    since = now()
    wait_until(lambda: all(client.acquired_since(since) for client in clients), limit_s)
    return {client.name for client in clients if not client.acquired_since(since)}


def keep_locks(clients):
    """Makes the next holder of each lock keep it for the whole lease, and waits for those holds to start."""
    for client in clients:
        client.keep_next = True
    wait_until(lambda: not any(client.keep_next for client in clients), limit_s=1)


def run_phases(cluster, clients, faults):
    # A pause and a partition outlast the lease, and the time after which a server without a leader closes connections.
    kinds = [(cluster.kill, 1), (cluster.pause, 5), (cluster.partition, 5)]
    phases = []
    start = now()

    def finish(kind, stuck):
        phases.append(Phase(kind, phases[-1].end if phases else start, now(), stuck))

    time.sleep(HEALTHY_S)
    finish("healthy", await_holds(clients))
    master = cluster.master()
    for number in range(faults):
        round_number, position = divmod(number, len(kinds))
        fault, minimum_s = kinds[position]
        if round_number % 2 == 1:
            keep_locks(clients)
        with fault(master):
            injected = now()
            stuck = await_holds(clients)
            time.sleep(max(0, injected + minimum_s - now()))
        print(f"{injected:.3f} to {now():.3f}: fault {number + 1} of {faults}, {fault.__name__} of {master}",
              *(f"[{name} is stuck]" for name in sorted(stuck)), file=sys.stderr)
        cluster.master()
        finish(fault.__name__, stuck | await_holds(clients))
        master = cluster.master()

    keep_locks(clients)
    output_of("redis-cli", "-h", master, "del", *(client.name for client in clients))
    finish("control", await_holds(clients))
    return phases


def report(clients, phases):
    """Prints the measurements, and returns the failed checks."""
    row = "{:<9} {:<10} {:>6} {:>6} {:>9} {:>6} {:>12} {:>15} {:>15}".format
    print(row("client", "phase", "times", "holds", "overlaps", "stuck", "max gap (s)", "max outage (s)",
              "master changes"))
    failures = []
    for client in clients:
        for kind in dict.fromkeys(phase.kind for phase in phases):
            selected = [phase for phase in phases if phase.kind == kind]
            holds, overlaps, gap, outage, changes = client.measure(selected)
            stuck = sum(client.name in phase.stuck for phase in selected)
            print(row(client.name, kind, len(selected), holds, overlaps, stuck, f"{gap:.1f}", f"{outage:.1f}", changes))
            checks = {
                "two workers held the lock": overlaps and kind != "control",
                "deleting the held lock caused no overlap": not overlaps and kind == "control",
                f"a worker did not acquire the lock within {RECOVERY_LIMIT_S} s": stuck,
                "the master changed": changes and kind == "healthy",
            }
            failures += [f"{client.name}, {kind}: {text}" for text, failed in checks.items() if failed]
    return failures


def main(directory, faults, *commands):
    os.chdir(directory)
    cluster = Cluster()
    cluster.master()
    clients = [Client(*command.split("=", 1)) for command in commands]
    if stuck := await_holds(clients, limit_s=90):
        sys.exit(f"sentinel: no lock was acquired on a healthy cluster by: {', '.join(sorted(stuck))}")
    failures = report(clients, run_phases(cluster, clients, int(faults)))
    for failure in failures:
        print("FAILED:", failure)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
