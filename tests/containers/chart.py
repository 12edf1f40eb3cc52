"""Follows the procedures of docs/containers.md with the chart, under load."""
import json
import re
import shlex
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from common import EXAMPLES, SOURCE, attempt, output_of, passed, refused, run, until
from load import Load, now
from release import Release
from runtime import RUNC

BACKUPS = {
    "apiVersion": "v1",
    "kind": "PersistentVolumeClaim",
    "metadata": {"name": "lockd-backups"},
    "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}},
}


def install_with_secrets(release):
    node = release.node
    run("lockctl", "cert", "ca", "--dir", "pki")
    run(
        "lockctl",
        "cert",
        "server",
        "--dir",
        "pki",
        "--one",
        "lockd",
        f"lockd.{node.namespace}.svc",
        f"*.lockd-peers.{node.domain}",
    )
    for name in ("lockd-admin", "lockd-metrics", "app"):
        run("lockctl", "cert", "client", "--dir", "pki", name)
    for name in ("lockd", "lockd-admin", "lockd-metrics", "app"):
        release.create_secret(f"{name}-tls", f"pki/{name}.crt", f"pki/{name}.key", "pki/ca.crt")
    release.kubectl("create", "-f", "-", stdin=json.dumps(BACKUPS))
    release.admin = release.client("lockd-admin-tls")
    began = time.monotonic()
    release.install(
        "tls.secretName=lockd-tls,tls.adminSecretName=lockd-admin-tls,"
        "serviceMonitor.enabled=true,"
        "tls.metricsSecretName=lockd-metrics-tls,backup.enabled=true,"
        "backup.claimName=lockd-backups,backup.keep=2"
    )
    release.settle(3)
    passed(f"first start with TLS: took {time.monotonic() - began:.0f} s")
    add_rules(release)


def add_rules(release):
    """Runs the page's own commands, with `runc exec` in place of `kubectl exec`."""
    block = re.search(r"(?s)```sh\n(admin\(\).*?)```", (SOURCE / "docs/containers.md").read_text())[1]
    run(
        "bash",
        "-e",
        "-c",
        f"""kubectl() {{
        if [ $1 = exec ]; then {shlex.join(RUNC)} exec {release.pod(0).container.id} "${{@:7}}"
        else command kubectl {release.namespace} "$@"; fi
    }}\n{block}""",
    )


def elections():
    """Returns how often the program of the example Deployment has started."""
    return sum(log.read_text().count("elected with token") for log in Path("logs").glob("scheduler-*.log"))


def run_examples(release):
    release.kubectl("create", "-f", EXAMPLES / "once-cronjob.yaml", "-f", EXAMPLES / "elect-deployment.yaml")
    for name in ("report-a", "report-b"):
        assert "from report-a" in release.run_cronjob("report", name)
    until("a scheduler is elected", elections)
    [log] = [log for log in Path("logs").glob("scheduler-*.log") if "elected with token" in log.read_text()]
    release.kubectl("delete", "pod", log.stem)
    until("the standby takes over", lambda: elections() == 2, 10)
    passed("the example CronJob runs once, and the example Deployment fails over")


def back_up(release):
    release.run_cronjob("lockd-backup", "backup-a")
    [directory] = (release.node.volume("lockd-backups") / "lockd").iterdir()
    # Earlier releases filed a backup without its cluster.
    [first] = directory.iterdir()
    shutil.copy(first, directory.parent / "20030101T000000Z.backup")
    (directory.parent / "20030101T000000Z.backup").chmod(0o644)
    for name in ("20010101T000000Z.backup", "20020101T000000Z.backup", "mine.backup.txt"):
        (directory / name).touch()
    release.run_cronjob("lockd-backup", "backup-b")
    kept = sorted(file.name for file in directory.iterdir())
    assert len(kept) == 3 and kept[0] > "2003" and kept[2] == "mine.backup.txt", kept
    release.scrape()
    output_of(release.pod(0).container.exec("lockctl", "health"))
    passed("backups, the ServiceMonitor's requests and `lockctl health` in a pod work with access rules")


