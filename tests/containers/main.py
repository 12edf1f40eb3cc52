"""Runs the parts of the test. run.sh starts this in new namespaces."""
import os
import sys
from pathlib import Path

import chart
import compose
import manifests
from control_plane import ControlPlane
from node import Node
from runtime import Runtime

PARTS = ["manifests", "compose", "chart", "growth", "repair"]


def main(directory, archive, *parts):
    for part in parts:
        if part not in PARTS:
            sys.exit(f"containers: unknown part '{part}'; the parts are {', '.join(PARTS)}")
    parts = parts or PARTS
    archive = Path(archive).resolve()
    os.chdir(directory)
    os.umask(0o022)
    Path("logs").mkdir()
    # No program may find this user's clusters or credentials.
    for name in list(os.environ):
        if name.startswith(("LOCKD_", "HELM_", "KUBE", "XDG_", "COMPOSE_", "DOCKER_", "ETCD_")):
            del os.environ[name]
    os.environ.update(HOME=directory, LOCKCTL_CONFIG="none", no_proxy="*", NO_PROXY="*")

    with Runtime(archive) as runtime:
        if "compose" in parts:
            compose.test(runtime)
        if set(parts) == {"compose"}:
            return
        api = ControlPlane()
        if "manifests" in parts:
            manifests.test(api)
        if "chart" in parts:
            chart.test_faults(Node(api, runtime, "faults"))
        if "growth" in parts:
            chart.test_growth(Node(api, runtime, "growth"))
        if "repair" in parts:
            chart.test_repair(Node(api, runtime, "repair"))


main(*sys.argv[1:])
