#!/usr/bin/env python3
"""Runs every form of `lockctl acquire` in docs/scripts.md with the default leases, in each shell and under each fault.

    tests/scripts/acquire_forms.py

The work holds a lock of the kernel, and the next holder of the cluster's lock tests that one. All cases run at once.
Exit status: 0 every case has its documented result, 1 one does not.
"""
import itertools
import os
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

from local_cluster import eventually, local_cluster

CALLERS = ["bash", "dash", "zsh", "busybox", "make"]
FAULTS = ["none", "SIGTERM", "SIGINT", "SIGKILL", "partition"]
OPTIONS = {"while-pid": "--while-pid $$", "plain": "", "lease": "-t 45s", "owner": "--owner job"}
LONG_WORK, SHORT_WORK = 66, 25
OVERLAP, TIMEOUT = 9, 124
RESULTS = {0: "alone", OVERLAP: "overlap", TIMEOUT: "still held"}


def expected_result(form, fault):
    """Only a stated lease lets work outlast its lock, and only a lock without an end outlasts a fault."""
    if (form, fault) == ("lease", "none"):
        return "overlap"
    return "still held" if form in ("plain", "owner") and fault != "none" else "alone"


def start_caller(name, form, caller, fault, endpoints):
    # A lease that nothing renews protects only the work that ends before it.
    is_short = form == "lease" and fault != "none"
    # Work that SIGTERM does not end shows whether SIGKILL follows.
    with open(f"{name}.work", "w") as work:
        work.write(f"trap '' TERM; exec 9>{name}.busy; flock 9; touch {name}.began; "
                   f"sleep {SHORT_WORK if is_short else LONG_WORK}\n")
    lines = [f"lockctl acquire {OPTIONS[form]} {name} || exit", f"sh {name}.work && lockctl status {name} --set done"]
    # Under SIGINT, some shells wait for their command and then continue, so only a script without a fault releases.
    if form != "while-pid" and fault in ("none", "partition"):
        lines.append(f"lockctl release {name} {'--owner job' if form == 'owner' else ''}")
    lines.append("exit")
    command = ["busybox", "sh", name] if caller == "busybox" else [caller, name]
    if caller == "make":
        lines, command = ["all:", "\t" + "; ".join(lines).replace("$", "$$")], ["make", "-f", name]
    with open(name, "w") as script:
        script.write("\n".join(lines) + "\n")
    with open(f"{name}.log", "a") as log:
        return subprocess.Popen(["env", "--default-signal=INT", *command], stdin=subprocess.DEVNULL, stdout=log,
                                stderr=log, start_new_session=True, env={**os.environ, "LOCKD_ENDPOINTS": endpoints})


def next_result(name):
    wait = LONG_WORK + 20
    code = subprocess.run(["lockctl", "-q", "run", "-w", f"{wait}s", name, "--",
                           "flock", "-n", "-E", str(OVERLAP), f"{name}.busy", "true"], check=False).returncode
    return RESULTS.get(code, f"exit code {code}")


def main():
    cases = {"-".join(case): case for case in itertools.product(OPTIONS, CALLERS, FAULTS)}
    with local_cluster("--faults"):
        cut = subprocess.check_output(["lockctl", "dev", "endpoints", "cut"], text=True).strip()
        callers = {name: start_caller(name, *case, cut if case[2] == "partition" else os.environ["LOCKD_ENDPOINTS"])
                   for name, case in cases.items()}
        assert eventually(lambda: all(os.path.exists(f"{name}.began") for name in cases)), "some work has not begun"
        subprocess.run(["lockctl", "-q", "dev", "partition", "cut"], check=True)
        for name, (_, _, fault) in cases.items():
            if fault.startswith("SIG"):
                callers[name].send_signal(signal.Signals[fault])
        with ThreadPoolExecutor(len(cases)) as threads:
            results = dict(zip(cases, threads.map(next_result, cases)))
        problems = []
        for name, (form, _, fault) in cases.items():
            callers[name].wait()
            with open(f"{name}.log") as file:
                log = file.read()
            is_told = "renew" in log or fault != "partition" or form != "while-pid"
            if results[name] != expected_result(form, fault) or not is_told:
                problems.append(f"{name}: {results[name]}, expected {expected_result(form, fault)}\n{log}")
    print(*problems, f"{len(cases) - len(problems)} of {len(cases)} cases have their documented result", sep="\n")
    return 1 if problems else 0


sys.exit(main())