def evict_leader(release):
    def evict(number):
        name = f"lockd-{number}"
        body = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}
        return attempt(
            "kubectl",
            "create",
            "--raw",
            f"{release.node.path}/pods/{name}/eviction",
            "-f",
            "-",
            stdin=json.dumps(body),
        )

    leader = release.leader()
    old = release.pod(leader)
    until("the leader is evicted", lambda: evict(leader).returncode == 0, 10)
    refused(evict((leader + 1) % 3), "disruption budget")
    until("the old pod has ended", lambda: not old.is_alive())


def await_renewal(release):
    """Returns after the scheduler has renewed its lease, so that two outages do not count as one."""
    seen = []

    def has_risen():
        status = json.loads(release.admin.run("status", "scheduler", "--output", "json"))
        seen.append(status["holder"]["left_ms"])
        return seen[-1] > min(seen)

    until("the scheduler renews its lease", has_risen, 15)


def survive_faults(release, load):
    ids = release.settle(3)
    with load.during("rolling update"):
        old = set(release.servers().values())
        release.upgrade("extraArgs={--log-format=text}")
        assert release.settle(3) == ids and not old & set(release.servers().values())
    with load.during("the leader is evicted, and a second eviction is refused"):
        evict_leader(release)
        assert release.settle(3) == ids
    for role, offset in (("a follower", 1), ("the leader", 0)):
        with load.during(f"{role} loses its volume"):
            number = (release.leader() + offset) % 3
            release.lose_volumes(number)
            before, ids = ids, release.settle(3)
            assert ids[number] > max(before) and len(set(ids) - set(before)) == 1, (before, ids)
    with load.during("all pods restart at once with new addresses"):
        old = release.servers()
        # kubectl's own wait goes by name and has no deadline, and the new pods have the same names.
        release.kubectl("delete", "pod", "--wait=false", *old)
        until("the old pods have ended", lambda: not any(pod.is_alive() for pod in old.values()))
        assert release.settle(3) == ids
    await_renewal(release)
    with load.during("all pods restart at once with each other's addresses"):
        addresses = {f"lockd-{number}": release.pod((number + 1) % 3).host.address for number in range(3)}
        release.scale(0)
        release.node.next_addresses = addresses
        release.scale(3)
        assert release.settle(3) == ids


def scale_down_during_partition(release):
    """The hook has to wait for lockd-3, which is cut off from its peers. Meanwhile lockd-4 joins again."""

    def is_marked(number):
        return (release.node.volume(f"data-lockd-{number}") / "data/removed").exists()

    def count_waits():
        logs = Path("logs").glob("lockd-scale-down-*.log")
        return sum(log.read_text().count("waiting for") for log in logs)

    host, earlier_waits = release.pod(3).host, count_waits()
    host.block(release.pod(number).host for number in (0, 1, 2, 4))
    with ThreadPoolExecutor() as executor:
        upgrade = executor.submit(release.upgrade, "replicas=3")
        until("the hook waits or has ended", lambda: count_waits() > earlier_waits + 1 or upgrade.done())
        assert not upgrade.done(), upgrade.exception() or "the hook has not waited for lockd-3"
        until("lockd-4 has learned of its removal", lambda: is_marked(4))
        release.kubectl("delete", "pod", "--wait=false", "lockd-4")
        until("lockd-4 votes again", lambda: release.address(4) in (release.admin.members() or {}))
        host.unblock()
        upgrade.result()
    for number in (3, 4):
        assert is_marked(number), f"the volume of lockd-{number} is not marked as removed"


