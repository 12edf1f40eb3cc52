#!/usr/bin/env python3
"""Cuts off one machine with many holders of each form, beside many unrelated processes.

    tests/cluster/crowd.py [HOLDERS [STRANGERS]]    (default: 300 and 5000)

Each holder takes a lock of the kernel while it works, which shows whether it has stopped before its successor starts.
The holders run on one processor without real-time priority, and its busy time during the stop is reported, so the
machine must be quiet. root runs the test as the user nobody. lockd and lockctl must be on PATH.
Exit status: 0 no holder was late, 1 one was, 2 the set-up failed.
"""
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

LEASE = 15
FORMS = {
    "run": f'exec lockctl run -t {LEASE}s "$0" -- $WORK',
    "while-pid": f'lockctl acquire -t {LEASE}s --while-pid $$ "$0" || exit; $WORK; true',
    "flock-fd": f'exec 9>"$0.lock"; lockctl flock --ttl {LEASE}s --name "$0" 9 || exit; $WORK; true',
    "flock-command": f'exec lockctl flock --ttl {LEASE}s --name "$0" "$0.lock" $WORK',
}
QUIET = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}


def lockctl(*arguments):
    return subprocess.run(["lockctl", "-q", *arguments], check=True, text=True, stdout=subprocess.PIPE).stdout.strip()


def until(condition, what):
    deadline = time.monotonic() + 60
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(what)
        time.sleep(0.05)


def busy_seconds(processor):
    line = next(one for one in Path("/proc/stat").read_text().splitlines() if one.startswith(f"cpu{processor} "))
    user, nice, system = map(int, line.split()[1:4])
    return (user + nice + system) / os.sysconf("SC_CLK_TCK")


def cut_off(form, count, processor):
    """Returns how many holders were late, and the processor's busy time until all successors had run."""
    os.mkdir(form)
    names = [f"{form}/{number}" for number in range(count)]
    endpoints = lockctl("dev", "endpoints", form)
    holders, successors = [], []
    for name in names:
        variables = {"WORK": f"flock {name}.busy sleep 600", "LOCKD_ENDPOINTS": endpoints}
        holders.append(subprocess.Popen(["taskset", "-c", str(processor), "sh", "-c", FORMS[form], name],
                                        env=os.environ | variables, **QUIET))
        until(Path(f"{name}.busy").exists, f"the work of {name}")
    for name in names:
        successors.append(subprocess.Popen(["lockctl", "run", "-w", "90s", "-t", "90s", name, "--", "flock", "-n", "-E", "9",
                                            f"{name}.busy", "true"], **QUIET))
    for name in names:
        until(lambda: lockctl("status", name, "--field", "waiters") == "1", f"the successor of {name}")
    before = busy_seconds(processor)
    lockctl("dev", "partition", form)
    codes = [successor.wait() for successor in successors]
    spent = busy_seconds(processor) - before
    for holder in holders:
        holder.wait(60)
    if set(codes) - {0, 9}:
        raise TimeoutError(f"a successor of {form} has not got its lock")
    return codes.count(9), spent


def in_own_cluster(form, count, processor):
    lockctl("dev", "up", "--servers", "1", "--faults")
    try:
        return cut_off(form, count, processor)
    finally:
        lockctl("dev", "down")


def measure(count, strangers):
    *others, processor = sorted(os.sched_getaffinity(0))
    os.sched_setaffinity(0, others or [processor])
    # These are children of an ancestor of every holder.
    crowd = [subprocess.Popen(["sleep", "1800"], start_new_session=True) for _ in range(strangers)]
    try:
        results = {form: in_own_cluster(form, count, processor) for form in FORMS}
    finally:
        for stranger in crowd:
            stranger.kill()
    for form, (late, spent) in results.items():
        print(f"{form:14} {late} of {count} late, {spent:.2f} s of CPU, {spent / max(results['run'][1], 0.01):.1f} times run")
    return 1 if any(late for late, _ in results.values()) else 0


def main():
    count, strangers = [int(one) for one in sys.argv[1:]] + [300, 5000][len(sys.argv) - 1:]
    with tempfile.TemporaryDirectory() as directory:
        for program in ("lockd", "lockctl"):
            shutil.copy(shutil.which(program), directory)
        if os.getuid() == 0:
            os.chown(directory, 65534, 65534)
            os.setgroups([])
            os.setgid(65534)
            os.setuid(65534)
        os.chdir(directory)
        os.environ.clear()
        os.environ.update(PATH=f"{directory}:/usr/bin:/bin", HOME=directory, LOCKCTL_CONFIG="none")
        try:
            return measure(count, strangers)
        except (TimeoutError, subprocess.SubprocessError) as error:
            print(f"crowd: the set-up has failed: {error}", file=sys.stderr)
            return 2


if __name__ == "__main__":
    sys.exit(main())