def scale(release, load):
    ids, pods = release.settle(3), release.servers()
    with load.during("scaling from 3 to 5"):
        release.upgrade("replicas=5", "--force-conflicts")
        five = release.settle(5)
    with load.during("scaling down without the permission is refused"):
        refused(release.try_upgrade("replicas=3,tls.adminSecretName=app-tls"), "lockd-scale-down")
        assert release.settle(5) == five
    with load.during("scaling from 5 to 3, with the leader among the two"):
        release.admin.run("transfer", str(five[4]))
        release.upgrade("replicas=3,tls.adminSecretName=lockd-admin-tls")
        assert release.settle(3) == ids
    with load.during("scaling to 5 with the old volumes, and a rollback to 3"):
        release.upgrade("replicas=5")
        assert min(release.settle(5)[3:]) > max(five)
        output_of(release.helm("rollback", "lockd"))
        assert release.settle(3) == ids
    with load.during("scaling from 5 to 3 while one server learns of it late and one joins again"):
        release.upgrade("replicas=5")
        release.settle(5)
        scale_down_during_partition(release)
        assert release.settle(3) == ids
    with load.during("scaling from 5 to 3 while the two surplus pods are Pending"):
        release.upgrade("replicas=5")
        release.settle(5)
        surplus = [release.pod(3), release.pod(4)]
        release.node.unschedulable = {pod.name for pod in surplus}
        release.kubectl("delete", "pod", "--wait=false", *release.node.unschedulable)
        until("the surplus pods have ended", lambda: not any(pod.is_alive() for pod in surplus))
        refused(release.try_upgrade("replicas=3,tls.adminSecretName=app-tls"), "lockd-scale-down")
        release.upgrade("replicas=3,tls.adminSecretName=lockd-admin-tls")
        assert release.settle(3) == ids
        release.kubectl("delete", "pvc", "data-lockd-3", "data-lockd-4")
    assert release.servers() == pods, "scaling has restarted a server"


def lose_majority(release, app):
    load = Load(app)
    release.lose_volumes(1, 2)
    lost = now()

    def waits(number):
        pod = release.servers().get(f"lockd-{number}")
        return (
            pod
            and pod.container
            and '"role":"waiting"' in pod.container.exec("lockctl", "health", "--output", "json").stdout
        )

    until("both new servers wait", lambda: waits(1) and waits(2))
    until("no pod is ready", lambda: not any(pod.is_ready() for pod in release.servers().values()))
    direct = app.attempt(
        "--endpoints",
        ",".join(map(release.address, range(3))),
        "--timeout",
        "10s",
        "acquire",
        "-w",
        "10s",
        "held",
    )
    assert direct.returncode == 125, direct
    assert waits(1) and waits(2) and load.grants()[-1][0] < lost, "the cluster continued without a majority"
    release.upgrade("backup.keep=3")
    passed("two of three volumes are lost: the servers wait and grant nothing, and helm can still upgrade")
    return load


def create_job(release, job, backup=""):
    """Creates an example Job without its grace period."""
    manifest = (EXAMPLES / f"{job}-job.yaml").read_text()
    manifest = manifest.replace("--yes", "--yes, --grant-after=now").replace('value: ""', f'value: "{backup}"')
    release.kubectl("apply", "-f", "-", stdin=manifest.replace("--listen", "--grant-after=now --listen"))


def restart_from(release, job, backup=""):
    """Runs an example Job, and returns the new cluster's first token."""
    create_job(release, job, backup)
    release.finish_job(f"lockd-{job}")
    release.scale(3)
    release.settle(3)
    return int(release.admin.run("acquire", "-w", "10s", job))


def start_again(release):
    """Runs the command that the servers name after the loss of all volumes."""

    def advice(number):
        container = release.pod(number).container
        health = container.exec("lockctl", "health", "--output", "json").stdout if container else ""
        return re.search(r"`(kubectl delete configmap .*?)`", health)

    [command] = {until("the server refuses to found", lambda: advice(number))[1] for number in range(3)}
    passed("all volumes are lost: the servers found no cluster")
    run(*command.split())
    release.scale(0)
    release.scale(3)
    release.settle(3)
    release.upgrade("backup.keep=3")
    assert release.node.get("configmaps/lockd-founded"), "the new cluster is not recorded"


def lose_everything(release, app):
    def delete_volumes():
        release.scale(0)
        release.kubectl("delete", "pvc", "--selector=app.kubernetes.io/instance=lockd")

    directory = release.node.volume("lockd-backups") / "lockd"
    good = sorted(directory.glob("*/*.backup"))
    release.scale(0)
    release.kubectl("delete", "pvc", *(f"data-lockd-{number}" for number in range(3)))
    release.scale(3)
    start_again(release)
    for name in "cdef":
        release.run_cronjob("lockd-backup", f"backup-{name}")
    assert good and all(file.exists() for file in good), "the empty cluster has deleted backups"
    delete_volumes()
    create_job(release, "restore")
    assert "set BACKUP to a file" in release.finish_job("lockd-restore", succeeds=False)
    restart_from(release, "restore", "20030101T000000Z.backup")
    assert int(app.run("kv", "get", "counter")) > 0
    passed("after a total loss, the old backups are kept, and the example Job asks which one to restore")


def repair_installation(release, values):
    """Installs a wrong image, and then the right one."""
    refused(release.try_install(f"{values},image.tag=typo", "--timeout=5s"), "post-install")
    assert not release.node.get("configmaps/lockd-founded"), "a cluster that never ran is recorded"
    output_of(release.helm("uninstall", "lockd"))
    until("the pods are gone", lambda: not release.servers())
    release.install(values)
    release.settle(3)
    passed("an installation with a wrong image fails, and can be repeated")


def test_repair(node):
    print("The chart after a failed installation")
    release = Release(node)
    release.admin = release.client()
    repair_installation(release, "tls.insecure=true")
    output_of(release.helm("uninstall", "lockd"))


def test_faults(node):
    print("The chart with TLS and access rules")
    release = Release(node)
    install_with_secrets(release)
    app = release.client("app-tls")
    run_examples(release)
    load = Load(app)
    back_up(release)
    survive_faults(release, load)
    scale(release, load)
    load.finish()
    release.kubectl("delete", "deployment", "scheduler")
    assert elections() == 2, "the program under `elect` was restarted"
    passed("the program under `elect` has run throughout")

    load = lose_majority(release, app)
    load.abandon()
    release.scale(0)
    recovered = restart_from(release, "recover")
    assert recovered > load.grants()[-1][1]
    passed("the example Job recovers the cluster from the remaining volume")

    release.scale(0)
    release.kubectl("delete", "pvc", "--selector=app.kubernetes.io/instance=lockd")
    assert restart_from(release, "restore") > recovered
    assert int(app.run("kv", "get", "counter")) > 0
    passed("the example Job restores the newest backup")
    lose_everything(release, app)
    output_of(release.helm("uninstall", "lockd"))


def test_growth(node):
    print("The chart from one plaintext server to three with cert-manager")
    release = Release(node)
    release.admin = release.client()
    release.install("replicas=1,tls.insecure=true,persistence.whenScaled=Delete")
    release.settle(1)
    load = Load(release.admin)
    with load.during("scaling from 1 to 3"):
        release.upgrade("replicas=3")
        ids = release.settle(3)
    with load.during("certificates are added"):
        release.upgrade("tls.certManager.enabled=true,serviceMonitor.enabled=true")
        release.issue_certificates()
        release.settle(3)
    load.finish()

    plain, release.admin = release.admin, release.client("lockd-admin-tls")
    load = Load(release.admin)
    with load.during("plaintext is turned off"):
        release.upgrade("tls.insecure=false")
        assert release.settle(3) == ids
    refused(plain.attempt("--timeout", "2s", "ls"), "requires TLS")
    add_rules(release)
    release.scrape()
    with load.during("scaling from 3 to 1 deletes two volumes"):
        release.upgrade("replicas=1")
        assert release.settle(1) == ids[:1]
        until("one claim is left", lambda: len(node.get("persistentvolumeclaims")["items"]) == 1)
    load.finish()
    output_of(release.helm("uninstall", "lockd"))
